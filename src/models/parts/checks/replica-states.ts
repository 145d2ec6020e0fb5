import {
  convergence,
  fieldsOf,
  finalObservations,
  type Guarantee,
  type History,
  invalidValue,
  isFields,
  type KeyOperations,
  type Operation,
  unordered,
} from 'capcheck/unstable/checkers';

const SHAPE = '{ keys: { key: { owners, siblings, clock } } }';

/** The final state of one key on one server. */
export interface ReplicaState {
  readonly key: string;
  /** The owners of the key, according to this server. */
  readonly owners: readonly string[];
  readonly siblings: readonly unknown[];
  /** The version as text. */
  readonly clock: string;
  /** The server's observation. */
  readonly source: Operation;
}

/** Reads the replica states from the final observation of each server that recovered. */
export function readReplicaStates(history: History, observation: string): readonly ReplicaState[] {
  return finalObservations(history, observation).flatMap(statesIn);
}

/** @throws HistoryError if the observation is not a replica state */
export function statesIn(source: Operation): readonly ReplicaState[] {
  const { keys } = fieldsOf(source, SHAPE);
  if (!isFields(keys)) throw invalidValue(source, SHAPE);
  return Object.entries(keys).map(([key, state]) => {
    const { owners, siblings, clock } = isFields(state) ? state : {};
    if (!Array.isArray(owners) || !Array.isArray(siblings) || typeof clock !== 'string')
      throw invalidValue(source, SHAPE);
    return { key, owners, siblings, clock, source };
  });
}

/**
 * The `convergence` guarantee for a store whose servers report their replica states. All owners of a key must end up
 * with the same set of siblings (concurrent values).
 */
export function replicaConvergence(observation: string, operations: KeyOperations | false): Guarantee {
  const entries = (source: Operation) =>
    statesIn(source).map(({ key, siblings, owners }) => ({ key, value: siblings, owners }));
  return convergence({ operations, replicas: { observation, entries }, normalize: unordered });
}
