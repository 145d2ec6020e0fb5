import { describe, expect, test } from 'vitest';
import type { Verdict } from '../../../../src/checkers/core/verdict.ts';
import { checkLiveness } from '../../../../src/checkers/recovery/liveness.ts';
import type { WaitingTask } from '../../../../src/history/observations.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { Recording } from '../../../helpers/recording.ts';

const CORE = ['s1', 's2'];

/** A write of the client local to s1 (operation 2 of the history) that is open at the end; s3 stays down. */
function stuckWrite(): Recording {
  return new Recording()
    .declare({ write: { access: 'write', requires: 'dependency' } })
    .start('crash', 1, { targets: ['s3'] })
    .invoke(0, 'write', ['x', 1])
    .heal(CORE);
}

function taskOf(task: Partial<WaitingTask> & Pick<WaitingTask, 'task' | 'node'>): WaitingTask {
  const { task: number, node, operation = null, nodes = [], next = [] } = task;
  const rest = { name: `task ${number}`, waitsFor: 'something', sinceMicros: 2_000_000, untilMicros: null };
  return { ...rest, task: number, node, operation, nodes, next, need: task.need ?? nodes.length };
}

function checkTasks(tasks: readonly WaitingTask[]): Verdict {
  return checkLiveness(stuckWrite().nemesis('wait-for', { tasks }).final().perform(1, 'read', ['x', null]).history());
}

const asks = (node: string, next: readonly number[] = []): WaitingTask =>
  taskOf({ task: 0, node: 'c0', operation: 2, nodes: [node], next });

describe('being stuck', () => {
  test('is legitimate if the task waits for a server outside the core', () => {
    const verdict = checkTasks([asks('s3')]);
    expect(summaryOf(verdict)).toBe('holds');
    expect(verdict.exercised).toMatchObject({ excused: 1, remainingFaults: 1 });
  });

  test('is not if the operation needs only a quorum, since it must then fail over', () => {
    const recording = stuckWrite().declare({ write: { access: 'write', requires: 'quorum' } });
    recording.nemesis('wait-for', { tasks: [asks('s3')] }).final();
    expect(summaryOf(checkLiveness(recording.history()))).toBe('violated stuck');
  });

  test('is not if a core server received the request and no task is working on it', () => {
    const verdict = checkTasks([asks('s1')]);
    expect(messageOf(verdict)).toBe(
      "client 0's write of 1 to x (operation 2) had not completed by the end of the recovery time, although s1 and s2 had healed and it depends on no other server.",
    );
    expect(stepsOf(verdict)).toEqual([
      'c0 (task 0) has been waiting for something since 2.000 s, with no timeout; no task is working on it',
    ]);
  });

  test('follows the wait-for chain through the core to its legitimate end outside', () => {
    const quorum = { task: 1, node: 's1', nodes: ['s2', 's3'] };
    expect(summaryOf(checkTasks([asks('s1', [1]), taskOf({ ...quorum, need: 2 })]))).toBe('holds');
    // One of the two is enough, and s2 could answer.
    expect(summaryOf(checkTasks([asks('s1', [1]), taskOf({ ...quorum, need: 1 })]))).toBe('violated stuck');
    const behind = taskOf({ task: 2, node: 's2', nodes: ['s3'] });
    expect(summaryOf(checkTasks([asks('s1', [1]), taskOf({ ...quorum, need: 1, next: [2] }), behind]))).toBe('holds');
  });

  test('in a cycle is a deadlock, however many tasks it has', () => {
    const tasks = [
      asks('s1', [1]),
      taskOf({ task: 1, node: 's1', next: [2] }),
      taskOf({ task: 2, node: 's1', next: [1] }),
    ];
    expect(summaryOf(checkTasks(tasks))).toBe('violated stuck');
    expect(stepsOf(checkTasks(tasks))).toHaveLength(3);
  });

  test('without a wait-for graph is a violation', () => {
    expect(summaryOf(checkTasks([]))).toBe('violated stuck');
  });

  test('handles a long chain', () => {
    const chain = Array.from({ length: 20_000 }, (_, i) => taskOf({ task: i + 1, node: 's1', next: [i + 2] }));
    const last = taskOf({ task: 20_001, node: 's1', nodes: ['s3'] });
    expect(summaryOf(checkTasks([asks('s1', [1]), ...chain, last]))).toBe('holds');
  });
});

describe('required progress', () => {
  test('none for clients whose local server is outside the core', () => {
    const recording = new Recording()
      .start('crash', 1, { targets: ['s3'] })
      .invoke(2, 'write', ['x', 1])
      .heal(CORE);
    const verdict = checkLiveness(recording.final().perform(1, 'read', ['x', null]).history());
    expect(summaryOf(verdict)).toBe('holds');
    expect(verdict.exercised).toMatchObject({ operations: 1, finalOperations: 1, excused: 0 });
  });

  test('completion within the recovery time', () => {
    const late = stuckWrite().final().complete(0, 'ok').perform(1, 'read', ['x', null]);
    expect(summaryOf(checkLiveness(late.history()))).toBe('violated stuck');
    const inTime = stuckWrite().complete(0, 'ok').final().perform(1, 'read', ['x', null]);
    expect(summaryOf(checkLiveness(inTime.history()))).toBe('holds');
  });

  test('success afterwards, unless only a server outside the core may hold durable data', () => {
    const refused = (holder: string, f = 'write'): Verdict => {
      const recording = new Recording().start('crash', 1, { targets: ['s3'] }).heal(CORE);
      recording
        .declare({ assign: { access: 'local', requires: 'dependency' } })
        .nemesis('last-copies', { servers: [holder] })
        .final()
        .perform(1, 'read', ['x', null]);
      return checkLiveness(recording.invoke(0, f, ['x', 1]).complete(0, 'fail').history());
    };
    expect(summaryOf(refused('s3'))).toBe('holds');
    expect(summaryOf(refused('s3', 'put'))).toBe('violated not-recovered');
    expect(summaryOf(refused('s3', 'assign'))).toBe('violated not-recovered');
    expect(summaryOf(refused('s2'))).toBe('violated not-recovered');
  });
});

test('is vacuous without a permanent fault or without final requests', () => {
  const whole = new Recording().heal(CORE).final().perform(0, 'read', ['x', null]);
  expect(summaryOf(checkLiveness(whole.history()))).toBe('vacuous');
  const silent = new Recording()
    .start('crash', 1, { targets: ['s3'] })
    .heal(CORE)
    .final();
  expect(summaryOf(checkLiveness(silent.history()))).toBe('vacuous');
});

test('rejects an invalid core or graph', () => {
  const noCore = new Recording().heal(undefined).nemesis('heal', { core: 's1' });
  expect(summaryOf(checkLiveness(noCore.final().history()))).toBe('vacuous');
  expect(() => checkLiveness(new Recording().nemesis('heal', { core: 's1' }).history())).toThrow(/expected null or/);
  expect(() =>
    checkLiveness(
      stuckWrite()
        .nemesis('wait-for', { tasks: [1] })
        .history(),
    ),
  ).toThrow(/invalid value .* for "wait-for"/);
});

function stepsOf(verdict: Verdict): readonly string[] | undefined {
  return verdict.verdict === 'violated' ? verdict.anomalies[0].steps?.map((step) => step.message) : undefined;
}
