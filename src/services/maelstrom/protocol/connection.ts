import type { Future } from '../../../simulation/future.ts';
import type { Host } from '../../../simulation/host.ts';
import type { Message } from '../../../simulation/request.ts';
import type { Task } from '../../../simulation/task.ts';
import { type Body, bodyOf, type Envelope, envelopeOf } from './envelope.ts';
import { failureOf, malformed, RequestFailure } from './replies.ts';
import type { Wire } from './wire.ts';

/** The body of a request, without its `msg_id`. */
export type RequestBody = Body & { readonly type: string };

/** A client's requests to one node, one at a time. */
export class Connection {
  readonly host: Host<Message>;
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
