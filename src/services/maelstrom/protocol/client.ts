import { FINAL_ATTEMPTS, isAnswer, RETRY_MICROS } from '../../../checkers/recovery/recovery.ts';
import { isPlainObject } from '../../../history/canonical.ts';
import type { Vocabulary } from '../../../history/text/vocabulary.ts';
import type { Request } from '../../../simulation/request.ts';
import type { Task } from '../../../simulation/task.ts';
import type { Client } from '../../../workloads/client-program.ts';
import type { Completion, PlannedOperation } from '../../../workloads/planned-operation.ts';
import type { Connection } from './connection.ts';
import type { Envelope } from './envelope.ts';
import { MALFORMED_REPLY, RequestFailure } from './replies.ts';

/**
 * Performs an operation with the requests of a workload.
 *
 * @throws RequestFailure if the operation ends with the failure of a request
 */
export type Perform = (operation: PlannedOperation) => Task<Completion>;

/** A client of a program. It repeats final operations until they are answered. */
export class MaelstromClient implements Client {
  readonly #connection: Connection;
  readonly #operations: Vocabulary['operations'];
  readonly #perform: Perform;

  constructor(connection: Connection, operations: Vocabulary['operations'], perform: Perform) {
    this.#connection = connection;
    this.#operations = operations;
    this.#perform = perform;
  }

  receive({ message }: Request): void {
    this.#connection.receive(message as Envelope);
  }

  *perform(operation: PlannedOperation): Task<Completion> {
    try {
      const completion = yield* this.#perform(operation);
      return { ...completion, value: withoutBigints(completion.value) };
    } catch (error) {
      if (!(error instanceof RequestFailure)) throw error;
      const { access, rejections = [] } = this.#operations[operation.f]!;
      const hadNoEffect = error.isDefinite || (access === 'read' && error.code !== MALFORMED_REPLY);
      const text = rejections.includes(error.code) ? error.code : error.message;
      return { type: hadNoEffect ? 'fail' : 'info', value: operation.value, error: text };
    }
  }

  retryAfter({ f, phase }: PlannedOperation, { type }: Completion, attempt: number): number | undefined {
    if (phase !== 'final' || attempt >= FINAL_ATTEMPTS || isAnswer(type, this.#operations[f]!)) return undefined;
    // Add jitter. With equal pauses, transactions that conflicted once would conflict on every retry.
    return RETRY_MICROS + this.#connection.host.randomBelow(RETRY_MICROS);
  }
}

/** Simulated histories can't hold a `bigint`, and converting to a number would make distinct 64-bit ids equal. */
function withoutBigints(value: unknown): unknown {
  if (typeof value === 'bigint') return String(value);
  if (Array.isArray(value)) return value.map(withoutBigints);
  if (!isPlainObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, withoutBigints(item)]));
}
