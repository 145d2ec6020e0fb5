import type { Plan } from '../../definition/plan.ts';
import type { System } from '../../definition/systems/system.ts';

export const LINK_PRIORITIES = 'link priorities';

/** Something other than a fault that a failure needs, such as link priorities or clock uncertainty. */
export interface NeededCondition {
  readonly name: string;
  /** Description of the run without the condition. */
  readonly without: string;
}

/** Each condition of a run, with the plan that lacks it. */
export function withoutEachCondition(
  { conditions = [] }: System,
  plan: Plan,
): readonly (NeededCondition & { readonly plan: Plan })[] {
  const own = conditions.map(({ name, without, settings }) => {
    return { name, without, plan: { ...plan, settings: { ...plan.settings, ...settings } } };
  });
  const { priorities, ...even } = plan;
  if (priorities === undefined) return own;
  return [...own, { name: LINK_PRIORITIES, without: 'no link has priority over another', plan: even }];
}
