import { stringifyJson } from '../../../history/json/exact-json.ts';
import { scaleLinear } from 'd3-scale';
import type { VNode } from 'preact';
import { partitionPoint } from '../../../support/binary-search.ts';
import { REGISTER_OPERATIONS } from '../../../checkers/core/operations/accesses.ts';
import { declarationsOf, type OperationClass } from '../../../history/declarations.ts';
import type { History, Invocation } from '../../../history/history.ts';
import type { CaseView } from '../case/case-view.ts';
import { countOf, durationText, partOf } from '../../../history/text/plain-text.ts';
import { round } from '../timeline/layout.ts';
import { PLOT, PlotFrame, type TimeScale } from './frame.tsx';
import { isPair } from '../../../history/text/values.ts';
import { groupBy } from '../../../support/group-by.ts';

const MAX_DOTS = 1500;

/** Staleness of register reads over time. */
export function StalenessPlot({ view, x }: { readonly view: CaseView; readonly x: TimeScale }): VNode | null {
  const ages = measureReadAges(view.history, view.claim?.operations);
  if (ages.length === 0) return null;
  const stale = ages.filter(({ staleNanos }) => staleNanos > 0);
  const max = stale.reduce((longest, { staleNanos }) => Math.max(longest, staleNanos), 0) / 1000;
  if (max === 0)
    return (
      <p class="quiet">
        Staleness: none of {countOf(ages.length, 'read')} of a register returned a value that had been overwritten
        before it began.
      </p>
    );
  const y = scaleLinear([0, max], [PLOT.height - PLOT.bottom, PLOT.top]);
  const stride = Math.ceil(ages.length / MAX_DOTS);
  const shown = ages.filter(({ staleNanos }, i) => i % stride === 0 || staleNanos / 1000 === max);
  return (
    <PlotFrame
      view={view}
      title="Staleness"
      summary={`${partOf(stale.length, ages.length, 'read')} of a register returned a value that had been overwritten before they began, by up to ${durationText(Math.round(max))}.`}
      x={x}
      y={y}
      marks={y.ticks(4)}
      format={(micros) => durationText(Math.round(micros))}
    >
      {shown.map(({ atNanos, staleNanos }, i) => (
        <circle
          key={i}
          class={staleNanos > 0 ? 'read stale' : 'read'}
          cx={x.at(atNanos)}
          cy={round(y(staleNanos / 1000))}
          r={staleNanos > 0 ? 2.5 : 1.5}
        />
      ))}
    </PlotFrame>
  );
}

/** A read of a register. `staleNanos` is the time since its value was overwritten; 0 for the current value. */
interface ReadAge {
  readonly atNanos: number;
  readonly staleNanos: number;
}

/** The acknowledged writes of a key, sorted by start. */
interface KeyWrites {
  readonly begins: Float64Array;
  /** For each position, the earliest end of the writes from there on. */
  readonly firstEnds: Float64Array;
  /** End of the write of each value; undefined if the value was written twice, or the end is unknown. */
  readonly endOf: ReadonlyMap<string, number | undefined>;
}

/**
 * The staleness of register reads. A value is stale from the end of the first write that began after the value's own
 * write had ended. This is a lower bound. For several siblings, the freshest one counts. O(n log n).
 *
 * Reads and writes are the operations that are declared so and have the value `[key, value]`. Without a declaration,
 * the standard names of register operations apply.
 *
 * @param operations declarations for a history without its own
 */
export function measureReadAges(
  history: History,
  operations: Readonly<Record<string, Pick<OperationClass, 'access'>>> = {},
): readonly ReadAge[] {
  const declared = new Map(Object.entries({ ...operations, ...declarationsOf(history) }));
  const select = (access: 'read' | 'write', standard: object): readonly Invocation[] =>
    history.invocations.filter(({ invoke: { f } }) =>
      declared.has(f) ? declared.get(f)!.access === access : Object.hasOwn(standard, f),
    );
  const writes = indexWrites(select('write', REGISTER_OPERATIONS.writes));
  return select('read', REGISTER_OPERATIONS.reads).flatMap((invocation) => {
    const read = parseRead(invocation);
    if (read === undefined) return [];
    const outdated = read.values.map((value) => outdatedAt(writes.get(read.key), value));
    const since = outdated.reduce((latest, one) => Math.max(latest, one), -Infinity);
    const atNanos = invocation.invoke.time;
    return [{ atNanos, staleNanos: Math.max(0, atNanos - since) }];
  });
}

/** Whether a value is `[key, value]`. A transaction of two steps is also a pair, but its first item is a step. */
function isEntry(value: unknown): value is readonly [unknown, unknown] {
  return isPair(value) && !(Array.isArray(value[0]) && value[0].length === 3);
}

function parseRead({
  completion,
  outcome,
}: Invocation): { readonly key: string; readonly values: readonly unknown[] } | undefined {
  if (outcome !== 'ok' || !isEntry(completion?.value)) return undefined;
  const [key, value] = completion.value;
  return { key: stringifyJson(key), values: Array.isArray(value) && value.length > 0 ? value : [value] };
}

function outdatedAt(writes: KeyWrites | undefined, value: unknown): number {
  if (writes === undefined) return Infinity;
  const { begins, firstEnds, endOf } = writes;
  const isUnwritten = value === null || (Array.isArray(value) && value.length === 0);
  // If the key is ever deleted, an absent value may be the initial one or a current one.
  if (isUnwritten && endOf.has('null')) return Infinity;
  const end = isUnwritten ? -Infinity : endOf.get(stringifyJson(value));
  if (end === undefined) return Infinity;
  return firstEnds[partitionPoint(0, begins.length, (i) => (begins[i] ?? 0) < end)] ?? Infinity;
}

function indexWrites(all: readonly Invocation[]): ReadonlyMap<string, KeyWrites> {
  const writes = all.filter(({ invoke }) => isEntry(invoke.value));
  const byKey = groupBy(writes, ({ invoke }) => stringifyJson((invoke.value as readonly unknown[])[0]));
  return new Map([...byKey].map(([key, some]) => [key, indexKeyWrites(some)]));
}

function indexKeyWrites(all: readonly Invocation[]): KeyWrites {
  const endOf = new Map<string, number | undefined>();
  for (const { invoke, completion, outcome } of all) {
    const value = stringifyJson((invoke.value as readonly unknown[])[1]);
    endOf.set(value, endOf.has(value) || outcome !== 'ok' ? undefined : completion?.time);
  }
  const done = all
    .flatMap(({ invoke, completion, outcome }) =>
      outcome === 'ok' && completion !== undefined ? [{ begin: invoke.time, end: completion.time }] : [],
    )
    .sort((a, b) => a.begin - b.begin);
  const firstEnds = new Float64Array(done.length);
  let first = Infinity;
  for (let i = done.length - 1; i >= 0; i--) {
    first = Math.min(first, done[i]?.end ?? Infinity);
    firstEnds[i] = first;
  }
  return { begins: Float64Array.from(done, ({ begin }) => begin), firstEnds, endOf };
}
