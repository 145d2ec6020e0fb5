import { Cache } from './cache.ts';
import { type Config, JOURNAL_COPIES, RELAY_MICROS, REPLAY_MICROS, SERVER_MICROS, STALLED_MICROS } from './config.ts';
import {
  type CacheMessage,
  type Confirm,
  type Copy,
  type Entry,
  type Get,
  isLater,
  type Put,
  type Relay,
  type Replay,
} from './messages.ts';
import type { Placement, RegionPlacement } from './placement.ts';
import type { Mechanisms } from './variants.ts';
import { warmUp } from './warm-up.ts';
import { HINTS, HintStore } from '../parts/hint-store.ts';
import type { Host } from '../../simulation/host.ts';
import type { Program } from '../../simulation/node.ts';
import type { Request } from '../../simulation/request.ts';
import type { Task } from '../../simulation/task.ts';

/**
 * A server with a part of its zone's copy of the cache. Its journal has entries that the key's servers in other zones
 * may have missed, and those of which other regions do not know yet.
 */
export class CacheServer implements Program {
  readonly #host: Host;
  readonly #config: Config;
  readonly #mechanisms: Mechanisms;
  readonly #region: RegionPlacement;
  readonly #otherRegions: Placement;
  readonly #cache: Cache;
  /** By target: a server of the same region, or another region. */
  readonly #journal: HintStore<Entry>;
  /** The times of arrival of the writes that wait for the disk, the oldest first. */
  readonly #queue: number[] = [];

  constructor(host: Host, region: RegionPlacement, otherRegions: Placement, config: Config, mechanisms: Mechanisms) {
    this.#host = host;
    this.#config = config;
    this.#mechanisms = mechanisms;
    this.#region = region;
    this.#otherRegions = otherRegions;
    this.#cache = new Cache(host, config, mechanisms);
    this.#journal = new HintStore(host, (held, incoming) =>
      isLater(incoming.version, held.version) ? incoming : held,
    );
  }

  start(): void {
    const { lifeMicros: micros, capacity } = this.#config;
    if (this.#host.restarts === 0) this.#host.observe('entry-life', { micros, capacity });
    else if (this.#mechanisms.hasWarmUp)
      this.#host.spawn('warm up', warmUp(this.#host, this.#region, this.#cache, this.#journal, this.#mechanisms));
    this.#host.spawn('replay', this.#replay());
  }

  receive(request: Request): void {
    const message = request.message as CacheMessage;
    switch (message.kind) {
      case 'get':
        return request.reply(this.#cache.get(message.key) ?? null);
      case 'put':
        this.#host.spawn('put', this.#put(message)).onResolved((isDone) => request.reply(isDone));
        return;
      case 'confirm':
        return this.#confirm(message);
      case 'replay':
        return this.#takeReplayed(message, request);
      case 'relay':
        this.#host.spawn('fetch', this.#fetch(message, request.from)).onResolved((isDone) => request.reply(isDone));
        return;
      case 'copy':
        return request.reply(this.#copy());
    }
  }

  report(): void {
    const entries = this.#cache.entries.map(({ key, value, version }) => [key, { value, version }]);
    this.#host.observe('cached', { entries: Object.fromEntries(entries) as object });
  }

  /** Refuses a write while the queue is stalled. */
  *#put({ entry }: Put): Task<boolean> {
    const now = this.#host.now();
    const isStalled = now - (this.#queue[0] ?? now) > STALLED_MICROS;
    this.#host.sometimes('evcache: a server refuses a write', isStalled);
    if (isStalled) return false;
    this.#queue.push(now);
    yield* this.#accept(entry, entry);
    this.#queue.shift();
    return true;
  }

  /**
   * Stores an entry that is new in this region, and holds `relayed` for the other regions. All hints are one record: a
   * target without a hint is taken to have the entry.
   */
  *#accept(entry: Entry, relayed: Entry | undefined): Task<true> {
    const { hasJournal } = this.#mechanisms;
    this.#cache.put(entry);
    const forRegions = relayed === undefined ? [] : hintsFor([...this.#otherRegions.keys()], relayed);
    this.#journal.holdAll(entry.key, [...forRegions, ...hintsFor(hasJournal ? this.#peersFor(entry) : [], entry)]);
    if (hasJournal) yield* this.#host.sync(HINTS);
    return true;
  }

  /** Leaves out entries that are only here. Their replay brings them into a second journal, and a copy would not. */
  #copy(): Copy {
    const { entries, forgottenUntil } = this.#cache.copy;
    const shared = entries.filter((entry) => !this.#isOnlyHere(entry));
    return { entries: shared, forgottenUntil, isPartial: shared.length < entries.length };
  }

  #takeReplayed({ entry, missedBy }: Replay, request: Request): void {
    this.#cache.put(entry);
    if (missedBy === undefined) return request.reply(true);
    this.#host.spawn('second journal', request.replyWith(this.#holdDurably(missedBy, entry)));
  }

  *#holdDurably(targets: readonly string[], entry: Entry): Task<true> {
    this.#journal.holdAll(entry.key, hintsFor(targets, entry));
    yield* this.#host.sync(HINTS);
    return true;
  }

  /**
   * Whether no other zone of the region is known to have an entry. If this server passes it to some and then fails for
   * good, they have to pass it to the rest.
   */
  #isOnlyHere(entry: Entry): boolean {
    const peers = this.#peersFor(entry);
    return peers.length > 0 && peers.every((peer) => this.#journal.heldFor(peer).has(entry.key));
  }

  #peersFor({ key }: Entry): readonly string[] {
    return this.#region.ownersOf(key).filter((server) => server !== this.#host.name);
  }

  /** Forgets for whom an entry was held. Only the first of its servers tell other regions. */
  #confirm({ key, version, servers }: Confirm): void {
    const isRelaying = servers.indexOf(this.#host.name) < JOURNAL_COPIES;
    for (const target of isRelaying ? servers : [...servers, ...this.#otherRegions.keys()]) {
      const held = this.#journal.heldFor(target).get(key);
      if (held !== undefined && !isLater(held.version, version)) this.#journal.release(target, key, held);
    }
  }

  /** Sends what the journal holds. Never returns. */
  *#replay(): Task<void> {
    for (let turn = 0; ; turn++) {
      yield* this.#host.sleep(REPLAY_MICROS);
      for (const target of this.#journal.targets()) {
        const region = this.#otherRegions.get(target);
        yield* region === undefined ? this.#replayTo(target) : this.#relayTo(target, region, turn);
      }
    }
  }

  *#replayTo(server: string): Task<void> {
    for (const [key, entry] of [...this.#journal.heldFor(server)]) {
      const missedBy = this.#journal
        .targets()
        .filter((other) => other !== server && this.#journal.heldFor(other).has(key));
      const message: Replay = { kind: 'replay', entry, ...(this.#isOnlyHere(entry) && { missedBy }) };
      if ((yield* this.#host.call<true>(server, message, SERVER_MICROS)) !== true) return;
      this.#host.reachable('evcache: a server gets what it has missed');
      this.#journal.release(server, key, entry);
    }
  }

  /**
   * Tells another region which keys have changed. Like a write, a change is safe there only in two journals: one server may
   * fail before it has passed it on.
   */
  *#relayTo(name: string, region: RegionPlacement, turn: number): Task<void> {
    for (const [key, entry] of [...this.#journal.heldFor(name)]) {
      const owners = region.ownersOf(key);
      const isOnlyCopy = entry.isEcho !== true && this.#isOnlyHere(entry);
      const message: Relay = { kind: 'relay', key, version: entry.version, isOnlyCopy };
      const asked = owners.filter((_, nth) => (nth + turn) % owners.length < JOURNAL_COPIES);
      const votes = yield* this.#host.quorum<boolean>(asked, message, asked.length, RELAY_MICROS, (isDone) => isDone);
      if (votes.isReached) this.#journal.release(name, key, entry);
      else if (votes.accepted.length === 0) return;
    }
  }

  /** Reads a changed value from the region that announced it. Returns false if there is no answer. */
  *#fetch({ key, version, isOnlyCopy }: Relay, from: string): Task<boolean> {
    const message: Get = { kind: 'get', key };
    const found = yield* this.#host.call<Entry | null>(from, message, SERVER_MICROS);
    if (found === undefined) return false;
    const isGone = found === null || (this.#mechanisms.hasVersions && isLater(version, found.version));
    this.#host.sometimes('evcache: a changed value is gone before another region reads it', isGone);
    const entry: Entry = isGone ? { key, value: null, version, isLost: true } : found;
    const echo: Entry | undefined = isOnlyCopy ? { ...entry, isEcho: true } : undefined;
    return yield* this.#accept(this.#mechanisms.stampRelayed(entry, this.#host), echo);
  }
}

function hintsFor(targets: readonly string[], entry: Entry): readonly (readonly [target: string, entry: Entry])[] {
  return targets.map((target) => [target, entry]);
}

/** A cluster on trial, with a copy of all traffic. Nobody waits for it or repairs it, so nobody may read from it. */
export class ShadowServer implements Program {
  readonly #host: Host;
  readonly #cache: Cache;

  constructor(host: Host, config: Config, mechanisms: Mechanisms) {
    this.#host = host;
    this.#cache = new Cache(host, config, mechanisms);
  }

  start(): void {
    this.#host.observe('shadow', null);
  }

  receive(request: Request): void {
    const message = request.message as Get | Put;
    if (message.kind === 'put') this.#cache.put(message.entry);
    else request.reply(this.#cache.get(message.key) ?? null);
  }
}
