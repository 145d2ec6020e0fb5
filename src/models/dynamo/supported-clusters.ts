import type { Cluster, SettingRanges } from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';
import { readConfig } from './servers/config.ts';

/** The supported range of each setting. Background tasks must run often enough to meet the claimed recovery time. */
export const SETTING_RANGES: SettingRanges = {
  replicas: [2, 9],
  readQuorum: [1, 9],
  // A write that only one server has would not survive the loss of its disk.
  writeQuorum: [2, 9],
  virtualNodes: [1, 1_000],
  replicaTimeoutMicros: [8_000, 500_000],
  tryTimeoutMicros: [30_000, 2_000_000],
  requestTimeoutMicros: [240_000, 16_000_000],
  gossipMicros: [50_000, 2_000_000],
  timeoutRounds: [4, 100],
  handoffMicros: [20_000, 1_000_000],
  antiEntropyMicros: [50_000, 2_000_000],
};

/** A slow round trip between regions. */
const ROUND_TRIP_MICROS = 100_000;

export function supports({ topology: { servers }, settings }: Cluster): true | string {
  const { replicas, readQuorum, writeQuorum, ...config } = readConfig(settings);
  const quorum = Math.max(readQuorum, writeQuorum);
  const copies = Math.min(replicas, servers.length);
  if (quorum > copies) return `a quorum of ${quorum} exceeds the number of replicas, which is ${copies}`;
  if (readQuorum + writeQuorum <= copies)
    return `readQuorum and writeQuorum must add up to more than the ${copies} replicas, or clients miss their own writes`;
  if (servers.some(({ region }) => region !== servers[0]!.region) && config.replicaTimeoutMicros < ROUND_TRIP_MICROS)
    return `replicaTimeoutMicros must cover a round trip of ${ROUND_TRIP_MICROS} µs between regions`;
  if (config.tryTimeoutMicros < 3.5 * config.replicaTimeoutMicros)
    return 'tryTimeoutMicros must be at least 3.5 times replicaTimeoutMicros, because a write may wait for an owner, a fallback server and the suspected servers';
  if (config.requestTimeoutMicros < 8 * config.tryTimeoutMicros)
    return 'requestTimeoutMicros must be at least eight times tryTimeoutMicros, because messages may be lost';
  if ((servers.length - 1) * Math.max(config.antiEntropyMicros, config.gossipMicros) > CLAIM.recoveryMicros)
    return `antiEntropyMicros and gossipMicros must let a server contact its ${servers.length - 1} peers within the recovery time of ${CLAIM.recoveryMicros} µs`;
  return true;
}
