import { randomBytes } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import { abbreviate, MAX_LINE_LENGTH } from '../../definition/calls/abbreviate.ts';
import type { ServerAddress } from '../../definition/nodes/live-role.ts';

const LOGIN_MILLIS = 30_000;

/** A database that one run has to itself, on a server that others use too. */
export interface Gateway {
  /** The name of the database, for error messages. */
  readonly database: string;
  /** Whether the server would let the URL's user change things outside the database. */
  readonly isPrivileged: boolean;
  /** Relays one connection to the database, whatever its user, password and database name are. */
  serve(client: MessageStream): Promise<void>;
  /** Removes the database. */
  close(): Promise<void>;
}

/** A request that would reach beyond the test's database. It is not sent, and ends the run. */
export class RefusedRequest extends Error {
  override readonly name = 'RefusedRequest';

  constructor(request: string, reason: string = 'could change the server outside the test database') {
    super(
      `"${abbreviate(request, MAX_LINE_LENGTH)}" was not sent, since it ${reason}. Remove either this request or the "url" option; see docs/how-to/running-database.md.`,
    );
  }
}

export class ConnectionClosed extends Error {
  override readonly name = 'ConnectionClosed';
}

export function newDatabaseName(): string {
  return `capcheck_${randomBytes(6).toString('hex')}`;
}

/**
 * Returns a function that throws if clients use more than one database name. All names map to the same test database,
 * so services would end up sharing data.
 */
export function oneDatabase(): (name: string) => void {
  let first: string | undefined;
  return (name) => {
    if ((first ??= name) !== name)
      throw new Error(
        `a store with a "url" has one database, but clients use "${first}" and "${name}": use a node for each.`,
      );
  };
}

/** A connection that is read message by message. */
export class MessageStream {
  readonly socket: Socket;
  #input: Buffer = Buffer.alloc(0);
  #failure: Error | undefined;
  #wake: (() => void) | undefined;

  constructor(socket: Socket) {
    this.socket = socket;
    const fail = (message: string): void => {
      this.#failure ??= new ConnectionClosed(message);
      this.#wake?.();
    };
    socket.on('error', ({ code, message }: NodeJS.ErrnoException) => fail(code ?? message));
    socket.on('close', () => fail('the connection was closed'));
    socket.on('data', (bytes: Buffer) => {
      this.#input = Buffer.concat([this.#input, bytes]);
      this.#wake?.();
    });
  }

  /** Connects and logs in. */
  static async open(
    { host, port }: ServerAddress,
    logIn: (server: MessageStream) => Promise<unknown>,
  ): Promise<MessageStream> {
    const link = new MessageStream(connect({ host, port, noDelay: true }));
    const timer = setTimeout(() => link.socket.destroy(new Error('the login timed out')), LOGIN_MILLIS);
    try {
      await logIn(link);
      return link;
    } catch (error) {
      link.socket.destroy();
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  /** @param parse returns the first message, or undefined if it is incomplete @throws ConnectionClosed */
  async read<T extends { readonly length: number }>(
    parse: (input: Buffer) => T | undefined,
  ): Promise<T & { readonly raw: Buffer }> {
    for (;;) {
      const message = this.#input.length === 0 ? undefined : parse(this.#input);
      if (message !== undefined) {
        const raw = this.#input.subarray(0, message.length);
        this.#input = this.#input.subarray(message.length);
        return Object.assign(message, { raw });
      }
      if (this.#failure !== undefined) throw this.#failure;
      await new Promise<void>((resolve) => (this.#wake = resolve));
    }
  }

  /** Messages that are written in the same tick are sent together. */
  write(bytes: Buffer): void {
    this.socket.cork();
    this.socket.write(bytes);
    process.nextTick(() => this.socket.uncork());
  }

  /** Forwards this server's output to a client, and the client's requests to the server, until either side closes. */
  async relay(client: MessageStream, nextRequest: () => Promise<Buffer>): Promise<never> {
    client.write(this.#input);
    this.socket.removeAllListeners('data').on('data', (bytes: Buffer) => client.socket.write(bytes));
    this.socket.on('close', () => client.socket.end());
    try {
      for (;;) this.write(await nextRequest());
    } finally {
      this.socket.end();
    }
  }
}
