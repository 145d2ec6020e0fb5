// Background work between trials.
import type { Request } from '../../checkers/atomicity/experiment.ts';
import { Scheduler } from './scheduler.ts';
import type { ServiceUnderTest } from './service-under-test.ts';
import { IDLE_MILLIS, STALL_MILLIS } from './timing.ts';
import type { ReadyJob } from './traffic.ts';

/** The rounds of an interval timer pile up while they are held, and would use all connections of a pool. */
const MAX_WAITING_ROUNDS = 2;

/** Watches the idle service. Each job that becomes ready is a poller. */
export async function findPollers(service: ServiceUnderTest, millis: number): Promise<void> {
  const { traffic, waiter, environment, profiles } = service;
  await runWaitingJobs(service);
  const deadline = environment.nowMillis() + millis;
  while (environment.nowMillis() < deadline) {
    await waiter.sleep(Math.min(STALL_MILLIS, deadline - environment.nowMillis()));
    for (const { job } of traffic.ready) {
      if (!traffic.pollers.has(job)) traffic.pollers.set(job, { copies: 1 });
      traffic.jobs.add(job);
    }
    const { router } = await runJobs(service, [...traffic.ready]);
    for (const active of router.actors) profiles.learn(active.actor, service.profileOfRun(active));
  }
}

/** Runs the jobs that are left from earlier trials, and the pollers that might time out if they were held any longer. */
export async function runWaitingJobs(service: ServiceUnderTest): Promise<void> {
  const { ready, pollers } = service.traffic;
  const isOverdue = ({ job, held, sinceMillis }: ReadyJob): boolean =>
    !pollers.has(job) ||
    service.environment.nowMillis() - sinceMillis >= IDLE_MILLIS ||
    ready.filter((one) => one.job === job && one.held.call.from === held.call.from).length > MAX_WAITING_ROUNDS;
  const overdue = ready.filter(isOverdue);
  if (overdue.length > 0) await runJobs(service, overdue);
}

/** Waits for the pollers whose first call a request may make too. Once they are held, such a call is the request's. */
export async function awaitPollers(
  { traffic, waiter, profiles }: ServiceUnderTest,
  requests: readonly Request[],
): Promise<void> {
  const calls = requests.flatMap((request) => profiles.of(request)?.calls ?? []);
  const isFirstRun = requests.some((request) => profiles.of(request) === undefined);
  for (const [job, poller] of traffic.pollers) {
    if (!isFirstRun && !calls.some((call) => traffic.jobOf(call) === job)) continue;
    const count = (): number => traffic.ready.filter((one) => one.job === job).length;
    const copies = Math.min(poller.copies, MAX_WAITING_ROUNDS);
    if (!(await waiter.until(() => count() >= copies, IDLE_MILLIS))) poller.copies = count();
  }
}

async function runJobs(service: ServiceUnderTest, jobs: readonly ReadyJob[]): Promise<Scheduler> {
  const scheduler = new Scheduler(service, 'quick');
  service.traffic.listener = scheduler.router;
  for (const job of jobs) if (service.traffic.ready.includes(job)) await scheduler.runJob(job);
  service.traffic.listener = undefined;
  return scheduler;
}
