import { cite, type Sentence, sentence, sentenceOf } from '../../../history/text/sentence.ts';
import type { Anomaly } from '../../core/verdict.ts';
import { INITIAL } from '../dependencies.ts';
import { citedIndex, citeKey, describeStep, introduceStep, ownerOf } from '../describe.ts';
import { forbiddenCycles } from '../level.ts';
import { type IsRuledOut, type LevelBudget, type LevelDecision, withinSteps } from '../level-placement.ts';
import { describeInternal } from '../read-anomalies.ts';
import { READ, type Transactions } from '../transactions.ts';
import { groupReads, type Refutation, type SourceQuestion, SourceSearch } from './source-search.ts';
import { agrees, ANY_INTEGER, Condition } from './values.ts';
import type { Versions } from './versions.ts';

/** The anomaly if every possible source of a read leads to a different contradiction. */
export const NO_SOURCE = 'no-version-order';

/** Maximum number of cases in a message. */
export const SHOWN_CASES = 12;

type Violation = Extract<LevelDecision, { verdict: 'violated' }>;

/**
 * Explains why no choice of sources satisfies a level: by one contradiction, or by one for each case.
 */
export function explainSources(
  question: SourceQuestion,
  found: Refutation,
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
    transactions.opValue[read] === ANY_INTEGER ? (exactRead(transactions, read, operations) ?? read) : read;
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
  const { opKind, opKey, opValue, opTransaction } = transactions;
  const read = opValue.findLastIndex(
    (value, op) =>
      opKind[op] === READ &&
      opKey[op] === opKey[increment] &&
      !(value instanceof Condition) &&
      cited.includes(citedIndex(transactions, opTransaction[op]!)),
  );
  return read === -1 ? undefined : read;
}

/**
 * Explains a read that cannot have seen any version of its key. The reason may be that it conflicts with other reads in
 * the same transaction.
 */
function explainValue({ versions, scope, ignored = new Set() }: SourceQuestion, read: number): Anomaly {
  const { transactions } = versions;
  const { opValue } = transactions;
  const reads = [read, ...((scope === 'strict' ? groupReads(versions, ignored).get(read) : undefined) ?? [])];
  const exact = reads.find((one) => !(opValue[one] instanceof Condition));
  const other = exact === undefined ? undefined : reads.find((one) => !agrees(opValue[one], opValue[exact]));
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
function withFewestCases(question: SourceQuestion, found: Refutation, budget: LevelBudget): Refutation {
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
function readsOf(refutation: Refutation): ReadonlySet<number> {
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
  refutation: Refutation,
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
  return sentence`if ${ownerOf(transactions, read)} saw ${citeKey(transactions, transactions.opKey[read]!)} ${state}`;
}
