import type { Role } from 'capcheck/unstable/parts';
import type { Cluster, SettingRanges } from 'capcheck/unstable/simulation';
import { readConfig } from './servers/config.ts';

/** Timeouts must cover round trips between regions, and fit the claim's deadlines for detection and recovery. */
export const SETTING_RANGES: SettingRanges = {
  protocolPeriodMicros: [20_000, 300_000],
  pingTimeoutMicros: [80_000, 400_000],
  pingRequestTimeoutMicros: [200_000, 800_000],
  helpers: [1, 10],
  suspicionMicros: [1_800_000, 4_000_000],
  healerMicros: [100_000, 4_000_000],
  virtualNodes: [1, 1_000],
  forwardTimeoutMicros: [100_000, 1_000_000],
  forwardTries: [2, 10],
  forgetMicros: [4_000_000, 3_600_000_000],
  tryTimeoutMicros: [300_000, 2_000_000],
  requestTimeoutMicros: [3_000_000, 15_000_000],
};

export const TRIP_STORE: Role = { name: 'voting servers', has: ({ votes }) => votes, min: 2 };

/** A slow round trip between regions. */
const ROUND_TRIP_MICROS = 80_000;

export function supports({ topology: { servers }, settings }: Cluster): true | string {
  const config = readConfig(settings);
  if (servers.filter(TRIP_STORE.has).length < TRIP_STORE.min)
    return 'the trip store needs two voting servers, a primary and a standby';
  if (config.pingRequestTimeoutMicros < config.pingTimeoutMicros + ROUND_TRIP_MICROS)
    return `pingRequestTimeoutMicros must cover pingTimeoutMicros and a round trip of ${ROUND_TRIP_MICROS} µs, or no helper can report a failed ping`;
  if (config.tryTimeoutMicros < config.forwardTries * (config.forwardTimeoutMicros + ROUND_TRIP_MICROS))
    return `tryTimeoutMicros must cover forwardTimeoutMicros and ${ROUND_TRIP_MICROS} µs for each of the forwardTries, or clients leave before a node answers for a silent owner`;
  if (config.requestTimeoutMicros < 8 * config.tryTimeoutMicros)
    return 'requestTimeoutMicros must be at least eight times tryTimeoutMicros, because messages may be lost';
  return true;
}
