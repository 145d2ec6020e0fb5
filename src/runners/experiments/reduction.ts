// A partial-order reduction. Schedules are drawn by tables, but most calls on a common table use different rows.
import type { Experiment, ExperimentRequest, Race, Trial } from '../../checkers/atomicity/experiment.ts';
import { canonicalText } from '../../history/canonical.ts';
import type { Experimenter } from './experimenter.ts';
import { isSamePoint, type Profile, type UsualCall } from './profile.ts';

/** One request of a pair, as the trials have shown it. */
interface Side {
  readonly calls: readonly UsualCall[];
  /** The calls whose result may depend on whether the other request has run. */
  readonly affected: ReadonlySet<UsualCall>;
  /** The transactions whose locks have stopped the other request before it changed anything. */
  readonly blocking: Set<number | undefined>;
  /** The positions of the calls at which it has been held, in ascending order. */
  readonly held: number[];
}

/** A request that is held before one of its calls; -1 for a call that it does not make alone. */
interface Hold extends Side {
  readonly at: number;
}

interface Pair {
  readonly sides: readonly Side[];
  /** Whether neither request affects the other, and both orders end alike. */
  readonly commutes: boolean;
  /** Whether each publishes all its changes at once. */
  readonly publishesOnce: boolean;
}

/** Performs experiments in their drawn order, except for races that would end like a serial order or another race. */
export class Reduction {
  readonly #experimenter: Pick<Experimenter, 'perform' | 'profileOf' | 'observeOrders'>;
  readonly #pairs = new Map<string, Pair>();

  constructor(experimenter: Pick<Experimenter, 'perform' | 'profileOf' | 'observeOrders'>) {
    this.#experimenter = experimenter;
  }

  async perform(experiment: Experiment): Promise<void> {
    if (experiment.kind === 'race' && experiment.steps.length > 0) await this.#race(experiment);
    else await this.#experimenter.perform(experiment);
  }

  async #race(race: Race): Promise<void> {
    const pair = await this.#pairOf(race.requests);
    const holds = race.steps.flatMap(({ request, until }): Hold[] => {
      const side = pair.sides[request]!;
      return until ? [{ ...side, at: side.calls.findIndex((call) => isSamePoint(call, until)) }] : [];
    });
    if (holds.every(({ at }) => at >= 0) && isRedundant(race, holds, pair)) return;
    const trial = await this.#experimenter.perform(race);
    if (holds.length > 1) return;
    const { calls, at, blocking, held } = holds[0]!;
    held.push(Math.max(0, at));
    const transaction = calls[at]?.transaction;
    if (transaction !== undefined && trial && waitsForLock(trial, race.steps[1]!.request)) blocking.add(transaction);
  }

  async #pairOf(requests: readonly ExperimentRequest[]): Promise<Pair> {
    const key = canonicalText(requests);
    if (!this.#pairs.has(key)) {
      const { asSecond, endAlike } = await this.#experimenter.observeOrders(requests);
      const alone = requests.map((request) => this.#experimenter.profileOf(request)!);
      const sides = alone.map((own, i): Side => ({
        calls: own.calls,
        affected: affectedCalls(own, asSecond[i]!, alone[1 - i]!),
        blocking: new Set(),
        held: [],
      }));
      // An operation is always raced with itself, since no call shows its triggers or the memory that it shares.
      const isSame = requests[0]!.operation === requests[1]!.operation;
      this.#pairs.set(key, {
        sides,
        publishesOnce: sides.every(({ calls }) => calls.filter(publishes).length === 1),
        commutes: !isSame && endAlike && sides.every(({ affected }) => affected.size === 0),
      });
    }
    return this.#pairs.get(key)!;
  }
}

function affectedCalls({ calls }: Profile, asSecond: Profile, other: Profile): ReadonlySet<UsualCall> {
  const isAffected = (call: UsualCall, i: number): boolean => {
    if (call.kind !== 'read' && call.kind !== 'write') return false;
    // No reply shows what a subquery or a procedure has read.
    if (
      call.kind === 'write' &&
      (call.writes.length === 0 || /\b(select|join|using) |^update .* from /i.test(call.name))
    )
      return true;
    const reply = asSecond.calls.find((one) => isSamePoint(one, call))?.reply;
    // Only the replies to SQL are known in full.
    if (reply?.rows === undefined || reply.rows !== call.reply?.rows) return true;
    if (!call.varies) return reply.checksum !== call.reply.checksum;
    // If it returns the request's own new ids and times, only the number of its rows says something.
    const written = calls.slice(0, i + 1).flatMap(({ writes }) => writes);
    return call.reads.some((table) => other.changed.includes(table) && !written.includes(table));
  };
  return new Set(calls.filter(isAffected));
}

function isRedundant({ steps }: Race, holds: readonly Hold[], { commutes, publishesOnce }: Pair): boolean {
  const follows = ({ calls, at }: Hold, test: (call: UsualCall) => boolean): boolean => calls.slice(0, at).some(test);
  const isHidden = !holds.some((hold) => follows(hold, publishes));
  if (isHidden && commutes) return true;
  // Calls that are released together may overlap inside of a store. In a transaction, a held commit has that effect.
  if (holds.length === steps.length) return publishesOnce && holds.every(isUncommitted);
  // Unless both have locks, this is like holding one of them.
  if (holds.length > 1) return isHidden && !holds.every((hold) => follows(hold, changesOrLocks));
  const hold = holds[0]!;
  const { calls, at, affected, held } = hold;
  // The same stale reads are tried with the fewest locks, and at the commit with all of them.
  const skipsLocks = publishesOnce && isHidden && isUncommitted(hold);
  const matters = (call: UsualCall): boolean => affected.has(call) || (!skipsLocks && changesOrLocks(call));
  return !calls.slice(isHidden ? (held.at(-1) ?? 0) : 0, at).some(matters) || isLikeLaterHold(hold);
}

function isUncommitted({ calls, at }: Hold): boolean {
  return calls[at]!.transaction !== undefined && calls[at]!.kind !== 'commit';
}

/** Whether it makes no difference to run the held call before the other request. A later write or commit is always held. */
function isLikeLaterHold({ calls, at, affected, blocking }: Hold): boolean {
  const call = calls[at]!;
  if (call.kind !== 'commit' && blocking.has(call.transaction)) return true;
  // After a published write, the other request may do something that no serial order has shown.
  return !changesOrLocks(call) && !affected.has(call) && calls.findIndex(publishes) > at;
}

function waitsForLock({ calls = [] }: Trial, request: number): boolean {
  const first = calls.find((call) => call.request === request && (call.fate === 'blocked' || publishes(call)));
  return first?.fate === 'blocked' && !calls.some(({ reply }) => reply?.isError);
}

function changesOrLocks({ kind, locks }: UsualCall): boolean {
  return kind === 'write' || locks === true || kind === 'commit';
}

/** Whether other sessions may see a change after this call. */
function publishes({ kind, transaction }: Pick<UsualCall, 'kind' | 'transaction'>): boolean {
  return kind === 'commit' || (kind === 'write' && transaction === undefined);
}
