import { hrtime } from 'node:process';
import { inspect } from 'node:util';
import { History } from '../../../history/history.ts';
import type { Operation, Process } from '../../../history/operation.generated.ts';
import { within } from '../../support/within.ts';
import { outcomeOfError } from './client-errors.ts';

/**
 * The outcome of an operation. `info` means that the outcome is unknown.
 *
 * @experimental
 */
export type Recorded<T> =
  { readonly type: 'ok'; readonly value: T } | { readonly type: 'fail' | 'info'; readonly error: unknown };

/**
 * An operation to record.
 *
 * @experimental
 */
export interface RecordedCall<T> {
  /** The operation's name: `read`, `write`, `add`, `txn` … */
  readonly f: string;
  /** The argument in the format of the checker's workload, such as `['x', 1]` for a write to key x. */
  readonly value: unknown;
  /** Extra fields to add to the history entries, such as the node. */
  readonly fields?: Readonly<Record<string, unknown>>;
  /** Set this if the operation changes nothing. Every error is then recorded as `fail`. */
  readonly isRead?: boolean;
  /** How long to wait for `perform` before recording an error. Default: no timeout. */
  readonly timeoutMillis?: number;
  perform(): Promise<T>;
  /** Returns the value to record on success. Default: the response if `isRead` is set, otherwise `value`. */
  resultOf?(response: T): unknown;
}

/**
 * Records a real system's client operations as a Jepsen-style history. Call `client()` once per sequential connection,
 * `record()` for each operation, and `history()` at the end.
 *
 * @experimental
 */
export class Recorder {
  readonly #operations: Operation[] = [];
  readonly #startedAt: bigint = hrtime.bigint();
  #processes = 0;

  client(): RecordedClient {
    return new RecordedClient(this);
  }

  /** A new process number. */
  nextProcess(): number {
    return this.#processes++;
  }

  /** Records an entry that belongs to no client: the start or end of a fault, or an observation. */
  observe(process: string, f: string, value: unknown): void {
    this.add(process, 'info', f, value);
  }

  add(process: Process, type: Operation['type'], f: string, given: unknown, fields?: object): void {
    const value = copyOf(given);
    const time = Number(hrtime.bigint() - this.#startedAt);
    this.#operations.push({ index: this.#operations.length, time, process, type, f, value, ...fields });
  }

  get operations(): readonly Operation[] {
    return this.#operations;
  }

  history(): History {
    return new History(this.#operations);
  }
}

/**
 * A logical thread. After an unknown outcome it continues with a new process number, as histories require.
 *
 * @experimental
 */
export class RecordedClient {
  readonly #recorder: Recorder;
  #process: number;

  constructor(recorder: Recorder) {
    this.#recorder = recorder;
    this.#process = recorder.nextProcess();
  }

  /**
   * Performs an operation and records its invocation and completion. Errors are returned in the outcome, not thrown.
   */
  async record<T>(call: RecordedCall<T>): Promise<Recorded<T>> {
    const { f, value, fields, isRead, timeoutMillis, resultOf } = call;
    const process = this.#process;
    this.#recorder.add(process, 'invoke', f, value, fields);
    try {
      const response = await (timeoutMillis === undefined ? call.perform() : within(timeoutMillis, call.perform()));
      const result = resultOf !== undefined ? resultOf(response) : isRead === true ? (response ?? null) : value;
      this.#recorder.add(process, 'ok', f, result, fields);
      return { type: 'ok', value: response };
    } catch (error) {
      const type = isRead === true ? 'fail' : outcomeOfError(error);
      this.#recorder.add(process, type, f, value, { error: messageOf(error), ...fields });
      if (type === 'info') this.#process = this.#recorder.nextProcess();
      return { type, error };
    }
  }
}

/** A copy of arrays and plain objects, since a client may later mutate its arguments and results. */
function copyOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(copyOf);
  if (value === null || typeof value !== 'object' || Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, copyOf(inner)]));
}

/**
 * Creates a recorder, which builds a history from calls made with any client library.
 *
 * @experimental
 * @example
 * ```ts
 * import { assertHolds, checkLinearizability, http, recorder } from 'capcheck';
 *
 * const record = recorder();
 * const client = record.client();
 * await client.record({ f: 'write', value: 1, perform: () => http.put('http://localhost:8000/x', 1) });
 * await client.record({ f: 'read', value: null, isRead: true, perform: () => http.get('http://localhost:8000/x') });
 * assertHolds(checkLinearizability(record.history(), { spec: 'register' }));
 * ```
 */
export function recorder(): Recorder {
  return new Recorder();
}

const MAX_MESSAGE_LENGTH = 200;
const MAX_CAUSES = 4;

/** The messages of an error and its causes. */
function messageOf(error: unknown): string {
  const messages: string[] = [];
  for (let cause = error; cause !== undefined && messages.length < MAX_CAUSES; cause = (cause as Error | null)?.cause)
    messages.push(cause instanceof Error ? cause.message || cause.name : inspect(cause));
  return messages.join(': ').slice(0, MAX_MESSAGE_LENGTH);
}
