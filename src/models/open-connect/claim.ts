import { type Claim, LIVENESS, TOTAL_AVAILABILITY } from 'capcheck/unstable/checkers';
import { EVERYDAY_FAULTS } from 'capcheck/unstable/simulation';
import { PLACEMENT_CONVERGENCE } from './checks/placement-convergence.ts';
import { LOWER_QUALITY, REBUFFERING, smoothPlayback } from './checks/smooth-playback.ts';
import { soundSteering } from './checks/sound-steering.ts';
import { OUTDATED_STREAMS, SINGLE_VERSION, timelyReleases } from './checks/versions.ts';
import { VOCABULARY } from './operations.ts';

/** The claim of the content delivery network, and the faults under which it holds. */
export const CLAIM: Claim = {
  cap: 'AP',
  capOnlyFor: 'playback',
  scope: 'Playback, from any appliance. Publishing a title needs the origin.',
  doesNotApply: {
    'external-consistency': 'no transactions',
    'exactly-once-charging': 'no payments',
    'exactly-once': 'no messages',
  },
  statement:
    'Playback continues, if necessary at a lower quality, as long as one appliance is reachable. A stream never has ' +
    'bytes of another version of its title. Soon after the faults end, each appliance holds the files planned for it.',
  ...VOCABULARY,
  guarantees: [
    TOTAL_AVAILABILITY,
    SINGLE_VERSION,
    PLACEMENT_CONVERGENCE,
    timelyReleases({ withinMicros: 3_000_000 }),
    soundSteering({ detectionMicros: 1_600_000, localTitles: 2 }),
    smoothPlayback({ aftermathMicros: 1_000_000 }),
    LIVENESS,
  ],
  tradeoffs: [LOWER_QUALITY, REBUFFERING, OUTDATED_STREAMS],
  faultModel: {
    faults: EVERYDAY_FAULTS,
    clockOffsetMicros: 1_000_000,
    clockDriftPpm: 200,
    disksLost: 0,
    settleMicros: 0,
    hasPermanentFaults: true,
  },
  outsideFaultModel: [
    {
      name: 'all-disks-lost',
      description: 'The disks of the origin and of all appliances are lost at once.',
      breaks: 'timely-releases',
      kind: 'disk-loss',
      amount: 6,
    },
  ],
  /** Enough time to copy the latest version to the appliances, release it, and evict the previous version. */
  recoveryMicros: 5_000_000,
};
