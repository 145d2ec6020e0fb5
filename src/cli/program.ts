import { Command } from 'commander';
import { readManifest } from '../package-files.ts';
import { presentCommand } from '../text/present-command.ts';
import { UsageError } from './arguments.ts';
import { isSourceFile } from './source-file.ts';
import type { Terminal } from './terminal.ts';
import type { Catalog, LoadCatalog } from '../search/catalog.ts';

type AddCommand = (program: Command, terminal: Terminal, exit: (code: number) => void, load: LoadCatalog) => void;

interface CommandEntry {
  /** Commands are loaded lazily: loading all of them takes longer than most take to run. */
  readonly load: () => Promise<AddCommand>;
  /** Lines appended to the command's help. */
  readonly examples: readonly string[];
  /** Whether it accepts `--bin` and `--maelstrom`. */
  readonly takesProgram?: true;
}

const COMMANDS: Readonly<Record<string, CommandEntry>> = {
  tour: {
    load: async () => (await import('./commands/tour.ts')).addTour,
    examples: ['capcheck tour --out first-look'],
  },
  list: {
    load: async () => (await import('./commands/list.ts')).addList,
    examples: ['capcheck list SYSTEM', 'capcheck list split-brain'],
  },
  init: {
    load: async () => (await import('./commands/init.ts')).addInit,
    examples: ['capcheck init', 'capcheck init src/server.ts --port 8080 --path /health'],
  },
  run: {
    load: async () => (await import('./commands/run.ts')).addRun,
    examples: [
      'capcheck run SYSTEM --faults split-brain --seeds 1..100',
      'capcheck run SYSTEM --variant NAME     detect an injected bug',
      'capcheck run ./shop.ts --seeds 1..300  test your own services',
    ],
  },
  maelstrom: {
    load: async () => (await import('./commands/maelstrom.ts')).addMaelstrom,
    examples: [
      'capcheck maelstrom -w lin-kv --bin ./my-node --node-count 3 --time-limit 20 --nemesis partition',
      'capcheck maelstrom -w broadcast --bin ./gossip/ --nemesis network --seeds 1..200     a Go package',
      'capcheck maelstrom -w echo --bin python3 -- echo.py',
    ],
  },
  campaign: {
    load: async () => (await import('./commands/campaign.ts')).addCampaign,
    takesProgram: true,
    examples: [
      'capcheck campaign --seeds 1..10000 --time-limit 1h',
      'capcheck campaign --seeds 1..10000 --resume      continue after an interruption',
      "capcheck campaign --bin ./my-node --maelstrom '-w broadcast'",
    ],
  },
  merge: {
    load: async () => (await import('./commands/merge.ts')).addMerge,
    takesProgram: true,
    examples: ['capcheck merge part-1 part-2 --out merged'],
  },
  worker: {
    load: async () => (await import('./commands/worker.ts')).addWorker,
    takesProgram: true,
    examples: ['capcheck worker --engine redis://127.0.0.1:6379'],
  },
  replay: {
    load: async () => (await import('./commands/replay.ts')).addReplay,
    takesProgram: true,
    examples: ['capcheck replay reports/cases/CASE.json', 'capcheck replay SYSTEM --seed 7 --history run.jsonl'],
  },
  shrink: {
    load: async () => (await import('./commands/shrink.ts')).addShrink,
    takesProgram: true,
    examples: ['capcheck shrink reports/cases/CASE.json', 'capcheck shrink reports/cases/CASE.json --bin ./my-node'],
  },
  explain: {
    load: async () => (await import('./commands/explain.ts')).addExplain,
    takesProgram: true,
    examples: ['capcheck explain reports/cases/CASE.shrunk.json'],
  },
  recall: {
    load: async () => (await import('./commands/recall.ts')).addRecall,
    examples: ['capcheck recall SYSTEM --ranges 1'],
  },
  check: {
    load: async () => (await import('./commands/check.ts')).addCheck,
    examples: [
      'capcheck check run.jsonl --spec register           is it linearizable?',
      'capcheck check store/latest --isolation serializable --workload list-append',
      'capcheck check run.jsonl --claim SYSTEM --out pages',
    ],
  },
  live: {
    load: async () => (await import('./commands/live.ts')).addLive,
    examples: [
      'capcheck live etcd --faults partition --time 20s',
      'capcheck live ./shop.ts --seeds 1..10            test your own servers, until the first violation',
      'capcheck live --doctor                           show missing prerequisites',
    ],
  },
  report: {
    load: async () => (await import('./commands/report.ts')).addReport,
    takesProgram: true,
    examples: ['capcheck report reports --compare last-week'],
  },
  determinism: {
    load: async () => (await import('./commands/determinism.ts')).addDeterminism,
    takesProgram: true,
    examples: ['capcheck determinism SYSTEM --seeds 1..5'],
  },
  boundary: {
    load: async () => (await import('./commands/boundary.ts')).addBoundary,
    examples: ['capcheck boundary SYSTEM --seeds 1..5'],
  },
};

const HELP = `
Exit codes: 0 holds, 1 violated, 2 unknown or vacuous, 130 interrupted,
            254 bad usage or input, 255 internal error (including a nondeterministic run)

Examples:
  capcheck tour                                         a one-minute demonstration of the CAP trade-off
  capcheck init                                         write and run a first test of the Node service in this folder
  capcheck run                                          every system, every fault preset, seeds 1..30
  capcheck run SYSTEM --faults split-brain --seeds 1..300
  capcheck run SYSTEM --variant NAME                    watch a checker catch an injected bug
  capcheck maelstrom -w lin-kv --bin ./my-node          test a program that speaks Maelstrom's protocol
  capcheck campaign --seeds 1..10000 --time-limit 1h    many seeds; continue later with --resume
  capcheck replay reports/cases/CASE.json --history run.jsonl
  capcheck shrink reports/cases/CASE.json               minimize a failing case
  capcheck explain reports/cases/CASE.shrunk.json       show the required faults and the causal chain
  capcheck check run.jsonl --claim SYSTEM`;

/**
 * Builds the command line of capcheck.
 *
 * @param first the first argument. If it is a command, only this one is loaded.
 * @param exit called with the exit code of the command
 * @param programArgs the arguments for the program of `--bin`
 */
export async function buildProgram(
  first: string | undefined,
  terminal: Terminal,
  bundled: URL,
  exit: (code: number) => void,
  programArgs: readonly string[] = [],
): Promise<Command> {
  const program = new Command('capcheck')
    .description(
      'Tests distributed systems in a deterministic simulation: runs them under faults, records what their ' +
        'clients see, and checks the history against the guarantees that each system claims.',
    )
    .version(readManifest().version)
    .addHelpText('after', HELP)
    .exitOverride()
    .configureOutput({ writeOut: terminal.out, writeErr: terminal.err, outputError: () => undefined })
    .helpCommand(true);
  let catalog: Promise<Catalog> | undefined;
  let running = program;
  program.hook('preAction', (_, command) => void (running = command));
  const loadOnce = (): Promise<Catalog> => (catalog ??= loadSystems(running, bundled, programArgs, terminal));
  for (const add of await Promise.all(commandsFor(first).map(({ load }) => load())))
    add(program, terminal, exit, loadOnce);
  for (const command of program.commands) {
    const { examples, takesProgram } = COMMANDS[command.name()]!;
    if (takesProgram === true)
      command
        .option('--bin <path>', 'the program, as for `capcheck maelstrom`; its arguments follow --')
        .option(
          '--maelstrom <flags>',
          'with --bin and without a case: the flags of `capcheck maelstrom` that define the test',
        );
    command.option(
      '--module <file>',
      'load a test file, or custom systems from a JavaScript or TypeScript file that exports `systems`',
    );
    command.hook('preAction', rememberModule);
    command.addHelpText('after', ['', 'Examples:', ...examples.map((line) => `  ${line}`)].join('\n'));
  }
  return program;
}

/** Stores `--module`, or a file in place of a system, in the environment, for the code version, reproduction commands and child processes. */
function rememberModule(command: Command): void {
  const { module: option } = command.opts<{ readonly module?: string }>();
  const takesSystems = command.registeredArguments.some((argument) => argument.name().includes('system'));
  const files = [...(takesSystems ? command.args.filter(isSourceFile) : []), ...(option === undefined ? [] : [option])];
  const [module, other] = new Set(files);
  if (other !== undefined) throw new UsageError(`only one file can be loaded, but found ${module} and ${other}.`);
  const { bin, maelstrom } = command.opts<{ readonly bin?: string; readonly maelstrom?: string }>();
  if (bin !== undefined && module !== undefined)
    throw new UsageError(`--bin and ${module} both name a system; remove one.`);
  if (bin === undefined && maelstrom !== undefined) throw new UsageError('--maelstrom requires --bin.');
  if (module !== undefined) process.env['CAPCHECK_MODULE'] = module;
}

async function loadSystems(
  command: Command,
  bundled: URL,
  args: readonly string[],
  terminal: Terminal,
): Promise<Catalog> {
  const catalog = await (command.getOptionValue('bin') === undefined
    ? loadModules(bundled)
    : (await import('./load-program.ts')).loadProgram(command, args, terminal));
  const programs = catalog.systems.flatMap(({ program }) => program ?? []);
  if (programs.length > 0) presentCommand.programs = JSON.stringify(programs);
  return catalog;
}

async function loadModules(bundled: URL): Promise<Catalog> {
  const { loadCatalog } = await import('../search/catalog.ts');
  const module = process.env['CAPCHECK_MODULE'];
  return loadCatalog(module ? [bundled.href, module] : [bundled.href]);
}

function commandsFor(first: string | undefined): readonly CommandEntry[] {
  if (first === '--version' || first === '-V') return [];
  const requested = first !== undefined && Object.hasOwn(COMMANDS, first) ? COMMANDS[first] : undefined;
  return requested === undefined ? Object.values(COMMANDS) : [requested];
}
