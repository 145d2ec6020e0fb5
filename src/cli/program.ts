import { Command } from 'commander';
import { packageVersion } from '../search/code-version.ts';
import type { Terminal } from './terminal.ts';

type AddCommand = (program: Command, terminal: Terminal, exit: (code: number) => void) => void;

interface CommandEntry {
  /** Loads only this command, since loading all takes longer than most commands run. */
  readonly load: () => Promise<AddCommand>;
  /** Lines for the end of its help. */
  readonly examples: readonly string[];
}

const COMMANDS: Readonly<Record<string, CommandEntry>> = {
  tour: {
    load: async () => (await import('./commands/tour.ts')).addTour,
    examples: ['capcheck tour --out first-look'],
  },
  list: {
    load: async () => (await import('./commands/list.ts')).addList,
    examples: ['capcheck list dynamo', 'capcheck list split-brain leap-second-2012'],
  },
  run: {
    load: async () => (await import('./commands/run.ts')).addRun,
    examples: [
      'capcheck run dynamo --faults split-brain --seeds 1..100',
      'capcheck run spanner --variant no-commit-wait    a planted mistake, and how it is found',
    ],
  },
  campaign: {
    load: async () => (await import('./commands/campaign.ts')).addCampaign,
    examples: [
      'capcheck campaign --seeds 1..10000 --time-limit 1h',
      'capcheck campaign --seeds 1..10000 --resume      goes on after an interruption',
    ],
  },
  merge: {
    load: async () => (await import('./commands/merge.ts')).addMerge,
    examples: ['capcheck merge part-1 part-2 --out whole'],
  },
  worker: {
    load: async () => (await import('./commands/worker.ts')).addWorker,
    examples: ['capcheck worker --engine redis://127.0.0.1:6379'],
  },
  replay: {
    load: async () => (await import('./commands/replay.ts')).addReplay,
    examples: ['capcheck replay reports/cases/CASE.json', 'capcheck replay spanner --seed 7 --history run.jsonl'],
  },
  shrink: {
    load: async () => (await import('./commands/shrink.ts')).addShrink,
    examples: ['capcheck shrink reports/cases/CASE.json'],
  },
  explain: {
    load: async () => (await import('./commands/explain.ts')).addExplain,
    examples: ['capcheck explain reports/cases/CASE.shrunk.json'],
  },
  recall: {
    load: async () => (await import('./commands/recall.ts')).addRecall,
    examples: ['capcheck recall synod --ranges 1'],
  },
  check: {
    load: async () => (await import('./commands/check.ts')).addCheck,
    examples: [
      'capcheck check run.jsonl --spec register           is it linearizable?',
      'capcheck check store/latest --isolation serializable --workload list-append',
      'capcheck check run.jsonl --claim spanner --out pages',
    ],
  },
  live: {
    load: async () => (await import('./commands/live.ts')).addLive,
    examples: [
      'capcheck live etcd --faults partition --time 20s',
      'capcheck live --doctor                           what is installed here, and what is not',
    ],
  },
  report: {
    load: async () => (await import('./commands/report.ts')).addReport,
    examples: ['capcheck report reports --compare last-week'],
  },
  determinism: {
    load: async () => (await import('./commands/determinism.ts')).addDeterminism,
    examples: ['capcheck determinism dynamo --seeds 1..5'],
  },
  boundary: {
    load: async () => (await import('./commands/boundary.ts')).addBoundary,
    examples: ['capcheck boundary dynamo --seeds 1..5'],
  },
};

const HELP = `
Exit codes: 0 holds, 1 violated, 2 unknown or vacuous, 130 interrupted,
            254 bad usage or input, 255 internal fault (a run that can't be repeated included)

Examples:
  capcheck tour                                         what a CAP choice buys and costs, in a minute
  capcheck run                                          every system, every chaos, seeds 1..30
  capcheck run dynamo --faults split-brain --seeds 1..300
  capcheck run spanner --variant no-commit-wait         watch a checker catch a mistake
  capcheck campaign --seeds 1..10000 --time-limit 1h    many seeds; after a crash go on with --resume
  capcheck replay reports/cases/CASE.json --history run.jsonl
  capcheck shrink reports/cases/CASE.json               the fewest faults and operations that still show it
  capcheck explain reports/cases/CASE.shrunk.json       what it takes, when it happened, how
  capcheck check run.jsonl --claim spanner`;

/**
 * Builds the command line of capcheck.
 *
 * @param first the first argument. If it is a command, only this one is loaded.
 * @param exit called with the exit code of the command
 */
export async function buildProgram(
  first: string | undefined,
  terminal: Terminal,
  exit: (code: number) => void,
): Promise<Command> {
  const program = new Command('capcheck')
    .description(
      'Tests distributed systems in a deterministic simulation: runs them under faults, records what their clients see, and ' +
        'judges it by the choice each claims to make when the network splits.',
    )
    .version(packageVersion())
    .addHelpText('after', HELP)
    .exitOverride()
    .configureOutput({ writeOut: terminal.out, writeErr: terminal.err, outputError: () => undefined })
    .helpCommand(true);
  for (const add of await Promise.all(commandsFor(first).map(({ load }) => load()))) add(program, terminal, exit);
  for (const command of program.commands) {
    const { examples } = COMMANDS[command.name()]!;
    command.option('--module <file>', 'systems of your own: a JavaScript or TypeScript file that exports `systems`');
    command.hook('preAction', loadModule);
    command.addHelpText('after', ['', 'Examples:', ...examples.map((line) => `  ${line}`)].join('\n'));
  }
  return program;
}

async function loadModule(command: Command): Promise<void> {
  const { module = process.env['CAPCHECK_MODULE'] } = command.opts<{ readonly module?: string }>();
  if (module === undefined) return;
  process.env['CAPCHECK_MODULE'] = module;
  const { loadOwnSystems } = await import('../search/own-code.ts');
  await loadOwnSystems();
}

function commandsFor(first: string | undefined): readonly CommandEntry[] {
  const asked = first !== undefined && Object.hasOwn(COMMANDS, first) ? COMMANDS[first] : undefined;
  return asked === undefined ? Object.values(COMMANDS) : [asked];
}
