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
/**
 * How long an overwritten version still counts towards a tablet's size. Spanner keeps old versions for an hour by
 * default.
 */
export const RETENTION_MICROS = 2_000_000;
/**
 * The name prefix of groups created by automatic splits. Only these groups are merged automatically, so an
 * administrator's split points are preserved.
 */
const BY_SIZE = 'size:';

/**
 * Splits, merges and moves tablets while transactions are running. The resharder waits until the affected keys are
 * unlocked, then moves them with a command in the replicated log.
 */
export class Resharder extends Component<{ manager: Leader; coordinator: Coordinator }> {
  /** Matches the keys that are about to move. No new locks are granted on these keys. */
  #isMoving: ((key: string) => boolean) | undefined = undefined;

  isMoving(key: string): boolean {
    return this.#isMoving?.(key) === true;
  }

  /**
   * Called on a new leader. A frozen tablet is in the middle of a merge, so the leader resumes the merge. Otherwise,
   * the leader starts monitoring the tablet's size, if a limit is set.
   */
  start(): void {
    const { tablet, environment } = this.manager.replica;
    const { host, maxVersions } = environment;
    if (tablet.isFrozen) host.spawn('hand over', this.#handOver());
    else if (maxVersions !== undefined) host.spawn('watch the size', this.#watchSize(maxVersions));
  }

  /**
   * Splits the tablet when it grows beyond `max` versions, and merges it when it shrinks to a third of `max`. The gap
   * between the thresholds prevents repeated splitting and merging.
   */
  *#watchSize(max: number): Task<void> {
    const { host, replica } = this.manager;
    const { group, tablet, log, environment } = replica;
    while (replica.manager === this.manager && !tablet.isFrozen) {
      yield* host.sleep(SIZE_CHECK_MICROS);
      if (!this.manager.isServing) continue;
      const rows = tablet.store.retainedKeys(environment.clock.now().earliest - RETENTION_MICROS);
      // Split near the middle, but not at the lowest key. A key's versions stay together, so the lower half would be
      // empty.
      const at = rows.slice(rows.length >> 1).find((key) => key !== rows[0]);
      if (rows.length > max && at !== undefined)
        yield* this.splitBySize(at, `${BY_SIZE}${group}/${log.chosenUpTo}/${at}`);
      else if (rows.length <= max / 3 && group.startsWith(BY_SIZE)) {
        const { status } = yield* this.merge({ at: tablet.range.low });
        host.sometimes('spanner: a small tablet is merged', status === 'ok');
      }
    }
  }

  /** Splits a tablet that has grown too large. Like a manual split, this must wait for running transactions. */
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

  /** Hands all of this group's keys to the group that owns the preceding key range. */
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

  /** Moves this group's replica from the server `from` to another server. Does nothing if `from` has no replica. */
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
   * Frees the affected keys so that they can move. Aborts transactions that hold locks on them, and waits for
   * committing transactions and for other splits and merges.
   * Returns false on timeout, or if this leader stops serving, because the next leader grants its own locks.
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
   * Returns the reply for a failed `#drain`. A leader without a lease must not send a definite refusal: an earlier copy
   * of the request may have proposed a command that the next leader still commits.
   */
  #undrained(): DoneReply {
    return this.manager.isServing
      ? { status: 'refused', why: 'keys still in use' }
      : { status: 'not-leading', leader: null };
  }

  /**
   * Offers this group's keys to the owner of the preceding range until they are accepted. The owner is looked up on
   * every attempt, because it may itself be split or merged.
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
      environment.noteRouting(false);
      yield* host.sleep(HANDOVER_PAUSE_MICROS);
    }
    return { status: 'not-leading', leader: null };
  }
}
