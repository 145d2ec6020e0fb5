// A database of lists, stored as one value in the lin-kv service.
import { CODES, rpc, RpcError } from './node.mjs';

export async function load() {
  try {
    return (await rpc('lin-kv', { type: 'read', key: 'root' })).value;
  } catch (error) {
    if (error.code !== CODES.keyDoesNotExist) throw error;
    return {};
  }
}

/** Replaces the database, unless it has changed since it was loaded. */
export async function commit(from, to) {
  try {
    await rpc('lin-kv', { type: 'cas', key: 'root', from, to, create_if_not_exists: true });
  } catch (error) {
    throw error.code === CODES.preconditionFailed ? new RpcError(CODES.txnConflict, 'conflict') : error;
  }
}

/** Returns the transaction with the results of its reads, and the new database. */
export function apply(database, steps) {
  const next = { ...database };
  const txn = steps.map(([f, key, value]) => {
    if (f === 'r') return [f, key, next[key] ?? null];
    next[key] = [...(next[key] ?? []), value];
    return [f, key, value];
  });
  return { txn, next };
}
