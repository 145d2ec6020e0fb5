import type { Run } from '../../definition/run.ts';
import type { System } from '../../definition/systems/system.ts';
import { stringifyJson } from '../../history/json/exact-json.ts';
import { partOf } from '../../history/text/plain-text.ts';
import { groupBy } from '../../support/group-by.ts';
import type { PlannedOperation } from '../../workloads/planned-operation.ts';

/**
 * Explains why a custom runner's history doesn't match its plan, or returns undefined if every planned operation was
 * invoked. The runner may add operations and choose their processes, but must keep each client's order.
 */
export function whyNotAsPlanned(
  { claim, hasComputedInputs }: System,
  { plan, history, isSimulated, ending }: Run,
): string | undefined {
  if (isSimulated || ending !== undefined || plan.operations.length === 0) return undefined;
  const keyOf = ({ f, value }: Pick<PlannedOperation, 'f' | 'value'>): string =>
    hasComputedInputs === true || claim.operations[f]?.access === 'read' ? f : `${f} ${stringifyJson(value ?? null)}`;
  const invoked = groupBy(history.invocations, ({ invoke }) => keyOf(invoke));
  const dropped = [...groupBy(plan.operations, keyOf)].flatMap(([key, planned]) =>
    planned.slice(invoked.get(key)?.length ?? 0),
  );
  if (dropped.length === 0) {
    const keys = history.invocations.map(({ invoke }) => keyOf(invoke));
    const [client] =
      [...groupBy(plan.operations, (one) => one.client)].find(([, own]) => !isSubsequence(own.map(keyOf), keys)) ?? [];
    return client && `the runner did not perform the operations of ${client} in their planned order`;
  }
  return (
    `the runner did not perform ${partOf(dropped.length, plan.operations.length, 'planned operation')}, such as ${keyOf(dropped[0]!)}; ` +
    'invoke each with its planned value, and record one that cannot be sent as "fail"'
  );
}

function isSubsequence(wanted: readonly string[], all: readonly string[]): boolean {
  return all.reduce((found, key) => found + Number(key === wanted[found]), 0) === wanted.length;
}
