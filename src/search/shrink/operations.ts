import type { Plan } from '../../definition/plan.ts';
import { scalarsOf } from '../../history/mentions.ts';
import { afterDelay, type PlannedOperation } from '../../workloads/planned-operation.ts';
import { type Best, dropInChunks, type Pass, tryEach } from './pass.ts';

/** Drops operations in chunks. */
export const dropOperations: Pass = {
  name: 'operations',
  begin: dropInChunks<PlannedOperation>({
    itemsOf: ({ plan }) => plan.operations,
    without: (best, dropped) => keepOperations(best, (operation) => !dropped.has(operation)),
  }),
};

/** Drops all operations of some kinds at once, which keeps a threshold that only the other kinds count towards. */
export const dropKindsOfOperations: Pass = {
  name: 'kinds of operations',
  begin: dropInChunks<string>({
    itemsOf: ({ plan }) => [...new Set(plan.operations.map(kindOfOperation))],
    without: (best, dropped) => keepOperations(best, (operation) => !dropped.has(kindOfOperation(operation))),
  }),
};

/** A final read serves another purpose than a read during the faults. */
export function kindOfOperation({ f, phase }: PlannedOperation): string {
  return `${f} ${phase}`;
}

/**
 * Drops whole categories of operations at once: those that are not in the witness, were never invoked, came after the
 * witness, or are of a kind that the witness doesn't use.
 */
export const dropUnneeded: Pass = {
  name: 'operations outside the witness',
  begin: tryEach((best) => {
    const { plan, timing, witness } = best;
    const isCited = isAmong(best, witness);
    const lastMicros = Math.max(
      0,
      ...plan.operations.filter(isCited).map((operation) => invocationMicros(best, operation)),
    );
    const kinds = new Set(plan.operations.filter(isCited).map(({ f }) => f));
    const choices: readonly ((operation: PlannedOperation) => boolean)[] = [
      isCited,
      ({ id }) => timing.has(id),
      (operation) => invocationMicros(best, operation) <= lastMicros,
      ({ f }) => kinds.has(f),
    ];
    return choices
      .map((isKept) => keepOperations(best, isKept))
      .filter(({ operations }) => operations.length > 0 && operations.length < plan.operations.length);
  }),
};

/** The other timings that `dropWithOtherTiming` tries in all, for an unrelated operation, and for any other. */
const TIMINGS = { all: 24, unrelated: 12, related: 2 };

/**
 * Drops an operation outside the witness, and draws all delays anew. A race often needs such an operation only because
 * it shifts the timing of the others.
 */
export const dropWithOtherTiming: Pass = {
  name: 'operations that shift the timing',
  begin: tryEach((best) => {
    const { plan, witness } = best;
    const cited = plan.operations.filter(isAmong(best, witness));
    const names = new Set(cited.flatMap(namesIn));
    const others = plan.operations.filter((operation) => !cited.includes(operation));
    const candidates = others.flatMap((dropped) => {
      const { steadyLatency: _, salt = 0, ...without } = keepOperations(best, (operation) => operation !== dropped);
      const length = namesIn(dropped).some((name) => names.has(name)) ? TIMINGS.related : TIMINGS.unrelated;
      return Array.from({ length }, (_, i) => ({ ...without, salt: salt + i + 1 }));
    });
    return candidates.sort((a, b) => a.salt - b.salt).slice(0, TIMINGS.all);
  }),
};

/** The keys, ids and other strings in an operation's value. */
function namesIn({ value }: PlannedOperation): readonly string[] {
  return scalarsOf(value)
    .map(({ text }) => text)
    .filter((text) => Number.isNaN(Number(text)));
}

/** Drops all operations of one client at a time. */
export const dropClients: Pass = {
  name: 'clients',
  begin: dropInChunks<string>({
    itemsOf: ({ plan }) => [...new Set(plan.operations.map(({ client }) => client))],
    without: (best, dropped) => keepOperations(best, ({ client }) => !dropped.has(client)),
  }),
};

/**
 * Removes operations from a plan. The rest keep their start times, because clients wait in place of the removed
 * operations. An operation that was never invoked inherits the delays of the removed operations before it.
 */
export function keepOperations(
  { plan, timing, keepsStartTimes }: Best,
  isKept: (operation: PlannedOperation) => boolean,
): Plan {
  const kept = [...Map.groupBy(plan.operations, ({ client, phase }) => `${client} ${phase}`).values()].flatMap(
    (sequence) => {
      let previous: PlannedOperation | undefined;
      let droppedMicros = 0;
      return sequence.flatMap((operation) => {
        if (!isKept(operation)) {
          if (operation.phase === 'chaos') droppedMicros += operation.thinkMicros;
          return [];
        }
        const start = timing.get(operation.id)?.startMicros;
        const end = previous === undefined ? 0 : timing.get(previous.id)?.endMicros;
        const isTimed = operation.phase === 'chaos' && typeof start === 'number' && typeof end === 'number';
        const thinkMicros = isTimed ? Math.max(0, start - end) : operation.thinkMicros + droppedMicros;
        previous = operation;
        droppedMicros = 0;
        if (operation.when !== undefined) return [operation];
        // Pin the absolute start time. With a think time, the start would depend on the latency of the client's
        // previous request, and a race could disappear.
        if (isTimed && keepsStartTimes === true) return [{ ...afterDelay(operation, 0), earliestMicros: start }];
        return [isTimed ? afterDelay(operation, thinkMicros) : { ...operation, thinkMicros }];
      });
    },
  );
  const order = new Map(plan.operations.map(({ id }, position) => [id, position]));
  kept.sort((a, b) => (order.get(a.id) ?? 0) - (order.get(b.id) ?? 0));
  return { ...plan, operations: kept };
}

/** The time of an operation's invocation, in microseconds; infinite if it was never invoked. */
export function invocationMicros({ timing }: Best, { id }: PlannedOperation): number {
  return timing.get(id)?.startMicros ?? Infinity;
}

/** Drops steps of transactions. */
export const dropSteps: Pass = {
  name: 'transaction steps',
  begin: tryEach(({ plan }) =>
    plan.operations.flatMap((operation, i) =>
      fewerSteps(operation).map((value) => ({
        ...plan,
        operations: plan.operations.with(i, { ...operation, value }),
      })),
    ),
  ),
};

function fewerSteps({ value }: PlannedOperation): readonly unknown[] {
  if (!Array.isArray(value) || value.length < 2 || !value.every(Array.isArray)) return [];
  return value.map((_, i) => value.toSpliced(i, 1) as unknown);
}

/** Renumbers the values of all operations as 1, 2, 3 … in the order of their first use. */
export const numberValues: Pass = {
  name: 'values',
  begin: tryEach(({ plan }) => {
    const names = new Map<number, number>();
    const operations = plan.operations.map((operation) => ({ ...operation, value: renumber(operation.value, names) }));
    const isNew = [...names].some(([before, after]) => before !== after);
    return isNew ? [{ ...plan, operations } satisfies Plan] : [];
  }),
};

function renumber(value: unknown, names: Map<number, number>): unknown {
  if (typeof value === 'number') {
    const name = names.get(value) ?? names.size + 1;
    names.set(value, name);
    return name;
  }
  if (Array.isArray(value)) return value.map((item) => renumber(item, names));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, renumber(item, names)]));
}

/** Tests whether an operation has one of these entries of the history. */
export function isAmong({ timing }: Best, entries: readonly number[]): (operation: PlannedOperation) => boolean {
  const lines = new Set(entries);
  return ({ id }) => timing.get(id)?.lines.some((line) => lines.has(line)) === true;
}
