import { Command } from 'commander';
import type { Terminal } from '../report/terminal.ts';
import { readManifest } from '../support/package-files.ts';
import type { CommandDefinition } from './command.ts';

interface CommandEntry {
  readonly summary: string;
  /** Commands are loaded lazily: loading all of them takes longer than most take to run. */
  readonly load: () => Promise<CommandDefinition>;
}

/** The commands of a user's day, in the order of the help. */
const DAILY: Readonly<Record<string, CommandEntry>> = {
  init: {
    summary: 'write a starter test for your service',
    load: async () => (await import('./commands/init.ts')).INIT,
  },
  run: {
    summary: 'run tests under faults and check their histories',
    load: async () => (await import('./commands/run.ts')).RUN,
  },
  live: {
    summary: 'test real servers on this machine (one seed)',
    load: async () => (await import('./commands/run-as.ts')).LIVE,
  },
  check: { summary: 'check recorded histories', load: async () => (await import('./commands/check.ts')).CHECK },
  replay: { summary: 'replay a case or a seed', load: async () => (await import('./commands/replay.ts')).REPLAY },
  shrink: { summary: 'minimize a failing case', load: async () => (await import('./commands/shrink.ts')).SHRINK },
  explain: { summary: 'explain why a case fails', load: async () => (await import('./commands/explain.ts')).EXPLAIN },
  report: {
    summary: 'regenerate a report from stored results',
    load: async () => (await import('./commands/report.ts')).REPORT,
  },
  list: { summary: 'list systems, faults and incidents', load: async () => (await import('./commands/list.ts')).LIST },
  tour: {
    summary: "find four bugs, and show each CAP choice's price",
    load: async () => (await import('./commands/tour.ts')).TOUR,
  },
};

/** The commands that the help only names. */
const OTHERS: Readonly<Record<string, CommandEntry>> = {
  maelstrom: {
    summary: 'test a Maelstrom-protocol program (one seed)',
    load: async () => (await import('./commands/run-as.ts')).MAELSTROM,
  },
  recall: {
    summary: 'verify that the checkers detect every injected bug',
    load: async () => (await import('./commands/recall.ts')).RECALL,
  },
  campaign: {
    summary: 'run many seeds, with resumable results',
    load: async () => (await import('./commands/run-as.ts')).CAMPAIGN,
  },
  merge: { summary: 'merge the shards of a campaign', load: async () => (await import('./commands/merge.ts')).MERGE },
  worker: {
    summary: 'execute runs for campaigns on other machines',
    load: async () => (await import('./commands/worker.ts')).WORKER,
  },
  determinism: {
    summary: 'verify that runs are deterministic',
    load: async () => (await import('./commands/determinism.ts')).DETERMINISM,
  },
  boundary: {
    summary: 'find the faults that break each guarantee',
    load: async () => (await import('./commands/boundary.ts')).BOUNDARY,
  },
};

/** As docs/reference/stability.md says. */
const EXPERIMENTAL: readonly string[] = ['campaign', 'merge', 'worker', 'determinism', 'boundary'];

const OTHER_NAMES = Object.keys(OTHERS).map((name) => (EXPERIMENTAL.includes(name) ? `${name}*` : name));

const HELP = `
More commands: ${OTHER_NAMES.join(' ')}
Commands with * are experimental: they may change in a minor version.

Exit codes: 0 holds, 1 violated, 2 unknown or vacuous, 130 interrupted,
            254 bad usage or input, 255 internal error (including a nondeterministic run)

Examples:
  capcheck run spanner                                  test a model of Spanner under faults
  capcheck run stripe --variant check-then-set-key      watch a checker catch a planted bug
  capcheck replay reports/cases/CASE.json               repeat a failing run exactly
  capcheck list                                         list the models, their bugs and the faults
  capcheck check history.jsonl --workload lin-kv        check a history that you have recorded

Examples for your own software:
  capcheck init                                         write a starter test, which looks for races in your service
  capcheck run ./shop.ts --faults partition,crash       simulate your test, with seeds 1..30
  capcheck live ./shop.ts --faults partition,crash      run the same test with real processes
  capcheck maelstrom -w lin-kv --bin ./my-node          test a program that speaks Maelstrom's protocol`;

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
      'Tests distributed systems: runs them under faults, in a deterministic simulation or with real processes, ' +
        'records what their clients see, and checks the history against the guarantees that they claim.',
    )
    .version(readManifest().version)
    .addHelpText('after', HELP)
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .exitOverride()
    .configureOutput({ writeOut: terminal.out, writeErr: terminal.err, outputError: () => undefined });
  const all = Object.entries({ ...DAILY, ...OTHERS });
  const requested = all.filter(([name]) => name === first);
  const needsOnlySummaries = ['--version', '-V', '--help', '-h'].includes(first ?? '');
  for (const [name, { summary, load }] of requested.length > 0 ? requested : all) {
    const command = program.command(name, { hidden: name in OTHERS }).summary(summary);
    if (needsOnlySummaries) continue;
    const [definition, { describeCommand, invoke }] = await Promise.all([load(), import('./bind-command.ts')]);
    describeCommand(command, definition);
    if (EXPERIMENTAL.includes(name))
      command.description(
        `${definition.description}\n\nThis command is experimental: it may change in a minor version.`,
      );
    command.action(async () => exit(await invoke(command, definition, terminal, { bundled, programArgs })));
  }
  return program.helpCommand(true);
}
