// Most runs inject faults in the first seconds after the start. A timer that requests should reset, but do not, has not
// expired by then.
import type { Plan } from '../../definition/plan.ts';
import { groupBy } from '../../support/group-by.ts';
import { afterDelay, type PlannedOperation } from '../../workloads/planned-operation.ts';

const GAP_MICROS = 600_000;
const MAX_OPERATIONS = 50;

/** Spreads up to a quarter of the operations over a time without faults, and postpones the rest of the plan. */
export function withWarmUp(plan: Plan): Plan {
  const early = firstOperations(plan);
  if (early.length === 0) return plan;
  const warmUpMicros = early.length * GAP_MICROS;
  const elapsed = new Map<string, number>();
  // Delays suit every client, including one that a model runs without `addClients`.
  const schedule = (operation: PlannedOperation): PlannedOperation => {
    const { client, phase, thinkMicros, earliestMicros } = operation;
    const later = {
      ...operation,
      ...(earliestMicros !== undefined && { earliestMicros: earliestMicros + warmUpMicros }),
    };
    if (phase === 'final') return later;
    const position = early.indexOf(operation);
    const startMicros = position < 0 ? warmUpMicros : position * GAP_MICROS;
    const delay = startMicros - (elapsed.get(client) ?? 0);
    elapsed.set(client, startMicros);
    return position < 0 ? { ...later, thinkMicros: thinkMicros + delay } : afterDelay(operation, delay);
  };
  const postpone = <T extends { readonly atMicros: number }>(event: T): T => ({
    ...event,
    atMicros: event.atMicros + warmUpMicros,
  });
  const { priorities } = plan;
  return {
    ...plan,
    warmUpMicros,
    operations: plan.operations.map(schedule),
    faults: plan.faults.map(postpone),
    ...(priorities && { priorities: { ...priorities, changes: priorities.changes.map(postpone) } }),
  };
}

/** About the same share of each client's operations, in turns. */
function firstOperations({ operations }: Plan): readonly PlannedOperation[] {
  const load = operations.filter(({ phase }) => phase === 'chaos');
  return [...groupBy(load, ({ client }) => client).values()]
    .flatMap((own) => own.map((operation, i) => ({ operation, share: (i + 1) / own.length })))
    .sort((a, b) => a.share - b.share)
    .slice(0, Math.min(MAX_OPERATIONS, load.length >> 2))
    .map(({ operation }) => operation);
}
