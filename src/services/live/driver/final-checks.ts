// What a live run reads after the final operations.
import { setTimeout as sleep } from 'node:timers/promises';
import { REPLICA } from '../../../checkers/convergence/replicas-agree.ts';
import { FINAL_ATTEMPTS, RETRY_MICROS } from '../../../checkers/recovery/recovery.ts';
import type { Plan } from '../../../definition/plan.ts';
import { MICROS_PER_MILLI } from '../../../support/units.ts';
import { codecOf } from '../../../workloads/padding.ts';
import type { QueryResult } from '../../definition/nodes/node-implementation.ts';
import { FINAL_QUERY, finalQueriesOf, performQuery } from '../../definition/tests/final-queries.ts';
import { replicaHostsOf, type ServiceTest } from '../../definition/tests/test.ts';
import { compareReplicas, readReplicas } from '../../runs/replica-comparison.ts';
import type { Clients } from './clients.ts';
import type { Cluster } from './cluster.ts';
import type { Journal } from './journal.ts';

/** In live runs, tables may be large and the machine may be busy. */
const MIN_TIMEOUT_MILLIS = 10_000;

/** Reads the test's `replicas` until they agree, and records their reports. */
export async function recordReplicas(
  cluster: Cluster,
  { settings }: Plan,
  clients: Clients,
  journal: Journal,
  setup: unknown,
): Promise<void> {
  const { test } = cluster;
  if (test.replicas === undefined) return;
  journal.progress('comparing the replicas');
  const reading = {
    test,
    setup,
    replicas: test.replicas,
    hosts: replicaHostsOf(test).filter((host) => cluster.hostContextOf(host).hosts.some(({ name }) => name === host)),
    codec: codecOf(test.workload.padding, settings),
    timeoutMillis: Math.max(MIN_TIMEOUT_MILLIS, test.timeoutMillis),
  };
  const steps = compareReplicas(test, () => journal.finalPhase);
  let next = steps.next();
  while (next.done !== true) {
    const step = next.value;
    if ('pauseMillis' in step) await sleep(step.pauseMillis);
    if ('perform' in step) await clients.repeat(step.perform);
    next = steps.next('read' in step ? await readReplicas(reading, step.read) : undefined);
  }
  for (const [host, report] of next.value) journal.observe(host, REPLICA, report);
}

/** Performs the queries of a test's invariants, and records their results. */
export async function performQueries(test: ServiceTest, journal: Journal): Promise<void> {
  for (const planned of finalQueriesOf(test)) {
    const attempt = (): Promise<QueryResult> => performQuery(planned, Math.max(MIN_TIMEOUT_MILLIS, test.timeoutMillis));
    let result = await attempt();
    for (let attempts = 1; 'failure' in result && attempts < FINAL_ATTEMPTS; attempts++)
      result = await sleep(RETRY_MICROS / MICROS_PER_MILLI).then(attempt);
    journal.observe(planned.host, FINAL_QUERY, { ...planned.query, ...result });
  }
}
