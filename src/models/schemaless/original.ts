import { durationText } from 'capcheck/unstable/checkers';
import type { Original } from 'capcheck/unstable/simulation';
import { IMPATIENT_TIMEOUT_MICROS, REPLAY_MICROS, SILENCE_MICROS } from './servers/config.ts';

export const ORIGINAL: Original = {
  company: 'Uber',
  choice: 'inferred',
  exaggerations: [
    {
      setting: 'shards',
      value: '4 or 8',
      real: '4,096',
      reason: 'Cells share shards even though a run writes only a few.',
    },
    {
      setting: 'silence after which a leader is replaced',
      value: `from ${durationText(SILENCE_MICROS)}`,
      reason: 'Several failovers fit into a run.',
    },
    {
      setting: 'replay of buffered cells',
      value: `every ${durationText(REPLAY_MICROS)}`,
      reason: 'Replays race with new writes.',
    },
    {
      setting: 'timeout of impatient clients',
      value: durationText(IMPATIENT_TIMEOUT_MICROS),
      reason: 'Requests finish before a partition heals.',
    },
  ],
};
