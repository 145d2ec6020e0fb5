import { tablesOf } from '../../checkers/atomicity/differences.ts';
import {
  BASELINE,
  type Baseline,
  type Experiment,
  EXPERIMENTER,
  type ExperimentRequest,
  LAST_TRIAL,
  nameExperiment,
} from '../../checkers/atomicity/experiment.ts';
import { Specification } from '../../checkers/atomicity/specification.ts';
import type { Plan } from '../../definition/plan.ts';
import { hostsOf, isDependency, isSupervised } from '../../definition/tests/test.ts';
import { sameValue } from '../../history/canonical.ts';
import { Random } from '../../workloads/random.ts';
import { Experimenter, REPEAT_AFTER_MILLIS } from './experimenter.ts';
import type { Profile } from './profile.ts';
import { Reduction } from './reduction.ts';
import { interruptionsOf, racesOf } from './schedules.ts';
import type { ServiceUnderTest } from './service-under-test.ts';

/** Time for the work that `setup` has caused. */
const AFTER_SETUP_MILLIS = 1_100;
/** Background work with a longer period may go unnoticed. It is not paused, but it rarely hits a repetition too. */
const IDLE_MILLIS = 2_100;
const PROGRESS_STEPS = 5;

const requestOf = (operation: string, caller: number): ExperimentRequest => ({ operation, caller, instance: caller });

/**
 * Performs the experiments of a plan or, if it lists none, all that its seed gives. Simulated and live runs share this code.
 *
 * @throws ServiceError if the test is invalid, or data cannot be saved or restored
 */
export async function runExperiments(service: ServiceUnderTest, plan: Plan): Promise<void> {
  const { test, environment, waiter } = service;
  const names = Object.keys(test.workload.operations);
  const baseline = { ...(await watchIdle(service)), isCase: plan.experiments !== undefined };
  environment.record(EXPERIMENTER, 'info', BASELINE, baseline);
  const experimenter = new Experimenter(service, new Specification(baseline, test.workload.atomic!));

  environment.progress('running each operation alone');
  const requests = names.flatMap((name) => [requestOf(name, 0), requestOf(name, 1)]);
  for (const request of requests) await experimenter.observe(request);
  await waiter.sleep(REPEAT_AFTER_MILLIS);
  for (const request of requests) await experimenter.observe(request);
  const usable = new Set(names);
  for (const request of requests) if (!(await experimenter.stabilize([request]))) usable.delete(request.operation);

  // A case needs this too, since it shows which tables are read.
  const drawn = await drawExperiments(experimenter, [...usable], new Random(`${test.name}/${plan.seed}/schedules`));
  const experiments = selectExperiments(plan, drawn);
  const performer = baseline.isCase ? experimenter : new Reduction(experimenter);
  for (const [i, experiment] of experiments.entries()) {
    if (i % Math.max(50, Math.ceil(experiments.length / PROGRESS_STEPS)) === 0)
      environment.progress(`experiment ${i + 1} of ${experiments.length}`);
    await performer.perform(experiment);
  }
  const profiles = requests.map((request) => experimenter.profileOf(request)!);
  // Later races may have shown more of it.
  await experimenter.overtakeLateWork();
  const picksHost = profiles.some((profile) => profile.picksHost);
  // If a session has expired or a rate limit was reached meanwhile, the later experiments have tested nothing.
  for (const name of usable) {
    await experimenter.observe(requestOf(name, 0));
    await experimenter.stabilize([requestOf(name, 0)]);
  }
  const { sequential, areAllSequential } = experimenter.queuedPairs;
  const queued =
    sequential.length === 0
      ? []
      : [
          `the service handled one request at a time in ${sequential.join(', ')}; to race them, give it more threads or connections, or a "count" of 2 and use pick()`,
        ];
  // In Node, that takes a deliberate lock. Other servers often have a single thread by default.
  const isUntested =
    areAllSequential && Object.values(test.nodes).some((node) => isSupervised(node) && !isDependency(node));
  environment.record('nemesis', 'info', 'caveats', [
    ...(isUntested ? [] : queued),
    ...describeLimits(service, picksHost),
    ...describeWorkers(baseline, experimenter),
  ]);
  environment.record(EXPERIMENTER, 'info', LAST_TRIAL, [
    ...(isUntested ? queued : []),
    ...(await describeGaps(service, profiles)),
  ]);
}

/** A fix usually changes the statements. The schedule of a case then proves little, so all of its operations are added. */
function selectExperiments({ experiments, preset }: Plan, drawn: readonly Experiment[]): readonly Experiment[] {
  if (experiments === undefined) return preset === 'none' ? drawn.filter(({ kind }) => kind === 'race') : drawn;
  const outdated = experiments.filter((one) => !drawn.some((other) => sameValue(one, other))).map(nameExperiment);
  return [...experiments, ...drawn.filter((one) => outdated.includes(nameExperiment(one)))];
}

/** Saves the data, and learns what the service does without requests. */
async function watchIdle(service: ServiceUnderTest): Promise<Omit<Baseline, 'isCase'>> {
  const { traffic, waiter } = service;
  await waiter.sleep(AFTER_SETUP_MILLIS);
  await traffic.exclusively(() => service.save());
  const calls = await traffic.learnBackground(IDLE_MILLIS);
  traffic.pause();
  await traffic.drain();
  await service.forgetReleased();
  const changes = await service.restore();
  traffic.resume();
  return {
    reads: service.resolve(calls.flatMap(({ reads }) => reads)),
    writes: service.resolve(calls.flatMap(({ writes }) => writes)),
    changed: tablesOf(changes),
    nowMillis: Date.now(),
  };
}

async function drawExperiments(
  experimenter: Experimenter,
  names: readonly string[],
  random: Random,
): Promise<readonly Experiment[]> {
  const aloneOf = (request: ExperimentRequest): Profile => experimenter.profileOf(request)!;
  // A refund does nothing alone, but it can race with the payment that enables it.
  const profileOf = async (request: ExperimentRequest, partner: ExperimentRequest): Promise<Profile> => {
    const mayBeEnabled = aloneOf(request).changed.length === 0 && aloneOf(partner).changed.length > 0;
    return (mayBeEnabled ? await experimenter.observeAfter(partner, request) : undefined) ?? aloneOf(request);
  };
  const races: Experiment[] = [];
  for (const [i, first] of names.entries())
    for (const second of names.slice(i)) {
      const [one, other] = [requestOf(first, 0), requestOf(second, 1)];
      const profiles = [await profileOf(one, other), await profileOf(other, one)] as const;
      races.push(...racesOf([one, other], profiles, random.stream(`${first} ${second}`)));
    }
  // Interruptions come last, since a service may never recover from one.
  return [...races, ...names.flatMap((name) => interruptionsOf(requestOf(name, 0), aloneOf(requestOf(name, 0))))];
}

function describeLimits({ test, environment }: ServiceUnderTest, picksHost: boolean): readonly string[] {
  return Object.entries(test.nodes).flatMap(([role, node]) => {
    if (node.save !== undefined) return [];
    if (node.isStore)
      return [`the data of ${role} is not compared or restored; only that of postgres(), mariadb() and redis() is`];
    if (hostsOf(test, role).some((host) => environment.calls.opaqueHosts.includes(host)))
      return [`the protocol of ${role} is unknown, so its calls are not held and its data is not compared`];
    if (node.count > 1 && !picksHost && !isDependency(node))
      return [`no operation calls pick('${role}'), which would race its instances`];
    return [];
  });
}

function describeWorkers({ reads }: Baseline, { lateWork: { operations } }: Experimenter): readonly string[] {
  const work = [
    ...(reads.length > 0 ? [`background work on ${[...new Set(reads)].sort().join(', ')}`] : []),
    ...(operations.length > 0 ? [`work after the reply to ${operations.join(', ')}`] : []),
  ];
  return work.length === 0 ? [] : [`not tested for atomicity: ${work.join('; ')}`];
}

async function describeGaps(service: ServiceUnderTest, profiles: readonly Profile[]): Promise<readonly string[]> {
  const { test, environment } = service;
  const stores = Object.keys(test.nodes).flatMap((role) => (test.nodes[role]!.save ? hostsOf(test, role) : []));
  const transactional = profiles.flatMap(({ calls }) => calls.filter(({ transaction }) => transaction !== undefined));
  return [
    ...stores
      .filter((host) => service.hasOneSession(host) && transactional.some(({ to }) => to === host))
      .map(
        (host) =>
          `${host} is PGlite, in which transactions cannot race; install PostgreSQL or, on macOS, use \`capcheck live\``,
      ),
    ...stores
      .filter((host) => environment.calls.opaqueHosts.includes(host))
      .map((host) => `some calls to ${host} could not be read; turn off encryption and compression in its clients`),
    ...(await service.newTables()).map(
      (table) => `the table ${table} was created during the experiments; let "setup" create it`,
    ),
  ];
}
