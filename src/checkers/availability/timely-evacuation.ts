import { classOf } from '../../history/declarations.ts';
import { faultEventOf } from '../../history/fault-event.ts';
import type { History } from '../../history/history.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { groupBy } from '../../support/group-by.ts';
import { Cluster } from '../core/cluster/cluster.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { fieldsOf, resultOf } from '../core/operations/values.ts';
import { type Anomaly, type Verdict, verdictOf } from '../core/verdict.ts';
import { isAnswered } from './answers.ts';

/**
 * Requests that require `any-server` must be answered within `withinMicros` if they begin while the client's local server
 * is down or misconfigured, and all voters of some region are running and reachable throughout. Other faults,
 * such as message loss, excuse a request if they hit its local server or that region. O(operations × faults).
 */
export function timelyEvacuation({ withinMicros }: { readonly withinMicros: number }): Guarantee {
  return {
    name: 'timely-evacuation',
    promise: 'Clients whose zone or region has failed are served within a time limit if another region is healthy.',
    evidence: 'black-box',
    parameters: { withinMicros },
    anomalies: {
      'late-evacuation':
        'A client whose server had failed was not served in time, although another region was healthy.',
    },
    check: (history) => check(history, withinMicros),
  };
}

/** Faults that the check accounts for, or that delay a response by milliseconds at most. */
const UNDERSTOOD_FAULTS = [
  'partition',
  'crash',
  'power-loss',
  'pause',
  'bad-configuration',
  'clock-offset',
  'clock-drift',
  'clock-jump',
  'clock-rates',
  'leap-second',
  'duplication',
  'reordering',
  'hot-key',
];

/** Faults that add load to servers other than their targets. */
const SPREADING_FAULTS = ['retry-storm', 'thundering-herd'];

/** Any other fault, between two indices of the history. Without `targets`, it may affect every server. */
interface Disturbance {
  readonly from: number;
  until: number;
  readonly targets: readonly unknown[] | undefined;
}

function readDisturbances(history: History): readonly Disturbance[] {
  const all: Disturbance[] = [];
  const active = new Map<string, Disturbance>();
  for (const event of history.nemesis()) {
    const fault = faultEventOf(event);
    if (fault === undefined || UNDERSTOOD_FAULTS.includes(fault.kind)) continue;
    const begun = active.get(fault.key);
    if (fault.isStart) {
      const { targets }: { targets?: unknown } = event.value ?? {};
      const isConfined = Array.isArray(targets) && !SPREADING_FAULTS.includes(fault.kind);
      const disturbance = { from: event.index, until: Infinity, targets: isConfined ? targets : undefined };
      all.push(disturbance);
      active.set(fault.key, disturbance);
    } else if (begun !== undefined) begun.until = event.index;
  }
  return all;
}

function check(history: History, withinMicros: number): Verdict {
  const cluster = Cluster.of(history);
  const exercised = { requests: 0, fromFailedRegions: 0 };
  if (cluster === undefined) return verdictOf([], exercised, 'the history records no topology');
  const { servers, homes } = cluster.topology;
  const voters = [...servers.keys()].filter((server) => servers[server]!.votes);
  const regions = [...groupBy(voters, (server) => servers[server]!.region).values()];
  const misconfigurations = history.nemesis().filter(({ f }) => f === 'start-bad-configuration');
  const brokenAt = servers.map(
    ({ name }) =>
      misconfigurations.find((start) => [fieldsOf(start, '{ targets }')['targets']].flat().includes(name))?.index ??
      Infinity,
  );
  const disturbances = readDisturbances(history);
  const anomalies: Anomaly[] = [];
  for (const request of history.invocations) {
    if (classOf(history, request).requires !== 'any-server' || request.completion === undefined) continue;
    const met = disturbances.filter(
      ({ from, until }) => from < resultOf(request).index && until > request.invoke.index,
    );
    const isDisturbed = (server: number): boolean =>
      met.some(({ targets }) => targets?.includes(servers[server]?.name) !== false);
    const local = servers.findIndex(({ name }) => name === homes[cluster.clientOf(request)]);
    const states = cluster.statesDuring(request);
    const hasFailed = (server: number): boolean =>
      states[0]?.live[server] === 0 || brokenAt[server]! < request.invoke.index;
    const isHealthy = (server: number): boolean =>
      !isDisturbed(server) &&
      brokenAt[server]! > resultOf(request).index &&
      states.every(
        ({ live, links }) =>
          live[server] === 1 &&
          links[local * servers.length + server] === 1 &&
          links[server * servers.length + local] === 1,
      );
    if (!hasFailed(local) || isDisturbed(local) || !regions.some((region) => region.every(isHealthy))) continue;
    exercised.requests++;
    if (regions.some((region) => region.includes(local) && region.every(hasFailed))) exercised.fromFailedRegions++;
    if (isAnswered(history, request) && resultOf(request).time - request.invoke.time <= withinMicros * 1000) continue;
    anomalies.push({
      kind: 'late-evacuation',
      ...sentence`${request} was not served within ${cite.duration(withinMicros)}, although another region was healthy.`,
    });
  }
  return verdictOf(
    anomalies,
    exercised,
    exercised.requests === 0 ? 'no server failed while another region was healthy' : undefined,
  );
}
