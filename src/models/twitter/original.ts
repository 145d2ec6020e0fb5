import { durationText } from 'capcheck/unstable/checkers';
import type { Original } from 'capcheck/unstable/simulation';
import { TICK_MICROS } from './servers/id-worker.ts';

export const ORIGINAL: Original = {
  company: 'Twitter',
  choice: 'inferred',
  exaggerations: [
    {
      setting: 'follower threshold for celebrities',
      value: '2 or 4',
      reason: 'Authors cross the threshold in both directions.',
    },
    {
      setting: 'timeline length',
      value: '12 tweets, in half of the runs',
      real: '800 tweets',
      reason: 'Timelines overflow.',
      appliesTo: ({ settings }) => Number(settings['timelineLength']) < 800,
      without: { timelineLength: 800 },
    },
    {
      setting: 'time to copy a tweet into a timeline',
      value: '10 or 30 ms',
      reason: 'One follower stands for many.',
    },
    {
      setting: 'resolution of ids',
      value: durationText(TICK_MICROS),
      real: '1 ms',
      reason: 'Several tweets share a clock tick even though a run has few tweets.',
    },
  ],
};
