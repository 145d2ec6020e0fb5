import { countOf } from '../../../history/text/plain-text.ts';
import type { ChoiceTest } from '../guarantee.ts';
import type { VerdictKind } from '../verdict.ts';
import { isBasisOf } from './cap-guarantees.ts';
import { declarationsFor, type HistoryClaim } from './history-claim.ts';
import type { GuaranteeScore, Score } from './scorecard.ts';

/** The result of one guarantee that tests a CAP choice. */
export interface ChoiceMeasure extends Pick<ChoiceTest, 'cap'> {
  /** The names of the operations that the guarantee covers. */
  readonly operations: readonly string[];
  /** The number of requests that put the choice to the test. */
  readonly requests: number;
  /** The number of further requests that failed the test without violating the guarantee. */
  readonly tolerated: number;
  /** A summary, such as `120 requests on a minority side: none succeeded`. */
  readonly text: string;
}

/** Whether a system kept its CAP choice. */
export interface ChoiceResult {
  /** Measures for the stated choice come first. A system may make the other choice for some operations. */
  readonly measures: readonly ChoiceMeasure[];
  /** The verdict over all guarantees, since answers must also be correct. `vacuous` if no request tested the choice. */
  readonly verdict: VerdictKind;
  /** Why the choice is vacuous, if it is. */
  readonly reason: string | undefined;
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
      const tolerated = (choice.tolerated ?? []).reduce((sum, counter) => sum + (result.exercised[counter] ?? 0), 0);
      const but =
        tolerated > 0 && result.verdict === 'holds' ? ` (${countOf(tolerated, 'more was', 'more were')} not)` : '';
      const text = `${countOf(requests, 'request')} ${choice.situation}: ${describeOutcome(choice, result, requests)}${but}`;
      return [{ cap: choice.cap, operations, requests, tolerated, text }];
    })
    .toSorted((a, b) => Number(b.cap === claim.cap) - Number(a.cap === claim.cap));
  const reason = score.verdict === 'holds' ? whyUntested(claim, score, measures) : undefined;
  return { measures, verdict: reason === undefined ? score.verdict : 'vacuous', reason };
}

/** A system whose runs never tested its CAP choice has not shown what it claims, so its score becomes `vacuous`. */
export function withChoice(claim: HistoryClaim, score: Score): Score {
  const { verdict, reason } = checkChoice(claim, score);
  return reason === undefined ? score : { ...score, verdict, caveats: [reason, ...(score.caveats ?? [])] };
}

function whyUntested(
  { cap, guarantees }: HistoryClaim,
  score: Score,
  measures: readonly ChoiceMeasure[],
): string | undefined {
  if (cap === undefined) return undefined;
  if (!measures.some((measure) => measure.cap === cap && measure.requests > 0))
    return `no run tested the ${cap} choice, which takes requests during a partition. Run more seeds or other faults, or check only the guarantees that you name with --guarantee`;
  if (measures.some(({ requests, tolerated }) => requests === 0 && tolerated > 0))
    return `a majority never served during a fault, but too few of its failures counted to show an outage. Run --faults dead-node, and check the claim's limitations`;
  const basis = guarantees.filter((guarantee) => isBasisOf(cap, guarantee)).map(({ name }) => name);
  if (score.guarantees.some(({ name, verdict }) => basis.includes(name) && verdict === 'holds')) return undefined;
  return `no run tested the ${cap === 'CP' ? 'consistency' : 'convergence'} that ${cap} promises (${basis.join(', ')})`;
}

function describeOutcome({ outcome }: ChoiceTest, { name, runs }: GuaranteeScore, requests: number): string {
  if (runs.violated > 0) return `${name} was violated in ${countOf(runs.violated, 'run')}`;
  if (runs.unknown > 0) return `${name} was undecided in ${countOf(runs.unknown, 'run')}`;
  return requests === 0 ? 'not tested' : outcome;
}
