import { Leadership } from 'capcheck/unstable/parts';
import type { Host, Request, Task, VariantDefinition } from 'capcheck/unstable/simulation';
import { Application } from './clients/client.ts';
import { type Answer, Sdk } from './clients/sdk.ts';
import { AdaptiveCapacity } from './servers/admission.ts';
import { LEASE_TRY_MICROS, MAP_REFRESH_MICROS, STORAGE_TRY_MICROS } from './servers/config.ts';
import { ControlPlane } from './servers/control-plane.ts';
import { ExpiryScan } from './servers/expiry.ts';
import type { Action, ItemRequest, MergeItem, PutItem, RenewLease, StorageReply, Write } from './servers/messages.ts';
import { indexedKeyOf, type KeyRange } from './servers/partition-map.ts';
import { PartitionReplica } from './servers/partition-replica.ts';
import { Replicator } from './servers/replicator.ts';
import { RequestRouter } from './servers/request-router.ts';
import { Splitter } from './servers/splitter.ts';
import { Table } from './servers/table.ts';
import { TransactionCoordinator } from './servers/transactions.ts';

/**
 * The parts of each router's partition map whose requests have timed out. In the 2015 incident, servers fetched the map
 * in several parts.
 */
const missingParts = new WeakMap<RequestRouter, Set<number>>();
const MAP_PARTS = 4;

/** How long human operators take to restore an empty DNS record, and to throttle an overloaded lease manager. */
const REPAIR_MICROS = 3_500_000;
const THROTTLE_MICROS = 2_500_000;
/** The time since which each control plane has been granting every lease too late. */
const lateSince = new WeakMap<ControlPlane, number>();
const throttled = new WeakSet<ControlPlane>();

export const VARIANTS: readonly VariantDefinition[] = [
  {
    name: 'consistent-read-at-follower',
    bug: 'Consistent reads are served by the nearest replica, even if it is not the leader.',
    anomaly: 'stale read',
    guarantee: 'linearizable-regions',
    preset: 'none',
    overrides: [
      class extends RequestRouter {
        protected override route(request: Request<ItemRequest>, action: ItemRequest['action']) {
          super.route(request, action.type === 'get' ? { ...action, isConsistent: false } : action);
        }
      },
    ],
  },
  {
    name: 'no-lease-check',
    bug: 'A leader keeps serving consistent reads after its lease has expired, until it learns of its successor.',
    anomaly: 'split brain: a leader keeps serving consistent reads without a majority',
    guarantee: 'minority-refuses',
    preset: 'partition-2016',
    overrides: [
      class extends PartitionReplica {
        // oxlint-disable-next-line require-yield -- the bug is that this task does not wait
        protected override *confirmLeadership(): Task<boolean> {
          return true;
        }
      },
      class extends Leadership {
        protected override resignIfUnanswered() {}
      },
    ],
  },
  {
    name: 'wall-clock-stamps',
    bug: "A write is timestamped with the leader's clock, even if the version that it replaces has a later timestamp.",
    anomaly: 'lost update: an acknowledged write loses to the version that its writer had read',
    guarantee: 'linearizable-regions',
    preset: 'none',
    overrides: [
      class extends Table {
        protected override stampWrite(at: number) {
          return super.stampWrite(at, undefined);
        }
      },
    ],
  },
  {
    name: 'puts-repeated',
    bug: 'The SDK retries an unconditional write after a timeout, as it does by default.',
    anomaly: 'an append is applied twice',
    guarantee: 'strict-serializability',
    preset: 'foul-network',
    overrides: [
      class extends Sdk {
        override send(action: Action, resolve: () => Task<readonly string[]>) {
          return super.send(action, resolve, { isRepeatable: true });
        }
      },
    ],
  },
  {
    name: 'trusts-refusals',
    bug: 'A put whose condition failed is reported as failed, although an earlier SDK attempt may have applied it.',
    anomaly: 'aborted read: a failed write is visible',
    guarantee: 'linearizable-regions',
    preset: 'retry-storm',
    overrides: [
      class extends Application {
        protected override outcome(value: unknown, answer: Answer) {
          return super.outcome(value, { ...answer, isRepeated: false });
        }
      },
    ],
  },
  {
    name: 'split-from-a-copy',
    bug: 'When a partition is split, the new half misses the writes made while it was being copied.',
    anomaly: 'lost update: an acknowledged write is gone after the split',
    guarantee: 'linearizable-regions',
    preset: 'none',
    overrides: [
      class extends Splitter {
        protected override handOver(range: KeyRange) {
          return super.handOver(range, this.table.itemsIn(range));
        }
      },
    ],
  },
  {
    name: 'fixed-partition-limits',
    bug: "Each partition gets an equal share of the table's capacity and cannot use what the others leave unused.",
    anomaly: 'a hot key is throttled while the table is idle',
    guarantee: 'no-needless-throttling',
    preset: 'none',
    overrides: [
      class extends AdaptiveCapacity {
        protected override borrow() {
          return false;
        }
      },
    ],
  },
  {
    name: 'index-without-retry',
    bug: 'A change is sent to the secondary index once and is not retried after a timeout.',
    anomaly: 'a query permanently misses an item or returns a stale value',
    guarantee: 'index-agreement',
    preset: 'core-heal',
    overrides: [
      class extends Replicator {
        protected override *deliver(router: string, items: readonly MergeItem[]): Task<boolean> {
          return (yield* super.deliver(router, items)) || items.every(({ key }) => indexedKeyOf(key) !== undefined);
        }
      },
    ],
  },
  {
    name: 'leaves-without-metadata',
    bug: 'A server whose request to the metadata service times out takes itself out of service and retries immediately.',
    anomaly: 'metastable failure: the metadata service is busy with requests that have already timed out',
    guarantee: 'goodput-recovery',
    preset: 'metadata-overload-2015',
    overrides: [
      class extends RequestRouter {
        override start() {
          const missing = new Set<number>();
          missingParts.set(this, missing);
          const refresh = (): Task<boolean> => this.refreshMap();
          for (let part = 0; part < MAP_PARTS; part++)
            this.host.spawn(`renew map part ${part}`, renewPart(this.host, part, missing, refresh));
        }

        protected override route(request: Request<ItemRequest>, action: ItemRequest['action']) {
          if (missingParts.get(this)?.size === 0) super.route(request, action);
          else request.reply({ status: 'unknown' });
        }
      },
    ],
  },
  {
    name: 'outdated-work',
    bug:
      'The control plane does not check for outdated work: a stale DNS plan replaces a newer one, and leases are ' +
      'renewed for hosts that have already timed out.',
    anomaly:
      'cascading failure: the endpoint loses its addresses, the recovery overloads the host manager, and health ' +
      'checks then remove healthy hosts',
    guarantee: 'goodput-recovery',
    preset: 'dns-race-2025',
    overrides: [
      class extends ControlPlane {
        /**
         * A DNS update must specify the records that it replaces, so all updates fail once the active plan is deleted.
         */
        protected override activate(plan: number) {
          if (this.resolved.length > 0) this.switchTo(plan);
        }

        protected override cleanUp(before: number) {
          this.deletePlans(before);
        }

        protected override checkEndpoint() {
          super.checkEndpoint();
          const repair = (): void => void (this.active = this.plan());
          if (this.resolved.length === 0) this.host.spawn('repair', repairByHand(this.host, repair));
        }

        protected override isTooLate(doneAt: number) {
          return throttled.has(this) && super.isTooLate(doneAt);
        }

        /**
         * Leases are stored in a table behind the endpoint, so none are granted while DNS is empty. If the overload
         * persists, operators restart the lease manager with an empty queue.
         */
        protected override *grantAfter(micros: number, request: Request<RenewLease>): Task<void> {
          const wasThrottled = throttled.has(this);
          yield* this.host.sleep(micros);
          if (this.resolved.length === 0 || wasThrottled !== throttled.has(this)) return;
          this.grant(request);
          const now = this.host.now();
          const since = micros > LEASE_TRY_MICROS ? Math.min(lateSince.get(this) ?? now, now) : Infinity;
          lateSince.set(this, since);
          if (now - since < THROTTLE_MICROS) return;
          throttled.add(this);
          this.busyUntil = now;
        }

        protected override propagate(address: string) {
          const last = this.outdated.get(address);
          if (last !== undefined && this.host.now() < last.until) this.enqueue(address, last.from);
          else super.propagate(address);
        }
      },
    ],
  },
  {
    name: 'transaction-reads-once',
    bug: 'TransactGetItems reads each item once, without checking for concurrent changes.',
    anomaly: 'read skew: half of a transaction is visible',
    guarantee: 'strict-serializability',
    preset: 'latency-monkey',
    overrides: [
      class extends TransactionCoordinator {
        protected override isSnapshot() {
          return true;
        }
      },
    ],
  },
  {
    name: 'no-ledger',
    bug: 'A coordinator that finds a stalled transaction cancels it, although another coordinator may have committed it.',
    anomaly: 'half of a transaction is lost',
    guarantee: 'strict-serializability',
    preset: 'everything',
    overrides: [
      class extends TransactionCoordinator {
        // oxlint-disable-next-line require-yield -- the bug is that this task does not wait
        protected override *decide(_transaction: string, isCommitted: boolean): Task<boolean> {
          return isCommitted;
        }
      },
    ],
  },
  {
    name: 'puts-ignore-transactions',
    bug: 'A plain write changes an item that a transaction has prepared.',
    anomaly: 'half of a transaction is lost',
    guarantee: 'strict-serializability',
    preset: 'everything',
    overrides: [
      class extends Table {
        protected override put(write: PutItem, at: number) {
          return this.replaceItem(write, at);
        }
      },
    ],
  },
  {
    name: 'deletes-renewed-items',
    bug: 'An expired item is deleted without checking whether its time to live has since been extended.',
    anomaly: 'an item is deleted before it expires',
    guarantee: 'timely-expiry',
    preset: 'none',
    overrides: [
      class extends ExpiryScan {
        protected override delete({ key }: MergeItem) {
          return this.put({ type: 'put', key, value: null, condition: null });
        }
      },
    ],
  },
  {
    name: 'waits-for-all-regions',
    bug: 'A write is acknowledged only once every region has it.',
    anomaly: 'a region cannot write while another is unreachable',
    guarantee: 'regional-availability',
    preset: 'chaos-kong',
    overrides: [
      class extends PartitionReplica {
        protected override *write(id: string, write: Write): Task<StorageReply> {
          const reply = yield* super.write(id, write);
          if (reply.status !== 'done' || write.type !== 'put') return reply;
          return (yield* awaitRegions(this.replicator)) ? reply : { status: 'unknown' };
        }
      },
    ],
  },
  {
    name: 'capacity-lent-twice',
    bug: 'A hot partition borrows unused capacity, but the other partitions can still use that capacity too.',
    anomaly: 'a table accepts more writes than its capacity',
    guarantee: 'enforced-capacity',
    preset: 'none',
    overrides: [
      class extends AdaptiveCapacity {
        protected override chargeLenders() {}
      },
    ],
  },
];

/** Polls for one part of the map, without a pause after a timeout. */
function* renewPart(host: Host, part: number, missing: Set<number>, refresh: () => Task<boolean>): Task<void> {
  yield* host.sleep(host.randomBelow(MAP_REFRESH_MICROS));
  for (;;) {
    if (yield* refresh()) missing.delete(part);
    else missing.add(part);
    yield* host.sleep(missing.has(part) ? 0 : MAP_REFRESH_MICROS);
  }
}

function* repairByHand(host: Host, repair: () => void): Task<void> {
  yield* host.sleep(REPAIR_MICROS);
  repair();
}

/** Waits until all regions have received the stream so far. Returns false after a timeout. */
function* awaitRegions(replicator: Replicator): Task<boolean> {
  const { host, options, table } = replicator;
  const { length } = table.stream;
  const deadline = host.now() + STORAGE_TRY_MICROS;
  const others = Object.keys(options.regions).filter((region) => region !== host.region);
  while (others.some((region) => (replicator.sent[region] ?? 0) < length)) {
    if (host.now() >= deadline) return false;
    yield* replicator.news.wait(deadline - host.now());
  }
  return true;
}
