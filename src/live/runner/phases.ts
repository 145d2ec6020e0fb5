import { setTimeout as sleep } from 'node:timers/promises';
import { declarationsFor } from '../../claims/declare.ts';
import type { Ending, LivePlan } from '../live-run.ts';
import type { LiveTest } from '../live-test.ts';
import { Clients } from './clients.ts';
import { type Cluster, NotReadyError } from './cluster.ts';
import type { Journal } from './journal.ts';
import { injectFaults, withSupportedFaults } from './nemesis.ts';

/** Clients continue for this long after the heal, as in the simulation. */
const LOAD_AFTER_HEAL_MILLIS = 500;

/**
 * Runs a plan on a started cluster: warm-up, faults, heal, recovery, final operations.
 *
 * @throws ServiceError for an invalid client; Error if a fault cannot be injected
 */
export async function runPhases(
  test: LiveTest,
  planned: LivePlan,
  cluster: Cluster,
  journal: Journal,
): Promise<Ending> {
  const { plan, caveats } = withSupportedFaults(planned, cluster);
  const clients = new Clients(test, plan, journal);
  journal.open(plan.topology, declarationsFor(test.workload));
  if (caveats.length > 0) journal.observe('nemesis', 'caveats', caveats);
  const load = clients.start();
  // The load ends early only with an error, which must end the run at once.
  const underLoad = <T>(phase: Promise<T>): Promise<T> => Promise.race([phase, load.then(() => phase)]);

  const problems = await underLoad(clients.warmUp.problems());
  if (problems.length > 0) {
    const output = journal.lastOutputOf(...cluster.hosts.map(({ name }) => name));
    const message = `test ${test.name} does not work even without faults: ${problems.join('; ')}.${output}`;
    return { type: 'failed-to-start', message };
  }
  const seconds = plan.live.durationMicros / 1e6;
  journal.progress(`${plan.topology.clients.length} clients run ${test.workload.name} for ${seconds} s`);
  await underLoad(injectFaults(plan, cluster, clients, journal));
  journal.observe('nemesis', 'heal', null);
  await underLoad(sleep(LOAD_AFTER_HEAL_MILLIS));
  clients.stop();
  await load;

  journal.progress(`waiting until all hosts are ready, and then ${test.recoveryMillis / 1000} s for recovery`);
  try {
    await cluster.awaitReady();
    await sleep(test.recoveryMillis);
    // A server may listen for a while before it gives up.
    await cluster.awaitReady();
  } catch (error) {
    if (!(error instanceof NotReadyError)) throw error;
    return { type: 'not-recovered', host: error.host, message: error.message };
  }
  journal.progress('final operations');
  journal.observe('nemesis', 'final', null);
  await clients.finish();
  return { type: 'completed' };
}
