import type { CaseView } from '../case/case-view.ts';
import { lengthOf, totalLength, type Window } from './layout.ts';

/** Shorter pauses are never idle periods: they may be an outage, or the time that a system has to recover. */
const MIN_IDLE_NANOS = 30_000_000_000;
/** A run with more long pauses than this is sparse throughout, and a linear axis suits it. */
const MAX_IDLE_PERIODS = 100;
const MARGIN_NANOS = 100_000_000;

/**
 * The run up to `endNanos` without its idle periods, in time order. In an idle period no operation or fault begins or ends, and it lasts
 * longer than all active periods together.
 */
export function activePeriods({
  history,
  faults,
  endNanos,
}: Pick<CaseView, 'history' | 'faults' | 'endNanos'>): readonly Window[] {
  const times = [
    0,
    ...history.invocations.flatMap(({ invoke, completion = invoke }) => [invoke.time, completion.time]),
    ...faults.flatMap(({ fromNanos, toNanos }) => [fromNanos, toNanos]),
    endNanos,
  ]
    .filter((time) => time <= endNanos)
    .sort((a, b) => a - b);
  const idle = times
    .flatMap((toNanos, i) =>
      i > 0 && toNanos - times[i - 1]! > MIN_IDLE_NANOS ? [{ fromNanos: times[i - 1]!, toNanos }] : [],
    )
    .sort((a, b) => lengthOf(b) - lengthOf(a))
    .slice(0, MAX_IDLE_PERIODS);
  while (idle.length > 0 && lengthOf(idle.at(-1)!) <= endNanos - totalLength(idle)) idle.pop();
  idle.sort((a, b) => a.fromNanos - b.fromNanos);
  const ends = [...idle.map(({ fromNanos }) => fromNanos + MARGIN_NANOS), Math.max(1, endNanos)];
  return ends.map((toNanos, i) => ({ fromNanos: i === 0 ? 0 : idle[i - 1]!.toNanos - MARGIN_NANOS, toNanos }));
}
