import { assume } from '../../history/assumption.ts';
import { canonicalText, identityOf } from '../../history/canonical.ts';
import type { History } from '../../history/history.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { checkOptions, is, type Schema } from '../../support/options.ts';
import { quotedFlag } from '../../support/shell-words.ts';
import { type InitialValues, nameOfKey } from '../core/operations/initial-values.ts';
import { withOtherType } from '../core/operations/values.ts';
import { type Exercised, type Verdict, withinHeap } from '../core/verdict.ts';
import { analyseListAppend } from './analyse-lists.ts';
import { analyseRwRegister } from './analyse-registers.ts';
import { type VersionAssumption, nameAssumption } from './assumptions.ts';
import { citedIndex } from './describe.ts';
import { analyseKeyValues } from './key-value/analyse-key-values.ts';
import { readKeyValues } from './key-value/read-key-values.ts';
import { ABSENT, ANY_INTEGER, Increment, ReadCondition } from './key-value/values.ts';
import { IsolationError, type IsolationLevel, parseLevel, respectedOrderOf } from './level.ts';
import {
  collectAnomalies,
  type IsolationAnalysis,
  type LevelBudget,
  LevelPlacement,
  withinSteps,
} from './level-placement.ts';
import { describeMissingAtEnd, hasEffectiveWrite, withFinalReads } from './lost-writes.ts';
import { readTransactions } from './read-transactions.ts';
import type { TransactionKind, Transactions } from './transactions.ts';

export interface IsolationOptions {
  readonly level: IsolationLevel;
  readonly workload: TransactionKind;
  /** Assumptions about the registers' version order, beyond what the data proves. Default: none. */
  readonly assume?: readonly VersionAssumption[];
  /**
   * Maximum number of steps of the search before the verdict is `unknown`. A step visits one edge or one read, and takes
   * about 40 ns. Default: 500 million.
   */
  readonly stepBudget?: number;
  /** Approximate memory limit of the search in bytes, beyond which the verdict is `unknown`. Default: 1 GiB. */
  readonly memoryBytes?: number;
  /**
   * The registers' initial values. With an object, range and predicate reads must return its matching rows. With a
   * function, they need only return rows whose keys occur in the history. Default: null.
   */
  readonly initial?: InitialValues;
  /** Also checks the other levels, and reports the strongest that hold and the weakest that fail. Default: false. */
  readonly allLevels?: boolean;
  /** Declares that even reads that are marked `final?` may be as stale as the level allows. Default: false. */
  readonly allowStaleFinalReads?: boolean;
  /** Called as soon as the level is decided, if an explanation or the search for other levels is still to come. */
  readonly onDecided?: (verdict: 'holds' | 'violated', exercised: Exercised) => void;
}

const ISOLATION_OPTIONS: Schema<IsolationOptions> = {
  level: is.required(is.string),
  workload: is.required(is.string),
  assume: is.listOf(is.anything),
  stepBudget: is.nonNegative,
  memoryBytes: is.nonNegative,
  initial: is.either(is.object, is.function),
  allLevels: is.boolean,
  allowStaleFinalReads: is.boolean,
  onDecided: is.function,
};

const WORKLOADS: readonly TransactionKind[] = ['list-append', 'rw-register', 'key-value'];

/** About 20 seconds. */
const DEFAULT_STEP_BUDGET = 500_000_000;
const DEFAULT_MEMORY_BYTES = 2 ** 30;

/**
 * The budget for finding more cycles and checking other levels equals the steps spent on the verdict, clamped to this
 * range (about 0.8 to 4 seconds).
 */
const MIN_EXTRA_STEPS = 20_000_000;
const MAX_EXTRA_STEPS = 100_000_000;

/** An explanation may repeat the search and then use this many extra steps. */
const EXPLANATION_STEPS = 50_000_000;

/** The estimated cost of reading and analysing one micro-operation. This work is done regardless of the budget. */
const STEPS_PER_OPERATION = 30;

/** Maximum number of keys that a hint lists with their own values. */
const MAX_LISTED_KEYS = 20;

/** Evidence on the initial value of one key. */
interface KeyFacts {
  /** For each written value, the position at which its first write began. */
  readonly writtenAt: Map<unknown, number>;
  /** The position at which the first write was acknowledged. */
  acknowledgedAt: number;
  /** The values that were read although no write had begun, by their canonical text. */
  readonly unwritten: Set<string>;
  /** Whether a read of an unwritten value began before any write was acknowledged. */
  isEarly: boolean;
}

/**
 * Checks an isolation level.
 *
 * @throws IsolationError for an undecidable level or an unknown workload; HistoryError for values that do not fit the
 * workload
 *
 * @example
 * ```ts
 * import { assertHolds, checkIsolation, readHistory } from 'capcheck';
 *
 * const history = await readHistory('transactions.jsonl');
 * assertHolds(checkIsolation(history, { level: 'snapshot-isolation', workload: 'list-append' }));
 * ```
 */
export function checkIsolation(history: History, options: IsolationOptions): Verdict {
  checkOptions('checkIsolation()', options, ISOLATION_OPTIONS);
  parseLevel(options.level);
  if (!WORKLOADS.includes(options.workload))
    throw new IsolationError(`unknown workload "${options.workload}". Available: ${WORKLOADS.join(', ')}`);
  const read = (): Transactions =>
    options.workload === 'key-value'
      ? readKeyValues(history, options.initial)
      : readTransactions(history, options.workload, options.initial);
  return withinHeap(() => checkTransactions(read(), options));
}

/** `checkIsolation` for transactions that were streamed into columns, for histories too large to store. */
export function checkTransactions(transactions: Transactions, options: IsolationOptions): Verdict {
  const level = parseLevel(options.level);
  if (!transactions.hasRealTime && respectedOrderOf(level) === 'realtime')
    throw new IsolationError(`${level} needs the real-time order, which this history does not record`);
  if (transactions.workload === 'list-append' && options.initial !== undefined)
    throw new IsolationError('list-append does not support initial values: every list starts empty');
  const exercised = countExercised(transactions);
  if (exercised['ok'] === 0)
    return { verdict: 'vacuous', exercised, reason: 'no transaction was acknowledged, so there is nothing to check' };
  const steps = options.stepBudget ?? DEFAULT_STEP_BUDGET;
  const analysis = analyse(transactions, options);
  const placement = new LevelPlacement(analysis, transactions.hasRealTime);
  const { memoryBytes = DEFAULT_MEMORY_BYTES } = options;
  const budgetOf = (stepsLeft: number): LevelBudget => ({ steps: { stepsLeft }, memoryBytes });
  const budget = budgetOf(steps);
  const decided = placement.decide(level, budget);
  const spent = steps - budget.steps.stepsLeft + STEPS_PER_OPERATION * transactions.opCount;
  const extra = budgetOf(Math.min(Math.max(spent, MIN_EXTRA_STEPS), MAX_EXTRA_STEPS));
  const verdict = decided === 'unknown' ? placement.settle(level, extra, steps) : decided;
  if (verdict === 'unknown') {
    const limit = placement.isOutOfMemory(level)
      ? `the memory limit of ${Math.ceil(memoryBytes / 2 ** 20)} MiB was reached; raise it with --memory`
      : `the budget of ${steps} steps was exhausted; raise it with --steps`;
    return { verdict, exercised, reason: `${limit}, ${adviseOnSearch(transactions, level)}` };
  }
  // A history without reads is vacuous, unless there are version order assumptions, which writes alone can contradict.
  if (verdict === 'holds' && exercised['reads'] === 0 && (options.assume ?? []).length === 0)
    return {
      verdict: 'vacuous',
      exercised,
      reason: 'no transaction read anything, so the history cannot distinguish isolation levels',
    };
  if (verdict === 'holds' && exercised['writes']! > 0 && !hasEffectiveWrite(transactions))
    return { verdict: 'vacuous', exercised, reason: 'no write succeeded, and every read returned the initial state' };
  const hasOtherLevels = options.allLevels === true && placement.undecided().length > 0;
  if (verdict === 'violated' || hasOtherLevels) options.onDecided?.(verdict, exercised);
  // Find more cycles first. They rule out most other levels without a separate search for each.
  if (verdict === 'violated')
    withinSteps(extra, extra.steps.stepsLeft / 2, (half) => placement.analysisOf(level).searchCycles(half.steps));
  if (hasOtherLevels) placement.decideAll(extra, steps);
  const undecided = placement.undecided();
  const levels = {
    requested: level,
    strongest: placement.strongest(),
    refuted: placement.refuted(),
    ...(undecided.length > 0 ? { undecided } : {}),
  };
  const ofVersions = options.workload === 'list-append' ? [] : namesOf(options.assume);
  const declared = assume.declaredBy(options, 'assume', ...ofVersions);
  const implied = [...(declared.length > 0 ? [] : ofVersions), ...transactions.assumed].map(assume.implied);
  // Skip the search for lost appends if strong-read-committed holds, since any lost append would violate that level.
  const loss = placement.verdictOf('strong-read-committed') === 'holds' ? undefined : warnOfLoss(analysis, verdict);
  const isCurrent = placement.verdictOf('strict-serializable') === 'holds';
  const warning = loss ?? (isCurrent ? undefined : describeMissingAtEnd(transactions));
  const common = {
    exercised,
    ...(options.allLevels === true && { levels }),
    assumed: [...declared, ...implied],
    ...(warning === undefined ? {} : { warnings: [warning] }),
  };
  if (verdict === 'violated') {
    const isUnexplained = analysis.findings.has('thin-air') || analysis.findings.has('G1a');
    // The names of some anomalies depend on other levels: a cycle is G2 instead of G2-item if repeatable read holds.
    const isRuledOut = (kind: string): boolean => {
      placement.decideAll(extra, steps);
      return placement.isRuledOut(kind);
    };
    const hint = isUnexplained ? hintOnInitial(transactions) : undefined;
    return {
      verdict,
      ...common,
      anomalies: collectAnomalies(placement, level, budgetOf(spent + EXPLANATION_STEPS), isRuledOut),
      ...(hint === undefined ? {} : { hints: [hint] }),
    };
  }
  const ofFinalReads = options.allowStaleFinalReads ? undefined : withFinalReads({ verdict, ...common }, transactions);
  if (ofFinalReads?.verdict === 'violated') return ofFinalReads;
  if (transactions.whyUntested !== undefined)
    return { verdict: 'vacuous', exercised, reason: transactions.whyUntested };
  const order = placement.serialOrder(level);
  if (order === undefined) return { verdict, ...common };
  const operations = Array.from(order, (t) => citedIndex(transactions, t));
  return { verdict, ...common, certificate: { kind: 'serial-order', operations } };
}

/** Suggests the change that would shrink the search most, as a sentence fragment. */
function adviseOnSearch({ workload, hasRealTime }: Transactions, level: IsolationLevel): string {
  if (!hasRealTime) return 'or record invocations, whose order guides the search';
  if (respectedOrderOf(level) === 'none')
    return 'or check a level with session or real-time order, which leaves fewer orders to try';
  return workload === 'key-value'
    ? 'or write unique values, which identify the source of each read'
    : 'or check a shorter history';
}

/** Loss of acknowledged data is always reported, even if the level allows it. */
function warnOfLoss({ lost }: IsolationAnalysis, verdict: 'holds' | 'violated'): Sentence | undefined {
  const appends = lost?.all() ?? [];
  if (lost === undefined || appends.length === 0) return undefined;
  const total =
    appends.length === 1
      ? sentence``
      : sentence` In total, ${cite.count(appends.length, 'acknowledged append')} are lost.`;
  const advice =
    verdict === 'holds'
      ? sentence` This level allows that; levels that respect real time, such as strong-read-committed, do not.`
      : sentence``;
  return sentence`${lost.describe(appends[0]!)!}${total}${advice}`;
}

/** Names of the assumptions. Every verdict on registers assumes the initial state, even if it is not listed. */
function namesOf(assumptions: readonly VersionAssumption[] = []): readonly string[] {
  return [...new Set(['initial-state', ...assumptions.map(nameAssumption)])];
}

function analyse(transactions: Transactions, options: IsolationOptions): IsolationAnalysis {
  if (transactions.workload === 'rw-register') return analyseRwRegister(transactions, options.assume ?? []);
  if (options.assume !== undefined && options.assume.length > 0)
    throw new IsolationError(`${transactions.workload} does not support assumptions on the version order`);
  if (transactions.workload === 'key-value') return analyseKeyValues(transactions);
  return analyseListAppend(transactions);
}

/**
 * Computes statistics on how thoroughly a history tests isolation. `concurrentTransactions` counts transactions that
 * overlap at least one other. A conflict is a read and a write of the same key by different transactions.
 */
function countExercised(transactions: Transactions): Exercised {
  const { count, keys } = transactions;
  const outcomes = { ok: 0, fail: 0, info: 0 };
  const firstReader = new Int32Array(keys.length).fill(-1);
  const firstWriter = new Int32Array(keys.length).fill(-1);
  let reads = 0;
  let writes = 0;
  let multiOperationTransactions = 0;
  let readWriteConflicts = 0;
  for (let t = 0; t < count; t++) {
    outcomes[transactions.outcomeOf(t)]++;
    const before = reads + writes;
    for (let op = transactions.firstOp(t), end = transactions.endOp(t); op < end; op++) {
      const isRead = transactions.isRead(op);
      if (!isRead) writes++;
      // Don't count an increment's implicit read, which has no recorded value.
      else if (transactions.valueOf(op) !== ANY_INTEGER) reads++;
      const key = transactions.keyOf(op);
      const own = isRead ? firstReader : firstWriter;
      const other = isRead ? firstWriter : firstReader;
      if (other[key] !== -1 && other[key] !== t) readWriteConflicts++;
      if (own[key] === -1) own[key] = t;
    }
    if (reads + writes - before > 1) multiOperationTransactions++;
  }
  return {
    transactions: count,
    ...outcomes,
    reads,
    writes,
    keys: keys.length,
    multiOperationTransactions,
    concurrentTransactions: countConcurrent(transactions),
    readWriteConflicts,
  };
}

function countConcurrent(transactions: Transactions): number {
  const overlaps = new Uint8Array(transactions.count);
  let latest = -1;
  for (let t = 0; t < transactions.count; t++) {
    if (latest !== -1 && endOf(latest) > transactions.invokedAt(t)) overlaps[t] = overlaps[latest] = 1;
    if (latest === -1 || endOf(t) > endOf(latest)) latest = t;
  }
  return overlaps.reduce((sum, one) => sum + one, 0);

  function endOf(t: number): number {
    return transactions.outcomeOf(t) === 'info' ? Infinity : transactions.completedAt(t);
  }
}

/**
 * Suggests `--initial` if giving each key an initial value would explain the reads that no write explains. A value
 * isn't suggested if it contradicts another read (causing a false violation), or if it was only read after an
 * acknowledged write (hiding a real one).
 */
function hintOnInitial(transactions: Transactions): string | undefined {
  const { workload, initial, keys, hasRealTime } = transactions;
  if (workload === 'list-append' || initial.some((value) => value !== null)) return undefined;
  const hasValue = (test: (value: unknown, op: number) => boolean): boolean =>
    transactions.findOp((op) => test(transactions.valueOf(op), op)) !== -1;
  // Counters reach values that nobody wrote.
  if (hasValue((value) => value instanceof Increment))
    return hasValue((value, op) => value === 0 && transactions.isRead(op))
      ? 'if a counter that does not exist yet reads as 0, pass --initial 0 (option `initial`)'
      : undefined;
  const facts = collectFacts(transactions);
  if (facts === undefined || facts.some(({ unwritten }) => unwritten.size > 1)) return undefined;
  const firsts = facts.flatMap(({ unwritten, isEarly }, key) =>
    [...unwritten].map((value) => ({ key, value, isEarly: isEarly || !hasRealTime })),
  );
  const values = firsts.filter(({ value }) => value !== 'null');
  if (!values.some(({ isEarly }) => isEarly)) return undefined;
  const { value } = values[0]!;
  // Don't suggest a single value for all keys if that would change what queries must return, or if it is an object,
  // which would be read as a map of keys.
  const canBeShared = !value.startsWith('{') && !hasValue((one) => one instanceof ReadCondition && one !== ABSENT);
  if (canBeShared && firsts.every((first) => first.value === value))
    return `${value} was read before any transaction wrote it; if all keys start with this value, pass ${quotedFlag('--initial', value)} (option \`initial\`)`;
  if (values.length > MAX_LISTED_KEYS || !values.every(({ isEarly }) => isEarly)) return undefined;
  const byKey = values.map((first) => `${JSON.stringify(nameOfKey(keys[first.key]))}:${first.value}`);
  return `some values were read before any transaction wrote them; if the keys start with these, pass ${quotedFlag('--initial', `{${byKey.join(',')}}`)} (option \`initial\`)`;
}

/** Returns undefined if a value seems to change type between write and read, since that is a different problem. */
function collectFacts(transactions: Transactions): readonly KeyFacts[] | undefined {
  const { opCount, keys, hasRealTime } = transactions;
  const facts = keys.map((): KeyFacts => ({
    writtenAt: new Map(),
    acknowledgedAt: Infinity,
    unwritten: new Set(),
    isEarly: false,
  }));
  for (let op = 0; op < opCount; op++) {
    if (transactions.isRead(op)) continue;
    const key = facts[transactions.keyOf(op)]!;
    const t = transactions.transactionOf(op);
    const written = identityOf(transactions.valueOf(op));
    if (!key.writtenAt.has(written)) key.writtenAt.set(written, transactions.invokedAt(t));
    if (transactions.outcomeOf(t) === 'ok')
      key.acknowledgedAt = Math.min(key.acknowledgedAt, transactions.completedAt(t));
  }
  for (let op = 0; op < opCount; op++) {
    const key = facts[transactions.keyOf(op)]!;
    const t = transactions.transactionOf(op);
    const value = transactions.valueOf(op) === ABSENT ? null : transactions.valueOf(op);
    if (transactions.isWrite(op) || transactions.outcomeOf(t) !== 'ok' || value instanceof ReadCondition) continue;
    const writtenAt = key.writtenAt.get(identityOf(value));
    if (writtenAt !== undefined && (!hasRealTime || writtenAt < transactions.completedAt(t))) continue;
    if (writtenAt === undefined && key.writtenAt.has(identityOf(withOtherType(value)))) return undefined;
    key.unwritten.add(canonicalText(value));
    key.isEarly ||= transactions.invokedAt(t) < key.acknowledgedAt;
  }
  return facts;
}
