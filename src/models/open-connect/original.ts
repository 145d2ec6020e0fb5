import { durationText } from 'capcheck/unstable/checkers';
import type { Original } from 'capcheck/unstable/simulation';
import { BUFFER_MICROS, SEGMENTS, SEGMENT_MICROS } from './clients/player.ts';
import { EMBEDDED_TITLES, POLL_MICROS } from './servers/config.ts';

export const ORIGINAL: Original = {
  company: 'Netflix',
  choice: 'inferred',
  exaggerations: [
    {
      setting: 'length of a title',
      value: `${SEGMENTS} segments of ${durationText(SEGMENT_MICROS)}`,
      reason: 'Many streams play to the end in each run.',
    },
    {
      setting: 'player buffer',
      value: durationText(BUFFER_MICROS),
      reason: 'A short fault causes rebuffering.',
    },
    {
      setting: "storage on a provider's appliance",
      value: `${EMBEDDED_TITLES} titles`,
      reason: 'Each new forecast can replace files.',
    },
    {
      setting: 'filling of appliances',
      value: `every ${durationText(POLL_MICROS)}`,
      real: 'in off-peak hours',
      reason: 'Releases race with streams and faults.',
    },
  ],
};
