import type { History } from '../../../history/history.ts';
import { HistoryError, show } from '../../../history/history-error.ts';
import { fieldsOf } from '../operations/values.ts';

/** A server as the topology records it. */
export interface RecordedServer {
  readonly name: string;
  readonly votes: boolean;
  readonly zone?: string;
  readonly region?: string;
  /** The quorum that the server belongs to; undefined if there is only one. */
  readonly quorum: string | undefined;
}

/** The machines of a run, from the nemesis event `topology`. */
export interface RecordedTopology {
  readonly servers: readonly RecordedServer[];
  /** The names of the clients. */
  readonly clients: readonly string[];
  /** The local server of each client. A partition cuts off both together. */
  readonly homes: readonly string[];
  /** The quorum that serves each client; undefined if there is only one. */
  readonly quorums: readonly (string | undefined)[];
}

/**
 * Reads the topology from a history; undefined if none is recorded.
 *
 * @throws HistoryError if `topology` has another shape
 */
export function readTopology(history: History): RecordedTopology | undefined {
  const recorded = history.nemesis().find((operation) => operation.f === 'topology');
  if (recorded === undefined) return undefined;
  const { servers, clients } = (recorded.value ?? {}) as { servers?: unknown; clients?: unknown };
  if (!isListOfObjects(servers) || !isListOfObjects(clients))
    throw new HistoryError(`invalid topology ${show(recorded.value)}; expected its servers and clients`, {
      operation: recorded.index,
      field: 'value',
    });
  return {
    servers: [...(servers as readonly RecordedServer[])],
    clients: (clients as readonly { name: string }[]).map(({ name }) => name),
    homes: (clients as readonly { home: string }[]).map(({ home }) => home),
    quorums: (clients as readonly { quorum?: string }[]).map(({ quorum }) => quorum),
  };
}

/** The voters of a group whose replicas move, and the indices of the history between which they could decide. */
export interface RecordedVoters {
  readonly voters: readonly unknown[];
  readonly from: number;
  readonly until: number;
}

/**
 * Reads the voters that leaders report when they are elected. A voter set applies until its group has a leader for
 * later slots.
 */
export function readVoters(history: History): readonly RecordedVoters[] {
  const shape = '{ group, voters, fromSlot }';
  const reported = history.observations('voters').map((observation) => {
    const { group, voters, fromSlot } = fieldsOf(observation, shape);
    if (Array.isArray(voters) && typeof fromSlot === 'number')
      return { group, voters, fromSlot, from: observation.index };
    throw new HistoryError(`invalid voters ${show(observation.value)}; expected ${shape}`, {
      operation: observation.index,
    });
  });
  return reported.map(({ group, voters, fromSlot, from }) => {
    const next = reported.find((other) => other.group === group && other.fromSlot > fromSlot);
    return { voters, from, until: next?.from ?? Infinity };
  });
}

function isListOfObjects(value: unknown): value is readonly object[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'object' && item !== null);
}

/**
 * The number of the client that a process belongs to: client `i` of `n` has the processes `i`, `i + n`, `i + 2n` …; -1
 * if there is none.
 */
export function clientOf({ homes }: RecordedTopology, process: number | string): number {
  return typeof process === 'string' || homes.length === 0 ? -1 : process % homes.length;
}
