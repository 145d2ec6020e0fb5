// What a simulated run reads after the final operations.
import { REPLICA } from '../../checkers/convergence/replicas-agree.ts';
import { FINAL_ATTEMPTS, RETRY_MICROS } from '../../checkers/recovery/recovery.ts';
import type { RunRecorder } from '../../simulation/recorder.ts';
import type { Task } from '../../simulation/task.ts';
import { MICROS_PER_MILLI } from '../../support/units.ts';
import type { Client } from '../../workloads/client-program.ts';
import type { Machine, QueryResult } from '../definition/nodes/node-implementation.ts';
import { FINAL_QUERY, finalQueriesOf } from '../definition/tests/final-queries.ts';
import { replicaHostsOf, type ServiceTest } from '../definition/tests/test.ts';
import { compareReplicas } from '../runs/replica-comparison.ts';
import type { ServiceClient } from './service-client.ts';

type Finish = NonNullable<Client['finish']>;

/**
 * Creates the `finish` of each client, which runs the invariants' queries and reads the replicas. Returns undefined if
 * the test has neither. Only the last client to finish does this, so that it sees the effects of every operation.
 *
 * @param isRemaining whether a host is still part of its cluster
 */
export function finalChecks(
  test: ServiceTest,
  clients: number,
  recorder: RunRecorder,
  isRemaining: (host: string) => boolean,
): ((machine: Machine, client: ServiceClient) => Finish) | undefined {
  if (finalQueriesOf(test).length === 0 && test.replicas === undefined) return undefined;
  let busy = clients;
  return (machine, client) =>
    function* (perform) {
      if (--busy > 0) return;
      yield* performQueries(machine, test, recorder);
      if (test.replicas === undefined) return;
      const hosts = replicaHostsOf(test).filter(isRemaining);
      const steps = compareReplicas(test, () => recorder.operations);
      let next = steps.next();
      while (next.done !== true) {
        const step = next.value;
        if ('pauseMillis' in step) yield* machine.host.sleep(step.pauseMillis * MICROS_PER_MILLI);
        for (const operation of 'perform' in step ? step.perform : []) yield* perform(operation);
        next = steps.next('read' in step ? yield* client.readReplicas(hosts, step.read) : undefined);
      }
      for (const [host, report] of next.value) recorder.observe(host, REPLICA, report);
    };
}

function* performQueries(machine: Machine, test: ServiceTest, recorder: RunRecorder): Task<void> {
  const { host } = machine;
  for (const { query, host: store, querier } of finalQueriesOf(test))
    for (let attempt = 1; ; attempt++) {
      const answer = host.future<QueryResult>();
      machine.after(0, () =>
        querier(
          (port, handler) => machine.connect(store, port, handler),
          query.sql,
          (result) => answer.resolve(result),
        ),
      );
      const timeoutMicros = test.timeoutMillis * MICROS_PER_MILLI;
      const result = (yield* host.wait(answer, timeoutMicros, `${store} to answer a query`)) ?? { failure: 'timeout' };
      if (!('failure' in result) || attempt === FINAL_ATTEMPTS) {
        recorder.observe(store, FINAL_QUERY, { ...query, ...result });
        break;
      }
      yield* host.sleep(RETRY_MICROS);
    }
}
