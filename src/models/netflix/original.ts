import { durationText } from 'capcheck/unstable/checkers';
import type { Original } from 'capcheck/unstable/simulation';
import { GATEWAY_TRY_MICROS, INSTANCE_TRY_MICROS, LEASE_MICROS, MAX_SLEEP_MICROS } from './servers/config.ts';

export const ORIGINAL: Original = {
  company: 'Netflix',
  choice: 'stated',
  exaggerations: [
    {
      setting: 'circuit breaker window',
      value: '3 s, with at least 2 or 4 calls',
      real: '10 s, with at least 20 calls',
      reason: 'A few devices are enough to open a breaker.',
    },
    {
      setting: 'time for which a breaker stays open',
      value: `2 ms to ${durationText(MAX_SLEEP_MICROS)}`,
      real: '5 s',
      reason: 'Probes race with earlier calls.',
    },
    {
      setting: 'call timeout',
      value: durationText(INSTANCE_TRY_MICROS),
      real: '1 s',
      reason: 'A short delay counts as a failure.',
    },
    {
      setting: 'gateway capacity',
      value: 'as low as 130 ms of work per request, and 2 calls at once',
      reason: 'A few devices are enough to trigger load shedding.',
    },
    {
      setting: 'registry lease',
      value: durationText(LEASE_MICROS),
      real: '90 s by default',
      reason: 'Leases expire within a short fault.',
    },
    {
      setting: 'time until a device leaves a failed region',
      value: `${durationText(GATEWAY_TRY_MICROS)} for each gateway`,
      real: 'minutes',
      reason: 'An evacuation fits into a run.',
    },
  ],
};
