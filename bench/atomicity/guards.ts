/** A guard of a service in `services`. */
interface Guard {
  readonly name: string;
  readonly variant: string;
  /** Those around the guard. Pairs are tested independently, so the others would only cost time. */
  readonly operations: string;
  readonly description: string;
}

const guard = (name: string, variant: string, operations: string, description: string): Guard => ({
  name,
  variant,
  operations,
  description,
});

/** This list was fixed before any of its entries had run. */
export const GUARDS: readonly Guard[] = [
  guard('wallet-lock', 'postgres-polling', 'withdraw,transfer', 'FOR UPDATE on a balance that a worker changes too'),
  guard('room-lock', 'postgres-plain', 'book', 'advisory lock around a search for overlaps'),
  guard('serializable', 'postgres-plain', 'leave', 'SERIALIZABLE against write skew'),
  guard('order-transaction', 'postgres-plain', 'order', 'transaction around an idempotency key and its items'),
  guard('invoice-lock', 'postgres-plain', 'invoice', 'advisory lock around a single statement'),
  guard('refund-lock', 'postgres-plain', 'refund', 'FOR UPDATE before an insert that no operation reads'),
  guard('worker-lock', 'postgres-polling', 'pay,cancel', 'FOR UPDATE in a polling worker'),
  guard('review-index', 'mariadb-plain', 'review', 'unique index behind a check'),
  guard('version-check', 'mariadb-plain', 'describe', 'optimistic version of a JSON document'),
  guard('transfer-transaction', 'mariadb-plain', 'withdraw,transfer', 'transaction around two updates'),
  guard('category-lock', 'mariadb-plain', 'move,archive', 'shared lock on a parent row'),
  guard('watch', 'redis-waiting', 'spend,reward', 'WATCH before a read'),
  guard('multi', 'redis-plain', 'follow,unfollow', 'MULTI around both sides of a relation'),
  guard('script', 'redis-plain', 'sell', 'Lua script that checks and decrements'),
  guard('cart-lock', 'redis-plain', 'addToCart', 'SET NX lock around a key that expires'),
];
