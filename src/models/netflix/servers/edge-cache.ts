import { Component } from 'capcheck/unstable/parts';
import type { Future, Host, Task } from 'capcheck/unstable/simulation';
import { FRESH_MICROS, MISS_MICROS } from './config.ts';

/** A cached answer. `isFailed` is true if the last attempt to refresh it got no reply. */
interface CachedRecord<Value> {
  value: Value | undefined;
  freshUntil: number;
  fill: Future<void> | undefined;
  isFailed: boolean;
}

export type Cached<Value> = Readonly<Pick<CachedRecord<Value>, 'value' | 'isFailed'>>;

interface EdgeCacheContext<Value> {
  readonly host: Host;
  /** Returns undefined if the service does not answer. */
  readonly fetch: (key: string) => Task<Value | undefined>;
}

/**
 * A gateway's cache of a service's records. An expired record is still served while a background request refreshes it,
 * and for as long as refreshing fails (`stale-while-revalidate` and `stale-if-error` in RFC 5861). Only a cache miss
 * waits for the service, and only briefly.
 */
export class EdgeCache<Value> extends Component<EdgeCacheContext<Value>> {
  readonly #records = new Map<string, CachedRecord<Value>>();

  /** Returns the cached record for a key. Its value is undefined until a fetch has succeeded. */
  *get(key: string): Task<Cached<Value>> {
    const record = this.#records.get(key) ?? { value: undefined, freshUntil: 0, fill: undefined, isFailed: false };
    this.#records.set(key, record);
    if (record.freshUntil <= this.host.now() && record.fill?.isDone !== false)
      record.fill = this.host.spawn('fill a record', this.#fill(key, record));
    if (record.value === undefined && record.fill !== undefined)
      yield* this.host.wait(record.fill, MISS_MICROS, 'a record to be filled');
    const { value, isFailed, freshUntil } = record;
    this.host.always((value !== undefined) === freshUntil > 0, 'a record has a value from its first fill on', () => ({
      freshUntil,
      key,
    }));
    this.host.sometimes('netflix: a stale record is served while its service is down', isFailed && value !== undefined);
    return { value, isFailed };
  }

  *#fill(key: string, record: CachedRecord<Value>): Task<void> {
    const value = yield* this.fetch(key);
    record.isFailed = value === undefined;
    if (value === undefined) return;
    record.value = value;
    record.freshUntil = this.host.now() + FRESH_MICROS;
  }
}
