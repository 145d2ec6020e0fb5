import { durationText } from 'capcheck/unstable/checkers';
import type { Original } from 'capcheck/unstable/simulation';
import { DEFAULT_CONFIG } from './servers/config.ts';

export const ORIGINAL: Original = {
  company: 'Amazon',
  choice: 'stated',
  exaggerations: [
    {
      setting: 'gossip interval',
      value: durationText(DEFAULT_CONFIG.gossipMicros),
      real: '1 s',
      reason: 'Failures are detected within a short fault.',
    },
    {
      setting: 'intervals of hinted handoff and anti-entropy',
      value: `${durationText(DEFAULT_CONFIG.handoffMicros)} and ${durationText(DEFAULT_CONFIG.antiEntropyMicros)}`,
      reason: 'Replicas converge within seconds of the heal.',
    },
  ],
};
