import { durationText } from 'capcheck/unstable/checkers';
import type { Original } from 'capcheck/unstable/simulation';
import { LOCK_LEASE_MICROS, SHORT_LOCK_LEASE_MICROS } from './servers/config.ts';

export const ORIGINAL: Original = {
  company: 'Amazon',
  choice: 'inferred',
  exaggerations: [
    {
      setting: 'lifetime of a reservation in a flash sale',
      value: '0.5 to 1.5 s',
      real: '15 minutes',
      reason: 'Expiry coincides with confirmations and faults.',
    },
    {
      setting: 'lock lease',
      value: `${durationText(LOCK_LEASE_MICROS)}; ${durationText(SHORT_LOCK_LEASE_MICROS)} in a quarter of the runs`,
      reason: 'Shops lose locks without noticing, so that only fencing protects the stock.',
    },
    {
      setting: 'stock per item',
      value: '8 to 20 units',
      reason: 'Items sell out within a run.',
    },
    {
      setting: 'lock stripes',
      value: '3 or 6',
      reason: 'Unrelated items compete for a lock.',
    },
    {
      setting: 'timeout of impatient customers',
      value: '250 ms, in two out of three runs',
      reason: 'Requests finish during a partition, which shows whether the minority side refuses them.',
    },
  ],
};
