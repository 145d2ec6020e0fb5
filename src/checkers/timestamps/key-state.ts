import type { Floor, TimestampedOperation } from './timestamped.ts';

/** A version of a key. For a list, this is one element. */
export interface Version {
  readonly value: unknown;
  readonly by: TimestampedOperation;
}

/** The state of one key after the commits so far. */
export class KeyState {
  readonly versions: Version[] = [];
  /** The elements of a list, as a read must return them. */
  readonly elements: unknown[] = [];
  /**
   * Writes with an unknown outcome that no read of this key has returned yet, but that reads of other keys have proved
   * committed.
   */
  required: Version[] = [];
  lastRead: TimestampedOperation | undefined;
  /** The read that returned the longest list so far, and its length. */
  longestRead: TimestampedOperation | undefined;
  longestLength = 0;

  get newest(): Version | undefined {
    return this.versions.at(-1);
  }

  /** The writer of the newest version with a known timestamp. */
  get newestAcknowledged(): TimestampedOperation | undefined {
    return this.versions.findLast(({ by }) => by.outcome === 'ok')?.by;
  }

  /**
   * Removes and returns the register versions that precede the newest acknowledged version, since no later read may
   * return them.
   */
  dropOld(): readonly Version[] {
    const kept = this.versions.findLastIndex(({ by }) => by.outcome === 'ok');
    this.elements.splice(0, kept);
    return this.versions.splice(0, kept);
  }

  push(value: unknown, by: TimestampedOperation): void {
    this.versions.push({ value, by });
    this.elements.push(value);
    this.#settle(value, by);
  }

  insert(index: number, value: unknown, by: TimestampedOperation): void {
    this.versions.splice(index, 0, { value, by });
    this.elements.splice(index, 0, value);
    this.#settle(value, by);
  }

  #settle(value: unknown, by: TimestampedOperation): void {
    if (this.required.length === 0) return;
    this.required = this.required.filter((version) => version.by !== by || version.value !== value);
  }
}

/** Exclusive bounds on the commit timestamp of an operation of unknown outcome, derived from reads. */
interface CommitWindow {
  after: number;
  before: number;
}

/** Narrows the possible commit timestamps of operations of unknown outcome, read by read. */
export class UnknownCommits {
  readonly #windows = new Map<TimestampedOperation, CommitWindow>();
  /** Finds the commit that an operation must follow. */
  readonly #findFloor: (operation: TimestampedOperation) => Floor | undefined;

  constructor(findFloor: (operation: TimestampedOperation) => Floor | undefined) {
    this.#findFloor = findFloor;
  }

  /** Returns the bounds on an operation's commit timestamp, or undefined if no read has seen its writes. */
  seen(operation: TimestampedOperation): CommitWindow | undefined {
    return this.#windows.get(operation);
  }

  /**
   * Intersects the bounds of an operation with those that a read implies. The window becomes empty if reads contradict
   * each other.
   */
  narrow(operation: TimestampedOperation, after: number, before: number): CommitWindow {
    let window = this.#windows.get(operation);
    if (window === undefined) {
      window = { after: this.#findFloor(operation)?.timestamp ?? -Infinity, before: Infinity };
      this.#windows.set(operation, window);
    }
    window.after = Math.max(window.after, after);
    window.before = Math.min(window.before, before);
    return window;
  }
}
