import { durationText } from 'capcheck/unstable/checkers';
import type { Original } from 'capcheck/unstable/simulation';
import { LEASE_MICROS, PING_EVERY_MICROS } from './servers/config.ts';

export const ORIGINAL: Original = {
  company: 'WhatsApp',
  choice: 'stated',
  exaggerations: [
    {
      setting: 'limits of a chat server',
      value: 'as low as 2 sessions, and 2 new connections per second',
      reason: 'A few devices reach the limits.',
    },
    {
      setting: 'lease of a shard’s primary',
      value: durationText(LEASE_MICROS),
      reason: 'Several failovers fit into a run.',
    },
    {
      setting: 'pings of an active device',
      value: `every ${durationText(PING_EVERY_MICROS)}`,
      reason: 'A dead session is noticed within a short fault.',
    },
    {
      setting: 'timeout of impatient users',
      value: '250 or 500 ms',
      reason: 'Sends end within a partition, and show whether its minority refuses them.',
    },
  ],
};
