import { partitionPoint } from '../../../support/binary-search.ts';
import { lengthOf, totalLength, type Window } from '../timeline/layout.ts';

/** Divides sorted periods into about `count` bins of equal length, each with a tally. The time between periods has no bins. */
export function binsOf<Tally>(periods: readonly Window[], count: number, empty: Tally): readonly (Window & Tally)[] {
  const width = Math.ceil(totalLength(periods) / count);
  return periods.flatMap((period) =>
    Array.from({ length: Math.ceil(lengthOf(period) / width) }, (_, i) => {
      const fromNanos = period.fromNanos + i * width;
      return { ...empty, fromNanos, toNanos: fromNanos + width };
    }),
  );
}

/** The bin that contains a time, if any. */
export function binAt<Bin extends Window>(bins: readonly Bin[], nanos: number): Bin | undefined {
  const bin = bins[partitionPoint(0, bins.length, (i) => bins[i]!.fromNanos <= nanos) - 1];
  return bin !== undefined && nanos <= bin.toNanos ? bin : undefined;
}
