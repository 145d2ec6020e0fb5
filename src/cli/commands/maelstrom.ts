import { join } from 'node:path';
import type { Command } from 'commander';
import { caseName } from '../../reporters/text/reproduce.ts';
import { caseOf, writeCase } from '../../search/case-file.ts';
import type { Catalog, LoadCatalog } from '../../search/catalog.ts';
import { codeVersion } from '../../search/code-version.ts';
import { keepRuns, keptRun } from '../../search/run-batch.ts';
import type { CheckedRun } from '../../search/run-plan.ts';
import type { RunResult } from '../../search/run-result.ts';
import { MAX_SEEDS } from '../../search/setting.ts';
import { isRealTime } from '../../system/look-up.ts';
import type { System } from '../../system/system.ts';
import { makeFolderFor } from '../../write-atomically.ts';
import { addOptions, chooseSeeds, type OptionEntry, parseCount, parseSeed, UsageError } from '../arguments.ts';
import { WORKERS_OPTION } from '../engine-options.ts';
import { TEST_OPTIONS } from '../maelstrom-options.ts';
import { type LogOptions, logText, writeNodeLogs } from '../node-logs.ts';
import { REPORTER_OPTIONS } from '../reporter-options.ts';
import type { Terminal } from '../terminal.ts';
import { DEFAULT_DIRECTORY, run, type RunOptions } from './run.ts';

interface MaelstromOptions extends RunOptions, LogOptions {
  readonly bin?: string;
  readonly nemesis?: string;
  readonly nemesisInterval?: string;
  readonly testCount?: string;
}

const OPTIONS: readonly OptionEntry[] = [
  {
    flags: '--bin <path>',
    help: 'the program: an executable, a script, a .wasm file or the folder of a Go package; its arguments follow --',
  },
  ...TEST_OPTIONS,
  { flags: '--faults <preset>', help: 'a fault preset from `capcheck list`, instead of --nemesis' },
  { flags: '--scenario <file>', help: 'a JSON script of faults, instead of --nemesis' },
  { flags: '--seed <n>', help: 'the seed (default: 1)' },
  { flags: '--seeds <a..b>', help: 'inclusive range of seeds' },
  { flags: '--test-count <n>', help: 'number of seeds, from --seed on' },
  { flags: '--log-stderr', help: "print the nodes' standard error" },
  { flags: '--log-net-send', help: 'print each message when it is sent' },
  { flags: '--log-net-recv', help: 'print each message when it is received' },
  { flags: '--out <dir>', help: `directory for cases, pages and logs (default: ${DEFAULT_DIRECTORY})` },
  WORKERS_OPTION,
  ...REPORTER_OPTIONS,
];

/** Flags that Maelstrom inherits from Jepsen, for remote machines and its own log. */
const UNUSED_FLAGS: readonly string[] = [
  '--username <user>',
  '--password <password>',
  '--ssh-private-key <file>',
  '--strict-host-key-checking',
  '--no-ssh',
  '--leave-db-running',
  '--logging-json',
];

export function addMaelstrom(
  program: Command,
  terminal: Terminal,
  exit: (code: number) => void,
  load: LoadCatalog,
): void {
  const command = program
    .command('maelstrom')
    .summary("test a program in any language that speaks Maelstrom's protocol")
    .description(
      "Runs a program that speaks Maelstrom's protocol as the nodes of a cluster, and checks the history of a " +
        'workload. Accepts the flags of `maelstrom test`. Go programs, and all programs on Linux x86-64, run in ' +
        'virtual time, so that a failure can be replayed exactly and shrunk; others run in real time.',
    )
    .argument('[test]', 'the word `test`, as in Maelstrom; optional');
  addOptions(command, OPTIONS);
  for (const flags of UNUSED_FLAGS) command.addOption(command.createOption(flags).hideHelp());
  command.action(async (subcommand: string | undefined, options: MaelstromOptions) => {
    checkUsage(subcommand, options);
    for (const option of command.options)
      if (UNUSED_FLAGS.includes(option.flags) && command.getOptionValueSource(option.attributeName()) === 'cli')
        terminal.err(`capcheck: ${option.long} has no effect: all nodes are local, and end with the run.\n`);
    exit(await maelstrom(await load(), options, terminal));
  });
}

function checkUsage(
  subcommand: string | undefined,
  { bin, nemesis, nemesisInterval, faults, scenario }: MaelstromOptions,
): void {
  if (subcommand === 'serve')
    throw new UsageError('`serve` is not needed: open the page that a test prints in a browser.');
  if (subcommand !== undefined && subcommand !== 'test')
    throw new UsageError(`unexpected argument "${subcommand}": expected "test". Arguments of the program follow --.`);
  if (bin === undefined) throw new UsageError('--bin is required, as in: capcheck maelstrom -w echo --bin ./my-node.');
  if (nemesis !== undefined && (faults ?? scenario) !== undefined)
    throw new UsageError(`--nemesis and --${faults === undefined ? 'scenario' : 'faults'} are mutually exclusive.`);
  if (nemesis === undefined && nemesisInterval !== undefined)
    throw new UsageError('--nemesis-interval requires --nemesis.');
}

async function maelstrom(catalog: Catalog, options: MaelstromOptions, terminal: Terminal): Promise<number> {
  const system = catalog.systems[0]!;
  const { seed: _, ...others } = options;
  const { first, last } = seedsOf(options);
  if (first !== last && (options.logStderr ?? options.logNetSend ?? options.logNetRecv) === true)
    throw new UsageError('--log-stderr, --log-net-send and --log-net-recv require a single seed.');
  if (first === last) keepRuns(system);
  // A run blocks this thread, so a handler of Ctrl-C would have to wait for its end.
  if ((first === last || isRealTime(system)) && !terminal.signal.aborted) terminal.releaseSignal?.();
  let files = '';
  const onResults = async ([result]: readonly RunResult[]): Promise<void> => {
    const only = first === last && result !== undefined ? keptRun(system, result) : undefined;
    if (only === undefined) return;
    terminal.err(logText(only.run, options));
    files = await saveRun(system, only, options.out ?? DEFAULT_DIRECTORY);
  };
  const code = await run(catalog, [], { ...others, seeds: `${first}..${last}` }, terminal, onResults);
  terminal.err(files);
  if (code === 1 && !isRealTime(system))
    terminal.err('Each saved failure was run a second time, with the same digest.\n');
  if (code === 0 && first === last) terminal.err('This was one seed. To search for rare bugs, add --seeds 1..100.\n');
  return code;
}

function seedsOf(options: MaelstromOptions): ReturnType<typeof chooseSeeds> {
  const { seed = '1', seeds, testCount } = options;
  if (testCount === undefined) return chooseSeeds(options, seed);
  if (seeds !== undefined) throw new UsageError('--test-count and --seeds are mutually exclusive.');
  const first = parseSeed('--seed', seed);
  return { first, last: first + parseCount('--test-count', testCount, MAX_SEEDS) - 1 };
}

/** Writes the logs of a run, and its case and page unless it failed, since `run` writes those. Returns lines that name them. */
async function saveRun(system: System, checked: CheckedRun, directory: string): Promise<string> {
  const { run: finished, result } = checked;
  const name = caseName(result);
  const logs = join(directory, 'node-logs', name.replace(/\.json$/, ''));
  writeNodeLogs(logs, finished);
  if (result.claimResult.verdict === 'violated') return `logs: ${logs}\n`;
  // Not in `cases`, where it would replace the failing case of the same seed from before a fix.
  const caseFile = join(directory, 'runs', name);
  makeFolderFor(caseFile);
  writeCase(caseFile, caseOf(checked));
  const { writeCasePage } = await import('../../report/write-report.ts');
  const page = writeCasePage(caseFile, { caseFile, codeVersion: codeVersion(), ...checked }, system);
  return `case: ${caseFile}\npage: ${page}\nlogs: ${logs}\n`;
}
