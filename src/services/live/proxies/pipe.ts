import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { type SecureContext, TLSSocket } from 'node:tls';
import type { CallConnection, Transport } from '../../definition/calls/call-connection.ts';
import type { CallLayer } from '../../definition/calls/call-layer.ts';
import type { Front } from '../../definition/nodes/live-role.ts';
import { amountFor, type LiveDisturbance } from '../driver/network.ts';
import type { SocketEndpoint } from '../driver/sockets.ts';
import { connectDirectly } from './redirect.ts';
import type { WriteSources } from './write-sources.ts';

const CUT_POLL_MILLIS = 10;

/** A TCP port, a Unix socket, or a store's front in this process. */
export type PipeServer = SocketEndpoint | { readonly path: string } | Front;

interface PipeOptions {
  readonly to: string;
  /**
   * Returns the host that opened the connection. The lookup can be slow, so it is only done when a fault or call
   * tracking needs it.
   */
  readonly from: () => string;
  readonly server: PipeServer;
  /** Set if the client speaks TLS, and the server does not. */
  readonly secureContext: SecureContext | undefined;
  readonly calls: CallLayer | undefined;
  readonly sources: WriteSources;
  readonly disturbances: () => readonly LiveDisturbance[];
  readonly onFailure: (error: unknown) => void;
}

/** One end of a pipe. */
interface End {
  write(bytes: Buffer): void;
  end(): void;
  abort(): void;
}

type Direction = 'request' | 'reply';

/** A proxied connection. Bytes normally pass through synchronously. While the link is cut, they queue up as in TCP. */
export class Pipe {
  readonly #options: PipeOptions;
  readonly #client: End;
  readonly #server: End;
  readonly #calls: CallConnection | undefined;
  /** Bytes held back by a disturbance. Null marks the end of the stream. */
  readonly #queues: Record<Direction, (Buffer | null)[]> = { request: [], reply: [] };
  readonly #socket: Socket;
  #requestBytes = 0;
  #isClosed = false;

  constructor(socket: Socket, options: PipeOptions) {
    const { from, to, server, secureContext, calls } = options;
    this.#options = options;
    this.#socket = socket;
    const stream = secureContext ? new TLSSocket(socket, { isServer: true, secureContext }) : socket;
    this.#client = this.#attach(stream, 'request', socket);
    this.#server = 'accept' in server ? this.#enter(server) : this.#attach(connectDirectly(server), 'reply');
    const transport: Transport = {
      toServer: (bytes) => this.#send('request', bytes),
      toClient: (bytes) => this.#send('reply', bytes),
      endToServer: () => this.#send('request', null),
      endToClient: () => this.#send('reply', null),
      reset: () => this.reset(),
    };
    this.#calls = calls?.covers(from(), to) === true ? calls.open({ from: from(), to }, transport) : undefined;
  }

  touches(host: string): boolean {
    return this.#options.to === host || this.#options.from() === host;
  }

  reset(): void {
    this.#client.abort();
    this.#close();
  }

  #close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#server.abort();
    this.#calls?.close();
  }

  #attach(stream: Socket, direction: Direction, socket = stream): End {
    stream.on('data', (bytes: Buffer) => this.#receive(direction, bytes));
    stream.on('end', () => this.#receive(direction, null)).on('error', () => this.reset());
    return { write: (bytes) => void stream.write(bytes), end: () => void stream.end(), abort: () => abort(socket) };
  }

  #enter(front: Front): End {
    let hasEnded = false;
    const pass = (bytes: Buffer | null): void => {
      if (hasEnded) return;
      hasEnded = bytes === null;
      this.#receive('reply', bytes);
    };
    const session = front.accept({ write: (bytes) => pass(Buffer.from(bytes)), close: () => pass(null) });
    const end = (): void => {
      session.close();
      pass(null);
    };
    return { write: (bytes) => session.receive(bytes), end, abort: end };
  }

  #receive(direction: Direction, bytes: Buffer | null): void {
    if (this.#isClosed) return;
    const isRequest = direction === 'request';
    try {
      if (this.#calls === undefined) this.#send(direction, bytes);
      else if (bytes === null) this.#calls[isRequest ? 'endFromClient' : 'endFromServer']();
      else if (isRequest) {
        const writes = this.#options.sources.split(this.#socket, this.#requestBytes, bytes);
        this.#requestBytes += bytes.length;
        this.#calls.fromClientWrites(writes);
      } else this.#calls.fromServer(bytes);
    } catch (error) {
      this.#options.onFailure(error);
    }
  }

  #send(direction: Direction, bytes: Buffer | null): void {
    const queue = this.#queues[direction];
    if (queue.length === 0 && this.#options.disturbances().length === 0) this.#deliver(direction, bytes);
    else if (queue.push(bytes) === 1) this.#drain(direction).catch(this.#options.onFailure);
  }

  #deliver(direction: Direction, bytes: Buffer | null): void {
    if (this.#isClosed) return;
    const receiver = direction === 'request' ? this.#server : this.#client;
    if (bytes === null) receiver.end();
    else receiver.write(bytes);
  }

  async #drain(direction: Direction): Promise<void> {
    const { from, to, disturbances } = this.#options;
    const queue = this.#queues[direction];
    const isReply = direction === 'reply';
    const isCut = ({ cuts = [] }: LiveDisturbance): boolean =>
      cuts.some(([a, b]) => (isReply ? a === to && b === from() : b === to && a === from()));
    while (queue.length > 0 && !this.#isClosed) {
      const active = disturbances();
      const batch = [...queue];
      const hits = (field: 'lostRepliesPerMillion' | 'brokenRepliesPerMillion'): boolean =>
        isReply && Math.random() * 1e6 < amountFor(to, active, field);
      const ends = active.some(({ delayMicros }) => delayMicros !== undefined) ? [to, from()] : [];
      const micros = Math.max(0, ...ends.map((host) => amountFor(host, active, 'delayMicros')));
      if (micros > 0) await sleep(micros / 1000);
      while (disturbances().some(isCut)) await sleep(CUT_POLL_MILLIS);
      for (const bytes of batch) {
        if (bytes !== null && hits('lostRepliesPerMillion')) return this.reset();
        if (bytes !== null && bytes.length > 1 && hits('brokenRepliesPerMillion')) return this.#breakOff(bytes);
        this.#deliver(direction, bytes);
      }
      queue.splice(0, batch.length);
    }
  }

  #breakOff(reply: Buffer): void {
    this.#deliver('reply', reply.subarray(0, 1 + Math.floor(Math.random() * (reply.length - 1))));
    // Close the client's side gracefully, since a reset could make it discard the partial reply.
    this.#deliver('reply', null);
    this.#close();
  }
}

/** Resets a connection, or just destroys the socket if it is not in a state that allows a reset. */
export function abort(socket: Socket): void {
  const isUnix = socket.remotePort === undefined;
  if (socket.destroyed || socket.connecting || socket.writableEnded || isUnix) socket.destroy();
  else socket.resetAndDestroy();
}
