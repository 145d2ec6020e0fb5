import { countOf } from '../../../history/text/plain-text.ts';
import type { ChoiceTest } from '../guarantee.ts';
import type { VerdictKind } from '../verdict.ts';
import { declarationsFor } from './declare.ts';
import type { GuaranteeScore, Score } from './scorecard.ts';
import type { HistoryClaim } from './vocabulary.ts';

/** The result of one guarantee that tests a CAP choice. */
export interface ChoiceMeasure extends Pick<ChoiceTest, 'cap'> {
  /** The names of the operations that the guarantee covers. */
  readonly operations: readonly string[];
  /** The number of requests that put the choice to the test. */
  readonly requests: number;
  /** A summary, such as `120 requests on a minority side: none succeeded`. */
  readonly text: string;
}

/** Whether a system kept its CAP choice. */
export interface ChoiceResult {
  /** Measures for the stated choice come first. A system may make the other choice for some operations. */
  readonly measures: readonly ChoiceMeasure[];
  /** The verdict over all guarantees, since answers must also be correct. `vacuous` if no request tested the choice. */
  readonly verdict: VerdictKind;
}

export function checkChoice(claim: HistoryClaim, score: Score): ChoiceResult {
  const declarations = Object.entries(declarationsFor(claim));
  const measures = claim.guarantees
    .flatMap(({ name, choice }): readonly ChoiceMeasure[] => {
      const result = score.guarantees.find((guarantee) => guarantee.name === name);
      if (choice === undefined || result === undefined) return [];
      const requests = result.exercised[choice.counter] ?? 0;
      const operations = declarations
        .filter(([f, declared]) => declared.access !== 'local' && choice.covers(declared, f))
        .map(([f]) => f);
      const text = `${countOf(requests, 'request')} ${choice.situation}: ${describeOutcome(choice, result, requests)}`;
      return [{ cap: choice.cap, operations, requests, text }];
    })
    .toSorted((a, b) => Number(b.cap === claim.cap) - Number(a.cap === claim.cap));
  const isTested = measures.some(({ cap, requests }) => cap === claim.cap && requests > 0);
  return { measures, verdict: score.verdict === 'holds' && !isTested ? 'vacuous' : score.verdict };
}

function describeOutcome({ outcome }: ChoiceTest, { name, runs }: GuaranteeScore, requests: number): string {
  if (runs.violated > 0) return `${name} was violated in ${countOf(runs.violated, 'run')}`;
  if (runs.unknown > 0) return `${name} was undecided in ${countOf(runs.unknown, 'run')}`;
  return requests === 0 ? 'not tested' : outcome;
}
