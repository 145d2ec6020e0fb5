import type { Host, Task, VariantDefinition } from 'capcheck/unstable/simulation';
import { CacheClient, type Found } from './clients/client.ts';
import { Cache } from './servers/cache.ts';
import { SERVER_MICROS, SHADOW } from './servers/config.ts';
import type { Copy, Entry, Version } from './servers/messages.ts';
import { CacheServer, type Hints } from './servers/server.ts';

function asNew(entry: Entry, host: Host): Entry {
  return { ...entry, version: { at: host.now(), writer: host.name } };
}

class RefusalsCount extends CacheClient {
  protected override countCopies(replies: readonly boolean[]): number {
    return replies.length;
  }
}

class QuorumOfOne extends CacheClient {
  protected override quorumOf(): number {
    return 1;
  }
}

class NoJournal extends CacheServer {
  // oxlint-disable-next-line require-yield -- the bug is that this task does not wait
  protected override *holdDurably(key: string, hints: Hints): Task<true> {
    const forRegions = hints.filter(([target]) => this.otherRegions.has(target));
    this.journal.holdAll(key, forRegions);
    return true;
  }
}

export const VARIANTS: readonly VariantDefinition[] = [
  {
    name: 'as-shipped',
    bug: 'As in the published design, which promises less than this model, there are no versions, tombstones or journal, so the last write to arrive wins, and any response satisfies the write policy.',
    anomaly: 'zones differ until the entry expires, and a fallback read undoes a missed delete',
    guarantee: 'coherent-zones',
    preset: 'split-brain',
    overrides: [
      RefusalsCount,
      QuorumOfOne,
      NoJournal,
      class extends Cache {
        override put(entry: Entry): void {
          this.byKey.delete(entry.key);
          if (entry.value !== null) this.insert(entry);
        }

        /**
         * Fills in only the missing keys. Without versions, a key that is present may have been written since the
         * restart.
         */
        override warm(copies: readonly Copy[], journaled: readonly Entry[]): void {
          for (const entry of [...copies.flatMap(({ entries }) => entries), ...journaled])
            if (!this.byKey.has(entry.key)) this.put(entry);
        }
      },
      class extends CacheServer {
        protected override entryAsAnnounced(key: string, version: Version, found: Entry | null): Entry {
          return found ?? super.entryAsAnnounced(key, version, found);
        }
      },
    ],
  },
  {
    name: 'refusals-count',
    bug: 'A write is acknowledged once enough zones have responded, even if they rejected it.',
    anomaly: 'an acknowledged write is in at most one zone',
    guarantee: 'no-needless-miss',
    preset: 'janitor',
    overrides: [RefusalsCount],
  },
  {
    name: 'quorum-of-one',
    bug: 'The QUORUM policy computes its majority while the zone list is still empty, so it waits for only one zone, as in EVCache.',
    anomaly: 'an acknowledged "quorum" write is in one zone only',
    guarantee: 'no-needless-miss',
    preset: 'split-brain',
    overrides: [QuorumOfOne],
  },
  {
    name: 'no-journal',
    bug: 'A write that did not reach every zone is acknowledged and never retried. The real EVCache accepts this price.',
    anomaly: 'zones differ until the entry expires',
    guarantee: 'coherent-zones',
    preset: 'split-brain',
    overrides: [NoJournal],
  },
  {
    name: 'no-expiry',
    bug: 'Cache entries never expire.',
    anomaly: 'a zone that was cut off serves a value that was replaced long ago',
    guarantee: 'bounded-staleness',
    preset: 'split-brain',
    overrides: [
      class extends Cache {
        protected override isExpired(): boolean {
          return false;
        }
      },
    ],
  },
  {
    name: 'fills-own-zone',
    bug: 'A reader copies a value from another zone into its local zone as a new write, overwriting a newer value.',
    anomaly: 'stale set: an old value replaces a newer one',
    guarantee: 'coherent-zones',
    preset: 'swizzle',
    overrides: [
      class extends CacheClient {
        protected override *find(key: string, servers: readonly string[]): Task<Found> {
          const hit = yield* super.find(key, servers);
          if (typeof hit === 'object' && hit.node !== servers[0])
            this.host.send(servers[0]!, { kind: 'replay', entry: { ...hit.entry, version: this.nextVersion() } });
          return hit;
        }
      },
    ],
  },
  {
    name: 'forgets-evictions',
    bug: 'A server accepts any entry for a key that it has evicted, even an older one.',
    anomaly: 'stale set: a late replay brings back a replaced value',
    guarantee: 'coherent-zones',
    preset: 'flapping',
    overrides: [
      class extends Cache {
        protected override evict({ key }: Entry): void {
          this.byKey.delete(key);
        }
      },
    ],
  },
  {
    name: 'copies-as-new',
    bug: 'A restarted server stores the entries that it copies from its peers with the current time as their version.',
    anomaly: 'stale set: a copied value overwrites a newer write',
    guarantee: 'coherent-zones',
    preset: 'gameday',
    overrides: [
      class extends Cache {
        override warm(copies: readonly Copy[], journaled: readonly Entry[]): void {
          const stamp = (copy: Copy): Copy => ({ ...copy, entries: copy.entries.map((old) => asNew(old, this.host)) });
          super.warm(copies.map(stamp), journaled);
        }
      },
    ],
  },
  {
    name: 'relays-as-new',
    bug: 'A region stores the entries that it reads from another region with the current time as their version, as EVCache does.',
    anomaly: "stale read: a replaced value from another region is served for longer than an entry's lifetime",
    guarantee: 'bounded-staleness',
    preset: 'split-brain',
    overrides: [
      class extends CacheServer {
        protected override accept(entry: Entry, relayed: Entry | undefined): Task<true> {
          const isFromClient = relayed === entry;
          return super.accept(isFromClient ? entry : asNew(entry, this.host), relayed);
        }
      },
    ],
  },
  {
    name: 'timeout-is-a-miss',
    bug: 'A reader whose local zone times out reports a miss instead of trying another zone.',
    anomaly: 'miss storm: while one zone is down, all its reads go to the database',
    guarantee: 'no-needless-miss',
    preset: 'chaos-gorilla',
    overrides: [
      class extends CacheClient {
        protected override *find(key: string): Task<Found> {
          for (const node of this.region.ownersOf(key, this.host.zone)) {
            const entry = yield* this.host.call(node, { kind: 'get', key }, SERVER_MICROS);
            if (entry !== null) return entry === undefined ? 'miss' : { entry, node };
          }
          return 'miss';
        }
      },
    ],
  },
  {
    name: 'no-warm-up',
    bug: 'A restarted server starts empty and waits for new writes.',
    anomaly: 'cold zone: its hit rate does not recover',
    guarantee: 'no-needless-miss',
    preset: 'chaos-gorilla',
    overrides: [
      class extends CacheServer {
        override start(): void {
          this.host.spawn('replay', this.replay());
        }
      },
    ],
  },
  {
    name: 'reads-from-shadow',
    bug: 'The shadow cluster is in the list of fallback zones for reads.',
    anomaly: 'a test cluster serves real users',
    guarantee: 'silent-shadow',
    preset: 'chaos-gorilla',
    overrides: [
      class extends CacheClient {
        protected override find(key: string, servers: readonly string[]): Task<Found> {
          return super.find(key, servers.toSpliced(1, 0, SHADOW));
        }
      },
    ],
  },
];
