// A partial-order reduction. Schedules are drawn by tables, but most calls on a common table use different rows.
import type { Experiment, ExperimentRequest, Race, Trial } from '../../checkers/atomicity/experiment.ts';
import { canonicalText } from '../../history/canonical.ts';
import type { Experimenter } from './experimenter.ts';
import { isSamePoint, type Profile, type UsualCall } from './profile.ts';

/** What the trials have shown about one request of a pair. */
interface Side {
  readonly calls: readonly UsualCall[];
  /** The calls whose result may depend on whether the other request has run. */
  readonly affected: ReadonlySet<UsualCall>;
  /** The transactions whose locks have stopped the other request before it changed anything. */
  readonly blocking: Set<number | undefined>;
}

interface Pair {
  readonly sides: readonly Side[];
  /** Whether neither request affects the other, and both orders end alike. */
  readonly commutes: boolean;
}

/** Performs experiments in their drawn order, except for races that would end like a serial order or another race. */
export class Reduction {
  readonly #experimenter: Pick<Experimenter, 'perform' | 'profileOf' | 'observeOrders'>;
  readonly #pairs = new Map<string, Pair>();

  constructor(experimenter: Pick<Experimenter, 'perform' | 'profileOf' | 'observeOrders'>) {
    this.#experimenter = experimenter;
  }

  async perform(experiment: Experiment): Promise<void> {
    // Calls that are released together always run, since no reply shows what may happen inside of a store.
    if (experiment.kind !== 'race' || experiment.steps.every(({ until }) => until !== undefined))
      await this.#experimenter.perform(experiment);
    else await this.#race(experiment, await this.#pairOf(experiment.requests));
  }

  async #race(race: Race, { sides, commutes }: Pair): Promise<void> {
    const holds = race.steps.flatMap(({ request, until }) => {
      const side = sides[request]!;
      return until ? [{ request, side, call: side.calls.find((call) => isSamePoint(call, until)) }] : [];
    });
    if (holds.every(({ side, call }) => call && isLikeStart(side, call, commutes))) return;
    const { request, side, call } = holds[0]!;
    const isSingle = holds.length === 1 && call !== undefined;
    if (isSingle && isLikeLaterHold(side, call)) return;
    const trial = await this.#experimenter.perform(race);
    if (isSingle && call.transaction !== undefined && trial && waitsForLock(trial, 1 - request))
      side.blocking.add(call.transaction);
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
      }));
      this.#pairs.set(key, { sides, commutes: endAlike && sides.every(({ affected }) => affected.size === 0) });
    }
    return this.#pairs.get(key)!;
  }
}

function affectedCalls({ calls }: Profile, asSecond: Profile, other: Profile): ReadonlySet<UsualCall> {
  const isAffected = (call: UsualCall, i: number): boolean => {
    if (call.kind !== 'read' && call.kind !== 'write') return false;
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

/** Whether nothing before a call matters to the other request, which then might as well have gone first. */
function isLikeStart({ calls, affected }: Side, call: UsualCall, commutes: boolean): boolean {
  const matters = (one: UsualCall): boolean => (commutes ? publishes(one) : affected.has(one) || changesOrLocks(one));
  return !calls.slice(0, calls.indexOf(call)).some(matters);
}

/** Whether it makes no difference to run a call before the other request. A later write or commit is always held. */
function isLikeLaterHold({ calls, affected, blocking }: Side, call: UsualCall): boolean {
  const at = calls.indexOf(call);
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
