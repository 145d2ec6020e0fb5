import { withoutBigints } from '../../../history/json/exact-json.ts';
import type { Completion } from '../../../workloads/planned-operation.ts';

/** The fields of a history entry, each with its spelling in the style of Maelstrom's messages. */
const FIELDS = {
  commitTimestamp: 'commit_timestamp',
  readTimestamp: 'read_timestamp',
  startTimestamp: 'start_timestamp',
} as const;

/** A store's timestamps of one operation, in any of the forms in docs/reference/external-consistency.md. */
export interface Timestamps {
  /** When an operation that writes committed. */
  readonly commitTimestamp?: unknown;
  /** The snapshot that a read-only operation saw. */
  readonly readTimestamp?: unknown;
  /** The snapshot that a transaction saw under snapshot isolation. */
  readonly startTimestamp?: unknown;
}

/** The result of {@link withTimestamps}. It is plain data, since a client has its own copy of this package. */
export interface Timestamped<Result> {
  readonly format: 'capcheck-timestamped/1';
  readonly result: Result;
  readonly timestamps: Timestamps;
}

/**
 * Adds the store's timestamps to the result of a client function, for `externalConsistency`.
 *
 * @param timestamps may be a whole reply, since only the timestamps are taken from it, in camel or snake case
 *
 * @example
 * ```ts
 * import { defineTest, externalConsistency, http, node, withTimestamps, workloads } from 'capcheck';
 *
 * type Reply = { steps: ['r', number, number[]][]; commitTimestamp?: number; readTimestamp?: number };
 *
 * export default defineTest({
 *   nodes: { db: node('./server.js', { count: 3 }) },
 *   workload: workloads.listAppend(),
 *   guarantees: [externalConsistency()],
 *   client: ({ pick }) => ({
 *     async txn(steps) {
 *       const reply = await http.post<Reply>(`http://${pick('db')}:3000/txn`, steps);
 *       return withTimestamps(reply.steps, reply);
 *     },
 *   }),
 * });
 * ```
 */
export function withTimestamps<Result>(result: Result, timestamps: Timestamps | object): Timestamped<Result> {
  return { format: 'capcheck-timestamped/1', result, timestamps: timestampsIn(timestamps) };
}

/** Undoes `withTimestamps`. Any other value is a result without timestamps. */
export function splitTimestamps(returned: unknown): Pick<Timestamped<unknown>, 'result' | 'timestamps'> {
  const isTimestamped = Reflect.get(Object(returned), 'format') === 'capcheck-timestamped/1';
  return isTimestamped ? (returned as Timestamped<unknown>) : { result: returned, timestamps: {} };
}

/** Adds the timestamps in a reply to a completion, unless that has its own. */
export function stamped(completion: Completion, reply: object): Completion {
  const timestamps = timestampsIn(reply);
  if (Object.keys(timestamps).length === 0) return completion;
  return { ...completion, extra: { ...(withoutBigints(timestamps) as object), ...completion.extra } };
}

function timestampsIn(reply: object): Timestamps {
  const timestamps: Record<string, unknown> = {};
  for (const [field, snakeCase] of Object.entries(FIELDS)) {
    const timestamp: unknown = Reflect.get(Object(reply), field) ?? Reflect.get(Object(reply), snakeCase) ?? null;
    if (timestamp !== null) timestamps[field] = timestamp;
  }
  return timestamps;
}
