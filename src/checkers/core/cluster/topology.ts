import type { History } from '../../../history/history.ts';
import { HistoryError, show } from '../../../history/history-error.ts';
import type { RequestContext } from '../../../history/text/vocabulary.ts';
import { fieldsOf, invalidValue } from '../operations/values.ts';

/** A server as the topology records it. */
export interface RecordedServer {
  readonly name: string;
  readonly votes: boolean;
  readonly zone?: string;
  readonly region?: string;
  /** The quorum that the server belongs to; undefined if there is only one. */
  readonly quorum: string | undefined;
  /** For a server that doesn't vote: the job that it shares with others. */
  readonly role?: string;
}

/** The machines of a run, from the nemesis event `topology`. */
export interface RecordedTopology {
  readonly servers: readonly RecordedServer[];
  /** The names of the clients. */
  readonly clients: readonly string[];
  /** Each client's local server. A partition always puts a client on the same side as its local server. */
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
  if (!isListOfObjects(servers) || !isListOfObjects(clients)) throw invalidValue(recorded, 'its servers and clients');
  return {
    servers: [...(servers as readonly RecordedServer[])],
    clients: (clients as readonly { name: string }[]).map(({ name }) => name),
    homes: (clients as readonly { home: string }[]).map(({ home }) => home),
    quorums: (clients as readonly { quorum?: string }[]).map(({ quorum }) => quorum),
  };
}

/**
 * One voter set of a replica group whose membership changes. The set could make decisions between the history indices
 * `from` and `until`.
 */
export interface RecordedVoters {
  readonly group: unknown;
  readonly voters: readonly unknown[];
  readonly from: number;
  readonly until: number;
}

/**
 * Reads the voter sets that leaders report when they are elected or change them. A set stays in force until a leader of the same group
 * reports a set that starts at a later log slot.
 */
export function readVoters(history: History): readonly RecordedVoters[] {
  const shape = '{ group, voters, fromSlot }';
  const reported = history.observations('voters').map((observation) => {
    const { group, voters, fromSlot } = fieldsOf(observation, shape);
    if (Array.isArray(voters) && typeof fromSlot === 'number')
      return { group, voters, fromSlot, from: observation.index };
    throw invalidValue(observation, shape);
  });
  return reported.map(({ group, voters, fromSlot, from }) => {
    const next = reported.find((other) => other.group === group && other.fromSlot > fromSlot);
    return { group, voters, from, until: next?.from ?? Infinity };
  });
}

function isListOfObjects(value: unknown): value is readonly object[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'object' && item !== null);
}

/**
 * Maps a process to the index of its client, or to -1 if it has no client. With `n` clients, client `i` uses the
 * processes `i`, `i + n`, `i + 2n` and so on.
 */
export function clientOf({ homes }: RecordedTopology, process: number | string): number {
  return typeof process === 'string' || homes.length === 0 ? -1 : process % homes.length;
}

/** The servers in the region of a request's client. Empty if the history records no topology. */
export function serversNear({ history, request }: RequestContext): readonly RecordedServer[] {
  const topology = readTopology(history);
  const home = topology?.servers.find(
    ({ name }) => name === topology.homes[clientOf(topology, request.invoke.process)],
  );
  return topology?.servers.filter(({ region }) => region === home?.region) ?? [];
}

/**
 * Reads a numeric setting from the run's plan, such as a lifetime or a quorum size. Settings are recorded in the
 * `topology` nemesis event before any node starts, so a bug in the system under test cannot change the limits that it
 * is checked against.
 * @param absent the default value, used if the plan lacks the setting
 * @throws HistoryError if the setting is not a number, or is missing and has no default
 */
export function plannedSetting(history: History, name: string, absent?: number): number {
  const recorded = history.nemesis().find(({ f }) => f === 'topology');
  const value: unknown = Reflect.get(Object(recorded?.['settings']), name) ?? absent;
  if (typeof value === 'number') return value;
  const found = value === undefined ? 'it is missing' : `found ${show(value)}`;
  throw new HistoryError(`expected a number for the setting ${name} in the topology event, but ${found}`, {
    ...(recorded && { operation: recorded.index }),
    field: 'settings',
  });
}
