import type { History, Invocation } from '../../../history/history.ts';
import { type FaultState, readFaultStates, statesDuring } from './fault-states.ts';
import { CLIENT_TOLERANCE, isTolerable } from './impairment.ts';
import { isMinority, serversHeard, serversInReach, usableServers } from './sides.ts';
import { clientOf, readTopology, readVoters, type RecordedTopology, type RecordedVoters } from './topology.ts';

/** The connectivity of a cluster over time, as a history records it. */
export class Cluster {
  readonly topology: RecordedTopology;
  readonly states: readonly FaultState[];
  readonly #voters: readonly RecordedVoters[];
  /** Cached results, by client and states. */
  readonly #cutOff = new Map<string, boolean>();
  readonly #hearsMinority = new Map<string, boolean>();

  constructor(history: History, topology: RecordedTopology) {
    this.topology = topology;
    this.#voters = readVoters(history);
    this.states = readFaultStates(history, topology);
  }

  /** Undefined if the history records no topology. */
  static of(history: History): Cluster | undefined {
    return history.view(readCluster);
  }

  /** The number of the operation's client, or -1. */
  clientOf({ invoke }: Invocation): number {
    return clientOf(this.topology, invoke.process);
  }

  statesDuring({ invoke, completion }: Invocation, lookBackNanos = 0): readonly FaultState[] {
    return statesDuring(this.states, invoke, completion, lookBackNanos);
  }

  /** Whether a client had no two-way connection to a majority of the voters in any of these states. */
  isCutOff(client: number, states: readonly FaultState[]): boolean {
    return this.#isOnMinority(client, states, serversInReach, this.#cutOff);
  }

  /** Whether a client received no messages from a majority of the voters in any of these states. */
  hearsOnlyMinority(client: number, states: readonly FaultState[]): boolean {
    return this.#isOnMinority(client, states, serversHeard, this.#hearsMinority);
  }

  #isOnMinority(
    client: number,
    states: readonly FaultState[],
    sideOf: typeof serversHeard,
    known: Map<string, boolean>,
  ): boolean {
    const home = this.topology.homes[client];
    if (home === undefined || states.length === 0) return false;
    const key = `${client} ${states[0]!.from} ${states.at(-1)!.from}`;
    const answer =
      known.get(key) ?? this.#isMinority(states, sideOf(this.topology, states, home), this.topology.quorums[client]);
    known.set(key, answer);
    return answer;
  }

  /**
   * If replicas move, a side is a minority only if it is a minority of every voter set that a group had during these
   * states.
   */
  #isMinority(states: readonly FaultState[], side: readonly number[], quorum: string | undefined): boolean {
    const begin = states[0]?.from ?? 0;
    const end = states.at(-1)?.until ?? Infinity;
    const current = this.#voters.filter(({ from, until }) => from < end && until > begin);
    if (current.length === 0) return isMinority(this.topology, side, quorum);
    const names = side.map((server) => this.topology.servers[server]?.name);
    return current.every(({ voters }) => 2 * names.filter((name) => voters.includes(name)).length <= voters.length);
  }

  /**
   * Whether the client had a usable server for at least half of the operation's duration. Losing contact with all
   * servers may force the operation to start over, so all time before the last total outage counts as lost. If the
   * servers were merely too slow, only that period counts as lost.
   *
   * @param needsDisk whether a slow or stalled disk delays the operation
   * @param isEligible selects the servers to consider, by number
   */
  canReachAnyone(invocation: Invocation, needsDisk = false, isEligible = (_server: number): boolean => true): boolean {
    const home = this.topology.homes[this.clientOf(invocation)];
    if (home === undefined) return false;
    const begin = invocation.invoke.time;
    const end = invocation.completion?.time ?? Infinity;
    let lostNanos = 0;
    for (const state of this.statesDuring(invocation)) {
      const reachable = usableServers(this.topology, state, home)
        .filter(isEligible)
        .map((server) => state.impairments[server]!)
        .filter(({ loss }) => loss < CLIENT_TOLERANCE.loss);
      const until = Math.min(end, state.untilNanos);
      if (reachable.length === 0 && until === end) return false;
      if (reachable.length === 0) lostNanos = until - begin;
      else if (!reachable.some((impairment) => isTolerable(impairment, CLIENT_TOLERANCE, needsDisk)))
        lostNanos += until - Math.max(begin, state.fromNanos);
    }
    return lostNanos !== Infinity && 2 * lostNanos <= end - begin;
  }
}

function readCluster(history: History): Cluster | undefined {
  const topology = readTopology(history);
  return topology === undefined ? undefined : new Cluster(history, topology);
}
