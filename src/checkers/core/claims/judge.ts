// Turns the results of a search into its verdict. Every output shows what this file decides.
import { listText } from '../../../history/text/plain-text.ts';
import { combinedVerdict, type GuaranteeOutcome, type VerdictKind } from '../verdict.ts';
import { checkChoice } from './choice.ts';
import type { HistoryClaim } from './history-claim.ts';
import type { Score } from './scorecard.ts';

/** How much of a claim the user asked a search to test. */
export interface SearchScope {
  /** Whether it had other faults or fewer runs than the default search. */
  readonly isNarrowed: boolean;
  /** The guarantees of `--guarantee`. The score must have no others. */
  readonly named?: readonly string[] | undefined;
}

/** The verdict on the results of a claim's guarantees. No narrowing rules out all that a claim says about its data. */
export function verdictOnClaim(
  claim: Pick<HistoryClaim, 'guarantees'>,
  results: readonly (GuaranteeOutcome & { readonly name: string })[],
  isNarrowed: boolean,
): VerdictKind {
  const properties = results.filter(({ name }) =>
    claim.guarantees.some((one) => one.name === name && one.property !== undefined),
  );
  const ofProperties: GuaranteeOutcome = { verdict: combinedVerdict(properties, true), isRequired: true };
  return combinedVerdict(properties.length === 0 ? results : [...results, ofProperties], isNarrowed);
}

/** The entry for a CAP choice in `notTested`. */
export function choiceName(cap: HistoryClaim['cap']): string {
  return `the ${cap} choice`;
}

/** Gives a score its final verdict, and lists what it leaves untested of the claim. */
export function judgeScore(claim: HistoryClaim, score: Score, { isNarrowed, named }: SearchScope): Score {
  const untested = score.guarantees.flatMap(({ name, verdict }) => (verdict === 'vacuous' ? name : []));
  const leftOut = claim.guarantees.flatMap(({ name, isImplicit }) =>
    named === undefined || isImplicit === true || named.includes(name) ? [] : name,
  );
  const choice = checkChoice(claim, score);
  const notTested = [...(choice.lacksSituations ? [choiceName(claim.cap)] : []), ...untested, ...leftOut];

  const isChoiceRuledOut = choice.lacksSituations === true && (isNarrowed || named !== undefined);
  const verdict = combinedVerdict([
    score,
    { verdict: verdictOnClaim(claim, score.guarantees, isNarrowed && named === undefined) },
    ...(isChoiceRuledOut ? [] : [choice]),
  ]);

  const notes = choice.reason === undefined || isChoiceRuledOut ? [] : [choice.reason];
  if (verdict === 'vacuous' && untested.length > 0 && untested.length < score.guarantees.length)
    notes.push(
      `no run tested ${listText(untested)}. Give the runs what is missing, or name the guarantees that you want with --guarantee`,
    );
  return {
    ...score,
    verdict,
    ...(notTested.length > 0 && { notTested }),
    ...(notes.length > 0 && { caveats: [...notes, ...(score.caveats ?? [])] }),
  };
}
