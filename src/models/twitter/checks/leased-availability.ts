import {
  type Guarantee,
  plannedSetting,
  readFaultIntervals,
  totalAvailabilityExcept,
} from 'capcheck/unstable/checkers';
import { NO_ID } from '../operations.ts';

/** Faults that cannot keep a server from renewing its lease. */
const HARMLESS = ['clock-offset', 'clock-drift', 'clock-jump', 'clock-rates', 'duplication', 'hot-key'];

/**
 * Total availability, except that a tweet may get no id once faults have lasted for half of the plan's `leaseMicros`. A
 * server that went on without its lease could repeat the ids of another.
 *
 * @param parameters the time without faults in which a server must renew its lease
 */
export function leasedAvailability(parameters: { readonly renewalMicros: number }): Guarantee {
  const promise =
    'Every client that can reach a live server is served. Tweets may be refused once faults have lasted for half of a worker id lease.';
  const guarantee = totalAvailabilityExcept(promise, (history) => {
    const outages: { readonly from: number; until: number }[] = [];
    for (const fault of readFaultIntervals(history, HARMLESS)) {
      const last = outages.at(-1);
      const until = fault.until + parameters.renewalMicros * 1000;
      if (last !== undefined && fault.from < last.until) last.until = until;
      else outages.push({ from: fault.from, until });
    }
    return ({ completion }) => {
      if (completion?.error !== NO_ID) return false;
      const since = completion.time - (plannedSetting(history, 'leaseMicros') / 2) * 1000;
      return outages.some(({ from, until }) => from <= since && completion.time <= until);
    };
  });
  return { ...guarantee, parameters };
}
