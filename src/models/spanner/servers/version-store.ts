/** One committed value of a key. */
export interface Version {
  readonly timestamp: number;
  readonly value: unknown;
}

/** Multi-version storage (MVCC): all committed values of all keys by timestamp, for reads in the past. */
export class VersionStore {
  readonly #versions = new Map<string, Version[]>();

  /** Inserts a version in timestamp order. It need not be the newest version. */
  write(key: string, timestamp: number, value: unknown): void {
    const versions = this.#versions.get(key) ?? [];
    let at = versions.length;
    while (at > 0 && (versions[at - 1]?.timestamp ?? 0) > timestamp) at--;
    versions.splice(at, 0, { timestamp, value });
    this.#versions.set(key, versions);
  }

  /** The newest version at or below a timestamp. */
  readAt(key: string, timestamp: number): Version | undefined {
    return this.#versions.get(key)?.findLast((version) => version.timestamp <= timestamp);
  }

  latest(key: string): Version | undefined {
    return this.#versions.get(key)?.at(-1);
  }

  /** Returns a sorted list of keys, with one element for each version that a read at or after `since` could return. */
  retainedKeys(since: number): readonly string[] {
    const isNeeded = (_: Version, i: number, all: readonly Version[]): boolean =>
      (all[i + 1]?.timestamp ?? Infinity) > since;
    return [...this.#versions].flatMap(([key, versions]) => versions.filter(isNeeded).map(() => key)).sort();
  }

  keys(): Iterable<string> {
    return this.#versions.keys();
  }

  /** All versions of keys that satisfy the condition, as plain data. */
  extract(isWanted: (key: string) => boolean): readonly (readonly [string, readonly Version[]])[] {
    return [...this.#versions].filter(([key]) => isWanted(key)).map(([key, versions]) => [key, [...versions]]);
  }

  /** Adds versions that `extract` returned. */
  absorb(extracted: readonly (readonly [string, readonly Version[]])[]): void {
    for (const [key, versions] of extracted) this.#versions.set(key, [...versions]);
  }

  drop(isUnwanted: (key: string) => boolean): void {
    for (const key of [...this.#versions.keys()]) if (isUnwanted(key)) this.#versions.delete(key);
  }
}
