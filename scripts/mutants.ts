// A mutation test of the reference implementations: plants mechanical mistakes in src/models, one at a time and in random order,
// runs the systems that use the file, and lists those that no guarantee noticed. Each call goes on where the last one ended, as
// long as the code is the same. docs/mutants.md says what to make of the list.
// Run: npm run mutants -- [--minutes 1] [--sample N] [--seeds 20] [--workers N] [--unchanged] [part of a path …]
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import ts from 'typescript';
import { EVCACHE } from '../src/models/evcache/evcache.ts';
import { SYSTEMS } from '../src/models/registry.ts';
import type { System } from '../src/models/system.ts';
import { resultVersion } from '../src/search/code-version.ts';
import type { PlanRequest } from '../src/search/plan.ts';
import { type Mutant, plantMutants, sampleOf } from './plant-mutants.ts';
import { CACHE, MOST_SECONDS, tryMutant } from './try-mutant.ts';

const RESULTS = `${CACHE}/results.jsonl`;
const OPERATIONS = 200;
/** What a system claims, its parameters, its variants and what it is asked: no mistake there is one of the system. */
const BESIDE_THE_SYSTEM = /(?:claim|config|system|variants|workload|small-scope)\.ts$/;

/** What came of a mutant, as a line of the results. */
interface Trial extends Mutant {
  /** Of the code and the seeds that the result belongs to. */
  readonly version: string;
  /** The guarantee that a run broke, or the error that ended it; null when nobody noticed. */
  readonly broken: string | null;
  readonly runs: number;
  /** How many of the runs went another way than without the mistake, where nobody noticed. */
  readonly changed: number;
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    minutes: { type: 'string' },
    sample: { type: 'string' },
    seeds: { type: 'string' },
    workers: { type: 'string' },
    unchanged: { type: 'boolean', default: false },
  },
});
const sampleSize = countOf('sample') ?? Infinity;
const minutes = countOf('minutes') ?? (sampleSize === Infinity ? 1 : Infinity);
const seeds = countOf('seeds') ?? 20;
const mostSeconds = Math.max(MOST_SECONDS, seeds);
const workers = countOf('workers') ?? availableParallelism();
const until = performance.now() + minutes * 60_000;
const version = `${resultVersion()} ${seeds}`;
const users = findUsers();
const isWanted = ({ file }: Mutant): boolean =>
  positionals.length === 0 || positionals.some((part) => file.includes(part));
const mutants = [...users.keys()].flatMap((file) => plantMutants(file, readFileSync(file, 'utf8'))).filter(isWanted);
if (mutants.length === 0)
  throw new Error(`No file of a system has ${positionals.join(' or ')} in its path; try kafka or parts`);
const sample = sampleOf(mutants, sampleSize);

mkdirSync(CACHE, { recursive: true });
const earlier = new Map(readTrials().map((trial) => [keyOf(trial), trial]));
const trials = sample.flatMap((mutant) => earlier.get(keyOf(mutant)) ?? []);
const waiting = sample.filter((mutant) => !earlier.has(keyOf(mutant)));
const digests = new Map<System, Promise<readonly string[]>>();
// Were nothing to run at all, each mutant would seem to be noticed.
await digestsOf(EVCACHE, 'unchanged');
await Promise.all(Array.from({ length: workers }, (_, worker) => work(String(worker))));
tell();

function countOf(option: 'minutes' | 'sample' | 'seeds' | 'workers'): number | undefined {
  const given = values[option];
  if (given === undefined) return undefined;
  if (!/^[1-9]\d*$/.test(given)) throw new Error(`--${option} is "${given}"; give a whole number from 1`);
  return Number(given);
}

async function work(name: string): Promise<void> {
  while (performance.now() < until) {
    const mutant = waiting.shift();
    if (mutant === undefined) return;
    const trial = await tryOut(mutant, name);
    trials.push(trial);
    appendFileSync(RESULTS, `\n${JSON.stringify(trial)}`);
  }
}

/** Runs each system that uses the file, until one shows something wrong. */
async function tryOut(mutant: Mutant, name: string): Promise<Trial> {
  let runs = 0;
  let changed = 0;
  for (const system of users.get(mutant.file) ?? []) {
    const outcomes = await tryMutant(mutant, requestsOf(system), name, mostSeconds);
    const broken = outcomes.at(-1)?.broken ?? null;
    runs += outcomes.length;
    if (broken !== null) return { ...mutant, version, broken, runs, changed: 1 };
    const right = await digestsOf(system, name);
    changed += outcomes.filter(({ digest }, at) => digest !== right[at]).length;
  }
  return { ...mutant, version, broken: null, runs, changed };
}

/** The digests of the runs without a mistake. @throws Error when one of them breaks the system's claim. */
function digestsOf(system: System, name: string): Promise<readonly string[]> {
  const known = digests.get(system);
  if (known !== undefined) return known;
  const running = tryMutant(undefined, requestsOf(system), name, mostSeconds).then((outcomes) => {
    const broken = outcomes.at(-1)?.broken ?? null;
    if (broken !== null) throw new Error(`${system.name} breaks ${broken} without a mistake, seed ${outcomes.length}`);
    return outcomes.map(({ digest }) => digest);
  });
  digests.set(system, running);
  return running;
}

/** Every other seed under everything, the rest under the presets that show the system's known mistakes. */
function requestsOf({ name: system, variants }: System): readonly PlanRequest[] {
  const presets = [...new Set(variants.map(({ preset }) => preset))].filter((preset) => preset !== 'everything');
  return Array.from({ length: seeds }, (_, at) => {
    const preset = at % 2 === 0 ? 'everything' : (presets[(at >> 1) % presets.length] ?? 'everything');
    return { system, variant: null, seed: at + 1, preset, pastContract: null, operations: OPERATIONS };
  });
}

/** The files of src/models that make up systems, and the systems that each is part of. */
function findUsers(): ReadonlyMap<string, readonly System[]> {
  const users = new Map<string, System[]>();
  for (const system of SYSTEMS) {
    const files = new Set([resolve(`src/models/${system.name}/${system.name}.ts`)]);
    // A set that grows while it is gone through: its new members come, too.
    for (const file of files) {
      const { importedFiles } = ts.preProcessFile(readFileSync(file, 'utf8'));
      for (const { fileName } of importedFiles) {
        const path = resolve(file, '..', fileName);
        if (fileName.startsWith('.') && path.startsWith(resolve('src/models')) && !BESIDE_THE_SYSTEM.test(path))
          files.add(path);
      }
    }
    for (const file of files) {
      const path = relative('.', file);
      users.set(path, [...(users.get(path) ?? []), system]);
    }
  }
  return users;
}

function readTrials(): readonly Trial[] {
  if (!existsSync(RESULTS)) return [];
  const lines = readFileSync(RESULTS, 'utf8').split('\n');
  return lines
    .filter(isWhole)
    .map((line) => JSON.parse(line) as Trial)
    .filter((trial) => trial.version === version);
}

/** A process that was ended may have torn a line. */
function isWhole(line: string): boolean {
  return line.startsWith('{') && line.endsWith('}');
}

function keyOf({ file, start, end, text }: Mutant): string {
  return `${file} ${start} ${end} ${text}`;
}

function tell(): void {
  const unnoticed = trials
    .filter(({ broken }) => broken === null)
    .sort((a, b) => (a.file === b.file ? a.start - b.start : a.file < b.file ? -1 : 1));
  const survivors = unnoticed.filter(({ changed }) => changed > 0);
  const idle = unnoticed.length - survivors.length;
  const failed = trials.filter(({ broken }) => broken?.startsWith('error') === true).length;
  const noticed = trials.length - survivors.length - idle - failed;
  for (const { file, line, mistake, runs, changed } of values.unchanged ? unnoticed : survivors)
    console.log(`${file}:${line}  ${mistake}  (${changed} of ${runs} runs differ)`);
  console.log(
    `${trials.length} of ${mutants.length} mutants tried: ${noticed} break a guarantee, ${failed} end a run with an error, ` +
      `${idle} change no run, ${survivors.length} change runs and nobody notices`,
  );
}
