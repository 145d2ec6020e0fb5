// Races within a statement. The network cannot pause a statement halfway, so the store has to do it.
import type { StatementStall } from '../../definition/nodes/capabilities.ts';
import { PAUSE_MILLIS, STEP_MILLIS } from '../experiments/timing.ts';
import type { ActiveCall, Event } from './active-actor.ts';
import type { Scheduler } from './scheduler.ts';

/** The maximum number of stall points in a statement that changes many rows. */
export const MAX_STALL_POINTS = 32;

/** Two autocommit statements would rarely overlap by chance, so the store advances them one write at a time. */
export async function releaseTogether(scheduler: Scheduler): Promise<void> {
  const { actorTable, service } = scheduler;
  const held = actorTable.actors.flatMap(({ events }) => events.filter(({ call }) => call?.isHeld));
  const stall = await service.capabilitiesOf(held[0]!.call!.held.call.to).lockstep?.stall();
  for (const event of held) await scheduler.advance(event.call!.owner, event);
  const hasOneEnded = (): boolean => held.some(({ call }) => call!.hasEnded);
  for (let step = 0; step < MAX_STALL_POINTS && !(await service.waiter.until(hasOneEnded, STEP_MILLIS)); step++)
    await stall?.step();
  await stall?.end();
}

/** Releases a held call, and holds it again at one of its stall points. Undefined if the call has fewer stall points. */
export async function holdHalfway(
  scheduler: Scheduler,
  event: Event,
  stallPoint: number,
): Promise<StatementStall | undefined> {
  const call = event.call!;
  const stall = await scheduler.service.capabilitiesOf(call.held.call.to).preemption?.stall(call.held.call, stallPoint);
  await scheduler.advance(call.owner, event);
  if (stall === undefined || !(await reaches(scheduler, call, stall, stallPoint))) return void (await stall?.end());
  await stall.admitOthers();
  call.fate = 'held-halfway';
  return stall;
}

async function reaches(
  scheduler: Scheduler,
  call: ActiveCall,
  stall: StatementStall,
  stallPoint: number,
): Promise<boolean> {
  for (let point = 1; point <= stallPoint; point++) {
    if (point > 1) await stall.step();
    const deadline = scheduler.nowMillis + PAUSE_MILLIS;
    while (!(await stall.hasWaiter()))
      if ((await scheduler.service.waiter.until(() => call.hasEnded, 1)) || scheduler.nowMillis > deadline)
        return false;
  }
  return true;
}
