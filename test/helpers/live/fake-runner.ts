import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { History } from '../../../src/history/history.ts';
import type { Operation } from '../../../src/history/operation.generated.ts';
import type { LiveSession } from '../../../src/live-search/attempt.ts';
import type { OpenedTest } from '../../../src/live-search/open-test.ts';
import type { Ending, LivePlan } from '../../../src/live/live-run.ts';
import type { Fault } from '../../../src/nemesis/faults/catalogue.ts';
import { command } from '../../../src/service/command.ts';
import { completeTest } from '../../../src/service/harness/define-test.ts';
import { counter } from '../../../src/workloads/catalogue/objects.ts';
import { temporaryFolder } from '../temporary-folder.ts';

/** A counter on one server, with one client. */
export const COUNTER_TEST: OpenedTest = {
  ...completeTest(
    { nodes: { api: command(['server']) }, workload: counter(), clients: 1, client: () => ({}) },
    'tally.ts',
  ),
  setting: 'default',
  module: './tally.ts',
};

/** The behaviour of a made-up server. By default it is correct, and refuses all requests during faults. */
export interface FakeServer {
  /** Whether it loses its count at the end of this fault. */
  forgets?(fault: Fault, plan: LivePlan): boolean;
  /** The error of a request; undefined for success. */
  errorOf?(f: string, isFaulty: boolean): string | undefined;
  /** Ends the run before the final operations. */
  readonly ending?: Ending;
  /** Called at the start of each run. */
  onStart?(plan: LivePlan, directory: string): void;
}

const STEP_MICROS = 50_000;

/** A session whose runs take no time and start no process. */
export function fakeSession(server: FakeServer = {}, test: OpenedTest = COUNTER_TEST): LiveSession {
  const { errorOf = (_, isFaulty) => (isFaulty ? 'connection refused' : undefined) } = server;
  const run: LiveSession['run'] = async (_, plan, { directory, signal, onOperation }) => {
    mkdirSync(join(directory, 'logs'));
    writeFileSync(join(directory, 'logs', 'api.log'), 'listening\n');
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
    const end = (ending: Ending) => {
      const logs = [{ micros: -1_000, node: 'api', stream: 'stdout', text: 'listening', operation: -1 } as const];
      return { history: new History(operations), logs, ending };
    };
    if (server.ending?.type === 'failed-to-start') return end(server.ending);
    record('nemesis', 'info', 'topology', plan.topology);
    let active: Fault | undefined;
    for (let step = 0; micros < plan.live.durationMicros; micros = ++step * STEP_MICROS) {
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
    return end({ type: 'completed' });
  };
  return { test, directory: temporaryFolder(), run };
}
