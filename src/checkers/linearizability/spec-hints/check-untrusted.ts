import type { Columns } from '../../../history/columns.ts';
import { ValueNumbers } from '../call-table.ts';
import { checkObjects, type ObjectCheckOptions, type ObjectVerdicts, type ObjectViolation } from '../check-objects.ts';
import type { Partition } from '../partition.ts';
import type { Spec } from '../spec.ts';
import { HintError } from '../states.ts';
import { confirmingSearch } from './confirm-violation.ts';
import { withoutHints } from './without-hints.ts';

/** The confirmation has a budget of its own. It grows with the first search, since probes and exact keys cost extra steps. */
const PROPOSAL_FACTOR = 4;
/** Every object first gets this fraction of the steps, so that a hard one cannot hide an easy violation in another. */
const FIRST_ROUND_SHARE = 1 / 2;

/**
 * {@link checkObjects} for a spec whose hints may be false. The hints propose a verdict, which counts only once `step`
 * alone has confirmed it: a linearization by a replay, and a violation by a second search. If `step` contradicts the
 * proposal, the check starts again without hints.
 *
 * @param hints the names of the spec's hints, for messages
 */
export function checkUntrusted(
  columns: Columns,
  partitions: readonly Partition[],
  spec: Spec,
  options: ObjectCheckOptions,
  hints: string,
): ObjectVerdicts {
  try {
    return confirmViolations(checkObjects(columns, partitions, spec, options));
  } catch (error) {
    // A malformed hint causes a TypeError. If `step` caused it instead, it recurs without the hints.
    if (!(error instanceof HintError || (error instanceof TypeError && hints !== ''))) throw error;
    const identity = 'step compares objects by identity (use symbols or strings as markers)';
    const suspects = hints === '' ? identity : `a hint is wrong (check ${hints}), or ${identity}`;
    const contradiction = error instanceof HintError && (error.isSpecific ? error.problem : `${suspects}.`);
    const cause = contradiction || `a hint is malformed (check ${hints}): ${error.message}.`;
    return {
      ...checkObjects(columns, partitions, withoutHints(spec, options.initial), options),
      warning: `The spec ${spec.name} had to be checked with a slower search, because ${cause}`,
    };
  }

  function confirmViolations(proposed: ObjectVerdicts): ObjectVerdicts {
    if (proposed.violations.length === 0) return proposed;
    const values = new ValueNumbers(columns.values);
    const callsByKey = new Map(partitions.map(({ key, calls }) => [key, calls]));
    let steps = 0;
    const isConfirmed = ({ key, end }: ObjectViolation, budget: number): boolean => {
      if (budget <= 0) return false;
      const search = confirmingSearch(spec, options.initial, values, callsByKey.get(key)!, end);
      const state = search.decide(budget, options.memoryBytes);
      steps += search.steps;
      if (state === 'linearizable')
        throw HintError.contradiction(spec, 'step allows an order that the search has ruled out');
      return state === 'violation';
    };
    // A search stops at an object's first violation, so it cannot confirm later violations in other components.
    const latestFirst = proposed.violations.toSorted((a, b) => b.end - a.end);
    const firstByKey = new Map(latestFirst.map((violation) => [violation.key, violation]));
    const suspects = proposed.violations.filter((violation) => firstByKey.get(violation.key) === violation);
    const allSteps = options.stepBudget + PROPOSAL_FACTOR * proposed.steps;
    const fairShare = (FIRST_ROUND_SHARE * allSteps) / suspects.length;
    const easy = suspects.length === 1 ? [] : suspects.filter((one) => isConfirmed(one, fairShare));
    const violations = easy.length > 0 ? easy : suspects.filter((one) => isConfirmed(one, allSteps - steps));
    const unconfirmed = suspects.filter((one) => !violations.includes(one)).map((one) => whyUnconfirmed(one, hints));
    return {
      ...proposed,
      violations,
      undecided: [...unconfirmed, ...proposed.undecided],
      steps: proposed.steps + steps,
    };
  }
}

function whyUnconfirmed({ anomaly }: ObjectViolation, hints: string): string {
  const condition = hints === '' ? 'step never compares objects by identity' : `the spec's hints (${hints}) are true`;
  return (
    `the history is not linearizable if ${condition}, but the budget ran out before step alone could confirm that. ` +
    'If you are sure, pass --trust-hints (`trustHints`); otherwise raise --steps and --memory. ' +
    `The suspected violation: ${anomaly.message}`
  );
}
