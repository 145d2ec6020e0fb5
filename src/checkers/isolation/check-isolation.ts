import type { StepBudget } from '../graph/path.ts';
import { analyseListAppend, analyseRwRegister } from './analyse.ts';
import { type Assumption, nameAssumption } from './assumptions.ts';
import { citedIndex } from './describe.ts';
import { analyseKeyValues } from './key-value/analyse-key-values.ts';
import { ANY_INTEGER } from './key-value/values.ts';
import { readKeyValues } from './key-value/read-key-values.ts';
import { type Analysis, collectAnomalies, LevelPlacement } from './level-placement.ts';
import { IsolationError, type IsolationLevel, orderOf, parseLevel } from './level.ts';
import { type InitialValues, readTransactions } from './read-transactions.ts';
import { READ, type Transactions, type Workload } from './transactions.ts';
import type { Exercised, Verdict } from '../verdict.ts';
import { canonicalText } from '../../history/canonical.ts';
import type { History } from '../../history/history.ts';

export interface IsolationOptions {
  readonly level: IsolationLevel;
  readonly workload: Workload;
  /** Sources for the version order of registers, beyond what the data proves. Default: none. */
  readonly assume?: readonly Assumption[];
  /** Maximum number of edges that the searches may visit before the verdict is `unknown`. Default: 200 million. */
  readonly stepBudget?: number;
  /** Memory that a search for the order of writes may take; one that would need more is not begun. Default: any. */
  readonly memoryBytes?: number;
  /** The initial value of each register. Default: null. */
  readonly initial?: InitialValues;
  /** Skips the search for other levels; the verdict then lists only those that follow. Default: false. */
  readonly onlyAsked?: boolean;
}

/** Maximum number of keys in a hint at initial values. */
const MOST_INITIAL = 20;

const WORKLOADS: readonly Workload[] = ['list-append', 'rw-register', 'key-value'];

/** Enough for millions of transactions, within seconds. */
const DEFAULT_STEP_BUDGET = 200_000_000;

/** The requested level may use a large search, the others only small ones: see `LevelBudget`. */
const STEPS_PER_PAIR = 100;
const STEPS_PER_PAIR_OF_OTHERS = 2_000;

/**
 * Checks an isolation level. The verdict also names the strongest levels that hold and the weakest that are refuted.
 *
 * @throws IsolationError for an undecidable level or an unknown workload; HistoryError for values that do not fit the
 * workload
 */
export function checkIsolation(history: History, options: IsolationOptions): Verdict {
  parseLevel(options.level);
  if (!WORKLOADS.includes(options.workload))
    throw new IsolationError(`unknown workload "${options.workload}"; known are ${WORKLOADS.join(', ')}`);
  const transactions =
    options.workload === 'key-value'
      ? readKeyValues(history)
      : readTransactions(history, options.workload, options.initial);
  return checkTransactions(transactions, options);
}

/** `checkIsolation` for transactions that were read without storing the history, as millions of them require. */
export function checkTransactions(transactions: Transactions, options: IsolationOptions): Verdict {
  const level = parseLevel(options.level);
  if (!transactions.hasRealTime && orderOf(level) === 'realtime')
    throw new IsolationError(`${level} needs real time, which a history of completions alone does not have`);
  const exercised = countExercised(transactions);
  if (exercised['ok'] === 0)
    return { verdict: 'vacuous', exercised, reason: 'no transaction was acknowledged, so nothing was observed' };
  const steps = options.stepBudget ?? DEFAULT_STEP_BUDGET;
  const analysis = analyse(transactions, options, { stepsLeft: steps });
  const placement = new LevelPlacement(analysis, transactions.hasRealTime);
  const { memoryBytes = Infinity } = options;
  const budget = { steps: { stepsLeft: steps }, stepsPerPair: STEPS_PER_PAIR, memoryBytes };
  const decided = placement.decide(level, budget);
  // Where reads don't identify writes, every level needs a search of its own; together they may take a tenth.
  const most = options.workload === 'key-value' ? 0 : budget.steps.stepsLeft;
  const share = options.workload === 'key-value' ? 10 : 4;
  const others = {
    steps: { stepsLeft: Math.max(most, Math.floor(steps / share)) },
    stepsPerPair: STEPS_PER_PAIR_OF_OTHERS,
    memoryBytes,
  };
  const verdict = decided === 'unknown' ? placement.settle(level, others) : decided;
  if (verdict === 'unknown') {
    const reason = placement.whyUnknown(level) ?? `the budget of ${steps} steps ran out`;
    return { verdict, exercised, reason };
  }
  // Assumptions about the version order can contradict the writes alone.
  if (verdict === 'holds' && exercised['reads'] === 0 && (options.assume ?? []).length === 0)
    return { verdict: 'vacuous', exercised, reason: 'nothing was read, so every level would look the same' };
  // Cycles refute most other levels without separate searches.
  if (verdict === 'violated') analysis.searchCycles();
  if (options.onlyAsked !== true) placement.decideAll(others);
  const undecided = placement.undecided();
  const levels = {
    asked: level,
    strongest: placement.strongest(),
    refuted: placement.refuted(),
    ...(undecided.length > 0 ? { undecided } : {}),
  };
  const assumed = options.workload === 'list-append' ? [] : namesOf(options.assume);
  if (verdict === 'violated')
    return {
      verdict,
      exercised,
      anomalies: collectAnomalies(analysis, placement, level),
      levels,
      assumed,
      ...(analysis.findings.has('thin-air') ? hintOnInitial(transactions) : {}),
    };
  const order = placement.serialOrder(level);
  if (order === undefined) return { verdict, exercised, levels, assumed };
  const operations = Array.from(order, (t) => citedIndex(transactions, t));
  return { verdict, exercised, levels, assumed, certificate: { kind: 'serial-order', operations } };
}

/**
 * If reads of each key returned one value that nobody wrote, keys may have started with these. Not if no such read began
 * before a write of the key was acknowledged: `--initial` would then hide a violation.
 */
function hintOnInitial(transactions: Transactions): { readonly hints: readonly string[] } | undefined {
  const { workload, opKind, opKey, opValue, opTransaction, invokedAt, completedAt, outcome, keys } = transactions;
  if (workload !== 'rw-register') return undefined;
  const written = new Set<string>();
  const firstWritten = new Float64Array(keys.length).fill(Infinity);
  const nameOf = (op: number): string => `${opKey[op]} ${canonicalText(opValue[op])}`;
  for (let op = 0; op < opKind.length; op++) {
    if (opKind[op] === READ) continue;
    written.add(nameOf(op));
    const writer = opTransaction[op]!;
    if (outcome[writer] === 'ok') firstWritten[opKey[op]!] = Math.min(firstWritten[opKey[op]!]!, completedAt[writer]!);
  }
  const strangers = new Map<number, string>();
  const early = new Set<number>();
  for (let op = 0; op < opKind.length; op++) {
    if (opKind[op] !== READ || opValue[op] === null || written.has(nameOf(op))) continue;
    const value = canonicalText(opValue[op]);
    if ((strangers.get(opKey[op]!) ?? value) !== value) return undefined;
    strangers.set(opKey[op]!, value);
    if (invokedAt[opTransaction[op]!]! < firstWritten[opKey[op]!]!) early.add(opKey[op]!);
  }
  const [value, ...others] = new Set(strangers.values());
  if (value === undefined || strangers.size > MOST_INITIAL) return undefined;
  if (transactions.hasRealTime && early.size < strangers.size) return undefined;
  const ofEach = [...strangers].map(([key, held]) => `${JSON.stringify(String(keys[key]))}:${held}`);
  const initial = others.length === 0 ? value : `'{${ofEach.join(',')}}'`;
  const what = others.length === 0 ? `${value} is the one value that was` : 'of each key one value was';
  return {
    hints: [`${what} read and never written: if keys begin with it, say so with --initial ${initial} (\`initial\`)`],
  };
}

/** Names of the assumptions. Every verdict on registers assumes the initial state, even if it is not listed. */
function namesOf(assumptions: readonly Assumption[] = []): readonly string[] {
  return [...new Set(['initial-state', ...assumptions.map(nameAssumption)])];
}

function analyse(transactions: Transactions, options: IsolationOptions, witnessBudget: StepBudget): Analysis {
  if (transactions.workload === 'rw-register')
    return analyseRwRegister(transactions, options.assume ?? [], witnessBudget);
  if (options.assume !== undefined && options.assume.length > 0)
    throw new IsolationError(`${transactions.workload} takes no assumptions on the order of versions`);
  if (transactions.workload === 'key-value')
    return analyseKeyValues(transactions, options.initial ?? (() => null), witnessBudget);
  return analyseListAppend(transactions, witnessBudget);
}

/**
 * Counts how thoroughly a history tests isolation. `concurrentTransactions` overlap another one; conflicts are keys
 * that one transaction reads and another writes.
 */
function countExercised(transactions: Transactions): Exercised {
  const { count, outcome, opStart, opKind, opKey, opValue, opTransaction, keys } = transactions;
  const fates = { ok: 0, fail: 0, info: 0 };
  for (let t = 0; t < count; t++) fates[outcome[t]!]++;
  let reads = 0;
  let writes = 0;
  let multiOperationTransactions = 0;
  for (let t = 0; t < count; t++) {
    const before = reads + writes;
    for (let op = opStart[t]!; op < opStart[t + 1]!; op++) {
      if (opKind[op] !== READ) writes++;
      // The read of an increment has no recorded value.
      else if (opValue[op] !== ANY_INTEGER) reads++;
    }
    if (reads + writes - before > 1) multiOperationTransactions++;
  }
  const firstReader = new Int32Array(keys.length).fill(-1);
  const firstWriter = new Int32Array(keys.length).fill(-1);
  let readWriteConflicts = 0;
  for (let op = 0; op < opKind.length; op++) {
    const key = opKey[op]!;
    const t = opTransaction[op]!;
    const [own, other] = opKind[op] === READ ? [firstReader, firstWriter] : [firstWriter, firstReader];
    if (other[key] !== -1 && other[key] !== t) readWriteConflicts++;
    if (own[key] === -1) own[key] = t;
  }
  return {
    transactions: count,
    ...fates,
    reads,
    writes,
    keys: keys.length,
    multiOperationTransactions,
    concurrentTransactions: countConcurrent(transactions),
    readWriteConflicts,
  };
}

function countConcurrent({ count, outcome, invokedAt, completedAt }: Transactions): number {
  const overlaps = new Uint8Array(count);
  let latest = -1;
  for (let t = 0; t < count; t++) {
    if (latest !== -1 && endOf(latest) > invokedAt[t]!) overlaps[t] = overlaps[latest] = 1;
    if (latest === -1 || endOf(t) > endOf(latest)) latest = t;
  }
  return overlaps.reduce((sum, one) => sum + one, 0);

  function endOf(t: number): number {
    return outcome[t] === 'info' ? Infinity : completedAt[t]!;
  }
}

/**
 * A serial order of transactions that explains every result, as indices of their completions, or of their invocations
 * if the outcome is unknown.
 */
export interface SerialOrderCertificate {
  readonly kind: 'serial-order';
  readonly operations: readonly number[];
}
