import type { Columns } from '../../../history/columns.ts';
import { reportSlowStep } from '../../../support/slow-steps.ts';
import { ValueNumbers } from '../call-table.ts';
import { checkObjects, type ObjectCheckOptions, type ObjectVerdicts, type ObjectViolation } from '../check-objects.ts';
import { componentsOf } from '../components.ts';
import type { Partition } from '../partition.ts';
import type { Spec } from '../spec.ts';
import { HintError } from '../states.ts';
import { isWrittenByKey } from './by-key.ts';
import { confirmByComponent, confirmingSearch } from './confirm-violation.ts';
import { withoutHints } from './without-hints.ts';

/**
 * Confirming a violation gets the normal step budget plus this multiple of the first search's steps, because probes and
 * exact state keys make it more expensive.
 */
const PROPOSAL_FACTOR = 4;
/**
 * This fraction of the budget is first split evenly between the objects, so that one hard object can't use it all up
 * and hide an easy violation elsewhere.
 */
const FIRST_ROUND_SHARE = 1 / 2;
/**
 * The fraction of the budget for confirming a violation in a whole object that a `footprint` has split. That search
 * multiplies the configurations of all components, so it usually ends either soon or never.
 */
const UNSPLIT_SHARE = 1 / 10;

/**
 * Like {@link checkObjects}, for a spec whose hints may be wrong. We check with the hints first, and then confirm the
 * verdict using only `step`: a linearization is replayed, and a violation is searched for again. If `step` contradicts
 * the verdict, the check restarts without hints.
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
    // Assume that a TypeError comes from a malformed hint. If it really came from `step`, the retry will throw it
    // again.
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
    const objects = new Map(partitions.map((partition) => [partition.key, partition]));
    const split = new Map(
      [...new Set(proposed.violations.map(({ key }) => key))].flatMap((key) => {
        const components = spec.footprint === undefined ? [] : componentsOf(objects.get(key)!, spec, values);
        return components.length > 1 ? [[key, components]] : [];
      }),
    );
    const isOpaque = split.size > 0 && !isWrittenByKey(spec, options.initial);
    const unsplitSteps = options.stepBudget * UNSPLIT_SHARE + PROPOSAL_FACTOR * proposed.steps;
    let steps = 0;
    const isConfirmed = ({ key, end, anomaly }: ObjectViolation, budget: number): boolean => {
      if (budget <= 0) return false;
      const limit = steps + budget;
      if (split.has(key) && !isOpaque) {
        const found = confirmByComponent(spec, { ...options, stepBudget: budget }, values, split.get(key)!, end);
        steps += found.steps;
        if (found.isViolated) return true;
      }
      if (split.has(key)) reportSlowStep(`confirming a suspected violation: ${anomaly.message}`);
      const search = confirmingSearch(spec, options.initial, values, objects.get(key)!.calls, end);
      const state = search.decide(
        Math.min(limit - steps, split.has(key) ? unsplitSteps : Infinity),
        options.memoryBytes,
      );
      steps += search.steps;
      if (state === 'linearizable')
        throw HintError.contradiction(spec, 'step allows an order that the search has ruled out');
      return state === 'violation';
    };
    // Keep only each object's earliest violation. The confirming search stops there, so it couldn't confirm later
    // violations.
    const latestFirst = proposed.violations.toSorted((a, b) => b.end - a.end);
    const firstByKey = new Map(latestFirst.map((violation) => [violation.key, violation]));
    const suspects = proposed.violations.filter((violation) => firstByKey.get(violation.key) === violation);
    const allSteps = isOpaque ? unsplitSteps : options.stepBudget + PROPOSAL_FACTOR * proposed.steps;
    const fairShare = (FIRST_ROUND_SHARE * allSteps) / suspects.length;
    const easy = suspects.length === 1 ? [] : suspects.filter((one) => isConfirmed(one, fairShare));
    const violations = easy.length > 0 ? easy : suspects.filter((one) => isConfirmed(one, allSteps - steps));
    const unconfirmed = suspects
      .filter((one) => !violations.includes(one))
      .map((one) => whyUnconfirmed(one, hints, split.has(one.key)));
    return {
      ...proposed,
      violations,
      undecided: [...unconfirmed, ...proposed.undecided],
      steps: proposed.steps + steps,
    };
  }
}

function whyUnconfirmed({ anomaly }: ObjectViolation, hints: string, isSplit: boolean): string {
  const condition = hints === '' ? 'step never compares objects by identity' : `the spec's hints (${hints}) are true`;
  return (
    `the history is not linearizable if ${condition}, but the budget ran out before step alone could confirm that. ` +
    (isSplit
      ? 'A `footprint` is quick to confirm if it is true, and step only looks up `state[key]`, and returns `[state]` or `[{ ...state, [key]: value }]`. '
      : '') +
    'If you are sure, pass --trust-hints (`trustHints`); otherwise raise --steps and --memory. ' +
    `The suspected violation: ${anomaly.message}`
  );
}
