export const ANOMALIES = {
  'lost-update': 'A request or job read a row and later overwrote a concurrent change to that row.',
  'duplicate-insert': 'Two requests or jobs looked for the same row, and then both inserted it.',
  'write-skew': 'Two requests or jobs each acted on data that the other was about to change.',
  'lost-write': 'A request reported success, but one of its writes never reached the store.',
  'partial-write':
    'An interrupted request or job applied only some of its writes, and a retry did not repair the data.',
  'repeated-write': 'The service repeated a write after a lost or slow call, so the write took effect twice.',
  'lost-job': 'A job left its queue during a lost or slow call, and its writes were never made.',
  'double-success': 'Both requests succeeded, but the data matches a serial order in which one of them fails.',
  'failed-but-applied': 'A request reported a failure, but still took effect.',
  'unexpected-error': 'A request failed with an error that does not occur when the requests run one at a time.',
  'wrong-reply': 'No serial order produces both this reply and the stored rows.',
  'repeated-effect': 'A failed request or job was retried, and an effect outside the stores happened twice.',
  'failed-job': 'A job failed although nothing ran at the same time, and no fault was injected.',
  'broken-invariant': "One of the test's invariants did not hold at the end of a trial.",
  'not-atomic': 'The requests ended in a state that no serial order produces.',
} as const;

export type AnomalyKind = keyof typeof ANOMALIES;

export const FIXES: Readonly<Partial<Record<AnomalyKind, string>>> = {
  'lost-update':
    'Compute the new value in the store, write only the changed columns, make the old value a condition of the write, or lock the row when reading it (FOR UPDATE; WATCH).',
  'duplicate-insert': 'Add a unique index, and handle the conflict.',
  'write-skew':
    'Make both transactions lock or write the same row first, add a constraint, or use SERIALIZABLE with retries.',
  'lost-write': 'Return an error to the client when the write fails.',
  'partial-write': 'Put the writes in one transaction, and send an idempotency key with calls to other services.',
  'repeated-write': 'Give the write an id, and make the receiver ignore ids that it has already seen.',
  'lost-job':
    'Keep a job in the store until its writes are committed, and retry the jobs that nobody finishes (BLMOVE).',
  'repeated-effect':
    'Give all attempts the same idempotency key, and pass it on to the service that performs the effect.',
  'double-success': 'Lock the row before checking it, or make the check a condition of the write.',
  'failed-but-applied': 'Put the check and the writes in one transaction, and roll it back on failure.',
  'unexpected-error': 'Prevent the conflict with a lock or an upsert, retry on conflict, or reply with 409.',
  'wrong-reply':
    'Read all parts of the reply from one snapshot (REPEATABLE READ; RETURNING), and do not keep per-request data in shared variables.',
};
