/** The on-disk log that lets hints survive a restart. */
export interface Journal {
  append(log: string, record: unknown): void;
  read<T>(log: string): readonly T[];
}

interface HintRecord<T> {
  readonly target: string;
  readonly key: string;
  /** The hinted write, or null to record that the hint was delivered. */
  readonly content: T | null;
}

/** Name of the log on disk. Each record is a list of changes. */
export const HINTS = 'hints';

/** Hinted handoff (Dynamo, section 4.6): writes that a server stores for unreachable replicas. */
export class HintStore<T> {
  readonly #journal: Journal;
  readonly #merge: (held: T, incoming: T) => T;
  readonly #hints = new Map<string, Map<string, T>>();

  constructor(journal: Journal, merge: (held: T, incoming: T) => T) {
    this.#journal = journal;
    this.#merge = merge;
    for (const { target, key, content } of journal.read<readonly HintRecord<T>[]>(HINTS).flat())
      this.#set(target, key, content);
  }

  /** Stores a hint for an unreachable replica. The hint becomes durable at the next sync. */
  hold(target: string, key: string, content: T): void {
    this.holdAll(key, [[target, content]]);
  }

  /** Adds hints for several targets in one record, so that a power loss leaves all of them or none. */
  holdAll(key: string, hints: readonly (readonly [target: string, content: T])[]): void {
    const changes: HintRecord<T>[] = [];
    for (const [target, content] of hints) {
      const held = this.#hints.get(target)?.get(key);
      const merged = held === undefined ? content : this.#merge(held, content);
      if (merged === held) continue;
      this.#set(target, key, merged);
      changes.push({ target, key, content: merged });
    }
    if (changes.length > 0) this.#journal.append(HINTS, changes);
  }

  /** Removes a delivered hint, unless a newer write was merged into the hint during delivery. */
  release(target: string, key: string, delivered: T): void {
    if (this.#hints.get(target)?.get(key) !== delivered) return;
    this.#set(target, key, null);
    this.#journal.append(HINTS, [{ target, key, content: null }]);
  }

  /** Returns the nodes that have hints waiting for them. */
  targets(): readonly string[] {
    return [...this.#hints.keys()];
  }

  /** Hints for a target, by key. */
  heldFor(target: string): ReadonlyMap<string, T> {
    return this.#hints.get(target) ?? new Map<string, T>();
  }

  /** Returns all hints for a key, regardless of their target. */
  heldUnder(key: string): readonly T[] {
    const found: T[] = [];
    for (const held of this.#hints.values()) {
      const content = held.get(key);
      if (content !== undefined) found.push(content);
    }
    return found;
  }

  #set(target: string, key: string, content: T | null): void {
    const held = this.#hints.get(target) ?? new Map<string, T>();
    if (content === null) held.delete(key);
    else held.set(key, content);
    if (held.size === 0) this.#hints.delete(target);
    else this.#hints.set(target, held);
  }
}
