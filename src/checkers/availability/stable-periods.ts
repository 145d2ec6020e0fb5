// Finds the periods in which a CP system owes answers, and the clients that it owes them to.
import { faultEventOf } from '../../history/fault-intervals.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import type { Cluster } from '../core/cluster/cluster.ts';
import { disruptionsBetween } from '../core/cluster/fault-spans.ts';
import { type FaultState, isStopping } from '../core/cluster/fault-states.ts';
import { type RequestNeeds, suffices } from '../core/cluster/groups.ts';

/** A time in which no fault began or ended, and each server and link either worked normally or not at all. */
export interface StablePeriod {
  /** The nemesis event that began it. */
  readonly start: Operation;
  readonly untilNanos: number;
  readonly state: FaultState;
  /** The servers that can take part in a quorum, by number. */
  readonly members: readonly number[];
}

/** The history doesn't show when, if ever, the targets of these faults can take part in a quorum again. */
export const DISQUALIFYING_KINDS: readonly string[] = [
  'disk-loss',
  'bit-rot',
  'truncated-file',
  'misdirected-write',
  'read-error',
  'membership-change',
  'fail-over',
];

/** The stable periods between the first fault and the final phase that last longer than `minNanos`. */
export function findStablePeriods(history: History, cluster: Cluster, minNanos: number): readonly StablePeriod[] {
  const events = history.nemesis();
  const end = events.find(({ f }) => f === 'final') ?? history.operations.at(-1);
  // Link priorities slow some links until the heal, and the history doesn't say which.
  const calm = events.find(({ f, value }) => f === 'heal' && Reflect.get(Object(value), 'hadPriorities') === true);
  const changes = events.filter((event) => faultEventOf(event) !== undefined);
  const starts =
    calm === undefined || changes.length === 0 ? changes : [calm, ...changes.filter(({ index }) => index > calm.index)];
  return starts.flatMap((start, i) => {
    const untilNanos = Math.min(starts[i + 1]?.time ?? Infinity, end!.time);
    if (untilNanos - start.time <= minNanos) return [];
    const active = disruptionsBetween(history, start.time + 1, start.time + 1);
    const state = cluster.states.findLast(({ from }) => from <= start.index)!;
    // A server with a stalled thread may still send heartbeats, so the others can replace it only if it is cut off.
    const stalls = active.filter(
      ({ kind, targets }) => kind === 'stalled-thread' && targets?.every((name) => isSecluded(cluster, state, name)),
    );
    if (!active.every((fault) => fault.kind === 'partition' || isStopping(fault) || stalls.includes(fault))) return [];
    const stalled = stalls.flatMap(({ targets = [] }) => targets);
    const disqualified = disruptionsBetween(history, -Infinity, start.time).flatMap(({ kind, targets = [] }) =>
      DISQUALIFYING_KINDS.includes(kind) ? targets : [],
    );
    const members = cluster.topology.servers.flatMap(({ name }, server) =>
      state.live[server] === 1 && !disqualified.includes(name) && !stalled.includes(name) ? [server] : [],
    );
    return [{ start, untilNanos, state, members }];
  });
}

/** Whether a server is down or paused, or has no link to or from any other. */
function isSecluded({ topology: { servers } }: Cluster, { live, links }: FaultState, name: string): boolean {
  const server = servers.findIndex((one) => one.name === name);
  const isLinked = (other: number): boolean =>
    links[server * servers.length + other] === 1 || links[other * servers.length + server] === 1;
  return live[server] === 0 || servers.every((_, other) => other === server || !isLinked(other));
}

/**
 * Whether `home` belongs to a set of servers that all reach each other, and that suffices for a request.
 *
 * A server at the end of a broken link doesn't count as connected. Few real clients route around such a link, and a
 * leader at its other end is right to stay, since it still has a majority.
 */
export function isConnected({ state, members }: StablePeriod, home: number, requirement: RequestNeeds): boolean {
  const isLinked = (a: number, b: number): boolean => areLinked(state, a, b);
  const neighbours = members.filter((server) => isLinked(home, server));
  const all = [...state.live.keys()];
  const hasBrokenLink = all.some((far) => !isLinked(home, far) && neighbours.some((near) => isLinked(near, far)));
  const containsEnough = (servers: readonly number[]): boolean => {
    if (!suffices(servers, requirement)) return false;
    const end = servers.find((a) => servers.some((b) => !isLinked(a, b)));
    // A connected set lacks either this server, or all the servers that it can't reach.
    return (
      end === undefined ||
      containsEnough(servers.filter((server) => server !== end)) ||
      containsEnough(servers.filter((server) => isLinked(end, server)))
    );
  };
  return neighbours.includes(home) && !hasBrokenLink && containsEnough(neighbours);
}

/** Whether two servers, given by number, are running and can exchange messages directly. */
export function areLinked({ live, links }: FaultState, a: number, b: number): boolean {
  return live[a] === 1 && live[b] === 1 && links[a * live.length + b] === 1 && links[b * live.length + a] === 1;
}
