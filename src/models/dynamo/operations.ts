import { type Fields, found, phrase, type Vocabulary } from 'capcheck/unstable/checkers';
import { BACKLOG, REPLICA_STATE } from 'capcheck/unstable/parts';

export const VOCABULARY: Vocabulary = {
  units: { writtenMicros: 'timestamp' },
  operations: {
    get: { access: 'read' },
    put: { access: 'write' },
    delete: { access: 'write' },
    cart: {
      access: 'read',
      describe: ({ cart }: Fields) => phrase`read of ${cart}`,
      describeResult: ({ items }: Fields) => found(items),
      keyFields: ['cart'],
    },
    add: {
      access: 'write',
      describe: ({ cart, item }: Fields) => phrase`addition of ${item} to ${cart}`,
      keyFields: ['cart'],
    },
    remove: {
      access: 'write',
      describe: ({ cart, item }: Fields) => phrase`removal of ${item} from ${cart}`,
      keyFields: ['cart'],
    },
    join: { access: 'write' },
    leave: { access: 'write' },
  },
  observations: {
    'replica-state': REPLICA_STATE,
    replication: { describe: ({ members }: Fields) => phrase`has ${members} in its ring` },
    backlog: BACKLOG,
    'copy-dropped': {
      describe: ({ key, owners }: Fields) => phrase`drops its copy of ${key}, which belongs to ${owners}`,
    },
    join: { describe: (server) => phrase`orders ${server} to join the ring` },
    leave: { describe: (server) => phrase`orders ${server} to leave the ring` },
    'leave-refused': { describe: ({ members }: Fields) => phrase`refuses to leave the ring of ${members}` },
    'copies-taken': {},
  },
};
