// Races within statements. The network cannot hold a statement halfway, so its store does.
import type { StatementStall } from '../../definition/nodes/snapshot.ts';
import type { ActiveActor, LoggedCall } from './active-actor.ts';
import type { Scheduler } from './scheduler.ts';
import type { ServiceUnderTest } from './service-under-test.ts';
import { IDLE_MILLIS, IN_FLIGHT_MILLIS, STEP_MILLIS } from './timing.ts';

/** A statement that changes many rows is stalled only this often. */
export const MAX_STALL_POINTS = 32;

/** Two statements that commit by themselves would rarely overlap, so their store advances them one write at a time. */
export async function releaseTogether(service: ServiceUnderTest, pair: readonly ActiveActor[]): Promise<void> {
  const held = pair.filter(({ release }) => release !== undefined);
  const calls = held.flatMap(({ openCall }) => openCall ?? []);
  const [one, other] = calls.map(({ call }) => call.to);
  const stall = one !== undefined && one === other ? await service.snapshotOf(one)?.stallWrites?.() : undefined;
  for (const active of held) active.release?.();
  if (stall === undefined) return;
  const hasOneEnded = (): boolean => calls.some(({ hasEnded }) => hasEnded);
  for (let step = 0; step < MAX_STALL_POINTS && !(await service.waiter.until(hasOneEnded, 2 * STEP_MILLIS)); step++)
    await stall.step();
  await stall.end();
}

/**
 * Sends the held call of an actor, and holds it again at one of its stall points. Returns a function that lets
 * it continue. If the call has fewer of them, the actor runs to its end instead.
 */
export async function holdHalfway(
  service: ServiceUnderTest,
  scheduler: Scheduler,
  active: ActiveActor,
  stallPoint: number,
): Promise<(() => Promise<unknown>) | undefined> {
  const held = active.calls.findLast(({ fate, hasEnded }) => fate === 'held' && !hasEnded);
  const stall = held && (await service.snapshotOf(held.call.to)?.stallStatement?.());
  active.release?.();
  if (held === undefined || stall === undefined || !(await advance(service, held, stall, stallPoint))) {
    await stall?.end();
    await scheduler.awaitStop(active);
    return undefined;
  }
  await stall.admitOthers();
  held.fate = 'held-halfway';
  scheduler.router.suspend(active);
  return () => {
    active.release?.();
    return stall.end();
  };
}

/** Returns whether the call waits at that stall point. */
async function advance(
  { waiter, environment }: ServiceUnderTest,
  call: LoggedCall,
  stall: StatementStall,
  stallPoint: number,
): Promise<boolean> {
  for (let point = 1; point <= stallPoint; point++) {
    if (point > 1) await stall.step();
    const deadline = environment.nowMillis() + call.owner.stallMillis + IDLE_MILLIS;
    while (!(await stall.hasWaiter())) {
      const hasEnded = await waiter.until(() => call.hasEnded, IN_FLIGHT_MILLIS);
      if (hasEnded || environment.nowMillis() > deadline) return false;
    }
  }
  // The waiter may be the actor's next call.
  return !call.hasEnded;
}
