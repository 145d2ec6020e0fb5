import type { Cluster, SettingRanges } from 'capcheck/unstable/simulation';
import { MAX_SLEEP_MICROS, readConfig } from './servers/config.ts';
import { sheds } from './servers/load-shedder.ts';
import { hasOnlyUsers } from './workload.ts';

/** The supported range of each setting. The time limits are derived from the claim's latency and recovery objective. */
export const SETTING_RANGES: SettingRanges = {
  workMicros: [1, 200_000],
  // With a limit of 1, two concurrent calls to a healthy service would cause a failure, and could open its breaker.
  callsAtOnce: [2, 1_000],
  minCalls: [1, 1_000],
  sleepMicros: [1, MAX_SLEEP_MICROS],
  maxAttempts: [1, 10],
};

export function supports({ topology: { servers, clients }, settings }: Cluster): true | string {
  const { workMicros } = readConfig(settings);
  const gateways = servers.filter(({ votes }) => votes);
  const stray = clients.find(({ home }) => gateways.every(({ name }) => name !== home));
  if (stray !== undefined) return `the local server of ${stray.name} must be a gateway, not ${stray.home}`;
  for (const { name, region } of gateways) {
    if (!servers.some((server) => server.region === region && !server.votes && !hasOnlyUsers(server)))
      return `${name} has no profile server in its region`;
    const devices = clients.filter(({ home }) => home === name).length;
    if (sheds('browse', (devices - 1) * workMicros))
      return `the ${devices} devices of ${name} overload it even without faults; lower workMicros, or add gateways`;
  }
  return true;
}
