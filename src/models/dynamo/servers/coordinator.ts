import { Component } from 'capcheck/unstable/parts';
import type { Future, Task } from 'capcheck/unstable/simulation';
import type { Context } from './context.ts';
import {
  type Entry,
  type Fetch,
  type Get,
  type GetReply,
  liveValues,
  type Put,
  type PutReply,
  type Refusal,
  type Repair,
  type Store,
} from './messages.ts';
import { contextOf, type Dot, type DotSet, hasDot, identityOf, NO_DOTS, type Siblings } from './dotted-versions.ts';

/**
 * Coordinates a put (Dynamo, sections 4.5 and 4.6). Sends a copy to each of the key's owners. If an owner is
 * unreachable, its copy goes to a fallback server (`standIn`) as a hint.
 * The put is acknowledged once W servers have it on disk, or once no other server answers. The coordinator is the last
 * fallback, so a write may exist only on the coordinator's disk until the hints are delivered.
 */
export class WriteCoordinator extends Component<Context> {
  readonly #actor = this.chooseActor();
  /** How many version ids this process has allocated for each key. */
  readonly #counts = new Map<string, number>();

  /**
   * Chooses the actor name for this process's version ids. The name must change on every restart, because the version
   * counters are not stored on disk.
   */
  protected chooseActor(): string {
    return `${this.host.name}-${this.host.randomBelow(2 ** 30).toString(36)}`;
  }

  /** Allocates the id (dot) for a new version of a key (section 4.4). */
  nextDot(key: string): Dot {
    const count = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, count);
    return { actor: this.#actor, count };
  }

  *put({ key, dot, context, value }: Put): Task<PutReply | Refusal> {
    const host = this.host;

    // Create the new version. It replaces exactly the versions that the writer has seen.
    const seen = context ?? NO_DOTS;
    const siblings = [{ dot: dot ?? this.nextDot(key), context: seen, value, writtenMicros: host.now() }];
    const owners = this.membership.owners(key);
    const standIns = this.#standInsFor(key);
    this.#verifyWrite({ key, siblings }, seen, owners, standIns);

    // Place N copies in parallel.
    const holders = new Set<string>();
    const decided = host.future<true>();
    let open = owners.length;
    for (const owner of owners) {
      const placed = host.spawn(`copy for ${owner}`, this.#place(key, siblings, owner, standIns));
      placed.onResolved((holder) => {
        open--;
        if (holder !== undefined) holders.add(holder);
        if (open === 0 || holders.size >= this.config.writeQuorum) decided.resolve(true);
      });
    }

    // Wait until W copies are durable. The remaining writes continue in the background.
    yield* host.wait(decided, Infinity, `${this.config.writeQuorum} copies of ${key} to be durable`);
    this.#verifyQuorum(key, holders, open);
    return yield* this.acknowledge({ key, siblings }, owners, holders);
  }

  /** Sloppy quorum: a write is accepted even if fewer than W servers can be found for it. */
  protected *acknowledge(
    { key, siblings }: Entry,
    owners: readonly string[],
    holders: Set<string>,
  ): Task<PutReply | Refusal> {
    const { host } = this;
    if (holders.size < this.config.writeQuorum) yield* this.#askSuspected(key, siblings, owners, holders);
    host.always(holders.size > 0, 'an acknowledged write is on at least one disk', () => ({
      holdersSize: holders.size,
      key,
    }));
    host.sometimes('a write was acknowledged by fewer than W servers', holders.size < this.config.writeQuorum);
    return { durableOn: [...holders].sort() };
  }

  /** A last attempt to reach W copies: sends the write to all remaining servers, even those that appear to be down. */
  *#askSuspected(
    key: string,
    siblings: Siblings<unknown>,
    owners: readonly string[],
    holders: Set<string>,
  ): Task<void> {
    const host = this.host;
    const missing = owners.find((owner) => !holders.has(owner)) ?? null;
    const others = [host.name, ...this.membership.peers()].filter((name) => !holders.has(name));
    const contacted = others.map((name) => {
      const copy: Store = { kind: 'store', key, siblings, hintFor: owners.includes(name) ? null : missing };
      return [name, host.ask(name, copy)] as const;
    });
    const { writeQuorum, replicaTimeoutMicros } = this.config;
    const isKept = (reply: true): boolean => reply;
    const late = yield* host.collect(
      contacted,
      writeQuorum - holders.size,
      replicaTimeoutMicros,
      isKept,
      'late copies',
    );
    for (const { from } of late.accepted) holders.add(from);
  }

  /** Returns the key's fallback servers in preference order. A write uses each fallback server at most once. */
  #standInsFor(key: string): string[] {
    const others = this.membership.preferenceList(key).slice(this.config.replicas);
    return others.filter((name) => name !== this.host.name && this.membership.isReachable(name));
  }

  /** Stores one copy on its owner or, failing that, on a fallback server. Returns the server that stored the copy. */
  *#place(key: string, siblings: Siblings<unknown>, owner: string, standIns: string[]): Task<string | undefined> {
    const copy: Store = { kind: 'store', key, siblings, hintFor: null };
    if (this.membership.isReachable(owner) && (yield* this.#isKept(owner, copy))) return owner;
    return yield* this.placeHint({ ...copy, hintFor: owner }, standIns);
  }

  protected *placeHint(hint: Store, standIns: string[]): Task<string | undefined> {
    const { host } = this;
    for (;;) {
      // The coordinator never sends its own copy to a fallback server. It may also be holding another owner's copy, so
      // when the hint came back, one disk would hold both copies.
      const standIn = (hint.hintFor === host.name ? undefined : standIns.shift()) ?? host.name;
      // Use no timeout, because a message to the local server is never lost. Retries would only pile up behind a
      // stalled disk.
      if (standIn === host.name) yield* host.call(standIn, hint, Infinity);
      else if (!(yield* this.#isKept(standIn, hint))) continue;
      host.reachable(standIn === host.name ? 'a hint stayed with its coordinator' : 'a fallback server took a hint');
      return standIn;
    }
  }

  *#isKept(server: string, store: Store): Task<boolean> {
    const isKept = yield* this.host.call(server, store, this.config.replicaTimeoutMicros);
    if (isKept === undefined) this.membership.detector.missed(server);
    return isKept === true;
  }

  #verifyQuorum(key: string, holders: ReadonlySet<string>, open: number): void {
    this.host.always(
      holders.size >= this.config.writeQuorum || open === 0,
      'a write is acknowledged with fewer than W copies only after every copy was placed',
      () => ({ holdersSize: holders.size, writeQuorum: this.config.writeQuorum, open, key }),
    );
  }

  #verifyWrite({ key, siblings }: Entry, seen: DotSet, owners: readonly string[], standIns: readonly string[]): void {
    this.host.always(
      siblings.every((version) => !hasDot(seen, version.dot)),
      'a new version is not in its own context',
      () => ({ siblings, seen, key }),
    );
    this.host.always(
      standIns.every((name) => !owners.includes(name)),
      'no owner of a key is its stand-in',
      () => ({ standIns, owners, key }),
    );
  }
}

export interface Answer {
  readonly from: string;
  readonly siblings: Siblings<unknown>;
}

/**
 * Coordinates a get: asks the first N reachable servers of the preference list, answers with the merged versions of R of them
 * (or of fewer, after a timeout), and repairs stale replicas afterwards (Dynamo, sections 4.5 and 5).
 */
export class ReadCoordinator extends Component<Context> {
  *get({ key }: Get): Task<GetReply | Refusal> {
    const host = this.host;
    const { replicas, readQuorum, replicaTimeoutMicros } = this.config;

    // Ask N servers, and wait for R.
    const list = this.membership.preferenceList(key).filter((name) => this.membership.isReachable(name));
    const contacted = list.slice(0, replicas);
    const answers: Answer[] = [];
    const enough = host.future<true>();
    const all = host.future<true>();
    const fetch: Fetch = { kind: 'fetch', key };
    const settle = (): void => {
      if (answers.length >= Math.min(readQuorum, contacted.length)) enough.resolve(true);
      if (answers.length === contacted.length) all.resolve(true);
    };
    settle();
    for (const from of contacted)
      host.ask(from, fetch).onResolved((siblings) => {
        answers.push({ from, siblings });
        settle();
      });
    yield* host.wait(enough, replicaTimeoutMicros, `${readQuorum} replicas to answer for ${key}`);
    host.spawn(`repair of ${key}`, this.#repair(key, contacted, answers, all));

    // Merge the answers. Every version that has not been superseded is returned as a sibling.
    const merged = this.#merge(answers, this.replica.lookUp(key));
    const reply = {
      values: liveValues(merged),
      context: contextOf(merged),
      readFrom: answers.map(({ from }) => from).sort(),
    };
    this.#verifyRead(key, answers, merged, reply);
    return reply;
  }

  /** Read repair: waits for the remaining answers, and sends the merged versions to owners that lack them. */
  *#repair(key: string, contacted: readonly string[], answers: readonly Answer[], all: Future<true>): Task<void> {
    yield* this.host.wait(all, this.config.replicaTimeoutMicros, `all replicas to answer for ${key}`);
    for (const name of contacted) if (answers.every(({ from }) => from !== name)) this.membership.detector.missed(name);
    this.writeBack(key, this.#merge(answers, []), answers);
  }

  protected writeBack(key: string, siblings: Siblings<unknown>, answers: readonly Answer[]): void {
    const repair: Repair = { kind: 'repair', key, siblings };
    const owners = this.membership.owners(key);
    const stale = answers.filter((answer) => identityOf(answer.siblings) !== identityOf(siblings));
    for (const { from } of stale) {
      if (!owners.includes(from)) continue;
      this.host.reachable('a stale replica was repaired after a read');
      this.host.send(from, repair);
    }
  }

  #merge(answers: readonly Answer[], local: Siblings<unknown>): Siblings<unknown> {
    return answers.reduce((all, { siblings }) => this.replica.store.merge(all, siblings), local);
  }

  #verifyRead(key: string, answers: readonly Answer[], merged: Siblings<unknown>, { values, context }: GetReply): void {
    this.host.sometimes('a read was answered by fewer than R servers', answers.length < this.config.readQuorum);
    this.host.sometimes('a read found a tombstone', values.length < merged.length);
    this.host.always(
      merged.every(({ dot }) => hasDot(context, dot)),
      'the context of a read covers every version that it returns',
      () => ({ merged, context, key }),
    );
    this.host.always(
      answers.every(({ siblings }) => this.replica.store.merge(merged, siblings) === merged),
      'a read includes the versions of every answer',
      () => ({ answers, merged, key }),
    );
  }
}
