import type { Host, Responder } from 'capcheck/unstable/simulation';

/** Identifies a request within a connection. As with TCP, this lets the server drop duplicate and late requests. */
export interface Connection {
  /** The server's restart count when the client connected, or -1 before the first connection. */
  readonly incarnation: number;
  readonly number: number;
}

/** The server restarted since the client connected. The request was not served. */
export interface Reconnect {
  readonly status: 'reconnect';
  readonly incarnation: number;
}

/** The client side of a connection. Assigns a sequence number to each request. */
export class Connector {
  readonly #incarnations = new Map<string, number>();
  #number = 0;

  next(server: string): Connection {
    return { incarnation: this.#incarnations.get(server) ?? -1, number: ++this.#number };
  }

  /**
   * Reconnects after a server restart. Returns whether the request may have had an effect, because an earlier copy may
   * have reached the previous incarnation. This is impossible if the client was never connected.
   */
  reconnect(server: string, { incarnation }: Reconnect): boolean {
    const isLater = this.#incarnations.has(server);
    this.#incarnations.set(server, incarnation);
    return isLater;
  }
}

/**
 * The server side of the clients' connections. Drops duplicate requests, and requests that arrive after a newer one.
 */
export class Connections {
  readonly #host: Host;
  readonly #mark: string;
  readonly #last = new Map<string, number>();

  /** @param system prefix of the coverage mark for rejected requests */
  constructor(host: Host, system: string) {
    this.#host = host;
    this.#mark = `${system}: a duplicate or late request arrived`;
  }

  /** Returns whether to serve the request. A client that connected before the last restart is asked to reconnect. */
  admit(request: Responder<Reconnect>, { incarnation, number }: Connection): boolean {
    if (incarnation !== this.#host.restarts) {
      request.reply({ status: 'reconnect', incarnation: this.#host.restarts });
      return false;
    }
    const isRepeated = number <= (this.#last.get(request.from) ?? 0);
    this.#host.sometimes(this.#mark, isRepeated);
    if (isRepeated) return false;
    this.#last.set(request.from, number);
    return true;
  }
}
