import {
  checkConvergence,
  cite,
  convergence,
  type Copy,
  fieldsOf,
  finalObservations,
  type Guarantee,
  type History,
  invalidValue,
  isFields,
  type KeyOperations,
  type Operation,
  readCore,
  sameValue,
  type Sentence,
  sentence,
  sourceOf,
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
function statesIn(source: Operation): readonly ReplicaState[] {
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

/** Guarantees that servers end up agreeing on each key's owners and version. Values are checked by `convergence`. */
export function replicaAgreement(observation: string): Guarantee {
  return {
    name: 'replica-agreement',
    property: { name: 'convergence', of: 'replicas' },
    promise: 'After recovery, all servers agree on who owns each key, and all owners have the same version of it.',
    evidence: 'white-box',
    anomalies: {
      'ownership-dispute': 'Two servers disagree about who owns a key.',
      'missing-replica': 'An owner of a key does not have it.',
      'version-dispute': 'Replicas of a key have different versions.',
    },
    check(history) {
      const core = readCore(history);
      const entries = (source: Operation) =>
        statesIn(source).map(({ key, owners, clock }) => ({
          key,
          value: [owners.filter((owner) => core?.has(owner) !== false).sort(), clock],
          // A copy on a server that does not own the key must agree, too.
          owners: [...owners, String(source.process)],
        }));
      return checkConvergence(history, { operations: false, replicas: { observation, entries }, kind, describe });
    },
  };
}

function placementOf({ value }: Copy): readonly [owners: readonly string[], clock: string] {
  return value as [string[], string];
}

function kind(first: Copy, other: Copy): string {
  if (other.value === undefined) return 'missing-replica';
  return sameValue(placementOf(first)[0], placementOf(other)[0]) ? 'version-dispute' : 'ownership-dispute';
}

function describe(first: Copy, other: Copy): Sentence {
  const key = cite.key(first.key);
  const a = sourceOf(first);
  const b = sourceOf(other);
  const ownersIn = (copy: Copy): Sentence => cite.list(placementOf(copy)[0].map(cite.node));
  if (other.value === undefined)
    return sentence`${a} assigns key ${key} to ${ownersIn(first)}, but ${b} does not have it.`;
  if (kind(first, other) === 'ownership-dispute')
    return sentence`${a} assigns key ${key} to ${ownersIn(first)}, but ${b} assigns it to ${ownersIn(other)}.`;
  return sentence`${a} has key ${key} at version ${placementOf(first)[1]}, but ${b} has version ${placementOf(other)[1]}.`;
}
