import { drainedQueues, entry, type Guarantee, noPhantomValues, siblingsOf } from 'capcheck/unstable/checkers';
import { replicaAgreement, replicaConvergence } from 'capcheck/unstable/parts';
import { cartItemsOf } from './updates.ts';

const IGNORED = ['join', 'leave'];

/**
 * Replicas must converge. The value of a read is a register's whole set of siblings, or a cart's whole set of items.
 */
export const CONVERGENCE: Guarantee = replicaConvergence('replica-state', {
  reads: { get: entry.plain, cart: entry.fields('cart', 'items') },
  writes: { put: entry.plain, delete: entry.deletion, add: entry.fields('cart', 'item'), remove: entry.fields('cart') },
  ignore: IGNORED,
});

export const REPLICA_AGREEMENT: Guarantee = replicaAgreement('replica-state');

/**
 * Background queues must be empty at the end. The check is skipped if some servers never recover, because hints, key
 * handoffs and ring changes wait for those servers.
 */
export const DRAINED_QUEUES: Guarantee = drainedQueues({ observation: 'backlog', needsAllServers: true });

export const NO_PHANTOM_VALUES: Guarantee = noPhantomValues({
  reads: {
    get(operation) {
      const [key, siblings] = siblingsOf(operation);
      return siblings.map((value) => ({ key, value }));
    },
    cart(operation) {
      const { cart, items } = cartItemsOf(operation);
      return items.map((value) => ({ key: cart, value }));
    },
  },
  writes: { put: entry.plain, add: entry.fields('cart', 'item') },
  ignore: [...IGNORED, 'delete', 'remove'],
});
