import type { Host } from 'capcheck/unstable/simulation';
import type {
  Adopt,
  FinishItem,
  Item,
  MergeItem,
  PrepareItem,
  PutItem,
  Stamp,
  Write,
  WriteResult,
} from './messages.ts';
import { contains, isInLedger, type KeyRange, upperPart } from './partition-map.ts';

/** An item as transactions see it. */
export interface ItemState {
  readonly value: unknown;
  /** Time of the last write. */
  readonly at: number;
  readonly prepared: PrepareItem | null;
}

/** The id of the request that prepares an item. It is the same whichever coordinator sends it. */
export function prepareIdOf({ transaction, key }: Pick<PrepareItem, 'transaction' | 'key'>): string {
  return `${transaction}/${key}`;
}

/** A command in a partition's log. */
export type Command =
  /**
   * `at` is the time on the leader's clock. `sent` records how much of the change stream each follower has received.
   */
  | {
      readonly type: 'write';
      readonly id: string;
      readonly at: number;
      readonly write: Write;
      readonly sent: Readonly<Record<string, number>>;
    }
  | { readonly type: 'look' }
  /**
   * `split` and `handed-over` both identify the new partition, so that a former leader's delayed command cannot affect
   * a different split.
   */
  /** Moves the keys from the key `at` upwards to the partition `to`. */
  | { readonly type: 'split'; readonly at: string; readonly to: string }
  | { readonly type: 'handed-over'; readonly to: string }
  | ({ readonly type: 'adopt' } & Omit<Adopt, 'kind' | 'partition'>);

/** The complete state of a table. It includes the stream, because other regions may still lack part of it. */
export interface TableSnapshot extends Readonly<Pick<Table, 'sent' | 'range' | 'leaving' | 'outcomes'>> {
  readonly items: readonly (readonly [string, Item])[];
  readonly prepared: readonly (readonly [string, PrepareItem])[];
  readonly stream: readonly MergeItem[];
}

/** The items of one partition: the state machine of its log, equal on every replica. */
export class Table {
  readonly #region: string;
  #items = new Map<string, Item>();
  /** Outcomes by request. The network may deliver a request twice, so it may be in the log twice. */
  #outcomes = new Map<string, WriteResult>();
  /** Items that are reserved for a transaction. */
  #prepared = new Map<string, PrepareItem>();
  /** All changes of items in the order of this log, including those from other regions. */
  stream: MergeItem[] = [];
  /** Positions up to which other regions have certainly received the stream. */
  sent: Readonly<Record<string, number>> = {};
  /** Undefined for a partition without keys. */
  range: KeyRange | undefined;
  /** The key range that has been split off but not yet handed over to the new partition. */
  leaving: KeyRange | undefined = undefined;

  constructor(region: string, range: KeyRange | undefined) {
    this.#region = region;
    this.range = range;
  }

  has(key: string): boolean {
    return this.range !== undefined && contains(this.range, key);
  }

  get(key: string): Item | undefined {
    return this.#items.get(key);
  }

  stateOf(key: string): ItemState {
    const { value = null, stamp } = this.#items.get(key) ?? {};
    return { value, at: stamp?.at ?? 0, prepared: this.#prepared.get(key) ?? null };
  }

  get preparedKeys(): readonly string[] {
    return [...this.#prepared.keys()];
  }

  outcomeOf(id: string): WriteResult | undefined {
    return this.#outcomes.get(id);
  }

  /**
   * Whether a write already has a final outcome. `moved` is not final, because the write may still reach the right
   * partition.
   */
  isDecided(id: string): boolean {
    return (this.#outcomes.get(id) ?? 'moved') !== 'moved';
  }

  /** Whether the table has this version of an item, or a later one. */
  covers({ key, item }: MergeItem): boolean {
    return !isLater(item.stamp, this.#items.get(key)?.stamp);
  }

  get outcomes(): readonly (readonly [string, WriteResult])[] {
    return [...this.#outcomes];
  }

  get snapshot(): TableSnapshot {
    const { sent, range, leaving, outcomes } = this;
    const items = [...this.#items];
    const prepared = [...this.#prepared];
    const stream = [...this.stream];
    return { sent, range, leaving, outcomes, items, prepared, stream };
  }

  /** Replaces the state by a snapshot. Returns the keys that may have changed. */
  install(snapshot: TableSnapshot): readonly string[] {
    ({ sent: this.sent, range: this.range, leaving: this.leaving } = snapshot);
    this.#items = new Map(snapshot.items);
    this.#outcomes = new Map(snapshot.outcomes);
    this.#prepared = new Map(snapshot.prepared);
    this.stream = [...snapshot.stream];
    return [...this.#items.keys()];
  }

  itemsIn(range: KeyRange): readonly MergeItem[] {
    const items = [...this.#items].filter(([key]) => contains(range, key));
    return items.map(([key, item]) => ({ type: 'merge', key, item }));
  }

  /** Returns the expired items that this region must delete. An item is deleted by the region that last wrote it. */
  expiredItems(now: number): readonly MergeItem[] {
    const items = this.range === undefined ? [] : this.itemsIn(this.range);
    return items.filter(({ item }) => item.stamp.region === this.#region && (item.expiresAt ?? Infinity) <= now);
  }

  /** Applies a command of the log. Returns the keys that may have changed. */
  apply(command: Command): readonly string[] {
    switch (command.type) {
      case 'write':
        this.sent = command.sent;
        if (!this.isDecided(command.id)) this.#outcomes.set(command.id, this.#write(command.write, command.at));
        return [command.write.key];
      case 'split':
        this.#split(command.at, command.to);
        return [];
      case 'handed-over':
        if (this.leaving?.partition === command.to) this.leaving = undefined;
        return [];
      case 'adopt':
        return this.#adopt(command);
      case 'look':
        return [];
    }
  }

  #write(write: Write, at: number): WriteResult {
    if (!this.has(write.key)) return 'moved';
    if (write.type === 'put') return this.put(write, at);
    if (write.type === 'prepare') return this.#prepare(write);
    if (write.type === 'finish') return this.#finish(write);
    if (this.#keepLatest(write.key, write.item)) this.stream.push(write);
    return 'done';
  }

  /**
   * Applies a put unless a transaction has reserved the item. Without this check, either the put or the transaction's
   * write would be lost.
   */
  protected put(write: PutItem, at: number): WriteResult {
    return this.#prepared.has(write.key) ? 'conflict' : this.replaceItem(write, at);
  }

  protected replaceItem({ key, value, condition, expiresAt, isAppend }: PutItem, at: number): WriteResult {
    const held = this.#items.get(key);
    if (condition !== null && condition.value !== (held?.value ?? null)) return 'condition-failed';
    const item = {
      value: isAppend ? this.#listWith(key, value) : value,
      stamp: this.stampWrite(at, held),
      ...(expiresAt === undefined ? {} : { expiresAt }),
    };
    if (this.#keepLatest(key, item) && !isInLedger(key)) this.stream.push({ type: 'merge', key, item });
    return 'done';
  }

  /**
   * Returns a timestamp that is later than the replaced version's, even if that version came from a region whose clock
   * is ahead.
   */
  protected stampWrite(at: number, replaced: Item | undefined): Stamp {
    return { at: Math.max(at, (replaced?.stamp.at ?? 0) + 1), region: this.#region };
  }

  #prepare(write: PrepareItem): WriteResult {
    const { at, prepared } = this.stateOf(write.key);
    if (prepared !== null || write.at <= at) return 'conflict';
    this.#prepared.set(write.key, write);
    return 'done';
  }

  #finish({ key, transaction, isCommitted }: FinishItem): WriteResult {
    const prepared = this.#prepared.get(key);
    if (prepared?.transaction === transaction) {
      this.#prepared.delete(key);
      if (isCommitted) this.#append(prepared);
    }
    // The prepare request may arrive after this finish request, so reject it in advance.
    const id = prepareIdOf({ transaction, key });
    if (!this.isDecided(id)) this.#outcomes.set(id, 'conflict');
    return 'done';
  }

  #append({ key, at, element }: PrepareItem): void {
    const item = { value: this.#listWith(key, element), stamp: { at, region: this.#region } };
    if (this.#keepLatest(key, item)) this.stream.push({ type: 'merge', key, item });
  }

  #listWith(key: string, element: unknown): readonly unknown[] {
    return [...((this.#items.get(key)?.value ?? []) as readonly unknown[]), element];
  }

  /**
   * Splits the partition. Does nothing if the previous split is unfinished, or if a transaction has reserved an item
   * that would move.
   */
  #split(splitKey: string, to: string): void {
    if (this.range === undefined || this.leaving !== undefined || !contains(this.range, splitKey)) return;
    const leaving = upperPart(this.range, splitKey);
    if (leaving.partition !== to || this.preparedKeys.some((key) => key >= splitKey)) return;
    this.leaving = leaving;
    this.range = { ...this.range, high: splitKey, version: leaving.version };
  }

  #adopt({ range, items, outcomes, isLast }: Omit<Adopt, 'kind' | 'partition'>): readonly string[] {
    if (this.range !== undefined) return [];
    for (const { key, item } of items) this.#keepLatest(key, item);
    for (const [id, outcome] of outcomes) if (!this.isDecided(id)) this.#outcomes.set(id, outcome);
    if (isLast) this.range = range;
    return items.map(({ key }) => key);
  }

  #keepLatest(key: string, item: Item): boolean {
    const isKept = isLater(item.stamp, this.#items.get(key)?.stamp);
    if (isKept) this.#items.set(key, item);
    return isKept;
  }
}

/** Last writer wins. */
function isLater(stamp: Stamp, held: Stamp | undefined): boolean {
  if (held === undefined) return true;
  return stamp.at === held.at ? stamp.region > held.region : stamp.at > held.at;
}

/**
 * A machine's local copy of all items on disk, for eventually consistent reads. It follows the logs without waiting for
 * the disk, and serves immediately after a restart, before the logs are recovered.
 */
export class LocalCopy {
  readonly #host: Host;
  readonly #items: Map<string, Item>;

  constructor(host: Host) {
    this.#host = host;
    this.#items = new Map(host.read<readonly [string, Item]>('items'));
  }

  get(key: string): Item | undefined {
    return this.#items.get(key);
  }

  get items(): ReadonlyMap<string, Item> {
    return this.#items;
  }

  /**
   * Stores an item only if it is newer than the stored version. Old versions reappear when a log is replayed from its
   * last snapshot.
   */
  follow(key: string, item: Item | undefined): void {
    if (item === undefined || !isLater(item.stamp, this.#items.get(key)?.stamp)) return;
    this.#items.set(key, item);
    this.#host.append('items', [key, item]);
  }
}
