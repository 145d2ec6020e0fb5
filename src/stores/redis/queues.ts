// The keys in which BullMQ and Celery keep their own records. Those differ between correct runs, and are no data of a service.
import type { Row, RowChange } from '../../checkers/atomicity/trial.ts';
import type { Call } from '../../history/call.ts';

const CELERY_ACKS = /^unacked(_index)?$/;
const CELERY_RESULT = /^celery-task-meta-/;
/** Workers write these once, or by their own timers. */
const CELERY_SETUP = /^(_kombu\.|unacked_mutex$)|\.celery\.pidbox/;
/** A queue of BullMQ has keys `PREFIX:NAME:…`, among them this hash. */
const BULLMQ_META = ':meta';
const BULLMQ_META_FIELD = 'opts.maxLenEvents';

/** See `Call.queue`. Adding a job is an ordinary write. */
export function queueRoleOf(command: string, keys: readonly string[]): Call['queue'] {
  const has = (name: string): boolean => keys.some((key) => key.endsWith(`:${name}`));
  if (command.startsWith('eval') && has('stalled'))
    return has('active') && !has('stalled-check') ? 'dequeue' : 'bookkeeping';
  if (keys.length === 0) return undefined;
  if (keys.every((key) => CELERY_RESULT.test(key) || CELERY_ACKS.test(key))) return 'bookkeeping';
  return keys.some((key) => CELERY_SETUP.test(key)) ? 'bookkeeping' : undefined;
}

/** Whether a key must be left as it is, since its owner would not write it again. */
export function isQueueSetup(key: string, content: readonly unknown[]): boolean {
  return CELERY_SETUP.test(key) || isBullmqMeta(key, content);
}

/** The prefixes of the keys of all BullMQ queues. */
export function bullmqQueuesIn(
  entries: ReadonlyMap<string, { readonly content: readonly unknown[] }>,
): readonly string[] {
  return [...entries].flatMap(([key, { content }]) =>
    isBullmqMeta(key, content) ? [key.slice(0, -BULLMQ_META.length)] : [],
  );
}

function isBullmqMeta(key: string, content: readonly unknown[]): boolean {
  return key.endsWith(BULLMQ_META) && content.includes(BULLMQ_META_FIELD);
}

/**
 * Reduces the changes of a queue's key to the jobs that have failed or have yet to run, as rows of the table `jobs:QUEUE`.
 * The changes of any other key stay as they are.
 */
export function withoutBookkeeping(
  key: string,
  changes: readonly RowChange[],
  queues: readonly string[],
): readonly RowChange[] {
  if (CELERY_ACKS.test(key) || CELERY_SETUP.test(key)) return [];
  const queue = queues.find((prefix) => key.startsWith(`${prefix}:`));
  if (queue === undefined && !CELERY_RESULT.test(key)) return changes;
  const table = `jobs:${queue?.split(':').at(-1) ?? 'celery'}`;
  const jobOf = queue === undefined ? celeryJobOf : bullmqJobOf;
  return changes.flatMap((change) => {
    const before = change.before && jobOf(change.before);
    const after = change.after && jobOf(change.after);
    if (before === null && after === null) return [];
    return [{ table, key: [], before, after, ...(after?.['state'] === 'retrying' && { isRetried: true as const }) }];
  });
}

function bullmqJobOf({ name, data, failedReason, finishedOn, returnvalue }: Row): Row | null {
  if (data === undefined || returnvalue !== undefined) return null;
  if (failedReason === undefined) return { name, data, state: 'waiting' };
  return { name, data, state: finishedOn === undefined ? 'retrying' : 'failed', error: failedReason };
}

function celeryJobOf({ value }: Row): Row | null {
  // Other serializers than JSON have these words too.
  const status = /status\W+(FAILURE|RETRY)/.exec(String(value))?.[1];
  if (status === undefined) return null;
  return {
    state: status === 'RETRY' ? 'retrying' : 'failed',
    error: /exc_type\W+(\w+)/.exec(String(value))?.[1] ?? null,
  };
}
