// Finds out which kinds of faults failing runs need, in far fewer runs than it would take to shrink each of them.
import type { Plan } from '../../definition/plan.ts';
import type { FaultKind } from '../../nemesis/faults/catalogue.ts';
import { kindsIn, withoutKinds } from '../shrink/faults.ts';

export interface FailingPlan {
  readonly plan: Plan;
  /** Runs a variation of the plan. Resolves to undefined if that gives no answer, or if the budget is spent. */
  readonly stillFails: (plan: Plan) => Promise<boolean | undefined>;
}

/**
 * Returns the kinds that each failure is known to need: its run passes once all faults of any one of these kinds are
 * removed. The list is empty for a run that fails without any fault. Failures whose needs are unknown are left out.
 *
 * Removing a fault also shifts the timing, which can hide a race by chance. We therefore test only kinds that are left
 * over when some failure is reduced.
 *
 * @param causes the kinds in each shrunk case
 */
export async function findNeededKinds<Failure extends FailingPlan>(
  failures: readonly Failure[],
  causes: readonly (readonly FaultKind[])[],
): Promise<ReadonlyMap<Failure, readonly FaultKind[]>> {
  const needs = new Map<Failure, readonly FaultKind[]>();
  const testCause = async (kinds: readonly FaultKind[]): Promise<void> => {
    const open = failures.filter((failure) => !needs.has(failure));
    if (kinds.length === 0)
      for (const failure of open)
        if ((await failure.stillFails({ ...failure.plan, faults: [] })) === true) needs.set(failure, []);
    for (const kind of kinds.toSorted())
      for (const failure of open.filter(({ plan }) => kindsIn(plan).includes(kind)))
        if ((await failure.stillFails(withoutKinds(failure.plan, [kind]))) === false)
          needs.set(failure, [...(needs.get(failure) ?? []), kind]);
  };
  for (const kinds of causes) await testCause(kinds);
  for (const failure of failures) if (!needs.has(failure)) await testCause(await reduceKinds(failure));
  return needs;
}

/** Drops one kind after another while the run still fails, and returns the remaining kinds. */
async function reduceKinds({ plan, stillFails }: FailingPlan): Promise<readonly FaultKind[]> {
  let smallest = plan;
  for (const kind of kindsIn(plan)) {
    const candidate = withoutKinds(smallest, [kind]);
    if ((await stillFails(candidate)) === true) smallest = candidate;
  }
  return kindsIn(smallest);
}
