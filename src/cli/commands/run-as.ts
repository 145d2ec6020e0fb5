// The commands that are `run` with other defaults.
import { EXIT_USAGE } from '../../report/terminal.ts';
import { loadTests } from '../../services/definition/tests/load-test.ts';
import type { Test } from '../../services/definition/tests/test.ts';
import { STORE_NAMES, storeFile } from '../../services/stores/catalogue.ts';
import { UsageError } from '../../support/errors.ts';
import { parseName } from '../../support/unknown-name-error.ts';
import type { CommandDefinition, CommandInput } from '../command.ts';
import { chooseSeeds } from '../options/campaign-options.ts';
import { isSourceFile } from '../options/find-modules.ts';
import { optionNames } from '../options/option.ts';
import { type OptionName, refuseFlags } from '../options/table.ts';
import { ATOMICITY_NAMES, LIVE_NAMES, PROGRAM_OPTIONS } from '../options/test-options.ts';
import { FOR_CAMPAIGNS, FOR_LIVE_RUNS, FOR_PROGRAMS } from '../options/unlisted.ts';
import { run, RUN, RUN_NAMES } from './run.ts';

export const CAMPAIGN: CommandDefinition<'seeds' | 'resumable'> = {
  description:
    'Like `run`, but uses many seeds and saves each result to disk immediately. An interrupted campaign loses only the runs ' +
    'in progress; continue it with --resume.',
  argument: RUN.argument!,
  options: [...RUN_NAMES, ...optionNames(PROGRAM_OPTIONS)],
  unlisted: [FOR_LIVE_RUNS, FOR_PROGRAMS],
  defaults: { seeds: '1..300', resumable: true },
  examples: [
    'capcheck campaign --seeds 1..10000 --max-time 1h',
    'capcheck campaign --seeds 1..10000 --resume      continue after an interruption',
  ],
  run,
};

const SIMULATION_NAMES: readonly OptionName[] = ['bin', 'env', 'set', 'ops', 'queue', 'logNetSend', 'logNetRecv'];
const DOCTOR_NAMES: readonly OptionName[] = ['doctor', 'variant', 'module'];

export const LIVE: CommandDefinition<'seeds' | 'live' | 'bail'> = {
  description:
    "Like `run`, but starts the test's nodes as real local processes, and stops at the first violation. Cuts network links and pauses or kills " +
    'processes; faults may overlap. Requires neither root nor containers.',
  argument: ['[system]', `a test file, or a bundled store: ${STORE_NAMES.join(', ')}`],
  options: [...RUN_NAMES.filter((name) => !SIMULATION_NAMES.includes(name)), 'updateBaseline', 'doctor', 'goOverlay'],
  unlisted: [FOR_CAMPAIGNS],
  defaults: { seeds: '1', live: true, bail: '1' },
  examples: [
    'capcheck live etcd --variant serializable --faults partition --time-limit 20s',
    'capcheck live ./shop.ts --seeds 1..10            test your own servers',
    'capcheck live --doctor                           show variants and missing prerequisites',
  ],
  async run(input) {
    const { flags, terminal } = input;
    if (flags.goOverlay !== undefined)
      terminal.out(`${(await import('../../services/live/clocks.ts')).writeGoOverlay(flags.goOverlay)}\n`);
    else if (flags.doctor === true) return describeMachine(input);
    else return run(input);
    return 0;
  },
};

/** Prints the report for `--doctor`, and returns the exit code. */
async function describeMachine({ args, flags, given, terminal }: CommandInput): Promise<number> {
  const others = (Object.keys(given) as OptionName[]).filter((name) => !DOCTOR_NAMES.includes(name));
  refuseFlags(given, others, 'cannot be used with --doctor, which does not run the test');
  const [source, another] = [...args, ...(flags.module ?? [])];
  if (another !== undefined)
    throw new UsageError(`--doctor takes one file or store, but found ${source} and ${another}.`);
  const { variant } = flags;
  if (source === undefined && variant !== undefined)
    throw new UsageError(
      '--variant requires a test file or a store, as in: capcheck live etcd --variant serializable --doctor.',
    );
  const { examineMachine, missingFor } = await import('../../services/live/doctor.ts');
  const load = async (name: string): Promise<ReadonlyMap<string, Test>> => {
    const tests = await loadTests(isSourceFile(name) ? name : storeFile(parseName('store', name, STORE_NAMES)));
    if (variant === undefined) return tests;
    return new Map([[variant, tests.get(parseName('variant', variant, [...tests.keys()]))!]]);
  };
  const files = await Promise.all((source === undefined ? STORE_NAMES : [source]).map(load));
  terminal.out(`${examineMachine(files).join('\n')}\n`);
  // Few machines have every bundled store, so a missing requirement is an error only for a test that was named.
  if (source === undefined) return 0;
  return [...files[0]!.values()].some((test) => missingFor(test).length > 0) ? EXIT_USAGE : 0;
}

/** The flags that need a test file or a model. */
const FILE_NAMES: readonly OptionName[] = [
  'module',
  'variant',
  'set',
  'outsideFaultModel',
  'canary',
  'live',
  ...LIVE_NAMES,
  ...ATOMICITY_NAMES,
];

export const MAELSTROM: CommandDefinition<'seeds'> = {
  description:
    'Like `run --bin`, but with one seed. Starts a cluster in which every node runs your Maelstrom-protocol program. Accepts ' +
    'the flags of `maelstrom test`. Go programs, and all programs on Linux x86-64, run in virtual time, so that a failure ' +
    'can be replayed exactly; others run in real time.',
  argument: ['[test]', 'the word `test`, as in Maelstrom; optional'],
  options: [...RUN_NAMES.filter((name) => !FILE_NAMES.includes(name)), ...optionNames(PROGRAM_OPTIONS)],
  unlisted: [FOR_CAMPAIGNS],
  help: {
    shard: 'split the runs into n shards, run only shard i, and save it in --out; combine them with `capcheck merge`',
    save: 'save the case, history and logs of every failing run and the last passing run (default with one seed)',
  },
  defaults: { seeds: '1' },
  // Accepted for compatibility. Maelstrom inherits these flags from Jepsen, where they configure remote machines and
  // logging.
  ignored: {
    flags: [
      '--username <user>',
      '--password <password>',
      '--ssh-private-key <file>',
      '--strict-host-key-checking',
      '--no-ssh',
      '--leave-db-running',
      '--logging-json',
    ],
    reason: 'all nodes run locally and stop when the run ends',
  },
  examples: [
    'capcheck maelstrom -w lin-kv --bin ./my-node --node-count 3 --time-limit 20 --nemesis partition',
    'capcheck maelstrom -w broadcast --bin ./gossip/ --nemesis network --seeds 1..200     a Go package',
    'capcheck maelstrom -w echo --bin python3 -- echo.py',
  ],
  async run(input) {
    const { args, flags, terminal } = input;
    const [subcommand = 'test'] = args;
    if (subcommand === 'serve')
      throw new UsageError(
        '`serve` is not needed: each test prints the path to an HTML report, which you can open in a browser.',
      );
    if (subcommand !== 'test')
      throw new UsageError(
        `unexpected argument "${subcommand}": expected "test". Put the program's arguments after --.`,
      );
    if (flags.bin === undefined)
      throw new UsageError('--bin is required, as in: capcheck maelstrom -w echo --bin ./my-node.');
    const code = await run({ ...input, args: [] });
    const { first, last } = chooseSeeds(input);
    if (code === 0 && first === last)
      terminal.err('Only one seed was run. To search for rare bugs, add --seeds 1..100.\n');
    return code;
  },
};
