import { cite, sentence } from '../../../history/text/sentence.ts';
import type { Anomaly } from '../../core/verdict.ts';
import { citedIndex, introduceStep } from '../describe.ts';
import { type IsRuledOut, type LevelBudget, withinSteps } from '../level-placement.ts';
import { type OrderSearch, searchOrder } from '../search/search-order.ts';
import { READ } from '../transactions.ts';
import { explainSources, NO_SOURCE, SHOWN_CASES } from './explain-sources.ts';
import { type SourceQuestion, SourceSearch } from './source-search.ts';
import { valueAccesses } from './value-accesses.ts';

/**
 * A search result showing that a level is violated, whatever the transaction order and whichever writes the reads saw.
 */
export interface OrderRefutation extends Pick<OrderSearch, 'base' | 'order'> {
  readonly question: SourceQuestion;
  /** Reads (micro-operations) that took part in the contradiction. */
  readonly suspects: readonly number[];
}

/** Cost of preparing a search, for each micro-operation. */
const STEPS_PER_OPERATION = 8;

/**
 * Explains a violation by going through the writes that each read may have seen. If that produces too many cases, it
 * first drops the reads that the violation does not depend on. If there are still too many, it just lists the remaining
 * reads.
 */
export function explainOrder(
  refutation: OrderRefutation,
  isRuledOut: IsRuledOut,
  budget: LevelBudget,
): readonly [Anomaly, ...Anomaly[]] {
  const { question } = refutation;
  const { transactions } = question.versions;
  const { opKind, opTransaction, outcome } = transactions;
  const byCases = (reduced: SourceQuestion, share: number) => {
    const result = withinSteps(budget, budget.steps.stepsLeft * share, (part) => new SourceSearch(reduced, part).run());
    return result.verdict === 'violated' ? explainSources(reduced, result.refutation, isRuledOut, budget) : undefined;
  };
  const whole = byCases(question, 1 / 8);
  if (whole !== undefined) return whole;
  const reads = Array.from(opKind, (_, op) => op).filter(
    (op) => opKind[op] === READ && outcome[opTransaction[op]!] === 'ok' && question.ignored?.has(op) !== true,
  );
  const needed = withinSteps(budget, budget.steps.stepsLeft * 0.75, (part) => neededReads(refutation, reads, part));
  const kept = new Set(needed);
  const ignored = new Set([...(question.ignored ?? []), ...reads.filter((read) => !kept.has(read))]);
  // If the budget ran out before the reads were narrowed down, show the reads that the original search blamed.
  const shown = needed.length > SHOWN_CASES && refutation.suspects.length > 0 ? refutation.suspects : needed;
  const readers = new Set(needed.map((read) => opTransaction[read]!));
  return (
    byCases({ ...question, ignored }, 1 / 2) ?? [
      {
        kind: NO_SOURCE,
        ...sentence`no order of the transactions explains the reads of ${cite.count(readers.size, 'transaction')}`,
        operations: [
          ...new Set(shown.slice(0, SHOWN_CASES).map((read) => citedIndex(transactions, opTransaction[read]!))),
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
  const { opKind, opKey, opTransaction, outcome } = transactions;
  const isRefutedBy = (subset: readonly number[]): boolean => {
    const kept = new Set(subset);
    const isIgnored = (op: number): boolean =>
      outcome[opTransaction[op]!] === 'ok' ? !kept.has(op) : question.ignored?.has(op) === true;
    budget.steps.stepsLeft -= STEPS_PER_OPERATION * opKind.length;
    const search = { accesses: valueAccesses(transactions, isIgnored), base, order };
    return withinSteps(budget, budget.steps.stepsLeft / 4, (part) => searchOrder(search, part)).verdict === 'violated';
  };
  const suspectedKeys = new Set(suspects.map((read) => opKey[read]!));
  const suspectedReaders = new Set(suspects.map((read) => opTransaction[read]!));
  const guesses = [
    reads.filter((read) => suspectedKeys.has(opKey[read]!) && suspectedReaders.has(opTransaction[read]!)),
    reads.filter((read) => suspectedKeys.has(opKey[read]!)),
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
