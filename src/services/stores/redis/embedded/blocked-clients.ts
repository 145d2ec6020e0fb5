import type { RedisDatabase, RedisDataTypeName } from 'js-redis-server/core';
import { textAsBuffer } from './call.ts';
import { splitRead } from './streams.ts';

interface BlockingCommand {
  readonly type: RedisDataTypeName;
  /** Each key that the command waits for, with the arguments that read only this key. */
  readonly byKey: (args: readonly string[], db: RedisDatabase) => (readonly [string, readonly string[]])[];
}

const pop: BlockingCommand['byKey'] = (args) => args.slice(0, -1).map((key) => [key, [key, '0']]);

const multiPop: BlockingCommand['byKey'] = ([, count, ...rest]) =>
  rest.slice(0, Number(count)).map((key) => [key, ['0', '1', key, ...rest.slice(Number(count))]]);

function read(name: string): BlockingCommand['byKey'] {
  return (args, db) => {
    const { options, streams } = splitRead(name, args);
    return streams.map(([key, id]) => {
      // `$` is the last entry at the time when the client blocks.
      const { ms = 0, seq = 0 } = (id === '$' && db.getStream(textAsBuffer(key))?.lastId) || {};
      return [key, [...options, key, id === '$' ? `${ms}-${seq}` : id]];
    });
  };
}

const BLOCKING_COMMANDS: Readonly<Record<string, BlockingCommand>> = {
  blpop: { type: 'list', byKey: pop },
  brpop: { type: 'list', byKey: pop },
  blmove: { type: 'list', byKey: (args) => [[args[0]!, args]] },
  blmpop: { type: 'list', byKey: multiPop },
  bzpopmin: { type: 'zset', byKey: pop },
  bzpopmax: { type: 'zset', byKey: pop },
  bzmpop: { type: 'zset', byKey: multiPop },
  xread: { type: 'stream', byKey: read('xread') },
  xreadgroup: { type: 'stream', byKey: read('xreadgroup') },
};

/** A client's wait for one key, and the command that may serve it. */
export interface KeyWaiter<Client> {
  readonly client: Client;
  readonly name: string;
  readonly args: readonly Buffer[];
  /** The database and the key. */
  readonly id: string;
  /** Whether the key exists, with the type that the command reads. */
  readonly hasValue: () => boolean;
  readonly canExpire: () => boolean;
  readonly unsubscribe: () => void;
}

/**
 * The clients that are blocked on keys. As in Redis, keys are handled in the order they changed, and each key's clients
 * in the order they blocked.
 */
export class BlockedClients<Client> {
  readonly #waiters = new Map<Client, readonly KeyWaiter<Client>[]>();
  readonly #changed = new Set<string>();

  has(client: Client): boolean {
    return this.#waiters.has(client);
  }

  /** Whether a consumer waits for a stream with a time to live, whose expiry ends the wait with an error. */
  get awaitsExpiry(): boolean {
    return [...this.#waiters.values()].flat().some(({ name, canExpire }) => name === 'xreadgroup' && canExpire());
  }

  /** Returns false for a command that never blocks. */
  add(client: Client, db: RedisDatabase, name: string, rawArgs: readonly Buffer[]): boolean {
    const command = BLOCKING_COMMANDS[name];
    if (command === undefined) return false;
    const texts = rawArgs.map((bytes) => bytes.toString('latin1'));
    const waiters = command.byKey(texts, db).map(([text, args]): KeyWaiter<Client> => {
      const key = textAsBuffer(text);
      return {
        client,
        name,
        args: args.map(textAsBuffer),
        id: idOf(db, key),
        hasValue: () => db.getType(key) === command.type,
        canExpire: () => db.getExpiration(key).kind !== 'persistent',
        unsubscribe: db.subscribeKey(key, () => this.onChange(db, key)),
      };
    });
    this.#waiters.set(client, waiters);
    return true;
  }

  delete(client: Client): void {
    for (const { unsubscribe } of this.#waiters.get(client) ?? []) unsubscribe();
    this.#waiters.delete(client);
  }

  onChange(db: RedisDatabase, key: Buffer): void {
    this.#changed.add(idOf(db, key));
  }

  /** The waiters of changed keys, including keys that change during the iteration. */
  *woken(): Generator<KeyWaiter<Client>> {
    for (const id of this.#changed) {
      this.#changed.delete(id);
      for (const waiters of this.#waiters.values()) {
        const waiter = waiters.find((one) => one.id === id);
        if (waiter !== undefined) yield waiter;
      }
    }
  }
}

function idOf(db: RedisDatabase, key: Buffer): string {
  return `${db.id} ${key.toString('latin1')}`;
}
