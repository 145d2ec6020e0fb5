import { Component } from 'capcheck/unstable/parts';
import type { Task } from 'capcheck/unstable/simulation';
import type { Context } from './context.ts';
import { MEMBERS } from './membership.ts';
import type { Entry, Handoff } from './messages.ts';

/** How often, in rounds, entries that cannot be handed off are copied to the owners that are reachable. */
const ROUNDS_BETWEEN_COPIES = 8;
/** Tombstones must outlive any outage of a replica. Ten days is Cassandra's default for `gc_grace_seconds`. */
const GRACE_MICROS = 864_000_000_000;

/**
 * Hands data over to its owners: both hints and keys that this server no longer owns ("foreign keys"). The local copy
 * is deleted only after the owners have stored the data durably.
 */
export class HandOff extends Component<Context> {
  *run(): Task<void> {
    for (let round = 1; ; round++) {
      yield* this.host.sleep(this.config.handoffMicros);
      this.replica.collectTombstones(GRACE_MICROS);
      for (const target of this.replica.hints.targets())
        if (this.membership.isReachable(target)) yield* this.#deliverHints(target);
      if (this.membership.status !== 'joining') yield* this.#handOverForeignKeys();
      if (round % ROUNDS_BETWEEN_COPIES === 0) yield* this.#copyUndelivered();
      if (this.membership.status === 'leaving' && this.replica.store.keys().length === 0) yield* this.#depart();
    }
  }

  /**
   * Durably stores entries that another server hands off. Returns whether this server owned all of their keys when they
   * arrived.
   */
  *take({ entries }: Handoff): Task<boolean> {
    const isOwner = entries.every(({ key }) => this.membership.owns(key));
    yield* this.replica.receive(entries);
    return isOwner;
  }

  *#deliverHints(target: string): Task<void> {
    const { hints } = this.replica;
    const entries = [...hints.heldFor(target)].map(([key, siblings]): Entry => ({ key, siblings }));
    if ((yield* this.#send(target, entries)) === undefined) return;
    this.host.reachable('hints were delivered');
    for (const { key, siblings } of entries) this.replica.releaseHint(target, key, siblings);
  }

  /**
   * Sends the keys that this server no longer owns to their new owners. Stops if the ring changes, because ownership
   * may have changed again.
   */
  *#handOverForeignKeys(): Task<void> {
    const { store } = this.replica;
    const { revision } = this.membership;
    for (const entry of store.entries(this.#foreignKeys())) {
      const owners = this.membership.owners(entry.key);
      if (!owners.every((owner) => this.membership.isReachable(owner))) continue;
      const takers = new Set<string>();
      // Count a receiver only if it agrees that it owns the key. Otherwise, servers with different views of the ring
      // could hand the key to each other and all delete it.
      for (const owner of owners) if ((yield* this.#send(owner, [entry])) === true) takers.add(owner);
      if (this.membership.revision !== revision) return;
      if (takers.size < owners.length || store.get(entry.key) !== entry.siblings) continue;
      this.host.always(!this.membership.owns(entry.key), 'a server never drops a key that it owns', () => ({
        key: entry.key,
      }));
      this.host.reachable('a key moved to its new owners');
      this.replica.releaseKey(entry.key, owners);
    }
  }

  /**
   * Copies data that is still waiting for handoff to the reachable owners. This server may hold the only reachable
   * copy. Without this step, a read's result would depend on whether it contacts this server, for as long as one owner
   * is down.
   */
  *#copyUndelivered(): Task<void> {
    const { hints } = this.replica;
    const hinted = hints.targets().flatMap((target) => [...hints.heldFor(target).keys()]);
    for (const key of new Set([...hinted, ...this.#foreignKeys()])) {
      const entry: Entry = { key, siblings: this.replica.lookUp(key) };
      for (const owner of this.membership.owners(key))
        if (this.membership.isReachable(owner)) yield* this.#send(owner, [entry]);
    }
  }

  #foreignKeys(): readonly string[] {
    return this.replica.store.keys().filter((key) => !this.membership.owns(key));
  }

  *#depart(): Task<void> {
    this.host.always(this.replica.store.keys().length === 0, 'a server leaves the ring without keys', () => ({
      keys: this.replica.store.keys(),
    }));
    this.membership.become('outside');
    yield* this.host.sync(MEMBERS);
    this.host.reachable('a server left the ring');
  }

  /** Hands entries to a server. Returns whether the receiver considers itself their owner, or undefined on timeout. */
  *#send(owner: string, entries: readonly Entry[]): Task<boolean | undefined> {
    const handoff: Handoff = { kind: 'handoff', entries };
    const isOwner = yield* this.host.call(owner, handoff, this.config.replicaTimeoutMicros);
    if (isOwner === undefined) this.membership.detector.missed(owner);
    return isOwner;
  }
}
