import type { Guarantee } from '../guarantee.ts';
import type { History } from '../../history/history.ts';
import { showValue } from '../describe.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import { agreeOnOwners, ownersWithout, readReplicaStates, type ReplicaState } from './replica-states.ts';

export const REPLICA_AGREEMENT: Guarantee = {
  name: 'replica-agreement',
  promise: 'After the recovery all servers agree on who owns each key, and all owners hold the same version of it.',
  anomalies: {
    'ownership-dispute': 'Two servers disagree about who owns a key.',
    'missing-replica': 'An owner of a key does not hold it.',
    'version-dispute': 'Owners of a key hold it under different versions.',
  },
  check: checkReplicaAgreement,
};

/**
 * Checks that servers agree on the placement of keys after a quiet period: all servers that report a key name the same
 * owners, and every owner has the key in the same version. `convergence` compares the values. O(keys × servers).
 */
export function checkReplicaAgreement(history: History): Verdict {
  const anomalies: Anomaly[] = [];
  let keys = 0;
  let replicas = 0;
  for (const [key, states] of readReplicaStates(history)) {
    keys++;
    replicas += states.length;
    const anomaly =
      findOwnershipDispute(key, states) ?? findMissingReplica(key, states) ?? findOtherVersion(key, states);
    if (anomaly !== undefined) anomalies.push(anomaly);
  }
  const servers = history.observations('replica-state').length;
  const exercised = { servers, keys, replicas };
  return verdictOf(anomalies, exercised, keys === 0 ? 'no server stated that it holds a key' : undefined);
}

function findOwnershipDispute(key: string, states: readonly ReplicaState[]): Anomaly | undefined {
  const [first] = states;
  const other = states.find((state) => first !== undefined && !agreeOnOwners([first, state]));
  if (first === undefined || other === undefined) return undefined;
  return {
    kind: 'ownership-dispute',
    message: `${first.server} says that key ${showValue(key)} belongs to ${first.owners.join(', ')}; ${other.server} says to ${other.owners.join(', ')}.`,
    operations: [first.index, other.index],
  };
}

function findMissingReplica(key: string, states: readonly ReplicaState[]): Anomaly | undefined {
  const missing = ownersWithout(states);
  if (missing.length === 0) return undefined;
  return {
    kind: 'missing-replica',
    message: `key ${showValue(key)} belongs to ${states[0]?.owners.join(', ')}, but ${missing.join(' and ')} ${missing.length === 1 ? 'does' : 'do'} not hold it.`,
    operations: states.map(({ index }) => index),
  };
}

function findOtherVersion(key: string, states: readonly ReplicaState[]): Anomaly | undefined {
  const [first] = states;
  const other = states.find(({ clock }) => clock !== first?.clock);
  if (first === undefined || other === undefined) return undefined;
  return {
    kind: 'version-dispute',
    message: `${first.server} holds key ${showValue(key)} at version ${first.clock}, ${other.server} at version ${other.clock}.`,
    operations: [first.index, other.index],
  };
}
