// Runs experiments on a toy service, without processes or sockets, and in virtual time.
import { setImmediate } from 'node:timers/promises';
import { vi } from 'vitest';
import type { Plan } from '../../../src/definition/plan.ts';
import { effectF, isEffect } from '../../../src/history/effects.ts';
import { History } from '../../../src/history/history.ts';
import type { Operation } from '../../../src/history/operation.generated.ts';
import type { Environment } from '../../../src/services/atomicity/experiments/environment.ts';
import { runExperiments } from '../../../src/services/atomicity/experiments/run-experiments.ts';
import { ServiceUnderTest } from '../../../src/services/atomicity/experiments/service-under-test.ts';
import { atomic, type AtomicOperation } from '../../../src/services/atomicity/workload.ts';
import { CallLayer } from '../../../src/services/definition/calls/call-layer.ts';
import type { ServiceTest } from '../../../src/services/definition/tests/test.ts';
import { checkAtomicity } from '../check-atomicity.ts';
import { toyProtocol } from './connection.ts';
import { TOY_QUEUE } from './queue.ts';
import { ToyStore } from './store.ts';
import { sleep, startToy, type Toy } from './toy.ts';

export const TIMEOUT_MILLIS = 20_000;

/** Runs the whole search on a toy, and checks its history. With the preset `none`, no call is lost or slow. */
export function checkToy(toy: Toy, preset: 'default' | 'none' = 'default'): Promise<ReturnType<typeof checkAtomicity>> {
  return withToy(toy, async (service, operations) => {
    await runExperiments(service, { preset } as Plan);
    return checkAtomicity(new History(operations), service.test.workload.atomic);
  });
}

/** Starts a toy, and lets time pass until `use` returns. It fakes the global timers, so calls must not overlap. */
export async function withToy<T>(
  toy: Toy,
  use: (service: ServiceUnderTest, history: readonly Operation[]) => Promise<T>,
): Promise<T> {
  vi.useFakeTimers({ now: new Date('2026-03-04T10:00:00Z'), toFake: ['setTimeout', 'clearTimeout', 'Date'] });
  const history: Operation[] = [];
  const settling: (() => void)[] = [];
  let isDone = false;
  try {
    const result = use(serviceOf(toy, history, settling), history);
    void Promise.allSettled([result]).then(() => (isDone = true));
    // A toy has no I/O, so it is quiescent as soon as no promise callback is left.
    for (await setImmediate(); !isDone; await setImmediate())
      if (settling.length > 0) settling.shift()!();
      else if (vi.getTimerCount() > 0) vi.advanceTimersToNextTimer();
      else throw new Error('the experiments wait for something that can never happen');
    return await result;
  } finally {
    vi.useRealTimers();
  }
}

/** @param settling receives the callbacks that wait for quiescence */
function serviceOf(toy: Toy, history: Operation[], settling: (() => void)[]): ServiceUnderTest {
  const store = new ToyStore(toy.tables ?? {});
  const keys = new Set<string>();
  const nodes = {
    api: { count: 1 },
    worker: { count: 1 },
    db: { count: 1, isStore: true, protocol: toyProtocol, save: async () => store.save() },
    provider: { count: 1, protocol: toyProtocol },
  } as const;
  const calls = new CallLayer({ nodes });
  let seen = 0;
  const environment: Environment = {
    calls,
    isSimulated: true,
    nowMillis: () => Date.now(),
    realMillis: () => 0,
    enter: (action) => action(),
    record: (process, type, f, value, fields) =>
      void history.push({ index: history.length, time: history.length, process, type, f, value, ...fields }),
    takeEffects: () => history.slice(seen, (seen = history.length)).filter(({ f }) => isEffect(f)),
    async settle() {
      // Each event takes some time, or an endless loop of calls would never time out.
      await sleep(1);
      await new Promise<void>((resolve) => void settling.push(resolve));
    },
    awaitReady: () => Promise.resolve(),
    restart: () => Promise.reject(new Error('a toy service cannot restart')),
    sqliteHosts: () => [],
    progress() {},
  };
  const effect = (name: string, value: unknown = {}): void => environment.record('api', 'info', effectF(name), value);
  const context = startToy(toy, { calls, store, keys, effect });
  const operations = Object.entries(toy.operations).map(([name, handle]): [string, AtomicOperation] => [
    name,
    async (request) => {
      try {
        // The search notices whether an operation reads its `caller`.
        return await handle({
          ...context,
          get caller() {
            return request.caller;
          },
        });
      } catch (error) {
        throw Object.assign(new Error((error as Error).message), { status: 500 }, error);
      }
    },
  ]);
  const workload = atomic(Object.fromEntries(operations), {
    queues: toy.jobs ? [TOY_QUEUE] : [],
    reset: () => keys.clear(),
    ...toy.options,
  });
  const test = {
    file: 'toy',
    nodes,
    workload,
    guarantees: toy.invariants ?? [],
    timeoutMillis: TIMEOUT_MILLIS,
    overrides: {},
  };
  return new ServiceUnderTest(test as unknown as ServiceTest, workload.atomic, undefined, environment);
}
