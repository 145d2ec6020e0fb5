// Mutation testing of the reference systems: injects mechanical bugs into src/models, one at a time in random order,
// runs the systems that use the file, and lists the mutants that no guarantee detects. Resumes from the previous
// invocation if the code is unchanged. See docs/internals/mutants.md for how to interpret the list.
// Run: npx tsx scripts/mutation/mutants.ts [--minutes 1] [--sample N] [--draw 1] [--seeds 20] [--workers N] [--unchanged]
//   [part of a path …]
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import type { PlanRequest } from '../../src/definition/plan.ts';
import type { System } from '../../src/definition/systems/system.ts';
import { EVCACHE } from '../../src/models/evcache/system.ts';
import { codeVersion } from '../../src/search/cases/code-version.ts';
import { SYSTEMS } from '../../test/helpers/bundled.ts';
import { type Mutant, injectMutants, sampleOf } from './inject-mutants.ts';
import { filesOf } from './system-files.ts';
import { CACHE, MAX_SECONDS, tryMutant } from './try-mutant.ts';

const RESULTS = `${CACHE}/results.jsonl`;
const OPERATIONS = 200;

/** The result for one mutant, as a line of the results file. */
interface Trial extends Mutant {
  /** Identifies the code and the seeds that produced the result. */
  readonly version: string;
  /** The violated guarantee, or the error that ended a run; null if the mutant survived. */
  readonly broken: string | null;
  /** Whether a black-box guarantee detects it. */
  readonly isBlackBox?: boolean;
  readonly runs: number;
  /** For a survivor, the number of runs that differed from the unmutated ones. */
  readonly changed: number;
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    minutes: { type: 'string' },
    sample: { type: 'string' },
    draw: { type: 'string' },
    seeds: { type: 'string' },
    workers: { type: 'string' },
    unchanged: { type: 'boolean', default: false },
  },
});
const sampleSize = countOf('sample') ?? Infinity;
const minutes = countOf('minutes') ?? (sampleSize === Infinity ? 1 : Infinity);
const seeds = countOf('seeds') ?? 20;
const maxSeconds = Math.max(MAX_SECONDS, seeds);
const workers = countOf('workers') ?? availableParallelism();
const until = performance.now() + minutes * 60_000;
const version = `${codeVersion({})} ${seeds}`;
const users = new Map<string, readonly System[]>();
for (const system of SYSTEMS)
  for (const file of await filesOf(system.name)) users.set(file, [...(users.get(file) ?? []), system]);
const isWanted = ({ file }: Mutant): boolean =>
  positionals.length === 0 || positionals.some((part) => file.includes(part));
const mutants = [...users.keys()].flatMap((file) => injectMutants(file, readFileSync(file, 'utf8'))).filter(isWanted);
if (mutants.length === 0)
  throw new Error(`no system file has ${positionals.join(' or ')} in its path; try kafka or parts`);
const sample = sampleOf(mutants, sampleSize, countOf('draw'));

mkdirSync(CACHE, { recursive: true });
const earlier = new Map(readTrials().map((trial) => [keyOf(trial), trial]));
const trials = sample.flatMap((mutant) => earlier.get(keyOf(mutant)) ?? []);
const waiting = sample.filter((mutant) => !earlier.has(keyOf(mutant)));
const digests = new Map<System, Promise<readonly string[]>>();
// If nothing could run at all, every mutant would appear to be detected.
await digestsOf(EVCACHE, 'unchanged');
await Promise.all(Array.from({ length: workers }, (_, worker) => work(String(worker))));
printSummary();

function countOf(option: 'minutes' | 'sample' | 'draw' | 'seeds' | 'workers'): number | undefined {
  const given = values[option];
  if (given === undefined) return undefined;
  if (!/^[1-9]\d*$/.test(given)) throw new Error(`invalid --${option} "${given}": expected a positive integer`);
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

/** Runs each system that uses the file, until one fails. */
async function tryOut(mutant: Mutant, name: string): Promise<Trial> {
  let runs = 0;
  let changed = 0;
  for (const system of users.get(mutant.file) ?? []) {
    const outcomes = await tryMutant(mutant, requestsOf(system), name, maxSeconds, 'black-box');
    const broken = outcomes.find((outcome) => outcome.broken !== null)?.broken ?? null;
    const isBlackBox = outcomes.at(-1)?.blackBox !== undefined;
    runs += outcomes.length;
    if (broken !== null) return { ...mutant, version, broken, isBlackBox, runs, changed: 1 };
    const right = await digestsOf(system, name);
    changed += outcomes.filter(({ digest }, at) => digest !== right[at]).length;
  }
  return { ...mutant, version, broken: null, runs, changed };
}

/**
 * The digests of the unmutated runs.
 *
 * @throws Error if one of them violates the system's claim
 */
function digestsOf(system: System, name: string): Promise<readonly string[]> {
  const known = digests.get(system);
  if (known !== undefined) return known;
  const running = tryMutant(undefined, requestsOf(system), name, maxSeconds).then((outcomes) => {
    const broken = outcomes.at(-1)?.broken ?? null;
    if (broken !== null)
      throw new Error(`${system.name} violates ${broken} without an injected bug, seed ${outcomes.length}`);
    return outcomes.map(({ digest }) => digest);
  });
  digests.set(system, running);
  return running;
}

/** Alternate seeds use the preset `everything` and the presets that reveal the system's known bugs. */
function requestsOf({ name: system, variants }: System): readonly PlanRequest[] {
  const presets = [...new Set(variants.map(({ preset }) => preset))].filter((preset) => preset !== 'everything');
  return Array.from({ length: seeds }, (_, at) => {
    const preset = at % 2 === 0 ? 'everything' : (presets[(at >> 1) % presets.length] ?? 'everything');
    return { system, variant: null, seed: at + 1, preset, outsideFaultModel: null, operations: OPERATIONS };
  });
}

function readTrials(): readonly Trial[] {
  if (!existsSync(RESULTS)) return [];
  const lines = readFileSync(RESULTS, 'utf8').split('\n');
  return lines
    .filter(isComplete)
    .map((line) => JSON.parse(line) as Trial)
    .filter((trial) => trial.version === version);
}

/** A killed process may have left a partial line. */
function isComplete(line: string): boolean {
  return line.startsWith('{') && line.endsWith('}');
}

function keyOf({ file, start, end, text }: Mutant): string {
  return `${file} ${start} ${end} ${text}`;
}

function printSummary(): void {
  const unnoticed = trials
    .filter(({ broken }) => broken === null)
    .sort((a, b) => (a.file === b.file ? a.start - b.start : a.file < b.file ? -1 : 1));
  const survivors = unnoticed.filter(({ changed }) => changed > 0);
  const idle = unnoticed.length - survivors.length;
  const failed = trials.filter(({ broken }) => broken?.startsWith('error') === true).length;
  const noticed = trials.length - survivors.length - idle - failed;
  for (const { file, line, bug, runs, changed } of values.unchanged ? unnoticed : survivors)
    console.log(`${file}:${line}  ${bug}  (${changed} of ${runs} runs differ)`);
  console.log(
    `${trials.length} of ${mutants.length} mutants tried: ${noticed} break a guarantee ` +
      `(${trials.filter(({ isBlackBox }) => isBlackBox === true).length} a black-box one), ${failed} end a run ` +
      `with an error, ${idle} change no run, ${survivors.length} change runs but survive`,
  );
}
