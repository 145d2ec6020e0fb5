import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { declarationsFor } from '../../../src/checkers/core/claims/history-claim.ts';
import type { Plan } from '../../../src/definition/plan.ts';
import type { Ending } from '../../../src/definition/run.ts';
import type { System } from '../../../src/definition/systems/system.ts';
import { History } from '../../../src/history/history.ts';
import type { Operation } from '../../../src/history/operation.generated.ts';
import type { Fault } from '../../../src/nemesis/faults/catalogue.ts';
import { command } from '../../../src/services/definition/nodes/command.ts';
import { contentOf } from '../../../src/services/definition/tests/define-test.ts';
import { asServiceTest, completeTest } from '../../../src/services/definition/tests/load-test.ts';
import type { ServiceTest } from '../../../src/services/definition/tests/test.ts';
import type { TestDefinition } from '../../../src/services/definition/tests/test-definition.ts';
import { withClientView } from '../../../src/services/live/fault-effects.ts';
import { liveSystem } from '../../../src/services/live/live-system.ts';
import { counter } from '../../../src/workloads/catalogue/objects.ts';
import { temporaryFolder } from '../temporary-folder.ts';

/** A counter on one server, with one client. By default, a live run of it has one crash and one pause. */
export function counterTest(changes: Partial<TestDefinition> = {}): ServiceTest {
  const definition: TestDefinition = {
    nodes: { api: command(['server']) },
    workload: counter(),
    clients: 1,
    client: () => ({}),
    faults: ['crash', 'pause'],
    timeLimitMillis: 7_000,
    ...changes,
  };
  return asServiceTest(
    completeTest(contentOf({ definition }), { file: 'tally.ts', exportName: 'default', overrides: {} }),
  );
}

/** The behaviour of a made-up server. By default it is correct, and refuses all requests during faults. */
export interface FakeServer {
  /** Whether it loses its count at the end of this fault. */
  forgets?(fault: Fault, plan: Plan): boolean;
  /** The error of a request; undefined for success. */
  errorOf?(f: string, isFaulty: boolean): string | undefined;
  /** Ends the run before the final operations. */
  readonly ending?: Ending;
  /** Ends the run before any operation, with this message. */
  readonly startError?: string;
  /** Called at the start of each run. */
  onStart?(plan: Plan, directory: string): void;
}

export const FORGETFUL: FakeServer = { forgets: ({ kind }) => kind === 'crash' };

const STEP_MICROS = 50_000;

/** The live system of `counterTest`, with runs that take no time and start no process. */
export function fakeLiveSystem(server: FakeServer = {}, changes: Partial<TestDefinition> = {}): System {
  const { errorOf = (_, isFaulty) => (isFaulty ? 'connection refused' : undefined) } = server;
  const test = counterTest(changes);
  return liveSystem(test, async (_, plan, { directory = '', signal, onOperation }) => {
    server.onStart?.(plan, directory);
    const operations: Operation[] = [];
    let [micros, count] = [0, 0];
    const record = (process: number | string, type: Operation['type'], f: string, value: unknown, extra = {}): void => {
      operations.push({
        index: operations.length,
        time: micros * 1000 + operations.length,
        process,
        type,
        f,
        value,
        ...extra,
      });
      onOperation?.(operations.at(-1)!);
    };
    const perform = (f: 'add' | 'read', isFaulty: boolean): void => {
      const [error, argument] = [errorOf(f, isFaulty), f === 'add' ? 1 : null];
      record(0, 'invoke', f, argument);
      if (error !== undefined) return record(0, 'fail', f, argument, { error });
      if (f === 'add') count++;
      record(0, 'ok', f, argument ?? count);
    };
    const end = (ending?: Ending) => {
      const output = [{ micros: -1_000, node: 'api', stream: 'stdout', text: 'listening', operation: -1 } as const];
      return withClientView({ history: new History(operations), output, ...(ending && { ending }) });
    };
    if (server.startError !== undefined) return end({ type: 'failed', message: server.startError });
    record('nemesis', 'info', 'topology', plan.topology, { declarations: declarationsFor(test.workload) });
    let active: Fault | undefined;
    for (let step = 0; micros < plan.durationMicros!; micros = ++step * STEP_MICROS) {
      if (signal?.aborted === true) return end({ type: 'stopped' });
      const due = plan.faults.find(
        ({ atMicros, durationMicros }) => micros >= atMicros && micros < atMicros + durationMicros,
      );
      if (active !== undefined && active !== due) {
        record('nemesis', 'info', `stop-${active.kind}`, { fault: active.id, targets: ['api'] });
        if (server.forgets?.(active, plan) === true) count = 0;
      }
      if (due !== undefined && active !== due)
        record('nemesis', 'info', `start-${due.kind}`, { fault: due.id, targets: ['api'] });
      active = due;
      perform(step % 2 === 0 ? 'add' : 'read', active !== undefined);
    }
    record('nemesis', 'info', 'heal', null);
    if (server.ending !== undefined) return end(server.ending);
    record('nemesis', 'info', 'final', null);
    perform('read', false);
    return end();
  });
}

/** Writes a test file that exports this very system, for commands that run in this thread. */
export function exportSystem(system: System, name = 'default'): string {
  const file = join(temporaryFolder(), 'tally.js');
  writeFileSync(file, `const system = globalThis.exportedSystem; export { system as ${name} };`);
  vi.stubGlobal('exportedSystem', system);
  onTestFinished(() => void vi.unstubAllGlobals().unstubAllEnvs());
  return file;
}
