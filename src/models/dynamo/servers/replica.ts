import { sameValue } from 'capcheck/unstable/checkers';
import { HINTS, HintStore, type Journal } from 'capcheck/unstable/parts';
import type { Host, Task } from 'capcheck/unstable/simulation';
import { type Entry, liveValues, type Store, TOMBSTONE } from './messages.ts';
import { compareVersions, identityOf, mergeSiblings, type Siblings } from './dotted-versions.ts';

/** A server's storage: the keys it owns, and hints for others. */
export class Replica {
  readonly store: ReplicaStore;
  readonly hints: HintStore<Siblings<unknown>>;
  readonly #host: Host;

  constructor(host: Host) {
    this.#host = host;
    this.store = new ReplicaStore(host);
    this.hints = this.openHints(host);
  }

  /** Opens the hint store. Hints count towards the write quorum, so they must be written to disk like regular data. */
  protected openHints(journal: Journal): HintStore<Siblings<unknown>> {
    return new HintStore(journal, (held, incoming) => this.store.merge(held, incoming));
  }

  /** All known versions of a key, including hints. */
  lookUp(key: string): Siblings<unknown> {
    return this.hints.heldUnder(key).reduce((all, held) => this.store.merge(all, held), this.store.get(key));
  }

  /** Stores a write or a hint. Returns once it is durable. */
  *keep({ key, siblings, hintFor }: Store): Task<true> {
    if (hintFor === null) this.store.absorb([{ key, siblings }]);
    else this.hints.hold(hintFor, key, siblings);
    const held = hintFor === null ? this.store.get(key) : (this.hints.heldFor(hintFor).get(key) ?? NONE);
    this.#host.always(this.store.merge(held, siblings) === held, 'a server has what it acknowledges', () => ({
      held,
      siblings,
      key,
    }));
    yield* this.#host.sync(hintFor === null ? STORE : HINTS);
    return true;
  }

  /** Forgets keys and hints that consist of tombstones whose grace period is over. */
  collectTombstones(graceMicros: number): void {
    const before = this.#host.now() - graceMicros;
    const isOver = (siblings: Siblings<unknown>): boolean =>
      siblings.every(({ value, writtenMicros }) => value === TOMBSTONE && writtenMicros < before);
    for (const key of this.store.keys()) if (isOver(this.store.get(key))) this.store.drop(key);
    for (const target of this.hints.targets())
      for (const [key, held] of this.hints.heldFor(target)) if (isOver(held)) this.hints.release(target, key, held);
  }

  /** Merges entries from other servers. Returns once they are durable. */
  *receive(entries: readonly Entry[]): Task<void> {
    this.#host.assertNextWriteDurable();
    this.store.absorb(entries);
    yield* this.#host.sync(STORE);
    const keys = Object.fromEntries(entries.map(({ key, siblings }) => [key, identityOf(siblings)]));
    this.#host.observe('copies-taken', { keys });
  }

  /** Deletes a key that belongs to other servers. */
  releaseKey(key: string, owners: readonly string[]): void {
    this.#host.observe('copy-dropped', { key, versions: identityOf(this.store.get(key)), owners });
    this.store.drop(key);
  }

  /**
   * Deletes a delivered hint. The history records the versions that were actually deleted, so that the checker can
   * compare them with the delivered versions.
   */
  releaseHint(target: string, key: string, delivered: Siblings<unknown>): void {
    const held = this.hints.heldFor(target).get(key);
    this.hints.release(target, key, delivered);
    if (held !== undefined && !this.hints.heldFor(target).has(key))
      this.#host.observe('copy-dropped', { key, versions: identityOf(held), owners: [target] });
  }
}

interface StoreRecord {
  readonly key: string;
  /** The key's complete set of siblings after this change, or null if the key was dropped. */
  readonly siblings: Siblings<unknown> | null;
}

/** Name of the log on disk. */
export const STORE = 'store';
const NONE: Siblings<unknown> = [];

/** The stored keys, in memory and in a log on disk. Changes are durable after the next sync. */
export class ReplicaStore {
  /** Increases whenever the stored data changes. */
  revision = 0;
  readonly #host: Host;
  readonly #contents = new Map<string, Siblings<unknown>>();

  constructor(host: Host) {
    this.#host = host;
    for (const { key, siblings } of host.read<StoreRecord>(STORE)) this.#set(key, siblings);
    host.annotate('recovered', () => Object.fromEntries(this.keys().map((key) => [key, liveValues(this.get(key))])));
  }

  keys(): readonly string[] {
    return [...this.#contents.keys()];
  }

  get(key: string): Siblings<unknown> {
    return this.#contents.get(key) ?? NONE;
  }

  entries(keys: readonly string[]): readonly Entry[] {
    return keys.map((key) => ({ key, siblings: this.get(key) }));
  }

  /**
   * Merges two sets of versions, keeping every version that has no descendant ("syntactic reconciliation", section
   * 4.4).
   */
  merge(stored: Siblings<unknown>, incoming: Siblings<unknown>): Siblings<unknown> {
    return mergeSiblings(stored, incoming);
  }

  /** Merges versions into the stored ones. */
  absorb(entries: readonly Entry[]): void {
    for (const { key, siblings } of entries) {
      const stored = this.get(key);
      this.#host.always(
        siblings.every((a) => stored.every((b) => compareVersions(a, b) !== 'equal' || sameValue(a.value, b.value))),
        'a dot names one value',
        () => ({ siblings, stored }),
      );
      this.change(key, this.merge(stored, siblings));
    }
  }

  repair({ key, siblings }: Entry): void {
    this.change(key, this.merge(this.get(key), siblings));
  }

  drop(key: string): void {
    this.#set(key, null);
    this.#host.annotate('state', () => ({ key, value: null }));
    this.#write({ key, siblings: null });
  }

  protected change(key: string, siblings: Siblings<unknown>): void {
    const stored = this.get(key);
    if (siblings === stored) return;
    const details = (): object => ({ key, before: identityOf(stored), after: identityOf(siblings) });
    const host = this.#host;
    host.always(this.merge(siblings, stored) === siblings, 'stored versions give way only to newer ones', details);
    host.always(
      siblings.every((a, i) => siblings.every((b, j) => j <= i || compareVersions(a, b) === 'concurrent')),
      'siblings are concurrent',
      details,
    );
    this.#set(key, siblings);
    this.#host.annotate('state', () => ({ key, value: liveValues(siblings) }));
    this.#write({ key, siblings });
  }

  #set(key: string, siblings: Siblings<unknown> | null): void {
    this.revision++;
    if (siblings === null) this.#contents.delete(key);
    else this.#contents.set(key, siblings);
  }

  #write(record: StoreRecord): void {
    this.#host.append(STORE, record);
  }
}
