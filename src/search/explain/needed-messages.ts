import type { Run } from '../../definition/run.ts';
import type { System } from '../../definition/systems/system.ts';
import { attempt } from '../../support/attempt.ts';
import { simulate } from '../plans/run-plan.ts';
import { showsFailure } from '../shrink/probe.ts';
import type { Signature } from '../shrink/signature.ts';

/** The search ends at either limit. */
const BUDGET = { runs: 80, events: 1_500_000 };

/**
 * A message fault affects many messages, of which a failure needs few. This finds them by delta
 * debugging: it exempts more and more messages, as long as the plan still fails.
 *
 * @param suspects the labels of the messages that were visibly lost, late or duplicated
 * @returns the labels of the needed ones; empty if the suspects are not enough, or the budget isn't
 */
export function neededMessages(
  system: System,
  { plan, events }: Pick<Run, 'plan' | 'events'>,
  signature: Signature,
  suspects: readonly number[],
): readonly number[] {
  let runsLeft = Math.min(BUDGET.runs, Math.floor(BUDGET.events / events));
  const exposed = new Set<number>();
  const failsWithOnly = (labels: readonly number[]): boolean => {
    const disturbed = new Set(labels);
    const disturbs = (label: number): boolean => {
      exposed.add(label);
      return disturbed.has(label);
    };
    runsLeft--;
    return attempt(() => showsFailure(system, simulate(system, plan, { disturbs }), signature)) === true;
  };
  if (plan.faults.length === 0 || suspects.length === 0 || runsLeft === 0 || !failsWithOnly(suspects)) return [];
  // The others owe their fate to something else, such as a partition.
  let kept = suspects.filter((label) => exposed.has(label));
  for (let size = Math.ceil(kept.length / 2); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2))
    for (let end = kept.length; end > 0; end -= size) {
      if (runsLeft <= 0) return [];
      const fewer = [...kept.slice(0, Math.max(0, end - size)), ...kept.slice(end)];
      if (failsWithOnly(fewer)) kept = fewer;
    }
  return kept;
}
