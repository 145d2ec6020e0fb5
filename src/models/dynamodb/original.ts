import { durationText } from 'capcheck/unstable/checkers';
import type { Original } from 'capcheck/unstable/simulation';
import {
  COPY_MICROS,
  DELETION_MICROS,
  HEAT_MICROS,
  HOST_LEASE_MICROS,
  LOOK_UP_MICROS,
  PLAN_MICROS,
  SNAPSHOT_EVERY,
} from './servers/config.ts';

export const ORIGINAL: Original = {
  company: 'Amazon',
  choice: 'stated',
  exaggerations: [
    {
      setting: 'clock difference between regions',
      value: '30 ms or 2 s, in two out of three runs',
      reason: 'A later write can have an earlier timestamp.',
      appliesTo: ({ settings }) => Number(settings['clockGapMicros']) > 0,
      without: { clockGapMicros: 0 },
    },
    {
      setting: 'resolution of timestamps',
      value: '500 ms, in half of the runs',
      reason: 'Writes from different regions get the same timestamp.',
      appliesTo: ({ settings }) => Number(settings['stampTickMicros']) > 1,
      without: { stampTickMicros: 1 },
    },
    {
      setting: 'partition write limit',
      value: '2 to 500 per second',
      real: '1,000 per second',
      reason: 'A few clients are enough to trigger throttling.',
    },
    {
      setting: 'load at which a partition splits',
      value: `8 or 16 requests in ${durationText(HEAT_MICROS)}, in half of the runs`,
      reason: 'Partitions split while requests run.',
    },
    {
      setting: 'time to copy a partition',
      value: durationText(COPY_MICROS),
      real: 'minutes',
      reason: 'A split ends within a run.',
    },
    {
      setting: 'leader lease',
      value: '720 ms or 1.56 s',
      real: 'a couple of seconds',
      reason: 'More failovers fit into a run.',
    },
    {
      setting: 'deletion of an expired item',
      value: `after ${durationText(DELETION_MICROS)}`,
      real: 'up to a few days',
      reason: 'Deletions race with writes.',
    },
    {
      setting: 'log entries between snapshots',
      value: String(SNAPSHOT_EVERY),
      reason: 'Replicas often catch up from a snapshot.',
    },
    {
      setting: 'SDK retry quota',
      value: '40, in a quarter of the runs',
      real: '500',
      reason: 'A single run can exhaust the quota.',
      appliesTo: ({ settings }) => settings['retryQuota'] === 40,
      without: { retryQuota: 500 },
    },
    {
      setting: 'control plane timings',
      value: `${durationText(LOOK_UP_MICROS)} for a look-up, a DNS plan every ${durationText(PLAN_MICROS)}, host leases of ${durationText(HOST_LEASE_MICROS)}`,
      reason: 'A few clients are enough to overload it, and its outages are short enough to fit in a run.',
    },
  ],
};
