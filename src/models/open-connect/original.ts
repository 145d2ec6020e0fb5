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
      reason: 'A run has many whole streams.',
    },
    {
      setting: 'buffer of a player',
      value: durationText(BUFFER_MICROS),
      reason: 'A short fault causes rebuffering.',
    },
    {
      setting: 'room of an appliance at a provider',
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
