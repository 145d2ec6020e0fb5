import { classOf } from '../../history/declarations.ts';
import { type EffectName, hasEffect, hasOnlyEffects } from '../../history/fault-effects.ts';
import type { History } from '../../history/history.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { checkOptions, is } from '../../support/options.ts';
import { Cluster } from '../core/cluster/cluster.ts';
import { affects, disruptionsDuring, type FaultSpan, faultsWith } from '../core/cluster/fault-spans.ts';
import { hasLink } from '../core/cluster/fault-states.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { type Anomaly, type Verdict, verdictOf } from '../core/verdict.ts';
import { isAnswered } from './answers.ts';

/**
 * Requests that require `any-server` must be answered within `withinMicros` if they begin while the client's local
 * server is down or misconfigured, and all voters of some region are running and reachable throughout. Other faults,
 * such as message loss, exempt a request only if they hit that region. O(operations × faults).
 */
export function timelyEvacuation(options: { readonly withinMicros: number }): Guarantee {
  checkOptions('timelyEvacuation()', options, { withinMicros: is.required(is.nonNegative) });
  const { withinMicros } = options;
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

/** Effects that the check accounts for, or that delay no response. */
const UNDERSTOOD: readonly EffectName[] = ['cut', 'down', 'paused', 'misconfigured', 'contended'];
/** A reordering with at most this mean delay is negligible. */
const BRIEF_MICROS = 20_000;

function disturbs(fault: FaultSpan, server: string): boolean {
  const isBrief = hasOnlyEffects(fault, 'reordered') && fault.micros <= BRIEF_MICROS;
  if (isBrief || hasOnlyEffects(fault, ...UNDERSTOOD)) return false;
  // Load spreads beyond the targets.
  return hasEffect(fault, 'overload') || affects(fault, [server]);
}

function check(history: History, withinMicros: number): Verdict {
  const cluster = Cluster.of(history);
  const exercised = { requests: 0, fromFailedRegions: 0 };
  if (cluster === undefined) return verdictOf([], exercised, 'the history records no topology');
  const { servers } = cluster.topology;
  const voters = [...servers.keys()].filter((server) => servers[server]!.votes);
  const regions = [...Map.groupBy(voters, (server) => servers[server]!.region).values()];
  const misconfigurations = faultsWith(history, 'misconfigured');
  const brokenAt = servers.map(
    ({ name }) => misconfigurations.find(({ targets }) => targets?.includes(name))?.start.index ?? Infinity,
  );
  const anomalies: Anomaly[] = [];
  for (const request of history.invocations) {
    const end = request.completion ?? history.operations.at(-1)!;
    const isInTime = end.time - request.invoke.time <= withinMicros * 1000;
    if (classOf(history, request).requires !== 'any-server' || (request.completion === undefined && isInTime)) continue;
    const met = disruptionsDuring(history, request);
    const local = cluster.homeOf(cluster.clientOf(request));
    const states = cluster.statesDuring(request);
    const hasFailed = (server: number): boolean =>
      states[0]?.live[server] === 0 || brokenAt[server]! < request.invoke.index;
    const isHealthy = (server: number): boolean =>
      !met.some((fault) => disturbs(fault, servers[server]!.name)) &&
      brokenAt[server]! > end.index &&
      states.every((state) => state.live[server] === 1 && hasLink(state, local, server, state.links));
    if (!hasFailed(local) || !regions.some((region) => region.every(isHealthy))) continue;
    exercised.requests++;
    if (regions.some((region) => region.includes(local) && region.every(hasFailed))) exercised.fromFailedRegions++;
    if (isAnswered(history, request) && isInTime) continue;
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
