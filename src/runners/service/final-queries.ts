import { FINAL_ATTEMPTS, RETRY_MICROS } from '../../checkers/recovery/recovery.ts';
import type { Machine, QueryResult } from '../../definition/nodes/node-implementation.ts';
import { FINAL_QUERY, finalQueriesOf } from '../../definition/tests/final-queries.ts';
import type { ServiceTest } from '../../definition/tests/test.ts';
import type { Recorder } from '../../simulation/recorder.ts';
import type { Task } from '../../simulation/task.ts';
import { MICROS_PER_MILLI } from '../../support/units.ts';

/**
 * Returns the task that each client runs after its final operations, or undefined if no invariant has a query. Only the
 * last client to finish runs the queries, so that they see the effects of every operation.
 */
export function finalQueries(
  test: ServiceTest,
  clients: number,
  recorder: Recorder,
): ((machine: Machine) => Task<void>) | undefined {
  if (finalQueriesOf(test).length === 0) return undefined;
  let busy = clients;
  return function* (machine) {
    if (--busy === 0) yield* performQueries(machine, test, recorder);
  };
}

function* performQueries(machine: Machine, test: ServiceTest, recorder: Recorder): Task<void> {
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
