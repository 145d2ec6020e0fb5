import { scaleLinear, scaleLog } from 'd3-scale';
import { line } from 'd3-shape';
import type { VNode } from 'preact';
import { isAnswered, requestsOf } from '../../../checkers/availability/answers.ts';
import { MinoritySide } from '../../../checkers/availability/minority-refuses.ts';
import { Cluster } from '../../../checkers/core/cluster/cluster.ts';
import { REGISTER_OPERATIONS } from '../../../checkers/core/operations/accesses.ts';
import { declarationsOf, type OperationClass } from '../../../history/declarations.ts';
import type { History, Invocation, Outcome } from '../../../history/history.ts';
import { stringifyJson } from '../../../history/json/exact-json.ts';
import { countOf, countText, durationText, partOf, shareText } from '../../../history/text/plain-text.ts';
import { isPair } from '../../../history/text/values.ts';
import { partitionPoint } from '../../../support/binary-search.ts';
import type { CaseView } from '../case/case-view.ts';
import { Section } from '../document.tsx';
import { activePeriods } from '../timeline/active-periods.ts';
import { lengthOf, round, type ShownWindow, totalLength } from '../timeline/layout.ts';
import { binAt, binsOf, PLOT, PlotFrame, TimeScale } from './frame.tsx';
import { GoodputPlot } from './goodput-plot.tsx';

const MIN_OPERATIONS = 8;

/** Plots of the whole run from the clients' point of view, with bands for the faults. */
export function Plots({ view }: { readonly view: CaseView }): VNode | null {
  // A shrunk case has too few operations for these plots, and a history without times has no time axis.
  const isLong = view.isTimed && view.history.invocations.length >= MIN_OPERATIONS;
  const hasClocks = view.trace?.annotations.some(({ name }) => name === 'clock') === true;
  if (!isLong && !hasClocks) return null;
  const x = new TimeScale(activePeriods(view));
  const idleMicros = Math.round((view.endNanos - totalLength(x.periods)) / 1000);
  return (
    <Section id="plots" title="Metrics">
      <p class="quiet">
        Shaded bands mark faults.
        {x.periods.length > 1 &&
          ` Grey bars on the time axis mark idle periods, which are compressed: ${durationText(idleMicros)} in total.`}
      </p>
      <div class="charts">
        {isLong && <LatencyPlot view={view} x={x} />}
        {isLong && <ThroughputPlot view={view} x={x} />}
        {isLong && <AvailabilityPlot view={view} x={x} />}
        {isLong && <GoodputPlot view={view} x={x} />}
        {isLong && <StalenessPlot view={view} x={x} />}
        <ClockPlot view={view} x={x} />
      </div>
    </Section>
  );
}

const THROUGHPUT_BINS = 60;
const OUTCOMES: readonly Outcome[] = ['ok', 'fail', 'info'];

/** Number of completed operations over time, stacked by outcome. */
function ThroughputPlot({ view, x }: { readonly view: CaseView; readonly x: TimeScale }): VNode | null {
  const counts = binsOf(x.periods, THROUGHPUT_BINS, { ok: 0, fail: 0, info: 0 });
  for (const { invoke, completion, outcome } of view.history.invocations) {
    const bin = binAt(counts, (completion ?? invoke).time);
    if (bin !== undefined) bin[outcome]++;
  }
  const max = Math.max(...counts.map(({ ok, fail, info }) => ok + fail + info));
  if (max === 0) return null;
  const y = scaleLinear([0, max], [PLOT.height - PLOT.bottom, PLOT.top]);
  const layerOf = (outcome: Outcome): string => {
    const below = OUTCOMES.slice(0, OUTCOMES.indexOf(outcome));
    const bars = counts
      .filter((bin) => bin[outcome] > 0)
      .map((bin) => {
        const base = below.reduce((sum, other) => sum + bin[other], 0);
        return `${x.steps([bin], () => y(base + bin[outcome]))}V${round(y(base))}H${x.at(bin.fromNanos)}z`;
      });
    return bars.join('');
  };
  const total = (outcome: Outcome): number => counts.reduce((sum, bin) => sum + bin[outcome], 0);
  return (
    <PlotFrame
      view={view}
      title="Throughput"
      summary={`${countText(total('ok'))} ok, ${countText(total('fail'))} failed, ${countText(total('info'))} unknown; at most ${max} completed per ${(lengthOf(counts[0]!) / 1e9).toFixed(2)} s.`}
      x={x}
      y={y}
      marks={y.ticks(4).filter(Number.isInteger)}
      format={String}
    >
      {OUTCOMES.map((outcome) => (
        <path key={outcome} class={`layer ${outcome}`} d={layerOf(outcome)} />
      ))}
    </PlotFrame>
  );
}

/** The maximum number of dots, to keep the report small. */
const MAX_DOTS = 1500;
const DECADES = [10, 100, 1000, 10_000, 100_000, 1_000_000, 10_000_000];

interface Dot {
  readonly at: number;
  readonly took: number;
  readonly outcome: Outcome;
}

/** Latency of operations by outcome, on a logarithmic scale. */
function LatencyPlot({ view, x }: { readonly view: CaseView; readonly x: TimeScale }): VNode | null {
  const all: Dot[] = [];
  for (const { invoke, completion, outcome } of view.history.invocations)
    if (completion) all.push({ at: invoke.time, took: Math.max(1, (completion.time - invoke.time) / 1000), outcome });
  if (all.length === 0) return null;
  const sorted = new Float64Array(all.map(({ took }) => took)).sort();
  const [min = 1, max = 1] = [sorted[0], sorted.at(-1)];
  const y = scaleLog([min / 1.3, max * 1.3], [PLOT.height - PLOT.bottom, PLOT.top]);
  const stride = Math.ceil(all.length / MAX_DOTS);
  const slowest = all.findIndex(({ took }) => took === max);
  const dots = all.filter((_, i) => i % stride === 0 || i === slowest);
  const half = sorted[sorted.length >> 1] ?? 0;
  const marks = DECADES.filter((decade) => decade >= min / 1.3 && decade <= max * 1.3);
  return (
    <PlotFrame
      view={view}
      title="Latency"
      summary={`median ${durationText(Math.round(half))}, maximum ${durationText(Math.round(max))}.`}
      x={x}
      y={y}
      marks={marks}
      format={durationText}
    >
      {(['ok', 'fail', 'info'] as const).map((outcome) => (
        <path
          key={outcome}
          class={`dots ${outcome}`}
          d={dots
            .filter((dot) => dot.outcome === outcome)
            .map((dot) => SHAPES[outcome](x.at(dot.at), round(y(dot.took))))
            .join('')}
        />
      ))}
    </PlotFrame>
  );
}

/** Shapes of the outcomes, so that colour is not the only distinction: a square, a cross, a hollow triangle. */
const SHAPES: Readonly<Record<Outcome, (x: number, y: number) => string>> = {
  ok: (x, y) => `M${round(x - 1.5)} ${round(y - 1.5)}h3v3h-3z`,
  fail: (x, y) => `M${round(x - 2.5)} ${round(y - 2.5)}l5 5m-5 0l5-5`,
  info: (x, y) => `M${round(x - 3)} ${round(y + 2.5)}h6l-3-5.5z`,
};

const AVAILABILITY_BINS = 40;

interface Bin extends ShownWindow {
  invoked: number;
  ok: number;
}

/** Share of answered requests over time, by side of the partition. */
function AvailabilityPlot({ view, x }: { readonly view: CaseView; readonly x: TimeScale }): VNode | null {
  const cluster = Cluster.of(view.history);
  if (cluster === undefined || declarationsOf(view.history) === undefined) return null;
  const makeBins = (): readonly Bin[] => binsOf(x.periods, AVAILABILITY_BINS, { invoked: 0, ok: 0 });
  const sides = { majority: makeBins(), minority: makeBins() };
  // Without voters there is no majority from which a client could be cut off.
  const minority = cluster.topology.servers.some(({ votes }) => votes)
    ? new MinoritySide(view.history, cluster)
    : undefined;
  for (const invocation of requestsOf(view.history)) {
    const side = minority?.has(invocation, 0) === true ? sides.minority : sides.majority;
    const bin = binAt(side, invocation.invoke.time);
    if (bin === undefined) continue;
    bin.invoked++;
    if (isAnswered(view.history, invocation)) bin.ok++;
  }
  const y = scaleLinear([0, 1], [PLOT.height - PLOT.bottom, PLOT.top]);
  const majority = sides.majority.filter(({ invoked }) => invoked > 0);
  const words = (bins: readonly Bin[]): string => {
    const invoked = bins.reduce((sum, bin) => sum + bin.invoked, 0);
    return invoked === 0
      ? 'no requests'
      : `${shareText(
          bins.reduce((sum, bin) => sum + bin.ok, 0),
          invoked,
        )} of ${countOf(invoked, 'request')} answered`;
  };
  return (
    <PlotFrame
      view={view}
      title="Availability"
      summary={
        minority === undefined
          ? `${words(sides.majority)}.`
          : `on the majority side (line) ${words(sides.majority)}; on a minority side (dots) ${words(sides.minority)}.`
      }
      x={x}
      y={y}
      marks={[0, 0.5, 1]}
      format={(share) => `${share * 100} %`}
    >
      <path class="side majority" d={x.steps(majority, ({ invoked, ok }) => y(ok / invoked))} />
      {sides.minority
        .filter(({ invoked }) => invoked > 0)
        .map(({ fromNanos, toNanos, invoked, ok }) => (
          <circle
            key={fromNanos}
            class="side minority"
            cx={x.at((fromNanos + toNanos) / 2)}
            cy={round(y(ok / invoked))}
            r={3}
          />
        ))}
    </PlotFrame>
  );
}

interface Belief {
  readonly micros: number;
  readonly node: string;
  readonly earliest: number;
  readonly latest: number;
}

/** Plots each server's bounds on the true time, relative to the true time. Bounds that exclude 0 were wrong. */
function ClockPlot({ view, x }: { readonly view: CaseView; readonly x: TimeScale }): VNode | null {
  const beliefs = (view.trace?.annotations ?? []).flatMap(({ name, node, micros, value, clockOffsetMicros }) => {
    if (name !== 'clock') return [];
    const { earliest = 0, latest = 0 } = JSON.parse(value) as { earliest?: number; latest?: number };
    return [{ micros, node, earliest: earliest + clockOffsetMicros, latest: latest + clockOffsetMicros }];
  });
  if (beliefs.length === 0) return null;
  const reach = Math.max(...beliefs.flatMap(({ earliest, latest }) => [Math.abs(earliest), Math.abs(latest)])) * 1.1;
  const y = scaleLinear([-reach, reach], [PLOT.height - PLOT.bottom, PLOT.top]);
  const wrong = beliefs.filter(({ earliest, latest }) => earliest > 0 || latest < 0).length;
  const nodes = [...new Set(beliefs.map(({ node }) => node))];
  const path = line<Belief>(
    ({ micros }) => x.at(micros * 1000),
    ({ earliest, latest }) => round(y((earliest + latest) / 2)),
  );
  return (
    <PlotFrame
      view={view}
      title="Clocks"
      summary={`each server's clock uncertainty interval at synchronization, relative to true time; ${wrong} of ${beliefs.length} intervals do not contain the true time.`}
      x={x}
      y={y}
      marks={y.ticks(5)}
      format={(micros) => durationText(Math.round(micros))}
    >
      <line class="truth" x1={PLOT.left} x2={PLOT.width - PLOT.right} y1={round(y(0))} y2={round(y(0))} />
      {nodes.map((node) => (
        <path key={node} class="belief" d={path(beliefs.filter((one) => one.node === node)) ?? ''} />
      ))}
      {beliefs.map(({ micros, node, earliest, latest }) => (
        <line
          key={`${node} ${micros}`}
          class={earliest > 0 || latest < 0 ? 'interval wrong' : 'interval'}
          x1={x.at(micros * 1000)}
          x2={x.at(micros * 1000)}
          y1={round(y(earliest))}
          y2={round(y(latest))}
        />
      ))}
    </PlotFrame>
  );
}

/** Staleness of register reads over time. */
function StalenessPlot({ view, x }: { readonly view: CaseView; readonly x: TimeScale }): VNode | null {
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
  const stalest = ages.findIndex(({ staleNanos }) => staleNanos / 1000 === max);
  const shown = ages.filter((_, i) => i % stride === 0 || i === stalest);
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
  const byKey = Map.groupBy(writes, ({ invoke }) => stringifyJson((invoke.value as readonly unknown[])[0]));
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
