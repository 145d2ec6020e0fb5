import { durationText } from 'capcheck/unstable/checkers';
import type { Original } from 'capcheck/unstable/simulation';
import { LONG_MICROS, LONG_TRANSACTIONS_PERCENT } from './clients/client.ts';
import { RETENTION_MICROS } from './servers/resharder.ts';
import { DRIFT_PPM, POLL_MICROS } from './servers/spanserver.ts';
import { LEASE_MICROS, SNAPSHOT_EVERY } from './servers/tablet-replica.ts';

export const ORIGINAL: Original = {
  company: 'Google',
  choice: 'stated',
  exaggerations: [
    {
      setting: 'clock uncertainty',
      value: '120 ms more on two servers, in most runs that move a replica (a fifth of all runs)',
      real: '1 to 7 ms',
      reason:
        'After a replica has moved, a new leader finds timestamps that are still in the future. This also makes a missing commit wait easier to see.',
      appliesTo: ({ settings, operations }) =>
        Number(settings['clockMarginMicros']) > 0 && operations.some(({ f }) => f === 'move'),
      without: { clockMarginMicros: 0 },
    },
    {
      setting: 'TrueTime’s polls and assumed drift',
      value: `every ${durationText(POLL_MICROS)}, ${DRIFT_PPM} ppm`,
      real: 'every 30 s, 200 ppm',
      reason: 'The uncertainty keeps its real range, but cycles through that range several times per run.',
    },
    {
      setting: 'leader lease',
      value: durationText(LEASE_MICROS),
      real: '10 s',
      reason: 'Several failovers fit into a run.',
    },
    {
      setting: 'size at which a tablet splits',
      value: '15 versions, in half of the runs',
      reason: 'Tablets split and merge while transactions run.',
      appliesTo: ({ settings }) => settings['splitsBySize'] === true,
      without: { splitsBySize: false },
    },
    {
      setting: 'time for which an old version counts toward that size',
      value: durationText(RETENTION_MICROS),
      real: '1 h',
      reason: 'Tablets shrink again within a run.',
      appliesTo: ({ settings }) => settings['splitsBySize'] === true,
      without: { splitsBySize: false },
    },
    {
      setting: 'log entries between snapshots',
      value: String(SNAPSHOT_EVERY),
      reason: 'Replicas often catch up from a snapshot.',
    },
    {
      setting: 'long transactions',
      value: `${LONG_TRANSACTIONS_PERCENT} % compute for up to ${durationText(LONG_MICROS)}`,
      reason: 'Leaders change while transactions hold locks.',
    },
    {
      setting: 'timeout of impatient clients',
      value: '300 or 500 ms, in three out of four runs',
      reason: 'Requests finish during a partition, which shows whether the minority side refuses them.',
    },
  ],
};
