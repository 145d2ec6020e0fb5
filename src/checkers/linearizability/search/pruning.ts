import type { ConfigurationStore } from './configuration-store.ts';
import { IMPOSSIBLE, type MemoizedModel } from './memoized-model.ts';
import type { Problem, ReturnOrder } from './timeline.ts';

/**
 * Prunes the search by trying a pending write or a crashed call only when it makes another call possible. Until then
 * the call can safely be postponed, since a crashed call may never take effect, and a write may be overwritten before
 * anyone reads it (see `Cursor`).
 */
export class EnablingCalls {
  readonly #model: MemoizedModel;
  readonly #classes: Int32Array;
  readonly #timeline: ReturnOrder;
  readonly #store: ConfigurationStore;
  /**
   * The current state, and the classes of the reads and updates that may come next. Overwriting updates are left out,
   * since they never need another call to enable them.
   */
  #state = 0;
  readonly #reads: number[] = [];
  readonly #updates: number[] = [];
  /** Indices into `timeline.crashedClasses`, split into overwriting and other classes. */
  readonly #crashedOverwriting: readonly number[];
  readonly #crashedOthers: readonly number[];
  /** For each call class, the crashed overwriting classes that enable it. */
  readonly #enablers: (readonly number[] | undefined)[] = [];
  readonly #found: number[] = [];
  readonly #stamps: Int32Array;
  #stamp = 0;

  constructor(problem: Problem, timeline: ReturnOrder, store: ConfigurationStore) {
    this.#model = problem.model;
    this.#classes = problem.classes;
    this.#timeline = timeline;
    this.#store = store;
    const open = timeline.crashedClasses.map((_, position) => position);
    this.#crashedOverwriting = open.filter((position) => this.#overwrites(timeline.crashedClasses[position]!.klass));
    this.#crashedOthers = open.filter((position) => !this.#overwrites(timeline.crashedClasses[position]!.klass));
    this.#stamps = new Int32Array(open.length);
  }

  /** Moves to a configuration of the store. */
  moveTo(entry: number): void {
    const { pendingReads, pendingUpdates, slots, crashedClasses } = this.#timeline;
    const store = this.#store;
    const rank = store.rankOf(entry);
    this.#state = store.stateOf(entry);
    this.#reads.length = 0;
    this.#updates.length = 0;
    for (let i = pendingReads.starts[rank]!; i < pendingReads.starts[rank + 1]!; i++) {
      const row = pendingReads.rows[i]!;
      if (!store.isLinearized(entry, slots[row]!)) this.#reads.push(this.#classes[row]!);
    }
    for (let i = pendingUpdates.starts[rank]!; i < pendingUpdates.starts[rank + 1]!; i++) {
      const row = pendingUpdates.rows[i]!;
      const klass = this.#classes[row]!;
      if (!store.isLinearized(entry, slots[row]!) && !this.#overwrites(klass)) this.#updates.push(klass);
    }
    for (const position of this.#crashedOthers) this.#updates.push(crashedClasses[position]!.klass);
  }

  /** Whether a call of a class enables another one in the current configuration. */
  isEnabling(klass: number): boolean {
    const next = this.#model.step(this.#state, klass);
    if (next < 0) return next !== IMPOSSIBLE;
    for (const read of this.#reads) if (this.#model.step(next, read) === next) return true;
    // An overwriting call competes only with other overwriting calls, so what is possible without it does not matter.
    const instead = this.#overwrites(klass) ? undefined : this.#state;
    for (const update of this.#updates) if (this.#allows(next, instead, update)) return true;
    return false;
  }

  /** Positions of the crashed classes that enable another call in the current configuration; valid until the next call. */
  enablingCrashedClasses(): readonly number[] {
    const found = this.#found;
    found.length = 0;
    this.#stamp++;
    for (const read of this.#reads) this.#collect(read);
    for (const update of this.#updates) this.#collect(update);
    for (const position of this.#crashedOthers)
      if (this.isEnabling(this.#timeline.crashedClasses[position]!.klass)) found.push(position);
    return found;
  }

  #collect(follower: number): void {
    const enablers = (this.#enablers[follower] ??= this.#enablersOf(follower));
    this.#model.work += 1 + (enablers.length >>> 1);
    for (const position of enablers) {
      if (this.#stamps[position] === this.#stamp) continue;
      this.#stamps[position] = this.#stamp;
      this.#found.push(position);
    }
  }

  /**
   * Finds the crashed overwriting classes that enable `follower`. The result can be cached, because an overwrite
   * produces the same state whatever the current state is.
   */
  #enablersOf(follower: number): readonly number[] {
    const isRead = this.#model.readOnly[follower] === true;
    return this.#crashedOverwriting.filter((position) => {
      const next = this.#model.step(this.#state, this.#timeline.crashedClasses[position]!.klass);
      if (next < 0) return true;
      const outcome = this.#model.step(next, follower);
      return isRead ? outcome === next : outcome !== IMPOSSIBLE;
    });
  }

  #overwrites(klass: number): boolean {
    return this.#model.overwriting[klass] === true;
  }

  /** Whether `update` is possible in state `next`, with a different result than it would have in state `instead`. */
  #allows(next: number, instead: number | undefined, update: number): boolean {
    const outcome = this.#model.step(next, update);
    return outcome !== IMPOSSIBLE && (instead === undefined || outcome !== this.#model.step(instead, update));
  }
}
