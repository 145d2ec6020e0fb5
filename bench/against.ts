// This build beside that of an earlier commit, which is built in a temporary folder: seeds a CPU second, memory, and what the
// command itself costs. Both do the same in turns, so that a machine that becomes slower does so for both; each ratio is the median
// over the rounds. A ratio above 1 is a gain. Runs of one seed may differ between the builds, where a model has changed.
// Run: npx tsx bench/against.ts COMMIT [rounds] [seeds]
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { median } from './measure.ts';

const [commit, rounds = 5, seeds = 40] = [process.argv[2], ...process.argv.slice(3).map(Number)];
if (commit === undefined) throw new Error('Name a commit to measure against: npx tsx bench/against.ts COMMIT');

const PARALLEL_RUNS = 700;
const HERE = fileURLToPath(new URL('..', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'capcheck-against-'));
const usageFile = join(folder, 'usage.json');
const there = join(folder, 'build');

/** Loaded into a command, it writes down what that has used: CPU seconds of all its threads, and memory at its peak. */
const USAGE = `data:text/javascript,${encodeURIComponent(`
  import { isMainThread } from 'node:worker_threads';
  import { writeFileSync } from 'node:fs';
  if (isMainThread) process.on('exit', () => {
    const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
    writeFileSync(${JSON.stringify(usageFile)}, JSON.stringify({ cpu: (userCPUTime + systemCPUTime) / 1e6, mebibytes: maxRSS / 1024 }));
  });`)}`;

interface Usage {
  readonly cpu: number;
  readonly mebibytes: number;
  readonly wall: number;
  readonly stdout: string;
}

/** Runs the command of a build. Exit 1 is a verdict, not a failure: an earlier build may have found its own models wrong. */
function use(build: string, args: readonly string[]): Usage {
  const began = performance.now();
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    ['--import', USAGE, join(build, 'dist/cli/main.js'), ...args],
    { cwd: folder, encoding: 'utf8', maxBuffer: 2 ** 30 },
  );
  if (status !== 0 && status !== 1) throw new Error(`capcheck ${args.join(' ')} ended with ${status}: ${stderr}`);
  const used = JSON.parse(readFileSync(usageFile, 'utf8')) as Omit<Usage, 'wall' | 'stdout'>;
  return { ...used, stdout, wall: (performance.now() - began) / 1000 };
}

/** How many times less of something this build uses for the same command, and how much that is now. */
function compare(what: string, args: readonly string[], figure: 'cpu' | 'mebibytes' = 'cpu'): number {
  const usages = Array.from({ length: rounds }, () => [use(there, args), use(HERE, args)] as const);
  const pairs = usages.map(([before, now]) => [before[figure], now[figure]] as const);
  const ratio = median(pairs.map(([before, now]) => before / now));
  const unit = figure === 'mebibytes' ? 'MiB' : `${figure === 'cpu' ? 'CPU ' : ''}s`;
  const [before, now] = [0, 1].map((build) => median(pairs.map((pair) => pair[build]!)).toFixed(2));
  const work = args[0] === 'run' ? ` (${usages[0]!.map(performed).join(' → ')} operations performed)` : '';
  console.log(`${what.padEnd(44)} ${before} → ${now} ${unit}: ${ratio.toFixed(2)}×${work}`);
  return ratio;
}

/** Clients that wait long perform fewer operations than planned, so a build can be faster by doing less. */
function performed({ stdout }: Usage): number | undefined {
  return (JSON.parse(stdout) as { results: { price: { operations: number } }[] }).results[0]?.price.operations;
}

/** CPU milliseconds to the first detection of each variant of these systems. */
function detections(build: string, systems: readonly string[]): ReadonlyMap<string, number> {
  const { stdout } = use(build, [
    'recall',
    ...systems,
    '--ranges',
    '1',
    '--clean',
    '1',
    '--no-shrink',
    '--workers',
    '1',
    '--json',
  ]);
  const { variants } = JSON.parse(stdout) as {
    variants: { system: string; variant: string; detections: [{ cpuMicros: number }] }[];
  };
  return new Map(
    variants.map(({ system, variant, detections: [first] }) => [`${system}/${variant}`, first.cpuMicros / 1000]),
  );
}

/** Compares the variants that both builds have: in their sum, and at their median. */
function compareRecall(systems: readonly string[]): void {
  const times = Array.from({ length: rounds }, () => {
    const builds = [detections(there, systems), detections(HERE, systems)] as const;
    const common = [...builds[0].keys()].filter((name) => builds[1].has(name));
    return builds.map((millis) => common.map((name) => millis.get(name)!));
  });
  const total = (millis: readonly number[]): number => millis.reduce((sum, each) => sum + each, 0);
  for (const [name, figure] of [
    ['all variants', total],
    ['median variant', median],
  ] as const) {
    const ratio = median(times.map(([before = [], now = []]) => figure(before) / figure(now)));
    console.log(`${`first detection, ${name}`.padEnd(44)} ${ratio.toFixed(2)}×`);
  }
}

function run(system: string, count: number, operations: number, workers = 1): string[] {
  const chaos = ['--faults', 'everything', '--seeds', `1..${count}`, '--ops', String(operations)];
  return ['run', system, ...chaos, '--workers', String(workers), '--json'];
}

try {
  execFileSync('git', ['clone', '--quiet', HERE, there]);
  execFileSync('git', ['checkout', '--quiet', commit], { cwd: there });
  console.log(`Building ${commit} in a temporary folder.`);
  execFileSync('npm', ['ci', '--silent'], { cwd: there, stdio: ['ignore', 'ignore', 'inherit'] });
  const { systems } = JSON.parse(
    execFileSync(process.execPath, [join(there, 'dist/cli/main.js'), 'list', '--json'], { encoding: 'utf8' }),
  ) as { readonly systems: readonly { readonly name: string }[] };
  const names = systems.map(({ name }) => name);
  for (const [operations, count] of [
    [200, seeds],
    [5_000, Math.ceil(seeds / 20)],
  ] as const) {
    const ratios = names.map((name) =>
      compare(`${name}, ${count} seeds of ${operations} operations`, run(name, count, operations)),
    );
    const mean = Math.exp(ratios.reduce((sum, ratio) => sum + Math.log(ratio), 0) / ratios.length);
    console.log(`${`geometric mean at ${operations} operations`.padEnd(44)} ${mean.toFixed(2)}×`);
  }
  const [first = 'spanner'] = names;
  compare(`memory at its peak, ${first}, 5000 operations`, run(first, 2, 5_000), 'mebibytes');
  compareRecall(names);
  compare('--version', ['--version']);
  compare('list', ['list']);
  compare(`one seed of ${first}`, run(first, 1, 200));
  const speedUp = median(
    Array.from(
      { length: rounds },
      () => use(HERE, run(first, PARALLEL_RUNS, 200)).wall / use(HERE, run(first, PARALLEL_RUNS, 200, 2)).wall,
    ),
  );
  console.log(`two workers against one, whole command: ${speedUp.toFixed(2)}×`);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
