// What a system's runs have cost, as the overview and the comparison of designs show it.
import {
  type AvailabilityCost,
  minorityShares,
  rateText,
  type SampledShare,
  type TradeoffMeasure,
} from '../checkers/core/claims/claim-result.ts';
import { type Latencies, percentileOf } from '../checkers/core/claims/latencies.ts';
import { countText, durationText, shareText } from '../history/text/plain-text.ts';

/** With fewer observations than this, no percentage is shown, since it would suggest false precision. */
export const MIN_SAMPLE = 30;

/** The value of a measure in some runs. */
export interface MeasuredValue {
  readonly value: number;
  readonly text: string;
  /** Such as `12 of 480`. */
  readonly sample?: string;
}

interface SideShare {
  readonly title: string;
  readonly meaning: string;
  shareOf(this: void, cost: AvailabilityCost): SampledShare;
}

/** The requests that were answered on each side of a partition. */
export const SIDE_SHARES: readonly SideShare[] = [
  {
    title: 'cut off: writes answered',
    meaning: 'answered writes, out of those sent on a side of a partition without a majority',
    shareOf: (cost) => minorityShares(cost).writes,
  },
  {
    title: 'cut off: reads answered',
    meaning: 'answered reads, out of those sent on a side of a partition without a majority',
    shareOf: (cost) => minorityShares(cost).reads,
  },
  {
    title: 'majority: answered',
    meaning: 'answered requests, out of those sent on the side of a partition with a majority',
    shareOf: ({ majority = { observed: 0, of: 0 } }) => majority,
  },
];

/** A share or a rate with its sample size. A small sample has only the counts. Undefined without data. */
export function readShare(share: SampledShare | TradeoffMeasure): MeasuredValue | undefined {
  const { observed, of } = share;
  if (of === 0) return undefined;
  const value = observed / of;
  const rate = 'name' in share ? rateText(share) : undefined;
  if (rate !== undefined) return { value, text: rate, sample: `n = ${countText(of)}` };
  const sample = `${countText(observed)} of ${countText(of)}`;
  return of < MIN_SAMPLE ? { value, text: sample } : { value, text: shareText(observed, of), sample };
}

export function readLatency(latencies: Latencies, percent: number): MeasuredValue | undefined {
  const value = percentileOf(latencies, percent);
  return value === undefined ? undefined : { value, text: durationText(Number(value.toPrecision(2))) };
}
