// Finds the periods in which a system owes answers, and the requests that it owes them to.
import { hasEffect, hasOnlyEffects } from '../../history/fault-effects.ts';
import { faultEventOf } from '../../history/fault-intervals.ts';
import type { History } from '../../history/history.ts';
import { ELECTED } from '../../history/observations.ts';
import type { Operation } from '../../history/operation.generated.ts';
import type { Cluster } from '../core/cluster/cluster.ts';
import { disruptionsBetween, type FaultSpan } from '../core/cluster/fault-spans.ts';
import { type FaultState, hasLink, isCutting, isImpairing, isStopping } from '../core/cluster/fault-states.ts';
import { type QuorumSystem, suffices } from '../core/cluster/quorums.ts';
import { fieldsOf } from '../core/operations/values.ts';

/** A time in which no fault began or ended. */
export interface StablePeriod {
  /** The nemesis event that began it. */
  readonly start: Operation;
  readonly untilNanos: number;
  readonly state: FaultState;
  /** The servers that are running and free of faults, by number. */
  readonly usable: readonly number[];
  /** Whether a slow or lossy server may have been a leader. Any server may, if the history records no elections. */
  readonly hasSlowLeader: boolean;
}

/** The history doesn't show when, if ever, the targets of such a fault can take part in a quorum again. */
export function isDisqualifying(fault: FaultSpan): boolean {
  return hasEffect(fault, 'damaged', 'wiped', 'removed');
}

/** A leader with such a fault does no work at all, so either it or its followers can tell that it must go. */
function isDisabling(fault: FaultSpan): boolean {
  return hasOnlyEffects(fault, 'blocked', 'blocked-sync');
}

/** A fault that hits one message does so as it begins. A system must get over that within the failover time. */
function isSpent(fault: FaultSpan): boolean {
  return hasEffect(fault, 'filtered') && Reflect.get(Object(fault.start.value), 'count') === 1;
}

/**
 * The stable periods between the first fault and the final phase that last longer than `minNanos`.
 *
 * A slow or lossy server is merely unusable. But if it is a leader, it may still send heartbeats, and then nothing tells
 * the others to replace it. Periods with a fault that may affect every server are left out.
 *
 * @param hasHiddenLeaders whether even a leader that does no work at all may stay, as real servers do
 */
export function findStablePeriods(
  history: History,
  cluster: Cluster,
  minNanos: number,
  hasHiddenLeaders: boolean,
): readonly StablePeriod[] {
  const events = history.nemesis();
  const end = events.find(({ f }) => f === 'final') ?? history.operations.at(-1);
  // Link priorities slow some links until the heal, and the history doesn't say which.
  const calm = events.find(({ f, value }) => f === 'heal' && Reflect.get(Object(value), 'hadPriorities') === true);
  const changes = events.filter((event) => faultEventOf(event) !== undefined);
  const starts =
    calm === undefined || changes.length === 0 ? changes : [calm, ...changes.filter(({ index }) => index > calm.index)];
  const names = cluster.topology.servers.map(({ name }) => name);
  const reportsVoters = history.observations('voters').length > 0;
  const reportsElections = history.observations(ELECTED).length > 0;
  return starts.flatMap((start, i) => {
    const untilNanos = Math.min(starts[i + 1]?.time ?? Infinity, end!.time);
    if (untilNanos - start.time <= minNanos) return [];
    const state = cluster.states.findLast(({ from }) => from <= start.index)!;
    const impairing = disruptionsBetween(history, start.time + 1, start.time + 1).filter(
      (fault) => !isCutting(fault) && !isStopping(fault) && !isSpent(fault),
    );
    const isConfined = (fault: FaultSpan): boolean =>
      isImpairing(fault) && fault.targets?.every((name) => names.includes(name)) === true;
    if (!impairing.every(isConfined)) return [];
    const hasSlowLeader = impairing.some((fault) => {
      if (!hasHiddenLeaders && isDisabling(fault)) return false;
      const { targets, start: onset } = fault;
      // A rival that wins an election during the fault may be unable to tell the old leader.
      const leaders = reportsElections && !hasHiddenLeaders ? leadersBetween(history, onset.time, untilNanos) : names;
      return targets!.some((name) => leaders.includes(name) && !isSecluded(state, names.indexOf(name)));
    });
    const damaging = disruptionsBetween(history, -Infinity, start.time).filter(
      (fault) => isDisqualifying(fault) && !(reportsVoters && hasOnlyEffects(fault, 'removed')),
    );
    const unusable = [...impairing, ...damaging].flatMap(({ targets = [] }) => targets);
    const usable = names.flatMap((name, server) =>
      state.live[server] === 1 && !unusable.includes(name) ? server : [],
    );
    return [{ start, untilNanos, state, usable, hasSlowLeader }];
  });
}

/** The servers that were the latest to be elected in some group, at any moment between two times. */
function leadersBetween(history: History, fromNanos: number, untilNanos: number): readonly string[] {
  const elections = history.observations(ELECTED).filter(({ time }) => time < untilNanos);
  return [...Map.groupBy(elections, (election) => fieldsOf(election, '{ group }')['group']).values()].flatMap((all) =>
    all.filter((_, i) => (all[i + 1]?.time ?? Infinity) > fromNanos).map(({ process }) => String(process)),
  );
}

/** Whether a server is down or paused, or has no link to or from any other. */
function isSecluded({ live, links }: FaultState, server: number): boolean {
  const isLinked = (other: number): boolean =>
    links[server * live.length + other] === 1 || links[other * live.length + server] === 1;
  return live[server] === 0 || live.every((_, other) => other === server || !isLinked(other));
}

/**
 * The rule for what is owed: whether a client can reach a set of usable servers that all reach each other, that is enough
 * for its request, and that includes one of the servers to which it may send the request.
 *
 * A client at the end of a broken link doesn't count as connected. Few real clients route around such a link, and a
 * leader at its other end is right to stay, since it still has a majority.
 *
 * @param home the client's local server, whose partitions it shares even if that server is down
 * @param entrances the servers to which the client may send the request
 */
export function isConnected(
  { state, usable }: StablePeriod,
  home: number,
  entrances: readonly number[],
  quorumSystem: QuorumSystem,
): boolean {
  const isLinked = (a: number, b: number): boolean => areLinked(state, a, b);
  const neighboursBy = (links: Uint8Array): readonly number[] =>
    usable.filter((server) => hasLink(state, home, server, links));
  const hasBrokenLink = [state.links, state.clientLinks].some((links) =>
    [...state.live.keys()].some(
      (far) => !hasLink(state, home, far, links) && neighboursBy(links).some((near) => isLinked(near, far)),
    ),
  );
  const containsEnough = (servers: readonly number[]): boolean => {
    if (!suffices(servers, quorumSystem) || !entrances.some((server) => servers.includes(server))) return false;
    const end = servers.find((a) => servers.some((b) => !isLinked(a, b)));
    // A connected set lacks either this server, or all the servers that it can't reach.
    return (
      end === undefined ||
      containsEnough(servers.filter((server) => server !== end)) ||
      containsEnough(servers.filter((server) => isLinked(end, server)))
    );
  };
  return !hasBrokenLink && containsEnough(neighboursBy(state.clientLinks));
}

/** Whether two servers, given by number, are running and can exchange messages directly. */
export function areLinked(state: FaultState, a: number, b: number): boolean {
  return state.live[a] === 1 && state.live[b] === 1 && hasLink(state, a, b, state.links);
}
