import type { RedisDataValue, RedisServerState } from 'js-redis-server/core';
import type { Policy } from './call.ts';

/** The new state of a key, which is deleted if it has no value. */
interface Change {
  readonly database: number;
  readonly key: Buffer;
  readonly value?: RedisDataValue | undefined;
  readonly expiresAt?: number | undefined;
}

/** All libraries of `FUNCTION LOAD`, which Redis persists and replicates like keys. */
interface Libraries {
  readonly libraries: Buffer;
}

/**
 * Produces persistence records for js-redis-server, which has no append-only file. Each record holds the new state of
 * the keys that changed.
 */
export class ChangedKeys {
  readonly #state: RedisServerState;
  readonly #onRecord: (record: string) => void;
  readonly #changed = new Map<string, Change>();
  #hasNewLibraries = false;

  /** Sees the commands that change a consumer group or a library, for which the server emits no event. */
  readonly policy: Policy = {
    name: 'changed keys',
    afterExecute: ({ definition, rawArgs: [subcommand], flags, keys }, { db }, result) => {
      this.#hasNewLibraries ||=
        definition.name === 'function' && /^(load|delete|flush|restore)$/i.test(String(subcommand));
      if (flags.includes('write')) for (const key of keys) this.#add({ database: db.id, key });
      return result;
    },
  };

  constructor(state: RedisServerState, onRecord: (record: string) => void) {
    this.#state = state;
    this.#onRecord = onRecord;
    for (const database of state.databases)
      database.subscribe((event) => 'key' in event && this.#add({ database: database.id, key: event.key }));
  }

  /** Emits a record if keys or libraries have changed since the last one. */
  flush(): void {
    if (this.#changed.size === 0 && !this.#hasNewLibraries) return;
    const changes: (Change | Libraries)[] = [...this.#changed.values()].map((change) => this.#read(change));
    if (this.#hasNewLibraries) changes.push({ libraries: this.#state.functionRegistry.dump() });
    this.#hasNewLibraries = false;
    this.#changed.clear();
    this.#onRecord(JSON.stringify(changes, encode));
  }

  #add(change: Change): void {
    this.#changed.set(`${change.database} ${change.key.toString('hex')}`, change);
  }

  #read(change: Change): Change {
    const database = this.#state.getDatabase(change.database);
    const expiration = database.getExpiration(change.key);
    const expiresAt = expiration.kind === 'expires' ? expiration.expiresAt : undefined;
    return { ...change, value: database.get(change.key) ?? undefined, expiresAt };
  }
}

/** Applies the records of `ChangedKeys` to a server. */
export function restoreRecords(state: RedisServerState, records: readonly string[]): void {
  for (const change of records.flatMap((text) => JSON.parse(text, decode) as (Change | Libraries)[])) {
    if ('libraries' in change) {
      state.functionRegistry.restore(change.libraries, 'flush');
      continue;
    }
    const { database, key, value, expiresAt } = change;
    const target = state.getDatabase(database);
    if (value === undefined) target.delete(key);
    else target.set(key, value, expiresAt === undefined ? {} : { expiresAt });
  }
}

/** Values that JSON lacks. The format of `v8.serialize` would differ between versions of Node. */
interface Tagged {
  readonly $bytes?: string;
  readonly $map?: [unknown, unknown][];
  readonly $bigint?: string;
  readonly $number?: string;
}

function encode(this: Readonly<Record<string, unknown>>, name: string): unknown {
  // Read the original value, because a replacer's second argument has already been through `toJSON`.
  const value = this[name];
  if (Buffer.isBuffer(value)) return { $bytes: value.toString('base64') };
  if (value instanceof Map) return { $map: [...value] };
  if (typeof value === 'bigint') return { $bigint: String(value) };
  if (typeof value === 'number' && !Number.isFinite(value)) return { $number: String(value) };
  return value;
}

function decode(_name: string, value: Tagged | null): unknown {
  if (value?.$bytes !== undefined) return Buffer.from(value.$bytes, 'base64');
  if (value?.$map !== undefined) return new Map(value.$map);
  if (value?.$bigint !== undefined) return BigInt(value.$bigint);
  if (value?.$number !== undefined) return Number(value.$number);
  return value;
}
