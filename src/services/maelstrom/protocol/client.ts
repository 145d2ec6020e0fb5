import { FINAL_ATTEMPTS, isAnswer, RETRY_MICROS } from '../../../checkers/recovery/recovery.ts';
import { withoutBigints } from '../../../history/json/exact-json.ts';
import type { Vocabulary } from '../../../history/text/vocabulary.ts';
import type { Future } from '../../../simulation/future.ts';
import type { Host } from '../../../simulation/host.ts';
import type { Message, Request } from '../../../simulation/request.ts';
import type { Task } from '../../../simulation/task.ts';
import type { Client } from '../../../workloads/client-program.ts';
import type { Completion, PlannedOperation } from '../../../workloads/planned-operation.ts';
import { stamped } from '../../definition/clients/timestamps.ts';
import { type Body, bodyOf, type Envelope, envelopeOf } from './envelope.ts';
import { failureOf, malformed, MALFORMED_REPLY, RequestFailure } from './replies.ts';
import type { Wire } from './wire.ts';

/**
 * Performs an operation with the requests of a workload.
 *
 * @throws RequestFailure if the operation ends with the failure of a request
 */
export type Perform = (operation: PlannedOperation) => Task<Completion>;

/** The body of a request, without its `msg_id`. */
export type RequestBody = Body & { readonly type: string };

/** A client of a program. It repeats final operations until they are answered. */
export class MaelstromClient implements Client {
  readonly #connection: NodeConnection;
  readonly #operations: Vocabulary['operations'];
  readonly #perform: Perform;

  constructor(connection: NodeConnection, operations: Vocabulary['operations'], perform: Perform) {
    this.#connection = connection;
    this.#operations = operations;
    this.#perform = perform;
  }

  receive({ message }: Request): void {
    this.#connection.receive(message as Envelope);
  }

  *perform(operation: PlannedOperation): Task<Completion> {
    try {
      this.#connection.lastReply = {};
      const completion = yield* this.#perform(operation);
      return stamped({ ...completion, value: withoutBigints(completion.value) }, this.#connection.lastReply);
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

/** A client's requests to one node, one at a time. */
export class NodeConnection {
  readonly host: Host<Message>;
  /** The latest reply, even if it is an error: a read that finds no key still has a timestamp. */
  lastReply: Body = {};
  readonly #wire: Wire;
  readonly #node: string;
  readonly #timeoutMicros: number;
  /** Ids start at 1, since libraries treat 0 as a missing id. */
  #lastId = 0;
  #reply: Future<Body> | undefined;
  /** The latest message received during the current request whose `in_reply_to` matches no request from this client. */
  #unmatched: Body | undefined;

  constructor(host: Host<Message>, wire: Wire, node: string, timeoutMicros: number) {
    this.host = host;
    this.#wire = wire;
    this.#node = node;
    this.#timeoutMicros = timeoutMicros;
  }

  /**
   * Sends a request, and returns its reply of type `<type>_ok`.
   *
   * @throws RequestFailure for any other reply, and after the timeout
   */
  *call(request: RequestBody): Task<Body> {
    const { host } = this;
    const id = ++this.#lastId;
    const expected = `${request.type}_ok`;
    const future = (this.#reply = host.future<Body>());
    this.#wire.send(host, envelopeOf(host.name, this.#node, { ...request, msg_id: id }));
    const reply = yield* host.wait(future, this.#timeoutMicros, `${this.#node} to answer ${request.type}`);
    const unmatched = this.#unmatched;
    this.#reply = this.#unmatched = undefined;
    this.lastReply = reply ?? {};
    if (reply === undefined)
      throw unmatched?.['type'] === expected
        ? malformed(unmatched, `${id} in "in_reply_to"`)
        : new RequestFailure('timeout', false);
    if (reply['type'] === 'error') throw failureOf(reply);
    if (reply['type'] !== expected) throw malformed(reply, `the type "${expected}"`);
    return reply;
  }

  /** Accepts the first reply to the pending request, from any node. Late and repeated replies are ignored. */
  receive(envelope: Envelope): void {
    const future = this.#reply;
    if (future === undefined) return;
    const body = bodyOf(envelope);
    const id = body['in_reply_to'];
    if (id === this.#lastId) {
      this.#reply = undefined;
      future.resolve(body);
    } else if (typeof id !== 'number' || id < 1 || id > this.#lastId) this.#unmatched = body;
  }
}
