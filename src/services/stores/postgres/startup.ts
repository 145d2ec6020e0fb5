import { ServiceError } from '../../definition/tests/service-error.ts';
import type { Peer, StoreSession } from '../../hosts/tcp/session.ts';
import { POSTGRES, type PostgresServer } from './engine.ts';
import {
  asksForEncryption,
  encode,
  fatalError,
  messageReader,
  parametersOf,
  REQUEST,
  type WireMessage,
} from './wire.ts';

/**
 * Handles the beginning of connections, so that a service's own URL works: TLS is declined, no password is asked for,
 * and any database name stands for the only database.
 */
export class Startup {
  readonly #server: PostgresServer;
  #database: string | undefined = undefined;

  constructor(server: PostgresServer) {
    this.#server = server;
  }

  accept(peer: Peer): StoreSession {
    const read = messageReader({ fromStartup: true });
    let session: StoreSession | undefined;
    return {
      receive: (bytes) => {
        const messages = read(bytes);
        for (const message of messages) if (message.type === '') session = this.#begin(peer, message);
        const requests = messages.filter(({ type }) => type !== '');
        if (requests.length > 0) session?.receive(encode(...requests));
      },
      close: () => session?.close(),
    };
  }

  #begin(peer: Peer, message: WireMessage): StoreSession | undefined {
    const { user, database = user, ...settings } = parametersOf(message);
    if (asksForEncryption(message)) peer.write(Buffer.from('N'));
    else if (message.body.length >= 12 && message.body.readInt32BE() === REQUEST.cancel) {
      this.#server.cancel(encode(message));
      peer.close();
    } else if (user === undefined) {
      peer.write(fatalError('28000', 'no PostgreSQL user name specified in startup packet'));
      peer.close();
    } else {
      // Ignore standbys: they send `replication` as the database name, but don't use a database.
      if (database !== POSTGRES && settings['replication'] !== 'true') this.#useDatabase(database);
      return this.#server.open(peer, { ...settings, user, database: POSTGRES });
    }
    return undefined;
  }

  /**
   * Throws if clients use two different database names. Both would map to the same database, so services would share
   * tables that are separate in production.
   */
  #useDatabase(name: string | undefined): void {
    this.#database ??= name;
    if (name === this.#database) return;
    const names = `"${this.#database}" and "${name}"`;
    throw new ServiceError(`a postgres() node has one database, but clients connect to ${names}: use a node for each`);
  }
}
