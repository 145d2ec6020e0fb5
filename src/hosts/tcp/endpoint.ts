import type { Connection, ConnectionErrorCode, ConnectionHandler } from '../../definition/nodes/node-implementation.ts';
import type { Segment } from '../../simulation/operating-system.ts';
import type { Timer } from '../../simulation/timer.ts';

/** Timeouts before a retransmission, and numbers of attempts: the defaults of Linux. */
const SYN_RETRIES = { firstMicros: 1_000_000, attempts: 6 };
const DATA_RETRIES = { firstMicros: 200_000, attempts: 15 };
const MAX_RETRANSMIT_MICROS = 120_000_000;
/** Keep-alive probes as Node configures them. */
const PROBE_INTERVAL_MICROS = 1_000_000;
const MAX_PROBES = 10;
/** One in this many writes is split in two. Each split costs an event. */
const WRITES_PER_SPLIT = 8;

/** The services of a host's TCP stack to one of its endpoints. */
export interface EndpointOwner {
  send(to: string, segment: Segment): void;
  /** Whether a fault drops a reply that is sent to this host now, or breaks it off. */
  hitsReply(to: string, share: 'lossPerMillion' | 'breakPerMillion'): boolean;
  /** Returns a source of random integers below a bound, keyed by the current event. */
  random(): (bound: number) => number;
  /** Schedules work of the operating system, in true time. */
  after(micros: number, action: () => void): Timer;
  /** Calls the program, as soon as it can run. */
  notify(action: () => void): void;
  /** Asks for a call of `flush` at the end of the current event. */
  flushLater(endpoint: Endpoint): void;
  /** The answer to a keep-alive probe. */
  probe(endpoint: Endpoint): 'alive' | 'reset' | 'silent';
}

/** The identity of an endpoint. */
export interface EndpointAddress {
  readonly connection: string;
  readonly peer: string;
  readonly port: number;
  readonly isServer: boolean;
}

/** One end of a TCP connection: it numbers its segments, retransmits them, and puts those of its peer in order. */
export class Endpoint implements Connection {
  readonly address: EndpointAddress;
  /** Undefined once the program has closed this end, or has been notified of an error. */
  handler: ConnectionHandler | undefined = undefined;
  /** Number of segments received in order. */
  received = 0;
  /** Whether this end has forgotten the connection, and answers with `rst`. */
  isAborted = false;
  /** All that this end has sent, by the event that wrote it. */
  readonly writes: string[] = [];
  /** The number of `writes` before the last data from the peer. */
  answeredWrites = 0;
  readonly #owner: EndpointOwner;
  readonly #early = new Map<number, Segment>();
  #unacknowledged: Segment[] = [];
  #sent = 0;
  #hasPeerEnded = false;
  readonly #written: Buffer[] = [];
  #source: string | undefined = undefined;
  #direction: 'open' | 'ending' | 'ended' = 'open';
  #retransmission: Timer | undefined = undefined;
  #keepAlive: Timer | undefined = undefined;
  #keepAliveMicros = 0;

  constructor(owner: EndpointOwner, address: EndpointAddress) {
    this.#owner = owner;
    this.address = address;
  }

  get peer(): string {
    return this.address.peer;
  }

  /** Whether the program may still get data on it. */
  get isReceiving(): boolean {
    return this.handler !== undefined && !this.isAborted && !this.#hasPeerEnded;
  }

  get localPort(): number {
    return this.address.isServer ? this.address.port : this.#clientPort;
  }

  get remotePort(): number {
    return this.address.isServer ? this.#clientPort : this.address.port;
  }

  get #clientPort(): number {
    const { connection } = this.address;
    return Number(connection.slice(connection.lastIndexOf(':') + 1));
  }

  /** Sends this end's part of the handshake. */
  open(): void {
    this.#send(this.address.isServer ? 'syn-ack' : 'syn');
  }

  /** @param source the line of code that writes, for the trace */
  write(bytes: Uint8Array, source?: string): void {
    if (this.#direction !== 'open' || this.isAborted || bytes.length === 0) return;
    this.#written.push(Buffer.from(bytes));
    this.#source ??= source;
    this.#owner.flushLater(this);
  }

  end(): void {
    if (this.#direction !== 'open') return;
    this.#direction = 'ending';
    this.#owner.flushLater(this);
  }

  close(): void {
    this.handler = undefined;
    this.setKeepAlive(0);
    if (this.received === 0) this.abort();
    else this.end();
  }

  reset(): void {
    this.handler = undefined;
    this.flush();
    if (!this.isAborted) this.#sendReset();
    this.abort();
  }

  setKeepAlive(idleMicros: number): void {
    this.#keepAliveMicros = idleMicros;
    this.#keepAlive?.cancel();
    if (idleMicros > 0 && !this.isAborted) this.#probeAfter(idleMicros, 0);
  }

  /** Sends all writes since the last call together, so that a run doesn't depend on how a library splits them. */
  flush(): void {
    if (this.received === 0 || this.isAborted) return;
    if (this.#written.length > 0) {
      if (this.address.isServer && this.#owner.hitsReply(this.peer, 'lossPerMillion')) {
        this.#sendReset();
        return this.abort('ECONNRESET');
      }
      this.#sendData(Buffer.concat(this.#written.splice(0)).toString('latin1'));
      this.#source = undefined;
    }
    if (this.#direction !== 'ending') return;
    this.#direction = 'ended';
    this.#send('fin');
  }

  /** Forgets the connection without a message to the peer. The program is notified if a code is given. */
  abort(code?: ConnectionErrorCode): void {
    if (this.isAborted) return;
    this.isAborted = true;
    this.#retransmission?.cancel();
    this.#keepAlive?.cancel();
    if (code !== undefined) this.#fail(code);
  }

  receive(segment: Segment): void {
    if (segment.sequence < 0) return this.abort(this.received === 0 ? 'ECONNREFUSED' : 'ECONNRESET');
    if (this.isAborted) return this.#sendReset();
    if (segment.sequence >= this.received) this.#early.set(segment.sequence, segment);
    if (this.#keepAliveMicros > 0) this.setKeepAlive(this.#keepAliveMicros);
    for (let next; !this.isAborted && (next = this.#early.get(this.received)) !== undefined;) {
      this.#early.delete(this.received++);
      this.#accept(next);
    }
  }

  /** The peer has received this many segments in order. */
  acknowledge(count: number): void {
    if (this.isAborted || (this.#unacknowledged[0]?.sequence ?? Infinity) >= count) return;
    this.#unacknowledged = this.#unacknowledged.filter(({ sequence }) => sequence >= count);
    this.#retransmission?.cancel();
    if (this.#unacknowledged.length > 0) this.#retransmitLater(0);
  }

  #accept({ kind, data }: Segment): void {
    this.#hasPeerEnded ||= kind === 'fin';
    if (kind === 'syn-ack') {
      this.#notify((handler) => handler.onOpen?.());
      this.flush();
    } else if (kind === 'fin') this.#notify((handler) => handler.onEnd());
    else if (kind === 'rst') this.abort('ECONNRESET');
    else if (kind !== 'data') return;
    // A closed socket cannot take data, but one that a paused server has yet to accept can.
    else if (this.handler === undefined && this.#direction !== 'open') this.reset();
    else {
      this.answeredWrites = this.writes.length;
      this.#notify((handler) => handler.onData(Buffer.from(data, 'latin1')));
    }
  }

  /** Sends data whole, in two segments, or up to the byte at which a fault breaks the connection. */
  #sendData(data: string): void {
    const below = this.#owner.random();
    const source = this.#source === undefined ? {} : { source: this.#source };
    const cut = 1 + below(data.length - 1);
    const head = data.slice(0, cut);
    if (cut < data.length && this.address.isServer && this.#owner.hitsReply(this.peer, 'breakPerMillion')) {
      this.writes.push(head);
      this.#send('data', { data: head, lostBytes: data.length - cut, ...source });
      this.#direction = 'ended';
      // A proxy on the way may turn a reset into an ordinary end.
      this.#send(below(2) === 0 ? 'rst' : 'fin');
      return this.#fail('ECONNRESET');
    }
    this.writes.push(data);
    const isSplit = cut < data.length && below(WRITES_PER_SPLIT) === 0;
    if (isSplit) this.#send('data', { data: head, isContinued: true });
    this.#send('data', { data: isSplit ? data.slice(cut) : data, ...source });
  }

  #fail(code: ConnectionErrorCode): void {
    this.#notify((handler) => {
      this.handler = undefined;
      handler.onError(code);
    });
  }

  #notify(call: (handler: ConnectionHandler) => void): void {
    this.#owner.notify(() => this.handler && call(this.handler));
  }

  #send(kind: Segment['kind'], content?: Partial<Segment>): void {
    const segment = { ...this.#header(kind, this.#sent++), ...content };
    if (this.#unacknowledged.push(segment) === 1) this.#retransmitLater(0);
    this.#owner.send(this.peer, segment);
  }

  #sendReset(): void {
    this.#owner.send(this.peer, this.#header('rst', -1));
  }

  #header(kind: Segment['kind'], sequence: number): Segment {
    const { connection, port, isServer } = this.address;
    return { kind, connection, port, isFromServer: isServer, sequence, data: '' };
  }

  #retransmitLater(attempt: number): void {
    const { firstMicros, attempts } = this.#unacknowledged[0]?.sequence === 0 ? SYN_RETRIES : DATA_RETRIES;
    this.#retransmission = this.#owner.after(Math.min(firstMicros * 2 ** attempt, MAX_RETRANSMIT_MICROS), () => {
      if (attempt === attempts) return this.abort('ETIMEDOUT');
      for (const segment of this.#unacknowledged) this.#owner.send(this.peer, segment);
      this.#retransmitLater(attempt + 1);
    });
  }

  #probeAfter(micros: number, unanswered: number): void {
    this.#keepAlive = this.#owner.after(micros, () => {
      const answer = this.received === 0 ? 'alive' : this.#owner.probe(this);
      if (answer === 'alive') this.#probeAfter(this.#keepAliveMicros, 0);
      else if (answer === 'reset') this.abort('ECONNRESET');
      else if (unanswered === MAX_PROBES) this.abort('ETIMEDOUT');
      else this.#probeAfter(PROBE_INTERVAL_MICROS, unanswered + 1);
    });
  }
}
