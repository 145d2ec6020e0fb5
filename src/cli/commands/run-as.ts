// The commands that are `run` with other defaults.
import { isSourceFile } from '../../actions/run/find-modules.ts';
import { loadTests } from '../../definition/tests/load-test.ts';
import type { Test } from '../../definition/tests/test.ts';
import type { Terminal } from '../../report/terminal.ts';
import { STORE_NAMES, storeFile } from '../../stores/catalogue.ts';
import { parseName } from '../../support/unknown-name-error.ts';
import { UsageError } from '../../support/usage-error.ts';
import type { CommandDefinition } from '../command.ts';
import { chooseSeeds } from '../options/campaign-options.ts';
import { optionNames } from '../options/option.ts';
import type { OptionName } from '../options/table.ts';
import { PROGRAM_OPTIONS } from '../options/test-options.ts';
import { run, RUN, RUN_NAMES } from './run.ts';

export const CAMPAIGN: CommandDefinition<'seeds' | 'resumable'> = {
  description:
    'Like `run`, but uses many seeds and saves each result to disk immediately. An interrupted campaign loses only the runs ' +
    'in progress; continue it with --resume.',
  argument: RUN.argument!,
  options: [...RUN_NAMES, ...optionNames(PROGRAM_OPTIONS)],
  defaults: { seeds: '1..300', resumable: true },
  examples: [
    'capcheck campaign --seeds 1..10000 --max-time 1h',
    'capcheck campaign --seeds 1..10000 --resume      continue after an interruption',
  ],
  run,
};

const SIMULATION_NAMES: readonly OptionName[] = ['bin', 'ops', 'queue', 'logNetSend', 'logNetRecv'];

export const LIVE: CommandDefinition<'seeds' | 'live' | 'bail'> = {
  description:
    "Like `run`, but starts the test's nodes as real local processes, and stops at the first violation. Cuts network links and pauses or kills " +
    'processes; faults may overlap. Requires neither root nor containers.',
  argument: ['[system]', `a test file, or a bundled store: ${STORE_NAMES.join(', ')}`],
  options: [...RUN_NAMES.filter((name) => !SIMULATION_NAMES.includes(name)), 'updateBaseline', 'doctor', 'goOverlay'],
  defaults: { seeds: '1', live: true, bail: '1' },
  examples: [
    'capcheck live etcd --variant serializable --faults partition --time-limit 20s',
    'capcheck live ./shop.ts --seeds 1..10            test your own servers',
    'capcheck live --doctor                           show variants and missing prerequisites',
  ],
  async run(input) {
    const { args, flags, terminal } = input;
    if (flags.goOverlay !== undefined)
      terminal.out(`${(await import('../../runners/live/clocks.ts')).writeGoOverlay(flags.goOverlay)}\n`);
    else if (flags.doctor === true) await describeMachine(args[0] ?? flags.module, terminal);
    else return run(input);
    return 0;
  },
};

async function describeMachine(source: string | undefined, terminal: Terminal): Promise<void> {
  const { examine } = await import('../../runners/live/doctor.ts');
  const load = (name: string): Promise<ReadonlyMap<string, Test>> =>
    loadTests(isSourceFile(name) ? name : storeFile(parseName('store', name, STORE_NAMES)));
  terminal.out(`${examine(await Promise.all((source === undefined ? STORE_NAMES : [source]).map(load))).join('\n')}\n`);
}

export const MAELSTROM: CommandDefinition<'seeds'> = {
  description:
    'Like `run --bin`, but with one seed. Starts a cluster in which every node runs your Maelstrom-protocol program. Accepts ' +
    'the flags of `maelstrom test`. Go programs, and all programs on Linux x86-64, run in virtual time, so that a failure ' +
    'can be replayed exactly; others run in real time.',
  argument: ['[test]', 'the word `test`, as in Maelstrom; optional'],
  options: [...RUN_NAMES, ...optionNames(PROGRAM_OPTIONS)],
  listsMaelstromFlags: true,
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
    const {
      args: [subcommand = 'test'],
      flags,
      terminal,
    } = input;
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
