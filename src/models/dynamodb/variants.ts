import type { GetItem, ItemReply, MergeItem } from './messages.ts';
import { INDEX_PARTITION, PARTITIONS } from './partition-map.ts';
import type { ItemState, StampWrite } from './table.ts';
import { CORRECT_LOG, type LogMechanisms } from '../parts/replicated-log/messages.ts';
import type { Variant } from '../system.ts';

/** The mechanisms that the claim depends on. Each variant replaces one by a wrong version. */
export interface Mechanisms {
  /** The mechanisms of the replicated log. */
  readonly log: LogMechanisms;
  /** Whether a read must go to the leader of its partition. */
  needsLeader(read: GetItem): boolean;
  /**
   * Whether a leader serves consistent reads locally only while its lease is valid, and resigns if no majority answers.
   */
  readonly isLeaseHeeded: boolean;
  readonly stampWrite: StampWrite;
  /** Whether the SDK repeats a put of unknown outcome that could take effect twice. */
  readonly arePutsRepeated: boolean;
  /** Whether an answer proves that the write had no effect. */
  isWithoutEffect(status: ItemReply['status'], isRepeated: boolean): boolean;
  /** The items that a new partition still needs after it received a copy of some. */
  restOfSplit(items: readonly MergeItem[], copied: readonly MergeItem[]): readonly MergeItem[];
  /** The write capacity of one partition, given the stated ceiling and the capacity of the whole region. */
  partitionLimit(ceiling: number, writesPerSecond: number): number;
  /** Whether a server goes on with the partition map that it has if the metadata service is slow. */
  readonly isServingWithoutMetadata: boolean;
  /**
   * Whether the control plane checks at the time of an action that it is still wanted: that a plan of addresses is not
   * older than the active one, that a deleted one is not in use,
   * that a host still waits for its lease, and that its network state is not queued already.
   */
  readonly isWorkCheckedAgain: boolean;
  /** Whether changes that a follower did not take are sent to it again: another region, or the index. */
  isRepeatedFor(follower: string): boolean;
  /** Whether the outcome of a transaction is written to the ledger, instead of decided by each coordinator. */
  readonly hasLedger: boolean;
  /** Whether two readings prove that all items had the values of the first at one moment. */
  isSnapshot(first: readonly ItemState[], second: readonly ItemState[]): boolean;
  /** Whether an expired item is deleted only if nobody has written it since it was found. */
  readonly isExpiryCheckedAgain: boolean;
  /** Whether a write waits for the other regions. */
  readonly waitsForRegions: boolean;
}

const CORRECT: Mechanisms = {
  log: CORRECT_LOG,
  needsLeader: ({ isConsistent }) => isConsistent,
  isLeaseHeeded: true,
  stampWrite: (at, heldAt = 0) => Math.max(at, heldAt + 1),
  arePutsRepeated: false,
  isWithoutEffect: (status, isRepeated) => status !== 'unknown' && !isRepeated,
  restOfSplit: (items, copied) => items.filter(({ item }) => copied.every((copy) => copy.item !== item)),
  partitionLimit: (ceiling) => ceiling,
  isRepeatedFor: () => true,
  isServingWithoutMetadata: true,
  isWorkCheckedAgain: true,
  hasLedger: true,
  isSnapshot: (first, second) =>
    [...first, ...second].every(({ prepared }) => prepared === null) &&
    first.every(({ at }, nth) => at === second[nth]?.at),
  isExpiryCheckedAgain: true,
  waitsForRegions: false,
};

interface DynamodbVariant extends Variant {
  readonly mechanisms: Partial<Mechanisms>;
}

const VARIANTS: readonly DynamodbVariant[] = [
  {
    name: 'consistent-read-at-follower',
    mistake: 'Consistent reads are answered by the nearest replica, even if it is not the leader.',
    anomaly: 'stale read',
    guarantee: 'linearizable-regions',
    preset: 'none',
    mechanisms: { needsLeader: () => false },
  },
  {
    name: 'no-lease-check',
    mistake: 'A leader answers consistent reads after its lease has ended, until it hears of the next leader.',
    anomaly: 'split brain: a leader goes on answering consistent reads without a majority',
    guarantee: 'minority-refuses',
    preset: 'partition-2016',
    mechanisms: { isLeaseHeeded: false },
  },
  {
    name: 'wall-clock-stamps',
    mistake:
      'A write gets the time of the leader’s clock as its timestamp, even if the version that it replaces has a later one.',
    anomaly: 'lost update: an acknowledged write loses to the version that its writer had read',
    guarantee: 'linearizable-regions',
    preset: 'none',
    mechanisms: { stampWrite: (at) => at },
  },
  {
    name: 'puts-repeated',
    mistake: 'The SDK repeats a put without a condition when no answer came, as it does by default.',
    anomaly: 'a value that was overwritten comes back',
    guarantee: 'linearizable-regions',
    preset: 'foul-network',
    mechanisms: { arePutsRepeated: true },
  },
  {
    name: 'trusts-refusals',
    mistake:
      'A put whose condition failed counts as not done, although an earlier attempt of the SDK may have done it.',
    anomaly: 'aborted read: a write that had failed is there',
    guarantee: 'linearizable-regions',
    preset: 'everything',
    mechanisms: { isWithoutEffect: (status) => status !== 'unknown' },
  },
  {
    name: 'split-from-a-copy',
    mistake: 'When a partition is split, the new half lacks what was written while it was being copied.',
    anomaly: 'lost update: an acknowledged write is gone after the split',
    guarantee: 'linearizable-regions',
    preset: 'none',
    mechanisms: { restOfSplit: () => [] },
  },
  {
    name: 'fixed-partition-limits',
    mistake: 'Each partition gets an equal part of the table’s capacity, and can’t use what the others leave.',
    anomaly: 'a hot key is throttled while the table is idle',
    guarantee: 'no-needless-throttling',
    preset: 'everything',
    mechanisms: {
      partitionLimit: (ceiling, writesPerSecond) => Math.min(ceiling, Math.ceil(writesPerSecond / PARTITIONS.length)),
    },
  },
  {
    name: 'index-without-retry',
    mistake: 'A change is sent to the secondary index once, and not again when no answer comes.',
    anomaly: 'a query misses an item, or finds an old value of it for ever',
    guarantee: 'index-agreement',
    preset: 'core-heal',
    mechanisms: { isRepeatedFor: (follower) => follower !== INDEX_PARTITION },
  },
  {
    name: 'leaves-without-metadata',
    mistake:
      'A server whose request to the metadata service times out takes itself out of service, and asks again at once.',
    anomaly: 'metastable failure: the metadata service is busy with requests that nobody waits for any more',
    guarantee: 'goodput-recovery',
    preset: 'metadata-overload-2015',
    mechanisms: { isServingWithoutMetadata: false },
  },
  {
    name: 'outdated-work',
    mistake:
      'The control plane does not check whether work is outdated: an old plan of DNS records replaces a newer one, and leases are renewed for hosts that no longer wait.',
    anomaly:
      'cascading failure: the endpoint has no addresses, its repair overloads the manager of the hosts, and then health checks remove good hosts',
    guarantee: 'goodput-recovery',
    preset: 'dns-race-2025',
    mechanisms: { isWorkCheckedAgain: false },
  },
  {
    name: 'transaction-reads-once',
    mistake: 'TransactGetItems reads every item once, without looking for changes meanwhile.',
    anomaly: 'read skew: half of a transaction is visible',
    guarantee: 'strict-serializability',
    preset: 'latency-monkey',
    mechanisms: { isSnapshot: () => true },
  },
  {
    name: 'no-ledger',
    mistake: 'A coordinator that meets a stalled transaction cancels it, although another one may have committed it.',
    anomaly: 'half of a transaction is lost',
    guarantee: 'strict-serializability',
    preset: 'everything',
    mechanisms: { hasLedger: false },
  },
  {
    name: 'deletes-renewed-items',
    mistake: 'An item that was found expired is deleted without looking whether it has got a later time since.',
    anomaly: 'an item is gone before its time to live is over',
    guarantee: 'timely-expiry',
    preset: 'none',
    mechanisms: { isExpiryCheckedAgain: false },
  },
  {
    name: 'waits-for-all-regions',
    mistake: 'A write is acknowledged once every region has it.',
    anomaly: 'a region cannot write while another one is away',
    guarantee: 'regional-availability',
    preset: 'chaos-kong',
    mechanisms: { waitsForRegions: true },
  },
];

export const DYNAMODB_VARIANTS: readonly Variant[] = VARIANTS.map(({ mechanisms: _, ...variant }) => variant);

/** The mechanisms of a variant, or of the correct system for null. */
export function mechanismsOf(variant: string | null): Mechanisms {
  return {
    ...CORRECT,
    ...VARIANTS.find(({ name }) => name === variant)?.mechanisms,
  };
}
