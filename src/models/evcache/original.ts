import { durationText } from 'capcheck/unstable/checkers';
import type { Original } from 'capcheck/unstable/simulation';
import { WRITE_MICROS } from './servers/config.ts';

export const ORIGINAL: Original = {
  company: 'Netflix',
  choice: 'inferred',
  exaggerations: [
    {
      setting: 'entry lifetime',
      value: '1.5 or 4 s, in three out of seven runs',
      reason: 'Entries expire during faults.',
      appliesTo: ({ settings }) => Number(settings['lifeMicros']) <= 4_000_000,
      without: { lifeMicros: 600_000_000 },
    },
    {
      setting: 'server capacity',
      value: '3 entries, in a third of the runs',
      reason: 'Evictions race with writes and repairs.',
      appliesTo: ({ settings }) => settings['capacity'] === 3,
      without: { capacity: 1_000 },
    },
    {
      setting: 'write timeout',
      value: durationText(WRITE_MICROS),
      real: '2.5 s',
      reason: 'Writes finish before a partition heals.',
    },
  ],
};
