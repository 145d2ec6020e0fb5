import { type Fields, phrase, type Vocabulary } from 'capcheck/unstable/checkers';
import { LEASE, LEASE_UNITS } from 'capcheck/unstable/parts';

export const VOCABULARY: Vocabulary = {
  units: {
    ...LEASE_UNITS,
    timestamp: 'timestamp',
    priority: 'timestamp',
    at: 'timestamp',
    floor: 'timestamp',
    closed: 'timestamp',
    moved: 'timestamp',
    latest: 'timestamp',

    nextFloor: 'timestamp',
  },
  operations: {
    read: { access: 'read' },
    write: { access: 'write' },
    txn: { access: 'write', readSteps: ['r'] },
    snapshot: {
      access: 'read',
      requires: 'dependency',
      // A replica can answer alone, but only a majority keeps it up to date.
      needs: [{ atLeast: 'majority' }, 'time-master'],
      describe: () => 'snapshot read',
    },
    transfer: { access: 'write', rejections: ['insufficient funds'], keyFields: ['from', 'to'] },
    balances: {
      access: 'read',
      describe: () => 'read of all balances',
      describeResult: (balances: Record<string, number>) =>
        `a total of ${Object.values(balances).reduce((sum, one) => sum + one, 0)}`,
    },
    split: { access: 'write', requires: 'dependency', describe: ({ at }: Fields) => phrase`split at key ${at}` },
    merge: { access: 'write', requires: 'dependency', describe: ({ at }: Fields) => phrase`merge at key ${at}` },
    move: {
      access: 'write',
      requires: 'dependency',
      describe: ({ at, from }: Fields) => phrase`move of the replica of key ${at} away from ${from}`,
    },
  },
  observations: {
    lease: LEASE,
    voters: { describe: ({ group, voters }: Fields) => phrase`has the voters ${voters} for ${group}` },
    'commit-step': {
      describe: ({ group, id, step }: Fields) => phrase`applies the ${step} step of transaction ${id} in ${group}`,
    },
  },
};

export const ACCOUNTS: readonly string[] = ['a-account', 'd-account', 'x-account', 'y-account'];
