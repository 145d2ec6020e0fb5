export type AnomalyKind =
  | 'lost-update'
  | 'duplicate-insert'
  | 'write-skew'
  | 'lost-write'
  | 'partial-write'
  | 'repeated-write'
  | 'double-success'
  | 'failed-but-applied'
  | 'unexpected-error'
  | 'wrong-reply'
  | 'not-atomic';

export const ANOMALIES: Readonly<Record<AnomalyKind, string>> = {
  'lost-update': 'A request or job read a row, and then overwrote the change that another one had made meanwhile.',
  'duplicate-insert': 'Two requests or jobs looked for the same row, and then both inserted it.',
  'write-skew': 'Each of two requests or jobs acted on data that the other one was about to change.',
  'lost-write': 'A write did not reach its store, but the client was told that its request had succeeded.',
  'partial-write': 'An interrupted request or job left some of its writes behind, and a retry did not repair that.',
  'repeated-write': 'The service repeated a write after a lost or slow call, so that it took effect twice.',
  'double-success': 'Both requests succeeded, but the data is that of a serial order in which one of them fails.',
  'failed-but-applied': 'A client was told that its request had failed, but the request took effect.',
  'unexpected-error': 'A request failed in a way in which it does not fail when the requests run one after the other.',
  'wrong-reply': 'A reply has data that no serial order gives together with these rows.',
  'not-atomic': 'The requests ended in a state that no serial order of them gives.',
};

export const FIXES: Readonly<Partial<Record<AnomalyKind, string>>> = {
  'lost-update':
    'Compute the new value in the store, write only the changed columns, make the old value a condition of the write, or lock the row when reading it (FOR UPDATE; WATCH).',
  'duplicate-insert': 'Add a unique index, and handle the conflict.',
  'write-skew': 'Make both lock or write a common row first, add a constraint, or use SERIALIZABLE with retries.',
  'lost-write': 'Report the error of the write to the client.',
  'partial-write': 'Make the writes in one transaction, and give calls to other services an idempotency key.',
  'repeated-write': 'Give the write an id, and let the receiver ignore an id that it has seen.',
  'double-success': 'Lock the row before checking it, or make the check a condition of the write.',
  'failed-but-applied': 'Make the check and the writes in one transaction, and roll it back on failure.',
  'unexpected-error': 'Prevent the conflict with a lock or an upsert, retry after it, or reply with 409.',
  'wrong-reply':
    'Read all parts of the reply from one snapshot (REPEATABLE READ; RETURNING), and keep no data of a request in shared variables.',
};
