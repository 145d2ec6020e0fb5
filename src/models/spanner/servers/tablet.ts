import type { LockOwner } from './lock-table.ts';

/** One committed value of a key. */
interface Version {
  readonly timestamp: number;
  readonly value: unknown;
}

/** A buffered write of a transaction: `set` replaces, `append` adds to a list. */
export interface Write {
  readonly key: string;
  readonly kind: 'set' | 'append';
  readonly value: unknown;
}

/** Keys in [low, high); an empty `high` means no upper bound. */
export interface KeyRange {
  readonly low: string;
  readonly high: string;
}

export function contains({ low, high }: KeyRange, key: string): boolean {
  return key >= low && (high === '' || key < high);
}

/** The state that moves with keys from one group to another. */
export interface Handover {
  readonly range: KeyRange;
  readonly versions: readonly (readonly [string, readonly Version[]])[];
  /** The receiving group must assign timestamps higher than this value. */
  readonly floor: number;
  /** Splits and merges that affected these keys. */
  readonly changes: readonly string[];
  /**
   * The outcomes of finished transactions. They move with the keys, so that a delayed duplicate of a prepare request
   * cannot apply its writes again in the new group.
   */
  readonly outcomes: readonly (readonly [id: string, outcome: Outcome])[];
}

/** The servers that host a group's replicas. Undefined if every server hosts every group. */
export type Voters = readonly string[] | undefined;

/** Entries of a group's log. Timestamps are TrueTime's, in microseconds. */
export type Command =
  | {
      readonly type: 'prepare';
      readonly transaction: LockOwner;
      readonly timestamp: number;
      readonly reads: readonly string[];
      readonly writes: readonly Write[];
      readonly coordinator: string;
    }
  | { readonly type: 'commit'; readonly id: string; readonly timestamp: number; readonly writes: readonly Write[] }
  | { readonly type: 'decide'; readonly id: string; readonly timestamp: Outcome }
  | { readonly type: 'abort'; readonly id: string }
  | {
      readonly type: 'split';
      readonly at: string;
      readonly into: string;
      readonly floor: number;
      readonly voters?: Voters;
    }
  | { readonly type: 'freeze'; readonly floor: number }
  | { readonly type: 'absorb'; readonly from: string; readonly handover: Handover };

export type PrepareCommand = Extract<Command, { type: 'prepare' }>;

/** Takes the place of the commit timestamp for a transaction that will never commit. */
export const ABORTED: null = null;

/** How a transaction ended: with a commit timestamp, or aborted. */
export type Outcome = number | typeof ABORTED;

/** The complete state of a group at some position of the log, as plain data. */
export interface TabletState {
  readonly isFrozen: boolean;
  readonly handover: Handover;
  readonly prepared: readonly PrepareCommand[];
  /** Groups that were split from this one, with their initial states. */
  readonly offspring: readonly Offspring[];
}

export interface Offspring {
  readonly group: string;
  readonly origin: Handover;
  readonly voters: Voters;
}

/** The replicated state machine of a group: its keys, prepared transactions and outcomes. */
export class Tablet {
  range: KeyRange;
  readonly store: VersionStore = new VersionStore();
  readonly prepared: Map<string, PrepareCommand> = new Map();
  readonly outcomes: Map<string, Outcome>;
  /** True once this group has started merging into the preceding group. A frozen tablet serves no keys. */
  isFrozen = false;
  /** The highest timestamp in the log, or in the logs of earlier owners of the keys. */
  floor: number;
  #offspring: readonly Offspring[] = [];
  readonly #changes: Set<string>;

  constructor(origin: Handover) {
    this.range = origin.range;
    this.floor = origin.floor;
    this.outcomes = new Map(origin.outcomes);
    this.#changes = new Set(origin.changes);
    this.store.absorb(origin.versions);
  }

  /** Whether this group serves a key. */
  owns(key: string): boolean {
    return !this.isFrozen && contains(this.range, key);
  }

  /**
   * Whether the split that creates `group` has already happened. Group names are unique, so the name identifies the
   * split.
   */
  hasSplitInto(group: string): boolean {
    return this.#changes.has(splitInto(group));
  }

  /** Whether `group` was merged into this tablet, or into a tablet from which this tablet later received keys. */
  hasAbsorbed(group: string): boolean {
    return this.#changes.has(mergeOf(group));
  }

  canSplitAt(key: string): boolean {
    return this.owns(key) && key !== this.range.low;
  }

  /** Whether this tablet is active and its key range ends just before `key`. */
  isBelow(key: string): boolean {
    return !this.isFrozen && this.range.high === key && key !== '';
  }

  /** The newest committed value; null if there is none. */
  latest(key: string): unknown {
    return this.store.latest(key)?.value ?? null;
  }

  /** The committed value at a timestamp; null if there is none. */
  valueAt(key: string, timestamp: number): unknown {
    return this.store.readAt(key, timestamp)?.value ?? null;
  }

  /**
   * Returns the highest timestamp that is certain to precede the commit of every transaction prepared in this tablet.
   */
  preparedFloor(): number {
    let floor = Infinity;
    for (const { timestamp } of this.prepared.values()) floor = Math.min(floor, timestamp - 1);
    return floor;
  }

  /** Whether a prepared transaction reads or writes any of the selected keys. */
  isPrepared(isAffected: (key: string) => boolean): boolean {
    for (const { reads, writes } of this.prepared.values())
      if (reads.some(isAffected) || writes.some((write) => isAffected(write.key))) return true;
    return false;
  }

  /** Applies a chosen command. A split returns the initial state of the new group. */
  apply(command: Command): Handover | undefined {
    switch (command.type) {
      case 'prepare':
        this.#raiseFloor(command.timestamp);
        this.#prepare(command);
        return undefined;
      case 'commit':
        if (this.outcomes.has(command.id)) return undefined;
        this.outcomes.set(command.id, command.timestamp);
        this.#write(command.writes, command.timestamp);
        return undefined;
      case 'decide':
        return this.#decide(command.id, command.timestamp);
      case 'abort':
        if (!this.outcomes.has(command.id)) this.outcomes.set(command.id, ABORTED);
        return undefined;
      case 'split':
        return this.#split(command);
      case 'freeze':
        this.isFrozen ||= !this.isPrepared(() => true);
        this.#raiseFloor(command.floor);
        return undefined;
      case 'absorb':
        return this.#absorb(command.from, command.handover);
    }
  }

  /** The current state, as `install` expects it. */
  snapshot(): TabletState {
    return {
      isFrozen: this.isFrozen,
      handover: this.handover(),
      prepared: [...this.prepared.values()],
      offspring: this.#offspring,
    };
  }

  /** Returns the state without values or transactions, which is all that other servers need for routing. */
  outline(): TabletState {
    const handover = { range: this.range, versions: [], floor: this.floor, changes: [...this.#changes], outcomes: [] };
    return { isFrozen: this.isFrozen, handover, prepared: [], offspring: this.#offspring };
  }

  /** Replaces this tablet's state with a newer snapshot of the same group. */
  install({ isFrozen, handover, prepared, offspring }: TabletState): void {
    this.isFrozen = isFrozen;
    this.range = handover.range;
    this.floor = handover.floor;
    this.store.drop(() => true);
    this.store.absorb(handover.versions);
    for (const change of handover.changes) this.#changes.add(change);
    this.prepared.clear();
    for (const command of prepared) this.prepared.set(command.transaction.id, command);
    for (const [id, outcome] of handover.outcomes) this.outcomes.set(id, outcome);
    this.#offspring = offspring;
  }

  /** Returns the state that another group needs in order to take over this tablet's keys. */
  handover(): Handover {
    return {
      range: this.range,
      versions: this.store.extract(() => true),
      floor: this.floor,
      changes: [...this.#changes],
      outcomes: [...this.outcomes],
    };
  }

  /**
   * Records a prepared transaction and ignores duplicates. A duplicate has a later timestamp, so accepting it could
   * advance the safe time past the original prepare timestamp.
   */
  #prepare(command: PrepareCommand): void {
    const { id } = command.transaction;
    if (!this.outcomes.has(id) && !this.prepared.has(id)) this.prepared.set(id, command);
  }

  #decide(id: string, timestamp: Outcome): undefined {
    const prepared = this.prepared.get(id);
    if (!this.outcomes.has(id)) this.outcomes.set(id, timestamp);
    if (prepared === undefined) return;
    this.prepared.delete(id);
    if (timestamp !== ABORTED) this.#write(prepared.writes, timestamp);
  }

  #write(writes: readonly Write[], timestamp: number): void {
    this.#raiseFloor(timestamp);
    for (const { key, kind, value } of writes) {
      const before = this.latest(key);
      const list = Array.isArray(before) ? before : [];
      this.store.write(key, timestamp, kind === 'append' ? [...list, value] : value);
    }
  }

  /**
   * Splits the tablet. Each split is recorded in `#changes`, so a duplicate request is ignored even if the keys have
   * since been merged back.
   */
  #split({ at, into, floor, voters }: Extract<Command, { type: 'split' }>): Handover | undefined {
    const isUpper = (key: string): boolean => key >= at;
    if (this.hasSplitInto(into) || !this.canSplitAt(at) || this.isPrepared(isUpper)) return undefined;
    this.#changes.add(splitInto(into));
    const range = { low: at, high: this.range.high };
    const versions = this.store.extract(isUpper);
    const handover = { ...this.handover(), range, versions, floor: Math.max(floor, this.floor) };
    this.store.drop(isUpper);
    this.range = { low: this.range.low, high: at };
    this.#offspring = [...this.#offspring, { group: into, origin: handover, voters }];
    return handover;
  }

  /**
   * Merges in the keys of the group that owns the next range. Ignores duplicate requests. Also ignores a range that is
   * not adjacent, which happens if this tablet was split or frozen after the request was sent.
   */
  #absorb(from: string, { range, versions, floor, changes, outcomes }: Handover): undefined {
    if (this.hasAbsorbed(from) || !this.isBelow(range.low)) return;
    for (const change of [...changes, mergeOf(from)]) this.#changes.add(change);
    this.range = { low: this.range.low, high: range.high };
    this.store.absorb(versions);
    // Skip transactions that are still prepared in this tablet. Their own `decide` command will end them.
    for (const [id, outcome] of outcomes) if (!this.prepared.has(id)) this.outcomes.set(id, outcome);
    this.#raiseFloor(floor);
  }

  #raiseFloor(timestamp: number): void {
    this.floor = Math.max(this.floor, timestamp);
  }
}

function splitInto(group: string): string {
  return `split into ${group}`;
}

function mergeOf(group: string): string {
  return `merge of ${group}`;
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
