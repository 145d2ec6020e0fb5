import type { History } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { readCore } from '../cluster/core.ts';
import { fieldsOf } from '../values.ts';

const SHAPE = '{ keys: { key: { owners, siblings, clock } } }';

/** The state of one key, as one of its owners reported it. */
export interface ReplicaState {
  readonly server: string;
  /** The owners of the key by this server's own ring. If only a core of the cluster healed, only those in the core. */
  readonly owners: readonly string[];
  /** All owners by this server's own ring. */
  readonly ringOwners: readonly string[];
  readonly siblings: readonly unknown[];
  /** Text of the version; equal versions have equal texts. */
  readonly clock: string;
  /** Index in the history of the server's report. */
  readonly index: number;
}

/**
 * The last state that each server reported, by key. If only a core of the cluster healed, servers outside of it are not
 * counted as owners, because they have no guarantees.
 */
export function readReplicaStates(history: History): ReadonlyMap<string, readonly ReplicaState[]> {
  const core = readCore(history);
  const statements = new Map(history.observations('replica-state').map((statement) => [statement.process, statement]));
  const states = new Map<string, ReplicaState[]>();
  for (const statement of statements.values()) {
    if (core?.has(String(statement.process)) === false) continue;
    for (const [key, { owners: ringOwners, siblings, clock }] of Object.entries(reportedKeys(statement))) {
      const owners = core === undefined ? ringOwners : ringOwners.filter((owner) => core.has(owner));
      const state = { server: String(statement.process), owners, ringOwners, siblings, clock, index: statement.index };
      const known = states.get(key);
      if (known === undefined) states.set(key, [state]);
      else known.push(state);
    }
  }
  return states;
}

type ReportedKey = Pick<ReplicaState, 'owners' | 'siblings' | 'clock'>;

function reportedKeys(statement: Operation): Readonly<Record<string, ReportedKey>> {
  const { keys } = fieldsOf(statement, SHAPE);
  const isStated = (state: unknown): state is ReportedKey => {
    const { owners, siblings, clock } = (state ?? {}) as Partial<ReportedKey>;
    return Array.isArray(owners) && Array.isArray(siblings) && typeof clock === 'string';
  };
  if (typeof keys === 'object' && keys !== null && Object.values(keys).every(isStated))
    return keys as Record<string, ReportedKey>;
  throw new HistoryError(`${show(statement.value)} is no replica state; expected ${SHAPE}`, {
    operation: statement.index,
  });
}

/** Whether all servers that store a key name the same owners. */
export function agreeOnOwners(states: readonly ReplicaState[]): boolean {
  const namesOf = ({ owners }: ReplicaState): string => owners.toSorted().join(' ');
  return new Set(states.map(namesOf)).size <= 1;
}

/** Owners of a key that did not report to store it. */
export function ownersWithout(states: readonly ReplicaState[]): readonly string[] {
  const owners = new Set(states.flatMap((state) => state.owners));
  for (const { server } of states) owners.delete(server);
  return [...owners];
}

/** The reports of servers that name themselves as owners. */
export function reportedByOwners(states: readonly ReplicaState[]): readonly ReplicaState[] {
  return states.filter(({ server, owners }) => owners.includes(server));
}
