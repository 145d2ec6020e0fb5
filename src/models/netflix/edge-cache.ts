import type { Host, Task } from 'capcheck/simulation';
import { FRESH_MICROS } from './config.ts';
import type { Dependency } from './dependency.ts';
import type { GetRecord } from './messages.ts';

/** A cached answer. `isFailed`: the last attempt to renew it had no answer. */
interface CachedRecord {
  value: string | undefined;
  freshUntil: number;
  isFilling: boolean;
  isFailed: boolean;
}

/**
 * A gateway's cache of a service's records. Requests never wait for the service: an expired record is served while one
 * request renews it, and for as long as that fails (`stale-while-revalidate` and `stale-if-error` of RFC 5861).
 */
export class EdgeCache {
  readonly #host: Host;
  readonly #origin: Dependency;
  readonly #kind: GetRecord['kind'];
  readonly #records = new Map<string, CachedRecord>();

  constructor(host: Host, origin: Dependency, kind: GetRecord['kind']) {
    this.#host = host;
    this.#origin = origin;
    this.#kind = kind;
  }

  /** The record of a key. It has no value until its first fill ends. */
  get(key: string): Readonly<Pick<CachedRecord, 'value' | 'isFailed'>> {
    const record = this.#records.get(key) ?? { value: undefined, freshUntil: 0, isFilling: false, isFailed: false };
    this.#records.set(key, record);
    if (record.freshUntil <= this.#host.now() && !record.isFilling)
      this.#host.spawn(this.#kind, this.#fill(key, record));
    this.#host.sometimes(
      'netflix: a stale record is served while its service is down',
      record.isFailed && record.value !== undefined,
    );
    return record;
  }

  *#fill(key: string, record: CachedRecord): Task<void> {
    const message: GetRecord = { kind: this.#kind, key };
    record.isFilling = true;
    const value = yield* this.#origin.call(message);
    record.isFilling = false;
    record.isFailed = value === undefined;
    if (value === undefined) return;
    record.value = value;
    record.freshUntil = this.#host.now() + FRESH_MICROS;
  }
}
