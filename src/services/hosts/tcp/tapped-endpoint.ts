import type { CallConnection, Transport } from '../../definition/calls/call-connection.ts';
import type { ConnectionErrorCode } from '../../definition/nodes/node-implementation.ts';
import { Endpoint, type EndpointAddress, type EndpointOwner } from './endpoint.ts';

/** The call layer's interface to an endpoint. */
export type Tap = (transport: Transport) => CallConnection;

/**
 * A server endpoint whose traffic passes through the call layer, which parses and intercepts requests and replies. The
 * layer needs whole messages, so flow control is off in both directions.
 */
export class TappedEndpoint extends Endpoint {
  readonly #owner: EndpointOwner;
  readonly #calls: CallConnection;
  /** The pending inputs and outputs of the layer. */
  readonly #inputs: (() => void)[] = [];
  readonly #outputs: (() => void)[] = [];
  #isScheduled = false;

  constructor(owner: EndpointOwner, address: EndpointAddress, tap: Tap) {
    super(owner, address);
    this.#owner = owner;
    const output = (action: () => void): void => this.#later(this.#outputs, () => this.isAborted || action());
    this.#calls = tap({
      toServer: (bytes) => output(() => super.deliver(bytes)),
      toClient: (bytes) => output(() => this.enqueue(bytes)),
      endToServer: () => output(() => super.deliverEnd()),
      endToClient: () => output(() => super.end()),
      reset: () => output(() => this.resetPeer('ECONNRESET')),
    });
  }

  override write(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    const copy = Buffer.from(bytes);
    this.queuedBytes += copy.length;
    this.#later(this.#inputs, () => {
      this.#calls.fromServer(copy);
      super.release(copy.length);
    });
  }

  override end(): void {
    this.#later(this.#inputs, () => this.#calls.endFromServer());
  }

  override reset(): void {
    this.handler = undefined;
    this.#later(this.#inputs, () => this.resetPeer());
  }

  override abort(code?: ConnectionErrorCode): void {
    if (!this.isAborted) this.#later(this.#inputs, () => this.#calls.close());
    super.abort(code);
  }

  override consume(): void {
    // Nothing to do: incoming data counts as consumed as soon as the call layer receives it.
  }

  protected override release(): void {
    // Nothing to do: outgoing data leaves the send buffer as soon as the call layer receives it.
  }

  protected override deliver(bytes: Buffer, source?: string): void {
    super.consume(bytes.length);
    this.#later(this.#inputs, () => this.#calls.fromClient(bytes, source));
  }

  protected override deliverEnd(): void {
    this.#later(this.#inputs, () => this.#calls.endFromClient());
  }

  /** Queues work for a separate event, so that the interceptor and the program never call each other re-entrantly. */
  #later(queue: (() => void)[], action: () => void): void {
    queue.push(action);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#owner.after(0, () => {
      for (let next; (next = this.#outputs.shift() ?? this.#inputs.shift()) !== undefined;) next();
      this.#isScheduled = false;
      this.#owner.flushLater(this);
    });
  }
}
