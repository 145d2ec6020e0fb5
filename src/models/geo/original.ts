import { durationText } from 'capcheck/unstable/checkers';
import type { Original } from 'capcheck/unstable/simulation';
import { ON_TRIP_MICROS } from './clients/sampler.ts';
import { HOT_DRIVERS } from './servers/balancer.ts';
import { SEARCHES_PER_SECOND, SEARCH_MICROS } from './servers/search.ts';

export const ORIGINAL: Original = {
  company: 'Uber',
  choice: 'inferred',
  exaggerations: [
    {
      setting: 'drivers that make an area hot',
      value: String(HOT_DRIVERS),
      reason: 'Areas are handed over all the time.',
    },
    {
      setting: 'server capacity',
      value: `${SEARCHES_PER_SECOND} searches per second, of ${durationText(SEARCH_MICROS)} each`,
      reason: 'A small crowd is enough to cause overload.',
    },
    {
      setting: 'location reports during a trip',
      value: `every ${durationText(ON_TRIP_MICROS)}`,
      real: 'every 4 s',
      reason: 'Each car reports its location many times in a run.',
    },
    {
      setting: 'malformed maps',
      value: '40 % of those published',
      reason: 'Most runs exercise map validation.',
      appliesTo: ({ settings }) => Number(settings['malformedPercent']) > 0,
      without: { malformedPercent: 0 },
    },
  ],
};
