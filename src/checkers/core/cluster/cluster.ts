import type { History, Invocation } from '../../../history/history.ts';
import {
  CLIENT_TOLERANCE,
  type FaultState,
  hasLink,
  isTolerable,
  isUnimpaired,
  readFaultStates,
  statesDuring,
} from './fault-states.ts';
import { type Demand, maySuffice, type QuorumSystem, quorumSystemOf } from './quorums.ts';
import { clientOf, readTopology, readVoters, type RecordedTopology, type RecordedVoters } from './topology.ts';

/** The connectivity of a cluster over time, as a history records it. */
export class Cluster {
  readonly topology: RecordedTopology;
  readonly states: readonly FaultState[];
  readonly #voters: readonly RecordedVoters[];
  /** Cached results, by client, states and demand. */
  readonly #cutOff = new Map<string, boolean>();
  readonly #outOfReach = new Map<string, readonly string[]>();
  readonly #outnumbered = new Map<string, boolean>();
  readonly #quorumSystems = new Map<string, QuorumSystem>();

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

  /** The number of a client's local server, or -1. */
  homeOf(client: number): number {
    return this.topology.servers.findIndex(({ name }) => name === this.topology.homes[client]);
  }

  statesDuring({ invoke, completion }: Invocation, lookBackNanos = 0): readonly FaultState[] {
    return statesDuring(this.states, invoke, completion, lookBackNanos);
  }

  /** Whether a client had no two-way connection to a quorum that it needs in any of these states. */
  isCutOff(client: number, states: readonly FaultState[], demand: Demand = {}): boolean {
    return this.#isOnMinority(client, states, demand, false);
  }

  /** Whether a client received no messages from a quorum that it needs in any of these states. */
  hearsOnlyMinority(client: number, states: readonly FaultState[], demand: Demand = {}): boolean {
    return this.#isOnMinority(client, states, demand, true);
  }

  #isOnMinority(client: number, states: readonly FaultState[], demand: Demand, onlyListens: boolean): boolean {
    const home = this.topology.homes[client];
    if (home === undefined || states.length === 0) return false;
    return this.#cutOff.getOrInsertComputed(
      `${onlyListens} ${reachOf(client, states)} ${this.#quorumKey(client, states, demand)}`,
      () => {
        const { topology } = this;
        // A request may do without a server that doesn't vote, such as a cache.
        const optional = topology.servers.flatMap(({ votes }, server) => (votes ? [] : [server]));
        const side = onlyListens ? spread(topology, states, home, 'inwards') : serversInReach(topology, states, home);
        return !maySuffice([...side, ...optional], this.quorumSystemOf(client, states, demand));
      },
    );
  }

  /** Whether a client could reach some of the client-facing servers in each of these states, but at most half in all. */
  isOutnumbered(client: number, states: readonly FaultState[]): boolean {
    const { topology } = this;
    const home = topology.homes[client];
    if (home === undefined) return false;
    return this.#outnumbered.getOrInsertComputed(reachOf(client, states), () => {
      const facing = [...topology.servers.keys()].filter((server) => isClientFacing(topology, server));
      const reached = serversInReach(topology, states, home).filter((server) => facing.includes(server));
      return (
        2 * reached.length <= facing.length && states.every((one) => usableServers(topology, one, home).length > 0)
      );
    });
  }

  /** The names of the servers that a client could reach in none of these states. */
  outOfReach(client: number, states: readonly FaultState[]): readonly string[] {
    const home = this.topology.homes[client];
    if (home === undefined) return [];
    return this.#outOfReach.getOrInsertComputed(reachOf(client, states), () => {
      const reached = serversInReach(this.topology, states, home);
      return this.topology.servers.flatMap(({ name }, server) => (reached.includes(server) ? [] : name));
    });
  }

  /**
   * The sets of servers that are enough for a client's request. If replicas move, it may depend on any voter set that a
   * group had during these states.
   */
  quorumSystemOf(client: number, states: readonly FaultState[], demand: Demand): QuorumSystem {
    return this.#quorumSystems.getOrInsertComputed(this.#quorumKey(client, states, demand), () => {
      const begin = states[0]?.from ?? 0;
      const end = states.at(-1)?.until ?? Infinity;
      const current = this.#voters.filter(({ from, until }) => from < end && until > begin);
      return quorumSystemOf(this.topology, current, client, demand);
    });
  }

  #quorumKey(client: number, states: readonly FaultState[], { needs, needsAll }: Demand): string {
    const span = this.#voters.length === 0 ? '' : `${states[0]?.from} ${states.at(-1)?.from}`;
    return `${client} ${span} ${needsAll} ${JSON.stringify(needs)}`;
  }

  /**
   * The longest time during an operation for which one server was within its client's reach and free of faults, in
   * nanoseconds.
   *
   * @param isEligible selects the servers to consider, by number
   */
  longestContact(invocation: Invocation, isEligible: (server: number) => boolean): number {
    const home = this.topology.homes[this.clientOf(invocation)];
    if (home === undefined) return 0;
    let longest = 0;
    let since = new Map<number, number>();
    for (const state of this.statesDuring(invocation)) {
      const from = Math.max(invocation.invoke.time, state.fromNanos);
      const until = Math.min(invocation.completion?.time ?? Infinity, state.untilNanos);
      const healthy = usableServers(this.topology, state, home).filter(
        (server) => isEligible(server) && isUnimpaired(state.impairments[server]!),
      );
      since = new Map(healthy.map((server) => [server, since.get(server) ?? from]));
      longest = Math.max(longest, until - Math.min(...since.values()));
    }
    return longest;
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

function reachOf(client: number, states: readonly FaultState[]): string {
  return `${client} ${[...new Set(states.map(({ reach }) => reach))].join()}`;
}

function readCluster(history: History): Cluster | undefined {
  const topology = readTopology(history);
  return topology === undefined ? undefined : new Cluster(history, topology);
}

/**
 * Returns the servers that a client at `home` could exchange messages with, over any number of hops. A link or server
 * counts as working if it worked in any of the states, so every other server was definitely unreachable. Clients may carry
 * messages across a partition between servers.
 */
export function serversInReach(
  topology: RecordedTopology,
  states: readonly FaultState[],
  home: string,
): readonly number[] {
  const heard = spread(topology, states, home, 'inwards');
  return spread(topology, states, home, 'outwards').filter((server) => heard.includes(server));
}

/** The running client-facing servers that a client had a direct two-way connection to. */
function usableServers(topology: RecordedTopology, state: FaultState, home: string): readonly number[] {
  const homeNumber = topology.servers.findIndex(({ name }) => name === home);
  return [...state.live.keys()].filter((server) => {
    if (state.live[server] === 0 || !isClientFacing(topology, server)) return false;
    return server === homeNumber || hasLink(state, homeNumber, server, state.clientLinks);
  });
}

/** Voters and clients' local servers count as client-facing. Other servers may be internal. */
function isClientFacing({ servers, homes }: RecordedTopology, server: number): boolean {
  const { name, votes } = servers[server]!;
  return votes || homes.includes(name);
}

/** The running servers that a message from `home` can reach, or whose messages can reach it, through running servers. */
function spread(
  { servers }: RecordedTopology,
  states: readonly FaultState[],
  home: string,
  direction: 'outwards' | 'inwards',
): readonly number[] {
  const isLinked = (near: number, far: number): boolean => {
    const link = direction === 'outwards' ? near * servers.length + far : far * servers.length + near;
    return near === far || states.some(({ clientLinks }) => clientLinks[link] === 1);
  };
  const running = [...servers.keys()].filter((server) => states.some(({ live }) => live[server] === 1));
  const homeNumber = servers.findIndex(({ name }) => name === home);
  const found = new Set(running.filter((server) => isLinked(homeNumber, server)));
  // The loop also visits the servers that it adds.
  for (const near of found) for (const far of running) if (!found.has(far) && isLinked(near, far)) found.add(far);
  return running.filter((server) => found.has(server));
}
