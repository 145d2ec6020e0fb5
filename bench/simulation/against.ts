// Compares this build with an earlier commit, built in a temporary directory: seeds per CPU second, memory, CLI
// overhead and a profile. Both builds run concurrently, so that machine noise affects them equally; each ratio is the
// median over the rounds, and above 1 is an improvement. The same seed runs differently if a model has changed.
// `profile` requires source maps in both builds.
// Run: npm run bench -- against COMMIT [--rounds 5] [--seeds 300] [--only seeds,long,recall,start,workers,profile]
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { buildCommit, HERE } from '../support/build-commit.ts';
import { median } from '../support/measure.ts';
import { millisByPart, PART_NAMES } from '../support/profile.ts';

const SECTIONS: Readonly<Record<string, (systems: readonly string[]) => Promise<void>>> = {
  seeds: (systems) => compareRuns(systems, seeds, 200),
  long: (systems) => compareRuns(systems, Math.ceil(seeds / 30), 5_000),
  recall: compareRecall,
  start: compareStarts,
  workers: compareWorkers,
  profile: compareProfiles,
};

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: 'string', default: '5' },
    seeds: { type: 'string', default: '300' },
    only: { type: 'string', default: Object.keys(SECTIONS).join() },
  },
});
const [commit] = positionals;
if (commit === undefined) throw new Error('missing commit to compare against: npm run bench -- against COMMIT');
const [rounds, seeds] = [Number(values.rounds), Number(values.seeds)];
const sections = values.only.split(',').map((name) => {
  if (!Object.hasOwn(SECTIONS, name))
    throw new Error(`unknown section "${name}" in --only. Available: ${Object.keys(SECTIONS).join()}`);
  return SECTIONS[name]!;
});

const PARALLEL_RUNS = 700;
const PROFILED_SEEDS = 100;
const folder = mkdtempSync(join(tmpdir(), 'capcheck-against-'));
const there = join(folder, 'build');

/** Preloaded into a command to record its CPU seconds (all threads) and peak memory. */
const USAGE = `data:text/javascript,${encodeURIComponent(`
  const { isMainThread } = process.getBuiltinModule('node:worker_threads');
  if (isMainThread) process.on('exit', () => {
    const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
    const used = { cpu: (userCPUTime + systemCPUTime) / 1e6, mebibytes: maxRSS / 1024 };
    process.getBuiltinModule('node:fs').writeFileSync('usage.json', JSON.stringify(used));
  });`)}`;

interface Usage {
  readonly cpu: number;
  readonly mebibytes: number;
  readonly wall: number;
  readonly stdout: string;
  /** The folder in which the command ran. */
  readonly cwd: string;
}

type Pair<T> = readonly [before: T, now: T];

/**
 * Runs a build's CLI. Exit code 1 is a verdict, not a failure: an earlier build may report violations in its own
 * models.
 */
async function use(build: string, args: readonly string[], flags: readonly string[] = []): Promise<Usage> {
  const cwd = mkdtempSync(join(folder, 'run-'));
  const began = performance.now();
  // Use a clean environment: `NODE_EXTRA_CA_CERTS`, for example, costs more than a short command.
  const child = spawn(process.execPath, [...flags, '--import', USAGE, join(build, 'dist/cli/main.js'), ...args], {
    cwd,
    env: {},
  });
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  if (child.exitCode !== 0 && child.exitCode !== 1)
    throw new Error(`capcheck ${args.join(' ')} exited with ${child.exitCode}: ${stderr}`);
  const used = JSON.parse(readFileSync(join(cwd, 'usage.json'), 'utf8')) as Pick<Usage, 'cpu' | 'mebibytes'>;
  return { ...used, stdout, cwd, wall: (performance.now() - began) / 1000 };
}

async function inRounds<T>(measure: () => Promise<T>): Promise<readonly T[]> {
  const results: T[] = [];
  while (results.length < rounds) results.push(await measure());
  return results;
}

function useBoth(args: readonly string[]): Promise<readonly Pair<Usage>[]> {
  return inRounds(() => Promise.all([use(there, args), use(HERE, args)]));
}

/** Prints a measurement for both builds, and returns the improvement factor. */
function compare<T>(what: string, pairs: readonly Pair<T>[], figureOf: (measured: T) => number, digits = 2): number {
  const ratio = median(pairs.map(([before, now]) => figureOf(before) / figureOf(now)));
  const figures = [0, 1].map((build) => median(pairs.map((pair) => figureOf(pair[build]!))).toFixed(digits));
  console.log(`${what.padEnd(56)} ${figures.join(' → ').padEnd(22)} ${ratio.toFixed(2)}×`);
  return ratio;
}

function sum(figures: readonly number[]): number {
  return figures.reduce((total, each) => total + each, 0);
}

function run(system: string, count: number, operations: number, workers = 1): string[] {
  const faults = ['--faults', 'everything', '--seeds', `1..${count}`, '--ops', String(operations)];
  return ['run', system, ...faults, '--workers', String(workers), '--json'];
}

/** Clients that wait long perform fewer operations than planned, so a build can be faster by doing less. */
function performed({ stdout }: Usage): number {
  return (JSON.parse(stdout) as { results: [{ availabilityCost: { operations: number } }] }).results[0].availabilityCost
    .operations;
}

async function compareRuns(systems: readonly string[], count: number, operations: number): Promise<void> {
  const ratios: (readonly number[])[] = [];
  for (const system of systems) {
    const pairs = await useBoth(run(system, count, operations));
    ratios.push([
      compare(`${system}, ${count} seeds of ${operations} operations, CPU s`, pairs, ({ cpu }) => cpu),
      compare('  peak memory, MiB', pairs, ({ mebibytes }) => mebibytes, 0),
      compare('  operations performed', pairs, performed, 0),
    ]);
  }
  const [cpu, memory, work] = [0, 1, 2].map((at) =>
    Math.exp(sum(ratios.map((row) => Math.log(row[at]!))) / ratios.length).toFixed(2),
  );
  console.log(`geometric means: ${cpu}× less CPU time, ${memory}× less memory, ${work}× fewer operations`);
}

/** CPU seconds to the first detection of each variant: the mean over the ranges of seeds, since one range is mostly luck. */
function detections({ stdout }: Usage): ReadonlyMap<string, number> {
  const { variants } = JSON.parse(stdout) as {
    variants: { system: string; variant: string; detections: { cpuMicros: number }[] }[];
  };
  return new Map(
    variants.map(({ system, variant, detections: all }) => [
      `${system}/${variant}`,
      sum(all.map(({ cpuMicros }) => cpuMicros)) / all.length / 1e6,
    ]),
  );
}

/** Compares the variants common to both builds, by sum and by median. */
async function compareRecall(systems: readonly string[]): Promise<void> {
  const pairs = await useBoth([
    'recall',
    ...systems,
    ...'--ranges 3 --clean 1 --no-shrink --workers 1 --json'.split(' '),
  ]);
  const [before, now] = pairs[0]!.map(detections);
  const common = [...before!.keys()].filter((name) => now!.has(name));
  const secondsOf = (usage: Usage): readonly number[] => common.map((name) => detections(usage).get(name)!);
  compare(`first detection, sum of ${common.length} variants, CPU s`, pairs, (usage) => sum(secondsOf(usage)));
  compare('first detection, median, CPU s', pairs, (usage) => median(secondsOf(usage)), 3);
}

async function compareStarts([system = '']: readonly string[]): Promise<void> {
  for (const command of ['--version', 'list'])
    compare(`${command}, CPU s`, await useBoth([command]), ({ cpu }) => cpu, 3);
  compare(`one seed of ${system}, CPU s`, await useBoth(run(system, 1, 200)), ({ cpu }) => cpu);
}

async function compareWorkers([system = '']: readonly string[]): Promise<void> {
  const on = (workers: number): Promise<Usage> => use(HERE, run(system, PARALLEL_RUNS, 200, workers));
  const pairs = await inRounds(async () => [await on(1), await on(2)] as const);
  compare(`this build, ${PARALLEL_RUNS} runs, one worker → two, seconds`, pairs, ({ wall }) => wall);
  compare('  CPU s', pairs, ({ cpu }) => cpu);
}

/** Profiles the builds sequentially, once each: profiles measure wall time, which includes waiting for a CPU. */
async function compareProfiles(systems: readonly string[]): Promise<void> {
  const profiles: Pair<ReadonlyMap<string, number>[]> = [[], []];
  for (const system of systems)
    for (const [i, build] of [there, HERE].entries()) {
      const { cwd } = await use(build, run(system, PROFILED_SEEDS, 200), ['--cpu-prof', '--cpu-prof-name=profile']);
      profiles[i]!.push(millisByPart(join(cwd, 'profile')));
    }
  const runs = systems.length * PROFILED_SEEDS;
  for (const part of PART_NAMES)
    compare(`${part}, ms per seed`, [profiles], (all) => sum(all.map((millis) => millis.get(part) ?? 0)) / runs, 1);
}

try {
  buildCommit(commit, there);
  const { systems } = JSON.parse((await use(there, ['list', '--json'])).stdout) as { systems: { name: string }[] };
  for (const section of sections) await section(systems.map(({ name }) => name));
} finally {
  rmSync(folder, { recursive: true, force: true });
}
