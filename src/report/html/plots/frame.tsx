import { type ScaleContinuousNumeric, type ScaleLinear, scaleLinear } from 'd3-scale';
import type { ComponentChildren, VNode } from 'preact';
import { MICROS_PER_SECOND } from '../../../support/units.ts';
import type { CaseView } from '../case/case-view.ts';
import { faultGroupOf } from '../faults.ts';
import { round } from '../timeline/layout.ts';

export const PLOT = { width: 560, height: 190, left: 58, right: 8, top: 8, bottom: 24 } as const;

export type TimeScale = ScaleLinear<number, number>;

export function timeScaleUntil(endNanos: number): TimeScale {
  return scaleLinear([0, Math.max(1, endNanos / 1000)], [PLOT.left, PLOT.width - PLOT.right]);
}

interface FrameProps {
  readonly view: CaseView;
  readonly title: string;
  /** The plot in one sentence, also used as text alternative. */
  readonly summary: string;
  /** Scale of microseconds. */
  readonly x: TimeScale;
  readonly y: ScaleContinuousNumeric<number, number>;
  readonly marks: readonly number[];
  format(value: number): string;
  readonly children: ComponentChildren;
}

/** Axes, grid and fault bands of all plots. */
export function PlotFrame({ view, title, summary, x, y, marks, format, children }: FrameProps): VNode {
  const bottom = PLOT.height - PLOT.bottom;
  return (
    <figure class="chart">
      <figcaption>
        <b>{title}</b> {summary}
      </figcaption>
      <svg viewBox={`0 0 ${PLOT.width} ${PLOT.height}`} role="img" aria-label={`${title}: ${summary}`}>
        {view.faults.map(({ number, kind, fromNanos, toNanos }) => {
          const left = round(x(fromNanos / 1000));
          return (
            <rect
              key={number}
              class={`fault-band ${faultGroupOf(kind)}`}
              x={left}
              y={PLOT.top}
              width={round(Math.max(1, x(toNanos / 1000) - left))}
              height={bottom - PLOT.top}
            />
          );
        })}
        {marks.map((value) => (
          <g key={value}>
            <line class="grid" x1={PLOT.left} x2={PLOT.width - PLOT.right} y1={round(y(value))} y2={round(y(value))} />
            <text class="tick" x={PLOT.left - 6} y={round(y(value) + 4)} text-anchor="end">
              {format(value)}
            </text>
          </g>
        ))}
        {x.ticks(6).map((micros) => (
          <text key={micros} class="tick" x={round(x(micros))} y={PLOT.height - 6} text-anchor="middle">
            {micros / MICROS_PER_SECOND} s
          </text>
        ))}
        {children}
      </svg>
    </figure>
  );
}
