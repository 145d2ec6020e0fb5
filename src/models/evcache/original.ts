import { durationText } from 'capcheck/unstable/checkers';
import type { Original } from 'capcheck/unstable/simulation';
import { WRITE_MICROS } from './servers/config.ts';

export const ORIGINAL: Original = {
  company: 'Netflix',
  choice: 'inferred',
  exaggerations: [
    {
      setting: 'lifetime of an entry',
      value: '1.5 or 4 s, in three of seven runs',
      reason: 'Entries expire during faults.',
      appliesTo: ({ settings }) => Number(settings['lifeMicros']) <= 4_000_000,
      without: { lifeMicros: 600_000_000 },
    },
    {
      setting: 'capacity of a server',
      value: '3 entries, in a third of the runs',
      reason: 'Evictions race with writes and repairs.',
      appliesTo: ({ settings }) => settings['capacity'] === 3,
      without: { capacity: 1_000 },
    },
    {
      setting: 'timeout of a write',
      value: durationText(WRITE_MICROS),
      real: '2.5 s',
      reason: 'Writes end within a partition.',
    },
  ],
};
