import { scaleLinear, scaleLog } from 'd3-scale';
import { area, curveStepAfter, line } from 'd3-shape';
import type { VNode } from 'preact';
import { asksServer, isAnswered } from '../../checkers/availability/asking.ts';
import { MinoritySide } from '../../checkers/availability/minority-side.ts';
import { Cluster } from '../../checkers/cluster/cluster.ts';
import type { Outcome } from '../../history/history.ts';
import type { CaseView } from '../case/case-view.ts';
import { countOf, countText, durationText, shareText } from '../../text/plain-text.ts';
import { round } from '../timeline/layout.ts';
import { PLOT, PlotFrame, type TimeScale, timeScaleUntil } from './frame.tsx';
import { GoodputPlot } from './goodput-plot.tsx';
import { StalenessPlot } from './staleness-plot.tsx';

const LEAST_OPERATIONS = 8;

/** Plots of the whole run from the clients' point of view, with bands for the faults. */
export function Plots({ view }: { readonly view: CaseView }): VNode | null {
  // A shrunk case has too few operations for these plots, and a history without times has no time axis.
  const isLong = view.isTimed && view.history.invocations.length >= LEAST_OPERATIONS;
  const hasClocks = view.trace?.annotations.some(({ name }) => name === 'clock') === true;
  if (!isLong && !hasClocks) return null;
  const x = timeScaleUntil(view.endNanos);
  return (
    <section aria-labelledby="plots">
      <h2 id="plots">How the run went</h2>
      <p class="quiet">Bands are faults.</p>
      <div class="charts">
        {isLong && <LatencyPlot view={view} x={x} />}
        {isLong && <ThroughputPlot view={view} x={x} />}
        {isLong && <AvailabilityPlot view={view} x={x} />}
        {isLong && <GoodputPlot view={view} x={x} />}
        {isLong && <StalenessPlot view={view} x={x} />}
        <ClockPlot view={view} x={x} />
      </div>
    </section>
  );
}

const THROUGHPUT_BINS = 60;
const OUTCOMES: readonly Outcome[] = ['ok', 'fail', 'info'];

/** Number of completed operations over time, stacked by outcome. */
function ThroughputPlot({ view, x }: { readonly view: CaseView; readonly x: TimeScale }): VNode | null {
  const [, endMicros = 1] = x.domain();
  const width = endMicros / THROUGHPUT_BINS;
  const counts = Array.from({ length: THROUGHPUT_BINS + 1 }, () => ({ ok: 0, fail: 0, info: 0 }));
  for (const { invoke, completion, outcome } of view.history.invocations) {
    const bin = counts[Math.min(THROUGHPUT_BINS, Math.floor((completion ?? invoke).time / 1000 / width))];
    if (bin !== undefined) bin[outcome]++;
  }
  const most = Math.max(...counts.map(({ ok, fail, info }) => ok + fail + info));
  if (most === 0) return null;
  const y = scaleLinear([0, most], [PLOT.height - PLOT.bottom, PLOT.top]);
  const layerOf = (outcome: Outcome): string | null => {
    const below = OUTCOMES.slice(0, OUTCOMES.indexOf(outcome));
    const baseOf = (bin: Readonly<Record<Outcome, number>>): number =>
      below.reduce((sum, other) => sum + bin[other], 0);
    return area<Readonly<Record<Outcome, number>>>(
      (_, nth) => round(x(Math.min(endMicros, nth * width))),
      (bin) => round(y(baseOf(bin))),
      (bin) => round(y(baseOf(bin) + bin[outcome])),
    ).curve(curveStepAfter)(counts);
  };
  const total = (outcome: Outcome): number => counts.reduce((sum, bin) => sum + bin[outcome], 0);
  return (
    <PlotFrame
      view={view}
      title="Throughput"
      summary={`${countText(total('ok'))} ok, ${countText(total('fail'))} failed, ${countText(total('info'))} unknown; at most ${most} ended within ${(width / 1e6).toFixed(2)} s.`}
      x={x}
      y={y}
      marks={y.ticks(4).filter(Number.isInteger)}
      format={String}
    >
      {OUTCOMES.map((outcome) => (
        <path key={outcome} class={`layer ${outcome}`} d={layerOf(outcome) ?? ''} />
      ))}
    </PlotFrame>
  );
}

/** Maximum number of dots, for the size of the page. */
const MOST_DOTS = 1500;
const DECADES = [10, 100, 1000, 10_000, 100_000, 1_000_000, 10_000_000];

interface Dot {
  readonly at: number;
  readonly took: number;
  readonly outcome: Outcome;
}

/** Latency of operations by outcome, on a logarithmic scale. */
function LatencyPlot({ view, x }: { readonly view: CaseView; readonly x: TimeScale }): VNode | null {
  const all = view.history.invocations.flatMap(({ invoke, completion, outcome }): readonly Dot[] =>
    completion === undefined
      ? []
      : [{ at: invoke.time / 1000, took: Math.max(1, (completion.time - invoke.time) / 1000), outcome }],
  );
  if (all.length === 0) return null;
  const sorted = all.map(({ took }) => took).sort((a, b) => a - b);
  const [least = 1, most = 1] = [sorted[0], sorted.at(-1)];
  const y = scaleLog([least / 1.3, most * 1.3], [PLOT.height - PLOT.bottom, PLOT.top]);
  const stride = Math.ceil(all.length / MOST_DOTS);
  const dots = all.filter(({ took }, nth) => nth % stride === 0 || took === most);
  const half = sorted[sorted.length >> 1] ?? 0;
  const marks = DECADES.filter((decade) => decade >= least / 1.3 && decade <= most * 1.3);
  return (
    <PlotFrame
      view={view}
      title="Latency"
      summary={`half of the operations within ${durationText(Math.round(half))}, the slowest ${durationText(Math.round(most))}.`}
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
            .map((dot) => SHAPES[outcome](round(x(dot.at)), round(y(dot.took))))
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

interface Bin {
  readonly nth: number;
  asked: number;
  ok: number;
}

/** Share of answered requests over time, by side of the partition. */
function AvailabilityPlot({ view, x }: { readonly view: CaseView; readonly x: TimeScale }): VNode | null {
  const cluster = Cluster.of(view.history);
  if (cluster === undefined) return null;
  const [, endMicros = 1] = x.domain();
  const width = endMicros / AVAILABILITY_BINS;
  const makeBins = (): Bin[] => Array.from({ length: AVAILABILITY_BINS }, (_, nth) => ({ nth, asked: 0, ok: 0 }));
  const sides = { majority: makeBins(), minority: makeBins() };
  const minority = new MinoritySide(view.history, cluster);
  for (const invocation of view.history.invocations.filter(asksServer)) {
    const side = minority.has(invocation, 0) ? sides.minority : sides.majority;
    const bin = side[Math.min(AVAILABILITY_BINS - 1, Math.floor(invocation.invoke.time / 1000 / width))];
    if (bin === undefined) continue;
    bin.asked++;
    if (isAnswered(invocation)) bin.ok++;
  }
  const y = scaleLinear([0, 1], [PLOT.height - PLOT.bottom, PLOT.top]);
  const path = line<Bin>(
    ({ nth }) => round(x(nth * width)),
    ({ asked, ok }) => round(y(ok / asked)),
  )
    .defined(({ asked }) => asked > 0)
    .curve(curveStepAfter);
  const words = (bins: readonly Bin[]): string => {
    const asked = bins.reduce((sum, bin) => sum + bin.asked, 0);
    return asked === 0
      ? 'no requests'
      : `${shareText(
          bins.reduce((sum, bin) => sum + bin.ok, 0),
          asked,
        )} of ${countOf(asked, 'request')} answered`;
  };
  return (
    <PlotFrame
      view={view}
      title="Availability"
      summary={`on the majority side (line) ${words(sides.majority)}; on a minority side (dots) ${words(sides.minority)}.`}
      x={x}
      y={y}
      marks={[0, 0.5, 1]}
      format={(share) => `${share * 100} %`}
    >
      <path class="side majority" d={path(sides.majority) ?? ''} />
      {sides.minority
        .filter(({ asked }) => asked > 0)
        .map(({ nth, asked, ok }) => (
          <circle key={nth} class="side minority" cx={round(x((nth + 0.5) * width))} cy={round(y(ok / asked))} r={3} />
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

/** The servers' intervals for the true time, relative to it. An interval without 0 was wrong. */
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
    ({ micros }) => round(x(micros)),
    ({ earliest, latest }) => round(y((earliest + latest) / 2)),
  );
  return (
    <PlotFrame
      view={view}
      title="Clocks"
      summary={`the interval in which each server placed the true time at a synchronisation, relative to the true time; ${wrong} of ${beliefs.length} intervals do not contain the true time.`}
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
          x1={round(x(micros))}
          x2={round(x(micros))}
          y1={round(y(earliest))}
          y2={round(y(latest))}
        />
      ))}
    </PlotFrame>
  );
}
