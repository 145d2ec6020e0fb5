import { cite, sentence, type Sentence, sentenceOf } from '../../../history/text/sentence.ts';
import { Findings } from '../../core/findings.ts';
import type { Anomaly } from '../../core/verdict.ts';
import { analyseReads, type RegisterAnalysis } from '../analyse-registers.ts';
import { INITIAL, UNUSABLE } from '../dependencies.ts';
import { citedIndex, citeKey, describeStep, introduceStep, ownerOf } from '../describe.ts';
import {
  type BaseLevel,
  baseOf,
  forbiddenCycles,
  type IsolationLevel,
  respectedOrderOf,
  strongerLevels,
} from '../level.ts';
import {
  type Explain,
  type IsolationAnalysis,
  type IsRuledOut,
  type LevelBudget,
  type LevelDecision,
  withinSteps,
} from '../level-placement.ts';
import { decidePerKey, groupByKey } from '../per-key.ts';
import {
  describeAborted,
  describeFuture,
  describeIntermediate,
  describeInternal,
  describeThinAir,
} from '../read-anomalies.ts';
import { isSearched } from '../search/event-graph.ts';
import { type OrderSearch, searchOrder } from '../search/search-order.ts';
import { laterWrite, type Transactions } from '../transactions.ts';
import { groupReads, type SourceQuestion, type SourceRefutation, type Sources, SourceSearch } from './source-search.ts';
import { type ValueAccesses, valueAccesses } from './value-accesses.ts';
import { agrees, ANY_INTEGER, InvalidRow, isOfAbsentRow, ReadCondition } from './values.ts';
import { Versions, type VersionScope } from './versions.ts';

/** The step budget, per micro-operation, for resolving reads that can have seen only one write. */
const CERTAIN_STEPS_PER_OPERATION = 300;

const SCOPES: Partial<Record<BaseLevel, VersionScope>> = {
  'read-uncommitted': 'dirty',
  'read-committed': 'loose',
  'monotonic-atomic-view': 'loose',
};

/**
 * A search result showing that a level is violated, whatever the transaction order and whichever writes the reads saw.
 */
interface OrderRefutation extends Pick<OrderSearch, 'base' | 'order'> {
  readonly question: SourceQuestion;
  /** Reads (micro-operations) that took part in the contradiction. */
  readonly suspects: readonly number[];
}

/** Cost of preparing a search, for each micro-operation. */
const STEPS_PER_OPERATION = 8;

/** The anomaly if every possible source of a read leads to a different contradiction. */
const NO_SOURCE = 'no-version-order';

/** Maximum number of cases in a message. */
const SHOWN_CASES = 12;

type Violation = Extract<LevelDecision, { verdict: 'violated' }>;

/**
 * Analyses transactions in which a read's value may not identify its source (the write that it saw), because values
 * repeat, keys are deleted, or counters are incremented.
 *
 * For parallel snapshot isolation and stronger levels, a single search finds the transaction order and the sources
 * together. For weaker levels, each possible choice of sources is checked as a register history.
 */
export function analyseKeyValues(transactions: Transactions): IsolationAnalysis {
  const versions = new Versions(transactions);
  const findings = new Findings();
  findImpossibleReads(versions, findings);
  const absentRows = findAbsentRows(versions);
  let certain: RegisterAnalysis | undefined;
  let allAccesses: ValueAccesses | undefined;
  return {
    findings,
    get cycles() {
      return certain?.cycles ?? new Map();
    },
    searchCycles: (steps) => analyseCertain().searchCycles(steps),
    easierLevels: (level) =>
      strongerLevels(
        level,
        baseOf(level) === 'snapshot-isolation' ? ['snapshot-isolation'] : ['serializable', 'snapshot-isolation'],
      ),
    decide,
    explain: (cycle, alike) => analyseCertain().explain(cycle, alike),
  };

  function decideKeys(budget: LevelBudget): LevelDecision {
    return decidePerKey(transactions, groupByKey(transactions), undefined, budget, analyseKeyValues);
  }

  function analyse(sources: Sources): RegisterAnalysis {
    const reads = { present: sources.present, readsFrom: withoutOwnWrites(versions, sources) };
    return analyseReads({ transactions, reads, assumed: [], findings }, decideKeys);
  }

  /**
   * Analyses only the reads whose source is certain. Reads of absent rows are left out, because repeatable read allows
   * cycles that depend on a phantom, and those cycles would otherwise appear to violate it.
   */
  function analyseCertain(): RegisterAnalysis {
    if (certain !== undefined) return certain;
    const question: SourceQuestion = {
      versions,
      scope: 'loose',
      decide: () => ({ verdict: 'holds' }),
      ignored: absentRows,
    };
    const steps = { stepsLeft: CERTAIN_STEPS_PER_OPERATION * transactions.opCount };
    return (certain = analyse(new SourceSearch(question, { steps, memoryBytes: Infinity }).certain()));
  }

  function decide(level: IsolationLevel, budget: LevelBudget): LevelDecision {
    const base = baseOf(level);
    if (base === 'per-key-linearizable') return decideKeys(budget);
    const allowsPhantoms = level === 'repeatable-read' && absentRows.size > 0;
    const view: LevelDecision = allowsPhantoms ? decide('monotonic-atomic-view', budget) : { verdict: 'holds' };
    if (view.verdict === 'violated') return view;
    const question: SourceQuestion = {
      versions,
      scope: SCOPES[base] ?? 'strict',
      decide: (sources, limits) =>
        base === 'read-uncommitted' ? { verdict: 'holds' } : analyse(sources).decide(level, limits),
      ignored: allowsPhantoms ? absentRows : new Set(),
    };
    if (!isSearched(base)) return decideByCases(question, budget);
    const order = respectedOrderOf(level);
    // Without session order, the search's pruning may miss a cycle among the dependencies that are already known, so
    // check for one first.
    const cycle = order === 'none' ? analyseCertain().refute(base, order, budget) : undefined;
    if (cycle !== undefined) return cycle;
    const accesses = allowsPhantoms
      ? valueAccesses(transactions, (read) => absentRows.has(read))
      : (allAccesses ??= valueAccesses(transactions, () => false));
    const result = searchOrder({ accesses, base, order }, budget);
    if (result.verdict === 'unknown') return result;
    if (result.verdict === 'holds')
      return base === 'serializable' && !allowsPhantoms
        ? { verdict: 'holds', serialOrder: () => result.commitOrder }
        : view;
    const suspects = result.core.reads.map((read) => accesses.readOp[read]!);
    return refutedBy((isRuledOut, limits) => explainOrder({ question, base, order, suspects }, isRuledOut, limits));
  }
}

function decideByCases(question: SourceQuestion, budget: LevelBudget): LevelDecision {
  const result = new SourceSearch(question, budget).run();
  if (result.verdict === 'holds') return result.decision;
  if (result.verdict === 'unknown') return result;
  return refutedBy((isRuledOut, limits) => explainSources(question, result.refutation, isRuledOut, limits));
}

/** A refutation whose anomalies are labelled as phantoms where that applies. */
function refutedBy(explain: Explain): LevelDecision {
  return {
    verdict: 'violated',
    explain: (isRuledOut, budget) => {
      const [first, ...rest] = explain(isRuledOut, budget);
      return [withPhantoms(first, isRuledOut), ...rest.map((anomaly) => withPhantoms(anomaly, isRuledOut))];
    },
  };
}

/**
 * Finds the implicit reads of keys that a range or predicate query did not return. Reads that follow the transaction's
 * own write to the key are excluded.
 */
function findAbsentRows(versions: Versions): ReadonlySet<number> {
  const { transactions } = versions;
  const reads = new Set<number>();
  for (let op = 0; op < transactions.opCount; op++)
    if (isOfAbsentRow(transactions.valueOf(op)) && versions.isExternal(op)) reads.add(op);
  return reads;
}

/**
 * Relabels G2-item as G2 if G2-item is ruled out. Write skew that repeatable read allows must involve a predicate, and
 * Adya's name for that is G2.
 */
function withPhantoms(anomaly: Anomaly, isRuledOut: IsRuledOut): Anomaly {
  return isRuledOut(anomaly.kind) ? { ...anomaly, kind: anomaly.kind.replace('G2-item', 'G2') } : anomaly;
}

/** Drops reads of a transaction's own writes, because they do not order transactions. */
function withoutOwnWrites({ transactions }: Versions, { readsFrom }: Sources): Int32Array {
  return readsFrom.map((version, read) =>
    version >= 0 && transactions.transactionOf(version) === transactions.transactionOf(read) ? UNUSABLE : version,
  );
}

/**
 * Reports reads in acknowledged transactions that are wrong in any transaction order: the value was never written, was
 * never committed, or contradicts the transaction's own write or query.
 */
function findImpossibleReads(versions: Versions, findings: Findings): void {
  const { transactions } = versions;
  const open = new Int32Array(transactions.opCount).fill(UNUSABLE);
  for (let read = 0; read < transactions.opCount; read++) {
    if (transactions.isWrite(read) || transactions.outcomeOfOp(read) !== 'ok') continue;
    const key = transactions.keyOf(read);
    const result = transactions.valueOf(read);
    if (result instanceof InvalidRow) {
      findings.add(result.kind, () => introduceStep(transactions, read));
      continue;
    }
    if (versions.candidates(read, 'strict', open, 1).length > 0) continue;
    if (versions.candidates(read, 'loose', open, 1).length > 0) {
      findings.add('internal', () => describeInternal(transactions, [versions.ownWrite(read)], read));
      continue;
    }
    const [version] = versions.candidates(read, 'dirty', open, 1);
    if (version !== undefined) reportDirty(versions, read, version, findings);
    else if (isOfAbsentRow(result) && transactions.initial[key] !== null)
      findings.add(
        'thin-air',
        () =>
          sentence`${introduceStep(transactions, read)}, although its initial value was ${cite.literal(transactions.initial[key])} and no write explains its absence`,
      );
    else if (result instanceof ReadCondition || versions.isIncremented(key))
      findings.add(
        'thin-air',
        () =>
          sentence`${introduceStep(transactions, read)}, but no write or increment could have left the key in that state`,
      );
    else findings.add('thin-air', () => describeThinAir(transactions, read, result));
  }
}

function reportDirty({ transactions }: Versions, read: number, write: number, findings: Findings): void {
  const writer = transactions.transactionOf(write);
  if (writer === transactions.transactionOf(read))
    findings.add('future-read', () => describeFuture(transactions, read, write));
  else if (transactions.outcomeOf(writer) === 'fail')
    findings.add('G1a', () => describeAborted(transactions, read, write));
  else findings.add('G1b', () => describeIntermediate(transactions, read, write, laterWrite(transactions, write)));
}

/**
 * Explains a violation by going through the writes that each read may have seen. If that produces too many cases, it
 * first drops the reads that the violation does not depend on. If there are still too many, it just lists the remaining
 * reads.
 */
function explainOrder(
  refutation: OrderRefutation,
  isRuledOut: IsRuledOut,
  budget: LevelBudget,
): readonly [Anomaly, ...Anomaly[]] {
  const { question } = refutation;
  const { transactions } = question.versions;
  const byCases = (reduced: SourceQuestion, share: number) => {
    const result = withinSteps(budget, budget.steps.stepsLeft * share, (part) => new SourceSearch(reduced, part).run());
    return result.verdict === 'violated' ? explainSources(reduced, result.refutation, isRuledOut, budget) : undefined;
  };
  const whole = byCases(question, 1 / 8);
  if (whole !== undefined) return whole;
  const reads = Array.from({ length: transactions.opCount }, (_, op) => op).filter(
    (op) => transactions.isRead(op) && transactions.outcomeOfOp(op) === 'ok' && question.ignored?.has(op) !== true,
  );
  const needed = withinSteps(budget, budget.steps.stepsLeft * 0.75, (part) => neededReads(refutation, reads, part));
  const kept = new Set(needed);
  const ignored = new Set([...(question.ignored ?? []), ...reads.filter((read) => !kept.has(read))]);
  // If the budget ran out before the reads were narrowed down, show the reads that the original search blamed.
  const shown = needed.length > SHOWN_CASES && refutation.suspects.length > 0 ? refutation.suspects : needed;
  const readers = new Set(needed.map((read) => transactions.transactionOf(read)));
  return (
    byCases({ ...question, ignored }, 1 / 2) ?? [
      {
        kind: NO_SOURCE,
        ...sentence`no order of the transactions explains the reads of ${cite.count(readers.size, 'transaction')}`,
        operations: [
          ...new Set(
            shown.slice(0, SHOWN_CASES).map((read) => citedIndex(transactions, transactions.transactionOf(read))),
          ),
        ],
        steps: shown.slice(0, SHOWN_CASES).map((read) => introduceStep(transactions, read)),
      },
    ]
  );
}

/** A small subset of the reads that refutes the level by itself (delta debugging: Zeller and Hildebrandt, 2002). */
function neededReads(
  { question, base, order, suspects }: OrderRefutation,
  reads: readonly number[],
  budget: LevelBudget,
): readonly number[] {
  const { transactions } = question.versions;
  const isRefutedBy = (subset: readonly number[]): boolean => {
    const kept = new Set(subset);
    const isIgnored = (op: number): boolean =>
      transactions.outcomeOfOp(op) === 'ok' ? !kept.has(op) : question.ignored?.has(op) === true;
    budget.steps.stepsLeft -= STEPS_PER_OPERATION * transactions.opCount;
    const search = { accesses: valueAccesses(transactions, isIgnored), base, order };
    return withinSteps(budget, budget.steps.stepsLeft / 4, (part) => searchOrder(search, part)).verdict === 'violated';
  };
  const suspectedKeys = new Set(suspects.map((read) => transactions.keyOf(read)));
  const suspectedReaders = new Set(suspects.map((read) => transactions.transactionOf(read)));
  const guesses = [
    reads.filter(
      (read) => suspectedKeys.has(transactions.keyOf(read)) && suspectedReaders.has(transactions.transactionOf(read)),
    ),
    reads.filter((read) => suspectedKeys.has(transactions.keyOf(read))),
  ];
  let needed = guesses.find((guess) => guess.length > 0 && isRefutedBy(guess)) ?? reads;
  for (let size = needed.length >>> 1; size >= 1; size >>>= 1)
    for (let start = 0; start < needed.length && budget.steps.stepsLeft > 0;) {
      const fewer = needed.toSpliced(start, size);
      if (isRefutedBy(fewer)) needed = fewer;
      else start += size;
    }
  return needed;
}

/**
 * Explains why no choice of sources satisfies a level: by one contradiction, or by one for each case.
 */
function explainSources(
  question: SourceQuestion,
  found: SourceRefutation,
  isRuledOut: IsRuledOut,
  budget: LevelBudget,
): readonly [Anomaly, ...Anomaly[]] {
  const refutation = withinSteps(budget, budget.steps.stepsLeft / 2, (half) => withFewestCases(question, found, half));
  const explain = (decision: Violation) => decision.explain(isRuledOut, budget);
  if (refutation.why === 'level') return explain(refutation.decision);
  const { transactions } = question.versions;
  if (refutation.why === 'value') {
    const anomaly = explainValue(question, refutation.read);
    return [anomaly.kind === NO_SOURCE && !isRuledOut('thin-air') ? { ...anomaly, kind: 'thin-air' } : anomaly];
  }
  // List the cases that violate the isolation level first. They are more informative than cases with an impossible
  // value.
  const ends = endsOf(question, refutation, (decision) => explain(decision)[0], []).toSorted(
    (a, b) => Number(a.anomaly.kind === NO_SOURCE) - Number(b.anomaly.kind === NO_SOURCE),
  );
  const { read, cases } = refutation;
  const [{ headline }, ...others] = ends.map(({ anomaly }) => anomaly) as [Anomaly, ...Anomaly[]];
  const operations = [...new Set(ends.flatMap(({ anomaly }) => anomaly.operations))];
  const informative =
    transactions.valueOf(read) === ANY_INTEGER ? (exactRead(transactions, read, operations) ?? read) : read;
  // Cases with impossible values cannot have happened, so only the others are reported.
  const isCommon =
    headline !== undefined &&
    others.every((other) => other.kind === NO_SOURCE || other.headline?.message === headline.message);
  return [
    {
      kind: mildest(
        ends.map(({ anomaly }) => anomaly.kind),
        isRuledOut,
      ),
      ...sentence`${introduceStep(transactions, read)}, but each of the ${cite.count(cases.length, 'version')} that it may have seen leads to a contradiction`,
      headline: isCommon
        ? headline
        : sentence`No order of the transactions explains why ${ownerOf(transactions, informative)} ${describeStep(transactions, informative)}.`,
      operations,
      steps: ends
        .slice(0, SHOWN_CASES)
        .map(
          ({ suppositions, anomaly }) => sentence`${cite.join(suppositions, ', and ')}: ${sentenceOf(anomaly.parts)}`,
        ),
    },
  ];
}

/** An increment's read has no recorded value, so find an explicit read of the same key in the cited transactions. */
function exactRead(transactions: Transactions, increment: number, cited: readonly number[]): number | undefined {
  const key = transactions.keyOf(increment);
  for (let op = transactions.opCount - 1; op >= 0; op--) {
    if (transactions.isWrite(op) || transactions.keyOf(op) !== key || transactions.valueOf(op) instanceof ReadCondition)
      continue;
    if (cited.includes(citedIndex(transactions, transactions.transactionOf(op)))) return op;
  }
  return undefined;
}

/**
 * Explains a read that cannot have seen any version of its key. The reason may be that it conflicts with other reads in
 * the same transaction.
 */
function explainValue({ versions, scope, ignored = new Set() }: SourceQuestion, read: number): Anomaly {
  const { transactions } = versions;
  const reads = [read, ...((scope === 'strict' ? groupReads(versions, ignored).get(read) : undefined) ?? [])];
  const exact = reads.find((one) => !(transactions.valueOf(one) instanceof ReadCondition));
  const other =
    exact === undefined
      ? undefined
      : reads.find((one) => !agrees(transactions.valueOf(one), transactions.valueOf(exact)));
  if (exact !== undefined && other !== undefined)
    return { kind: 'internal', ...describeInternal(transactions, [Math.min(exact, other)], Math.max(exact, other)) };
  const steps = cite.list([
    introduceStep(transactions, read),
    ...reads.slice(1).map((one) => describeStep(transactions, one)),
  ]);
  return { kind: NO_SOURCE, ...sentence`${steps}, but no write or increment could have left the key in that state` };
}

/**
 * Chooses one anomaly kind for a set of cases: the kind that the fewest levels forbid. If no case can produce the value
 * that was read, the value was never written (`thin-air`).
 */
function mildest(kinds: readonly string[], isRuledOut: IsRuledOut): string {
  const strictest = forbiddenCycles('strict-serializable');
  const known = kinds.filter((kind) => kind !== NO_SOURCE);
  const [first = isRuledOut('thin-air') ? NO_SOURCE : 'thin-air'] = known.toSorted(
    (a, b) => strictest.indexOf(b) - strictest.indexOf(a),
  );
  return first;
}

/** Drops reads that the contradiction does not need, within the budget. */
function withFewestCases(question: SourceQuestion, found: SourceRefutation, budget: LevelBudget): SourceRefutation {
  let refutation = found;
  const ignored = new Set(question.ignored);
  for (const read of readsOf(found)) {
    if (budget.steps.stepsLeft <= 0) break;
    const result = new SourceSearch({ ...question, ignored: new Set([...ignored, read]) }, budget).run();
    if (result.verdict !== 'violated') continue;
    ignored.add(read);
    refutation = result.refutation;
  }
  return refutation;
}

/** The reads that distinguish the cases. */
function readsOf(refutation: SourceRefutation): ReadonlySet<number> {
  if (refutation.why !== 'cases') return new Set();
  const deeper = refutation.cases.flatMap((one) => [...readsOf(one.refutation)]);
  return new Set([refutation.read, ...deeper]);
}

/** The contradiction that follows from a series of assumptions. */
interface End {
  readonly suppositions: readonly Sentence[];
  readonly anomaly: Anomaly;
}

function endsOf(
  question: SourceQuestion,
  refutation: SourceRefutation,
  explain: (decision: Violation) => Anomaly,
  suppositions: readonly Sentence[],
): readonly End[] {
  if (refutation.why === 'level') return [{ suppositions, anomaly: explain(refutation.decision) }];
  const { read } = refutation;
  if (refutation.why === 'value')
    return [{ suppositions, anomaly: { ...explainValue(question, read), kind: NO_SOURCE } }];
  return refutation.cases.flatMap(({ version, refutation: next }) =>
    endsOf(question, next, explain, [...suppositions, suppose(question.versions, read, version)]),
  );
}

function suppose({ transactions }: Versions, read: number, version: number): Sentence {
  const state =
    version === INITIAL ? sentence`in its initial state` : sentence`as ${ownerOf(transactions, version)} left it`;
  return sentence`if ${ownerOf(transactions, read)} saw ${citeKey(transactions, transactions.keyOf(read))} ${state}`;
}
