// Races that begin after a key has expired. Code that is safe for a new key often takes another path for an expired one.
import { inOrder, type RequestActor } from '../checker/experiment.ts';
import { isTime } from '../checker/masks.ts';
import { JOBS, repliesOf } from '../checker/trial.ts';
import type { Experimenter } from '../experiments/experimenter.ts';
import { LEASE_MILLIS, TICK_MILLIS } from '../experiments/timing.ts';
import { actorsOf, type ObservedOperation, requestActorOf } from './operations.ts';
import type { RacePair } from './race-pairs.ts';

/** Each trial waits this long at most. With pollers, waiting is expensive, so the limit is that of a slow call. */
const MAX_LIFETIME_MILLIS = 610_000;

/** For each table, the time until its latest deadline. */
type Lifetimes = ReadonlyMap<string, number>;

/**
 * The races of two operations after the expiry of something that both read: a Redis key from `setup`, or a key or a row
 * with a deadline that one of them creates.
 */
export function racePairsAfterExpiry(
  experimenter: Experimenter,
  [one, other]: readonly ObservedOperation[],
): readonly RacePair[] {
  const { scheduler, service, untested } = experimenter;
  const limit = scheduler.actorTable.pollers.size > 0 ? LEASE_MILLIS : MAX_LIFETIME_MILLIS;
  const isRead = (table: string): boolean =>
    [one!, other!].every(({ alone }) => alone.runs[0]!.calls.some(({ reads }) => reads.includes(table.toLowerCase())));
  if (![one!, other!].some(({ alone }) => alone.trial.changes.length > 0)) return [];
  return [undefined, ...new Set([one!, other!])].flatMap((creator) => {
    const all = [...(creator ? lifetimesAfter(experimenter, creator, limit) : service.savedLifetimes)].filter(
      ([table]) => isRead(table),
    );
    for (const [table, millis] of all)
      if (millis > limit)
        untested.add(`races after the expiry of ${table}, which lasts over ${Math.floor(limit / 60_000)} min`);
    const longest = Math.max(...all.map(([, millis]) => millis).filter((millis) => millis <= limit));
    if (longest < 0) return [];
    // Whole seconds keep the experiment the same from run to run.
    const waitMillis = 1_000 * Math.ceil((longest + TICK_MILLIS) / 1_000);
    const late = ({ name }: ObservedOperation, caller: number): RequestActor => ({
      ...requestActorOf(name, caller),
      waitMillis,
    });
    const before = creator ? actorsOf(creator, 0) : [];
    // Callers 2 and 4 send the data of the creator, so they meet at its key.
    return (one === other && service.usesCaller(one!.name) ? [4, 1] : [4]).map((caller) => ({
      before,
      first: late(one!, 2),
      between: [],
      second: late(other!, caller),
    }));
  });
}

/** Whether either request still succeeds after the wait. If not, a session from `setup` has probably expired too. */
export async function worksAfterExpiry(
  experimenter: Experimenter,
  { before, first, second }: RacePair,
): Promise<boolean> {
  const { trial } = await experimenter.observe(inOrder(...before, first, second));
  return repliesOf(trial).some(({ waitMillis, outcome }) => waitMillis !== undefined && outcome === 'ok');
}

/** @param limit the lifetime to assume for a row that stores the current time, if a query compares that column */
function lifetimesAfter(
  { specification, serialCalls }: Experimenter,
  { alone }: ObservedOperation,
  limit: number,
): Lifetimes {
  const compared = [...serialCalls].flatMap((name) =>
    [...name.matchAll(/(\w+)["`]? ?(?:[<>]|[+-] ?interval)/gi)].map(([, column]) => column),
  );
  const lifetimes = new Map<string, number>();
  for (const { change, cells } of specification.outcomeOf(alone.trial).rows)
    for (const [column, cell] of change.table.startsWith(JOBS) ? [] : (cells ?? [])) {
      const [time] = isTime(cell) ? cell.measures : [];
      const millis = time && (time.low > 0 ? time.high : compared.includes(column) ? limit : undefined);
      if (millis !== undefined) lifetimes.set(change.table, Math.max(millis, lifetimes.get(change.table) ?? 0));
    }
  return lifetimes;
}
