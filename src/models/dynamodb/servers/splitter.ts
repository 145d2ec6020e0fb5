import { Component, LeaderSession } from 'capcheck/unstable/parts';
import type { Host, Task } from 'capcheck/unstable/simulation';
import { COPY_MICROS, HEAT_MICROS, STORAGE_TRY_MICROS } from './config.ts';
import type { PartitionContext } from './context.ts';
import type { Adopt, AdoptReply, MergeItem } from './messages.ts';
import { INDEX_PARTITION, isInLedger, type KeyRange, upperPart } from './partition-map.ts';
import type { Command } from './table.ts';

/**
 * A partition is not split if a single key receives more than this percentage of its requests, because a split would
 * not help.
 */
const HOTTEST_PERCENT = 80;

/**
 * Runs on the leader and splits a hot partition (Elhemali et al., section 4.4). The split point divides the traffic in
 * half, rather than the key range. There is no split if a single key gets nearly all the traffic.
 * The new partition first receives a copy of its items. The old partition then stops serving those items and sends any
 * changes made since the copy. Both halves can be split again.
 */
export class Splitter extends Component<PartitionContext> {
  readonly #receiver = new LeaderSession<Adopt>(this.host, this.log.options.members);
  #requests = new Map<string, number>();

  /** Counts a request towards a key's load. Transaction ledger keys are ignored, because each is used only once. */
  count(key: string): void {
    if (isInLedger(key) || !this.table.has(key)) return;
    this.#requests.set(key, (this.#requests.get(key) ?? 0) + 1);
  }

  /** Monitors the load while this replica leads. */
  start(isCurrent: () => boolean): void {
    const { host, partition } = this;
    if (partition !== INDEX_PARTITION) host.spawn(`heat of ${partition}`, this.#watch(isCurrent));
  }

  *#watch(isCurrent: () => boolean): Task<void> {
    const { host, options, table } = this;
    while (isCurrent()) {
      if (table.leaving !== undefined) {
        yield* this.handOver(table.leaving, []);
        continue;
      }
      this.#requests = new Map();
      yield* host.sleep(HEAT_MICROS);
      const at = splitPoint(host, this.#requests, options.splitAfter);
      if (at !== undefined && isCurrent() && table.has(at)) yield* this.#split(at);
    }
  }

  *#split(at: string): Task<void> {
    const { host, table, log } = this;
    if (table.range === undefined) return;
    const range = upperPart(table.range, at);
    const copied = table.itemsIn(range);
    const reply = yield* this.#send(range, copied, false);
    yield* host.sleep(COPY_MICROS);
    if (
      reply?.status !== 'adopted' ||
      !(yield* log.propose({ type: 'split', at, to: range.partition } satisfies Command))
    )
      return;
    if (table.leaving?.partition !== range.partition) return;
    host.sometimes('dynamodb: a partition that has been split is split again', range.version > 2);
    host.reachable('dynamodb: a hot partition is split');
    yield* this.handOver(table.leaving, copied);
  }

  /** Sends the items that changed since the initial copy. The new partition then starts serving. */
  protected *handOver(range: KeyRange, copied: readonly MergeItem[]): Task<void> {
    const { host, table, log } = this;
    host.observe('partition-split', { at: range.low });
    const rest = table.itemsIn(range).filter(({ item }) => copied.every((copy) => copy.item !== item));
    const reply = yield* this.#send(range, rest, true);
    if (reply?.status === 'adopted') yield* log.propose({ type: 'handed-over', to: range.partition } satisfies Command);
  }

  #send(range: KeyRange, items: readonly MergeItem[], isLast: boolean): Task<AdoptReply | undefined> {
    const outcomes = isLast ? this.table.outcomes : [];
    const message: Adopt = { kind: 'adopt', partition: range.partition, range, items, outcomes, isLast };
    return this.#receiver.ask(message, STORAGE_TRY_MICROS, 4 * STORAGE_TRY_MICROS);
  }
}

/**
 * Returns the key that divides the requests in half. Returns undefined if there are too few requests, or if nearly all
 * of them go to one key.
 */
function splitPoint(host: Host, requests: ReadonlyMap<string, number>, splitAfter: number): string | undefined {
  const keys = [...requests].sort(([a], [b]) => (a < b ? -1 : 1));
  const total = keys.reduce((sum, [, count]) => sum + count, 0);
  if (total < splitAfter || keys.some(([, count]) => 100 * count > HOTTEST_PERCENT * total)) return undefined;
  let before = 0;
  const median = keys.findIndex(([, count], i) => {
    const isHalf = i > 0 && 2 * (before + count) > total;
    before += count;
    return isHalf;
  });
  const percentOf = (part: typeof keys): number => (100 * part.reduce((sum, [, count]) => sum + count, 0)) / total;
  host.always(
    median > 0 && percentOf(keys.slice(0, median - 1)) <= 50 && percentOf(keys.slice(median + 1)) <= 50,
    'a hot partition is split next to the median of its requests',
    () => ({ median, keys }),
  );
  return keys[median]?.[0];
}
