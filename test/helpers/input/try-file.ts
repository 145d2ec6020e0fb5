import { Readable } from 'node:stream';
import { checkGuarantees } from '../../../src/checkers/core/claims/check-claim.ts';
import { overallVerdict, type Verdict } from '../../../src/checkers/core/verdict.ts';
import { checkIsolation } from '../../../src/checkers/isolation/check-isolation.ts';
import { IsolationError, isolationLevels } from '../../../src/checkers/isolation/level.ts';
import {
  checkLinearizability,
  checkLinearizabilityOfColumns,
} from '../../../src/checkers/linearizability/check-linearizability.ts';
import { checkWithPorcupine } from '../../../src/checkers/linearizability/second-opinion.ts';
import { type SpecName, specNames, specOf } from '../../../src/checkers/linearizability/specs/catalogue.ts';
import type { Columns } from '../../../src/history/columns.ts';
import type { History } from '../../../src/history/history.ts';
import { HistoryError } from '../../../src/history/history-error.ts';
import { readColumns, readHistory } from '../../../src/history/read.ts';
import { threadCpuMicros } from '../../../src/search/recall/recall-task.ts';
import { workloadNamed } from '../../../src/workloads/catalogue/catalogue.ts';
import { Random } from '../../../src/workloads/random.ts';
import { systemNamed } from '../bundled.ts';
import { withLargeIntegers } from '../linearizability/with-large-integers.ts';
import { streamBytes } from '../text-stream.ts';
import { HEAD_BYTES, mutateFile } from './mutate-file.ts';
import { type Corpus, drawFile, jsonLinesOf, type SeedFile } from './seed-files.ts';
import { withLargeAmounts } from './with-large-amounts.ts';

/** The number of files that could be read, and of verdicts of each kind. */
export type InputTally = Record<string, number>;

const STEPS = 100_000;
/** Porcupine takes exponential time: what needs more steps mostly needs far more. */
const STEPS_OF_PORCUPINE = 20_000;
const STEPS_OF_CORPUS = 10_000_000;
const MEMORY_BYTES = 64 * 2 ** 20;
const MAX_CPU_MICROS = 20_000_000;

/** Specs whose objects begin without integers and add none: shifted by 2^60, histories of them mean the same. */
const SHIFTABLE: readonly SpecName[] = [
  'register',
  'cas-register',
  'multi-register',
  'fifo-queue',
  'stack',
  'bag',
  'set',
  'append-only-log',
  'priority-queue',
  'unique-ids',
  'owner-mutex',
  'mutex',
];

/** Workloads that have one checker only, by an operation of theirs. */
export const WORKLOADS: ReadonlyMap<string, readonly string[]> = new Map([
  ['transfer', ['bank']],
  ['txn', ['long-fork']],
  ['insert', ['g2']],
  ['write', ['session-guarantees', 'bounded-staleness', 'causal-reverse']],
  ['add', ['set-full', 'counter', 'pn-counter']],
  ['broadcast', ['set-full']],
  ['enqueue', ['total-queue']],
  ['generate', ['unique-ids']],
]);

/** Workloads that add their integers. A shift would change the sums, so they get a factor instead. */
const ADDING: readonly string[] = ['bank', 'counter', 'pn-counter'];

interface Sample extends SeedFile {
  readonly random: Random;
  readonly tally: InputTally;
  /** Checks every level with more steps, and reads the large integers from a file. */
  readonly isThorough: boolean;
}

/**
 * Tries the mutated file of a seed.
 *
 * @returns what is wrong: a crash, two answers that differ, or one that took too long; undefined when nothing is
 */
export function trySeed(corpus: Corpus, seed: number, tally: InputTally): Promise<string | undefined> {
  const random = new Random(`input/${seed}`);
  const { name, bytes, system } = drawFile(corpus, random);
  const mutated = mutateFile(bytes, random);
  return tryFile({ name: `seed ${seed}, ${name}`, bytes: mutated, system, random, tally, isThorough: false });
}

/** Tries each file of a corpus, whole and unchanged, and returns what is wrong. */
export async function tryCorpus({ short, long, runs }: Corpus, tally: InputTally): Promise<readonly string[]> {
  const problems = [];
  for (const file of [...short, ...long, ...runs])
    problems.push(await tryFile({ ...file, random: new Random(file.name), tally, isThorough: true }));
  return problems.filter((problem) => problem !== undefined);
}

async function tryFile(sample: Sample): Promise<string | undefined> {
  const begun = threadCpuMicros();
  try {
    await expectAgreement(sample);
  } catch (error) {
    return `${sample.name}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`;
  }
  const micros = threadCpuMicros() - begun;
  return micros > MAX_CPU_MICROS
    ? `${sample.name}: it took ${Math.round(micros / 1_000_000)} s of CPU time`
    : undefined;
}

/** Reads a file with every reader, runs the applicable checks, and compares those that must agree. */
async function expectAgreement(sample: Sample): Promise<void> {
  const { bytes, system, random, tally } = sample;
  // Both get the same first piece, from which the format is recognised.
  // A conversion, even an empty one, sends every line through the parser.
  const history = await readHistory(streamBytes(bytes, HEAD_BYTES), { names: {} }).catch(refusalOf);
  const columns = await readColumns(Readable.from(piecesOf(bytes, random))).catch(refusalOf);
  count(tally, typeof history === 'string' ? 'files refused' : 'files read');
  if (typeof history === 'string') {
    if (typeof columns !== 'string') throw new Error(`read as columns, and refused as a history: ${history}`);
    return;
  }
  const names = [...new Set(history.invocations.map(({ invoke }) => invoke.f))];
  let large = withLargeIntegersOf(history);
  if (large !== undefined && sample.isThorough && history.hasRealTime)
    large = await readHistory(streamBytes(jsonLinesOf(large), HEAD_BYTES));
  if (names.includes('txn')) compareLevels(sample, history, large);
  if (!history.hasRealTime) return;
  if (typeof columns === 'string') throw new Error(`read as a history, and refused as columns: ${columns}`);
  const specs = specNames.filter((name) => names.every((f) => specOf(name).operations.includes(f)));
  // Every spec fits a history without operations.
  for (const spec of names.length === 0 ? [random.pick(specs)] : specs)
    compareEngines(sample, spec, history, columns, large);
  const workloads = names.flatMap((f) => WORKLOADS.get(f) ?? []);
  for (const workload of sample.isThorough || workloads.length === 0 ? new Set(workloads) : [random.pick(workloads)])
    compareWorkload(sample, workload, history, large);
  if (system !== undefined)
    count(tally, `by a claim: ${sayingOf(() => overall(checkGuarantees(history, systemNamed(system).claim)))}`);
}

function* piecesOf(bytes: Buffer, random: Random): Generator<Buffer> {
  for (let start = 0, end = HEAD_BYTES; start < bytes.length; start = end, end += random.between(1, 500))
    yield bytes.subarray(start, end);
}

function compareEngines(sample: Sample, spec: SpecName, history: History, columns: Columns, large?: History): void {
  const options = { spec, stepBudget: sample.isThorough ? STEPS_OF_CORPUS : STEPS, memoryBytes: MEMORY_BYTES };
  const brief = { ...options, stepBudget: STEPS_OF_PORCUPINE };
  const said = sayingOf(() => checkLinearizability(history, options));
  count(sample.tally, `by a spec: ${said}`);
  expectSame(sample, spec, said, 'columns', () => checkLinearizabilityOfColumns(columns, options));
  expectSame(sample, spec, said, 'the search', () =>
    checkLinearizability(history, { ...options, stepBudget: STEPS, generic: true }),
  );
  expectSame(sample, spec, said, 'porcupine', () => checkWithPorcupine(history, brief).verdict);
  if (large !== undefined && SHIFTABLE.includes(spec))
    expectSame(sample, spec, said, 'a shift by 2^60', () => checkLinearizability(large, options));
}

function compareLevels(sample: Sample, history: History, large?: History): void {
  const { isThorough, random, tally } = sample;
  const stepBudget = isThorough ? STEPS_OF_CORPUS : STEPS;
  for (const level of isThorough ? isolationLevels : [random.pick(isolationLevels)])
    for (const workload of ['list-append', 'rw-register', 'key-value'] as const) {
      const options = { level, workload, stepBudget, allLevels: !isThorough && random.percent(25) };
      const said = sayingOf(() => checkIsolation(history, options));
      count(tally, `by a level: ${said}`);
      // Transactions on keys and values may add integers.
      if (large !== undefined && workload !== 'key-value')
        expectSame(sample, `${level} ${workload}`, said, 'a shift by 2^60', () => checkIsolation(large, options));
    }
}

function compareWorkload(sample: Sample, workload: string, history: History, shifted?: History): void {
  const claim = workloadNamed(workload, workload === 'bounded-staleness' ? { maxStaleness: { versions: 1 } } : {});
  const evaluate = (one: History) => checkGuarantees(one, claim);
  const said = sayingOf(() => overall(evaluate(history)));
  count(sample.tally, `by a workload: ${said}`);
  const large = ADDING.includes(workload) ? withLargeAmounts(history) : shifted;
  if (large !== undefined)
    expectSame(sample, workload, said, `large integers in ${workload}`, () => overall(evaluate(large)));
}

function overall(findings: readonly { readonly verdict: Verdict }[]): Pick<Verdict, 'verdict'> {
  return { verdict: overallVerdict(findings.map(({ verdict }) => verdict.verdict)) };
}

/** The message of an error about the input. Any other error is rethrown. */
function refusalOf(error: unknown): string {
  if (!(error instanceof HistoryError) && !(error instanceof IsolationError)) throw error;
  if (/undefined|\[object/.test(error.message)) throw new Error(`an odd message: ${error.message}`, { cause: error });
  return error.message;
}

function sayingOf(call: () => Pick<Verdict, 'verdict'>): string {
  try {
    return call().verdict;
  } catch (error) {
    refusalOf(error);
    return 'refused';
  }
}

/** Out of budget, nobody says anything. */
function expectSame(
  { tally }: Sample,
  question: string,
  said: string,
  other: string,
  ask: () => Pick<Verdict, 'verdict'>,
): void {
  const otherSaid = sayingOf(ask);
  if (said === 'unknown' || otherSaid === 'unknown') count(tally, `left open with ${other}`);
  else if (said !== otherSaid) throw new Error(`${question}: ${said}; with ${other}: ${otherSaid}`);
  else if (said !== 'refused') count(tally, `same verdict with ${other}`);
}

/** Undefined where there are fractions, which can't be shifted exactly. */
function withLargeIntegersOf(history: History): History | undefined {
  try {
    return withLargeIntegers(history);
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

function count(tally: InputTally, what: string): void {
  tally[what] = (tally[what] ?? 0) + 1;
}
