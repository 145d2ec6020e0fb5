// The CPU time of each workload and each command, as whole processes, through the command line, the library and Vitest.
// Prints the cost of each further operation or seed, worst first. Needs perf and GNU time. `live` and `worker` are missing,
// since they mostly wait.
//
// ROWS is a regular expression for the names of rows. --via lists some of cli, library, vitest and porcupine, which needs Go.
// --size selects small or large. --small and --large are the numbers of operations in a history. --timeouts is the number of calls
// in a thousand that time out, half of them without an effect. --against is a built checkout, which
// runs at the same time, so that other load affects both alike. A figure is the median of --rounds.
// Run: npm run bench -- costs [ROWS] [--via cli,library,vitest] [--size small|large] [--small 500] [--large 50000] [--timeouts N] [--seed 1] [--rounds 1] [--against CHECKOUT]
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { refreshBuild } from '../../src/support/fresh-build.ts';
import { parseName } from '../../src/support/unknown-name-error.ts';
import { buildPorcupine } from '../peers/porcupine/peer.ts';
import { HERE } from '../support/build-commit.ts';
import { median } from '../support/measure.ts';
import { COMMAND_ROWS, type CommandRow } from './command-rows.ts';
import { generate, write } from './generate.ts';
import { HISTORY_ROWS, type HistoryRow } from './history-rows.ts';
import { Project, type Usage } from './project.ts';
import { formatTable, type Line, type Sample } from './table.ts';

const VIAS = ['cli', 'library', 'vitest', 'porcupine'] as const;
const SIZES = ['small', 'large'] as const;
/** Porcupine needs all memory for some histories. */
const MAX_PEER_SECONDS = 10;

type Via = (typeof VIAS)[number];
type Measure = (project: Project, size: number) => Promise<Usage>;

/** A row, with each way to run it. */
interface Task {
  readonly name: string;
  readonly unit: string | undefined;
  readonly sizes: readonly number[];
  readonly exitCode: number;
  readonly prepare?: (size: number) => Promise<void>;
  readonly ways: Readonly<Partial<Record<Via, Measure | undefined>>>;
}

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    via: { type: 'string', default: 'cli,library,vitest' },
    size: { type: 'string' },
    small: { type: 'string', default: '500' },
    timeouts: { type: 'string' },
    large: { type: 'string', default: '50000' },
    seed: { type: 'string', default: '1' },
    rounds: { type: 'string', default: '1' },
    against: { type: 'string' },
  },
});
const vias = flags.via.split(',').map((via) => parseName('--via', via, VIAS));
const chosenSizes = flags.size === undefined ? SIZES : [parseName('--size', flags.size, SIZES)];
const unknownOutcomes = flags.timeouts && { timeouts: Number(flags.timeouts) / 2, losses: Number(flags.timeouts) / 2 };
const root = mkdtempSync(join(tmpdir(), 'capcheck-bench-'));
let porcupine: string | undefined;

function historyTask(row: HistoryRow): Task {
  const { name, workload, model, format = 'jsonl', scale = 1 } = row;
  const file = join(root, `history.${format}`);
  const setup = [
    `import { readHistory, workloads } from 'capcheck';`,
    `const history = await readHistory(${JSON.stringify(file)});`,
    `const { guarantees, operations } = workloads.named(...${JSON.stringify(workload)});`,
  ];
  const asserted = [
    `import { assertHolds, checkClaim } from 'capcheck/unstable/checkers';`,
    `const claim = { guarantees, operations, tradeoffs: [] };`,
    `for (const { verdict } of checkClaim(history, claim).guarantees) assertHolds(verdict);`,
  ];
  const tested = [
    `import 'capcheck/vitest';`,
    `import { expect, test } from 'vitest';`,
    `test('holds', () => expect(history).toSatisfyClaim({ guarantees, operations }));`,
  ];
  const byPeer: Measure = async (project) => {
    porcupine ??= buildPorcupine(root);
    const usage = await project.run(['prlimit', `--cpu=${MAX_PEER_SECONDS}`, porcupine, model!, file]);
    return usage.output === 'violated\n' ? { ...usage, exitCode: 1 } : usage;
  };
  return {
    name,
    unit: 'operation',
    sizes: [Number(flags.small), Math.round(scale * Number(flags.large))],
    exitCode: row.isSplit === true ? 1 : 0,
    prepare: (size) => write(file, generate({ ...row, ...unknownOutcomes }, size, flags.seed), format),
    ways: {
      cli: (project) => project.capcheck(['check', file, ...row.flags]),
      library: workload && ((project) => project.script([...setup, ...asserted])),
      vitest: workload && ((project) => project.vitest([...setup, ...tested])),
      porcupine: model === undefined ? undefined : byPeer,
    },
  };
}

function commandTask({ name, unit, sizes, prepare, command, test, exitCode = 0 }: CommandRow): Task {
  const testArguments = (size: number): string =>
    `...${JSON.stringify([test![0], { faults: test![1].split(','), seeds: [1, size], workers: 1 }])}`;
  const cli: Measure = async (project, size) => {
    for (const line of prepare?.(size) ?? []) await project.capcheck(line.split(' '));
    const cases = join(project.folder, 'reports/cases');
    const savedCase = (): string =>
      join(
        cases,
        readdirSync(cases).find((file) => file.endsWith('.json'))!,
      );
    const words = command(size).split(' ');
    return project.capcheck(words.map((word) => (word === 'CASE' ? savedCase() : word)));
  };
  const library: Measure = (project, size) =>
    project.script([
      `import { runTest } from 'capcheck';`,
      `const { verdict, text } = await runTest(${testArguments(size)});`,
      `if (verdict !== 'holds') throw new Error(text);`,
    ]);
  const vitest: Measure = (project, size) =>
    project.vitest([`import { testFile } from 'capcheck/vitest';`, `testFile(${testArguments(size)});`]);
  return { name, unit, sizes: sizes ?? [1], exitCode, ways: { cli, library: test && library, vitest: test && vitest } };
}

/** A command that ends with another exit code has not done the work, so its time means nothing. */
async function sample(task: Task, measure: Measure, project: Project, size: number): Promise<Sample> {
  const usages: Usage[] = [];
  while (usages.length < Number(flags.rounds)) {
    project.reset();
    const usage = await measure(project, size);
    if (usage.exitCode !== task.exitCode) {
      console.error(`${task.name} of size ${size} ended with ${usage.exitCode}:\n${usage.output.slice(0, 600)}`);
      return { size, seconds: usage.seconds, mebibytes: usage.mebibytes, wrongExitCode: usage.exitCode };
    }
    usages.push(usage);
  }
  return {
    size,
    seconds: median(usages.map((one) => one.seconds)),
    mebibytes: median(usages.map((one) => one.mebibytes)),
  };
}

async function linesOf(task: Task, projects: readonly Project[]): Promise<readonly Line[]> {
  const { name, unit, ways } = task;
  const lines = vias
    .filter((via) => ways[via] !== undefined)
    .map((via): Line & { via: Via } => ({ name, unit, via, own: {}, other: {} }));
  for (const label of lines.length === 0 ? [] : chosenSizes) {
    const size = task.sizes[SIZES.indexOf(label)];
    if (size === undefined) continue;
    await task.prepare?.(size);
    for (const { via, own, other } of lines) {
      const builds = via === 'porcupine' ? projects.slice(0, 1) : projects;
      [own[label], other[label]] = await Promise.all(builds.map((project) => sample(task, ways[via]!, project, size)));
      console.error(`${name}, ${via}, ${label}: ${own[label]!.seconds.toFixed(2)} s`);
    }
  }
  return lines.filter(({ own }) => (own.small ?? own.large) !== undefined);
}

try {
  const pattern = new RegExp(positionals[0] ?? '');
  const all = [...HISTORY_ROWS.map(historyTask), ...COMMAND_ROWS.map(commandTask)];
  const tasks = all.filter(({ name }) => pattern.test(name));
  if (tasks.length === 0)
    throw new Error(`no row matches ${pattern}; there are: ${all.map(({ name }) => name).join('; ')}`);
  refreshBuild();
  const checkouts = flags.against === undefined ? [HERE] : [HERE, flags.against];
  const projects = checkouts.map((checkout, i) => new Project(join(root, `build-${i}`), checkout));
  const lines: Line[] = [];
  for (const task of tasks) lines.push(...(await linesOf(task, projects)));
  console.log(formatTable(lines, projects.length > 1));
  const ours = lines.filter(({ via }) => via !== 'porcupine');
  if (ours.some(({ own }) => (own.small?.wrongExitCode ?? own.large?.wrongExitCode) !== undefined))
    process.exitCode = 1;
} finally {
  rmSync(root, { recursive: true });
}
