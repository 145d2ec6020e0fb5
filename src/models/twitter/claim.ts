import { type Claim, goodputRecovery, LIVENESS, TOTAL_AVAILABILITY } from 'capcheck/checkers';
import { EVERYDAY_FAULTS } from 'capcheck/simulation';
import { completeTimelines } from './checks/complete-timelines.ts';
import { NO_REAPPEARING_TWEET } from './checks/no-reappearing-tweet.ts';
import { ORDERLY_TIMELINES } from './checks/orderly-timelines.ts';
import { readYourTweets } from './checks/read-your-tweets.ts';
import { freshTimelines, RESURRECTED_TWEETS, STALE_TIMELINES } from './checks/stale-timelines.ts';
import { timeOrderedIds } from './checks/time-ordered-ids.ts';
import { ID_BOUND_MICROS, OBJECTIVE } from './config.ts';
import { VOCABULARY } from './operations.ts';

const ID_BOUND = { idBoundMicros: ID_BOUND_MICROS };

export const CLAIM: Claim = {
  cap: 'AP',
  statement:
    'Any server that a client can reach accepts tweets and serves timelines, under any partition. Soon after ' +
    'the faults end, each timeline has the newest tweets of the authors that its user follows, and no others.',
  ...VOCABULARY,
  guarantees: [
    timeOrderedIds(ID_BOUND),
    completeTimelines(ID_BOUND),
    freshTimelines({ ...ID_BOUND, staleMicros: OBJECTIVE.staleMicros }),
    ORDERLY_TIMELINES,
    readYourTweets(ID_BOUND),
    NO_REAPPEARING_TWEET,
    goodputRecovery(OBJECTIVE),
    TOTAL_AVAILABILITY,
    LIVENESS,
  ],
  tradeoffs: [STALE_TIMELINES, RESURRECTED_TWEETS],
  contract: {
    faults: [...EVERYDAY_FAULTS, 'hot-key'],
    clockOffsetMicros: 400_000,
    clockDriftPpm: 200,
    disksLost: 0,
    settleMicros: 0,
  },
  pastContract: [
    {
      name: 'all-disks-lost',
      description: 'The disks of all servers are lost at once.',
      breaks: 'complete-timelines',
      kind: 'disk-loss',
      amount: 5,
    },
  ],
  recoveryMicros: 6_000_000,
};
