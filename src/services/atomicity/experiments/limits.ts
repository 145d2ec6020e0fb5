import { SQLITE_ADVICE } from '../../definition/nodes/known-packages.ts';
import { hostsOf, isDependency, isSupervised } from '../../definition/tests/test.ts';
import { isRequest, kindOf, nameExperiment } from '../checker/experiment.ts';
import type { TrialLimits } from '../checker/trial.ts';
import { suspectedQueuesOf } from '../queues/suggestions.ts';
import type { ActorRun, TrialResult } from '../scheduler/trial-run.ts';
import type { ObservedOperation } from '../search/operations.ts';
import { hasIntruded } from '../search/races.ts';
import { writtenBy } from './data-call.ts';
import type { Experimenter } from './experimenter.ts';
import type { ServiceUnderTest } from './service-under-test.ts';

/** Reports what the experiments could not cover. */
export async function limitsOf(
  experimenter: Experimenter,
  operations: readonly ObservedOperation[],
  races: readonly TrialResult[],
): Promise<TrialLimits> {
  const { service, scheduler, skipped } = experimenter;
  const { test, environment } = service;
  const runs = operations.flatMap(({ alone }) => alone.runs);
  const complete = races.filter((race) => race.runs.every(({ calls }) => calls.length > 0));
  const namesOf = (some: readonly TrialResult[]): readonly string[] => [
    ...new Set(some.map(({ trial }) => nameExperiment(trial.experiment))),
  ];
  const interleaved = namesOf(complete.filter(hasIntruded));
  const preempted = complete.filter(({ trial }) => trial.actors.some(({ heldTurn }) => heldTurn));
  const sequential = namesOf(preempted).filter((name) => !interleaved.includes(name));
  const ofRequests = namesOf(preempted.filter(({ trial }) => trial.experiment.actors.every(isRequest)));
  // Node handles requests concurrently unless it uses a lock, but other servers often default to a single thread.
  const mayLackThreads =
    ofRequests.length > 0 && Object.values(test.nodes).some((node) => isSupervised(node) && !isDependency(node));
  const isConcurrent = ofRequests.some((name) => !sequential.includes(name));

  const gaps = [
    ...(await describeStores(service, runs)),
    ...service.invariants.describeGaps(),
    ...[...scheduler.endless].map((job) => `background work did not end within "timeoutMillis" (${job})`),
  ];
  const untested = [...describeNodes(service, runs), ...experimenter.untested];
  const usesDatabase = runs.some(({ calls }) => calls.some(({ to }) => service.capabilitiesOf(to).catalogue));
  for (const host of environment.sqliteHosts())
    if (usesDatabase) untested.push(`the data that ${host} keeps in SQLite`);
    else gaps.push(`${host} keeps its data in SQLite, which cannot be tested; ${SQLITE_ADVICE}`);
  if (sequential.length > 0) untested.push(`${sequential.join(', ')}, which the service handled one at a time`);
  if (runs.some(({ calls }) => calls.some(({ runsCode }) => runsCode)))
    untested.push('races between consecutive reads or locks within a procedure or a trigger');
  untested.push(`timers of more than ${service.longestPeriodMillis / 1_000} s`);
  const rareJobs = [...scheduler.rareJobs]
    .filter(([job]) => !runs.some(({ actor }) => kindOf(actor) === job))
    .map(([job, writes]) => ({ job, writes }));
  for (const { job, calls, isRare } of scheduler.actorTable.pollers.values())
    if (isRare) rareJobs.push({ job, writes: writtenBy(calls) });
  for (const { name } of service.queues.unmatched)
    if (test.overrides.operations) untested.push(`the queue ${name}, which the selected operations do not use`);
    else gaps.push(`the entry ${name} of "queues" matched no call and no row; remove it, or check its prefix`);
  const suspectedQueues = suspectedQueuesOf(experimenter, operations);
  const safeguards = experimenter.safeguards.list(experimenter.specification);
  return { gaps, untested, skipped, rareJobs, suspectedQueues, safeguards, ...(mayLackThreads && { isConcurrent }) };
}

function describeNodes({ test, environment }: ServiceUnderTest, runs: readonly ActorRun[]): readonly string[] {
  return Object.entries(test.nodes).flatMap(([role, node]) => {
    if (node.save !== undefined) return [];
    if (node.isStore) return [`the data of ${role}, which this kind of store cannot restore`];
    if (hostsOf(test, role).some((host) => environment.calls.opaqueHosts.includes(host)))
      return [`the calls to ${role}, whose protocol is unknown`];
    if (node.count > 1 && !isDependency(node) && !runs.some(({ picksHost }) => picksHost))
      return [`requests to different hosts of ${role} (use pick('${role}'))`];
    return [];
  });
}

async function describeStores(service: ServiceUnderTest, runs: readonly ActorRun[]): Promise<readonly string[]> {
  const { test, environment } = service;
  const stores = Object.keys(test.nodes).flatMap((role) => (test.nodes[role]!.save ? hostsOf(test, role) : []));
  const gaps: string[] = [];
  for (const host of stores) {
    const calls = runs.flatMap((run) => run.calls).filter(({ to }) => to === host);
    gaps.push(...((await service.capabilitiesOf(host).limits?.gapsIn(calls)) ?? []));
    if (environment.calls.opaqueHosts.includes(host))
      gaps.push(`some calls to ${host} could not be read; turn off encryption and compression in its clients`);
  }
  return gaps;
}
