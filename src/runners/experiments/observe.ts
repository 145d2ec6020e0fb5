// Learns what each request does alone, and which of the calls around it belong to jobs.
import type { Request } from '../../checkers/atomicity/experiment.ts';
import { inOrder } from '../../checkers/atomicity/orders.ts';
import type { Experimenter } from './experimenter.ts';
import { type UsualCall, usesData } from './profile.ts';
import type { ServiceUnderTest } from './service-under-test.ts';
import { STEP_MILLIS } from './timing.ts';
import { beginTrial, endTrial, runTrial } from './trial-run.ts';

/** Runs a request alone, and learns its profile. */
export async function observe(experimenter: Experimenter, request: Request): Promise<void> {
  const { profiles } = await experimenter.runOrder(inOrder(request));
  experimenter.service.profiles.learn(request, profiles[0]!);
}

/**
 * Finds the jobs of a request. A job that begins after the reply shows itself. One that begins earlier looks like a part of
 * the request, so each call is held in turn: if the reply comes anyway, the call is the first of a job.
 */
export async function findJobs(service: ServiceUnderTest, request: Request): Promise<void> {
  const { profiles, traffic } = service;
  const tried = new Set<string>();
  for (;;) {
    const { calls } = profiles.of(request)!;
    const call = calls.find((one, i) => mayBeginJob(one, calls.slice(0, i)) && !tried.has(traffic.jobOf(one)));
    if (call === undefined) break;
    tried.add(traffic.jobOf(call));
    if (await isAwaited(service, request, call)) continue;
    traffic.jobs.add(traffic.jobOf(call));
    profiles.forget(request);
    profiles.learn(request, (await runTrial(service, inOrder(request), 'careful')).profiles[0]!);
  }
  // A job that appears only once was a rare poller. The second time, it may begin before the reply.
  const again = (await runTrial(service, inOrder(request), 'careful')).profiles[0]!;
  const seen = [...again.jobs, ...again.calls.map((call) => traffic.jobOf(call))];
  for (const job of profiles.of(request)!.jobs) if (seen.includes(job)) traffic.jobs.add(job);
  if (!profiles.of(request)!.jobs.every((job) => seen.includes(job))) profiles.learn(request, again);
}

function mayBeginJob(call: UsualCall, earlier: readonly UsualCall[]): boolean {
  const { transaction } = call;
  return usesData(call) && (transaction === undefined || !earlier.some((one) => one.transaction === transaction));
}

async function isAwaited(service: ServiceUnderTest, request: Request, at: UsualCall): Promise<boolean> {
  const scheduler = await beginTrial(service, [request], 'usual');
  const active = await scheduler.run(request, { at, fate: 'held' });
  await service.waiter.until(() => active.hasEnded, 2 * (active.profile!.durationMillis + STEP_MILLIS));
  const job = service.traffic.jobOf(at);
  // A request that makes other calls instead has waited, and given up.
  const isDetached = active.hasEnded && active.isUsual && (active.release !== undefined || active.jobs.includes(job));
  await scheduler.finish();
  await scheduler.runCausedJobs();
  await endTrial(service, scheduler);
  return !isDetached;
}
