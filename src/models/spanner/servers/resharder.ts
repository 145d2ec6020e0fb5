import { Component } from 'capcheck/unstable/parts';
import type { Task } from 'capcheck/unstable/simulation';
import type { AbsorbRequest, DoneReply, MergeRequest, MoveRequest, SplitRequest } from './messages.ts';
import type { Leader } from './leader.ts';
import type { Coordinator } from './coordinator.ts';

const DRAIN_TIMEOUT_MICROS = 1_000_000;
const DRAIN_STEP_MICROS = 20_000;
const HANDOVER_TIMEOUT_MICROS = 500_000;
const HANDOVER_PAUSE_MICROS = 20_000;
const SIZE_CHECK_MICROS = 500_000;
/** A replaced version counts toward the size for this long. Spanner keeps it for an hour by default. */
export const RETENTION_MICROS = 2_000_000;
/** Begins the names of groups from splits by size. Only those are merged by size: an administrator's split points stay. */
const BY_SIZE = 'size:';

/**
 * Splits, merges and moves tablets while transactions run. A logged command moves the keys, once no transaction holds
 * locks on them.
 */
export class Resharder extends Component<{ manager: Leader; coordinator: Coordinator }> {
  /** Selects the keys that are about to move. They accept no new locks. */
  #isMoving: ((key: string) => boolean) | undefined = undefined;

  isMoving(key: string): boolean {
    return this.#isMoving?.(key) === true;
  }

  /** A new leader finishes the merge of a frozen group, and watches the size of any other. */
  start(): void {
    const { tablet, environment } = this.manager.replica;
    const { host, maxVersions } = environment;
    if (tablet.isFrozen) host.spawn('hand over', this.#handOver());
    else if (maxVersions !== undefined) host.spawn('watch the size', this.#watchSize(maxVersions));
  }

  /** Splits the tablet above the maximum size, and merges it at a third of that. The gap prevents oscillation. */
  *#watchSize(max: number): Task<void> {
    const { host, replica } = this.manager;
    const { group, tablet, log, environment } = replica;
    while (replica.manager === this.manager && !tablet.isFrozen) {
      yield* host.sleep(SIZE_CHECK_MICROS);
      if (!this.manager.isServing) continue;
      const rows = tablet.store.retainedKeys(environment.clock.now().earliest - RETENTION_MICROS);
      // The versions of a key stay together, so the lowest key can't begin the upper half.
      const at = rows.slice(rows.length >> 1).find((key) => key !== rows[0]);
      if (rows.length > max && at !== undefined)
        yield* this.splitBySize(at, `${BY_SIZE}${group}/${log.chosenUpTo}/${at}`);
      else if (rows.length <= max / 3 && group.startsWith(BY_SIZE)) {
        const { status } = yield* this.merge({ at: tablet.range.low });
        host.sometimes('spanner: a small tablet is merged', status === 'ok');
      }
    }
  }

  /** A tablet grows while it is written, so this split, too, must wait for running transactions. */
  protected *splitBySize(at: string, into: string): Task<void> {
    const { status } = yield* this.split({ at, into });
    this.manager.host.sometimes('spanner: a large tablet is split', status === 'ok');
  }

  /** Moves the keys from `at` on to a new group. Idempotent. */
  *split({ at, into }: Pick<SplitRequest, 'at' | 'into'>): Task<DoneReply> {
    const { tablet } = this.manager.replica;
    if (tablet.hasSplitInto(into)) return { status: 'ok' };
    if (!tablet.canSplitAt(at)) return { status: 'refused', why: `no keys on both sides of ${at}` };
    if (!(yield* this.#drain((key) => key >= at))) return this.#undrained();
    return yield* this.logSplit(at, into);
  }

  protected *logSplit(at: string, into: string): Task<DoneReply> {
    const { replica, host } = this.manager;
    const { tablet } = replica;
    const voters = replica.log.options.firstVoters && replica.voters;
    const isChosen = yield* replica.propose({ type: 'split', at, into, floor: this.manager.nextTimestamp(), voters });
    this.#isMoving = undefined;
    if (!isChosen) return { status: 'not-leading', leader: null };
    host.sometimes('spanner: tablet split', !tablet.owns(at));
    return tablet.owns(at) ? { status: 'refused', why: 'keys still in use' } : { status: 'ok' };
  }

  /** Moves all keys to the group below. This group owns nothing afterwards. */
  *merge({ at }: Pick<MergeRequest, 'at'>): Task<DoneReply> {
    const { replica } = this.manager;
    const { tablet } = replica;
    if (at === '' || tablet.range.low !== at) return { status: 'refused', why: `no tablet begins at ${at}` };
    if (!tablet.isFrozen) {
      if (!(yield* this.#drain(() => true))) return this.#undrained();
      const isChosen = yield* replica.propose({ type: 'freeze', floor: this.manager.nextTimestamp() });
      this.#isMoving = undefined;
      if (!isChosen) return { status: 'not-leading', leader: null };
      if (!tablet.isFrozen) return { status: 'refused', why: 'keys still in use' };
    }
    return yield* this.#handOver();
  }

  /** Replaces the replica on a server, if it has one, by a new one on another server. */
  *move({ from }: MoveRequest): Task<DoneReply> {
    const { log, voters, environment } = this.manager.replica;
    if (!voters.includes(from)) return { status: 'ok' };
    const to = environment.members.find((server) => !voters.includes(server));
    if (to === undefined) return { status: 'refused', why: 'every server has a replica' };
    const next = voters.with(voters.indexOf(from), to);
    const isChosen = log.leadership !== undefined && (yield* log.leadership.reconfigure(next));
    const { voters: actual } = log.configuration;
    environment.host.always(
      !isChosen || (!actual.includes(from) && new Set(actual).size === voters.length),
      'a move replaces exactly one replica',
      () => ({ before: voters, after: actual, from }),
    );
    return isChosen ? { status: 'ok' } : { status: 'not-leading', leader: null };
  }

  /**
   * Wounds transactions that hold locks on the keys, and waits for committing transactions and for other splits and
   * merges. Returns true when the keys are free; false if this manager no longer serves, because its successor grants
   * its own locks.
   */
  *#drain(isAffected: (key: string) => boolean): Task<boolean> {
    const { host, locks, replica } = this.manager;
    for (let waited = 0; waited < DRAIN_TIMEOUT_MICROS && this.manager.isServing; waited += DRAIN_STEP_MICROS) {
      this.#isMoving ??= isAffected;
      if (this.#isMoving === isAffected) {
        locks.releaseUnprotected(isAffected);
        if (!locks.isAnyHeld(isAffected) && !replica.tablet.isPrepared(isAffected)) return true;
      }
      yield* host.sleep(DRAIN_STEP_MICROS);
    }
    if (this.#isMoving === isAffected) this.#isMoving = undefined;
    return false;
  }

  /**
   * Without a lease it can't refuse, because a successor may still choose a command that an earlier copy of the request
   * proposed.
   */
  #undrained(): DoneReply {
    return this.manager.isServing
      ? { status: 'refused', why: 'keys still in use' }
      : { status: 'not-leading', leader: null };
  }

  /**
   * Offers the keys to the group below until one accepts them. The group may change between tries, because it can be
   * split or merged itself.
   */
  *#handOver(): Task<DoneReply> {
    const { replica, host } = this.manager;
    const { environment, group: from } = replica;
    const handover = replica.tablet.handover();
    host.always(replica.tablet.isFrozen, 'only a frozen group hands over its keys', () => ({ group: from }));
    while (replica.manager === this.manager) {
      const group = environment.heirOf(from, handover.range.low);
      const request: AbsorbRequest | undefined =
        group === undefined ? undefined : { kind: 'absorb', group, from, handover };
      const reply = request && (yield* this.coordinator.askLeaderOf(request, HANDOVER_TIMEOUT_MICROS));
      if (reply?.status === 'ok') {
        host.reachable('spanner: tablets merged');
        return reply;
      }
      yield* host.sleep(HANDOVER_PAUSE_MICROS);
    }
    return { status: 'not-leading', leader: null };
  }
}
