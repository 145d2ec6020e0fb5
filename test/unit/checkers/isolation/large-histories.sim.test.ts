import { describe, expect, it } from 'vitest';
import type { Anomaly, SerialOrderCertificate } from '../../../../src/checkers/core/verdict.ts';
import { checkIsolation, type IsolationOptions } from '../../../../src/checkers/isolation/check-isolation.ts';
import { respectedOrderOf } from '../../../../src/checkers/isolation/level.ts';
import { History } from '../../../../src/history/history.ts';
import { replaySerialOrder } from '../../../helpers/isolation/replay-serial-order.ts';
import {
  bySession,
  followedBy,
  serialStoreHistory,
  type SerialStoreShape,
} from '../../../helpers/isolation/serial-store.ts';
import { validateRegisterCycle } from '../../../helpers/isolation/validate-register-cycle.ts';

/** A small part of the default, so that a search that grows too fast fails these tests instead of slowing them down. */
const stepBudget = 20_000_000;

function expectSerialOrder(history: History, options: IsolationOptions): void {
  const verdict = checkIsolation(history, { stepBudget, ...options });
  if (verdict.verdict !== 'holds') throw new Error(`the verdict is ${verdict.verdict}`);
  const { operations } = verdict.certificate as SerialOrderCertificate;
  expect(replaySerialOrder(history, operations, respectedOrderOf(options.level) === 'realtime')).toBeUndefined();
}

function firstAnomaly(history: History, options: IsolationOptions): Anomaly {
  const verdict = checkIsolation(history, { stepBudget, ...options });
  if (verdict.verdict !== 'violated') throw new Error(`the verdict is ${verdict.verdict}`);
  return verdict.anomalies[0];
}

const BLIND_WRITES: SerialStoreShape = {
  transactions: 2_500,
  sessions: 10,
  draw: (random, unique) =>
    Array.from({ length: 3 }, () =>
      random.below(100) < 50 ? ['r', random.below(200), null] : ['w', random.below(200), unique()],
    ),
};

describe('thousands of register transactions', () => {
  const blind = serialStoreHistory(BLIND_WRITES);

  it('that all read and write one key are serializable, although they form three million pairs', () => {
    const counter = serialStoreHistory({
      transactions: 2_500,
      sessions: 4,
      draw: (_, unique) => [['r', 0, null], ['w', 0, unique()]], // prettier-ignore
    });
    expectSerialOrder(bySession(counter), { level: 'serializable', workload: 'rw-register' });
  });

  it('with blind writes are serializable, with or without real time', () => {
    expectSerialOrder(new History(blind), { level: 'strict-serializable', workload: 'rw-register' });
    expectSerialOrder(bySession(blind), { level: 'serializable', workload: 'rw-register' });
  });

  it('do not delay the verdict on write skew with searches for other levels', () => {
    const history = bySession(followedBy(blind, [['r', 'x', null], ['w', 'y', 1]], [['r', 'y', null], ['w', 'x', 1]])); // prettier-ignore
    const events: string[] = [];
    const verdict = checkIsolation(history, {
      level: 'serializable',
      workload: 'rw-register',
      stepBudget: 1_000,
      allLevels: true,
      onDecided: (decided) => events.push(decided),
    });
    expect(events).toEqual(['violated']);
    expect(verdict).toMatchObject({ verdict: 'violated', anomalies: [{ kind: 'G2-item' }] });
    expect('levels' in verdict && verdict.levels?.undecided).toContain('snapshot-isolation');
  });

  it.each(['serializable', 'strong-session-snapshot-isolation'] as const)(
    'with a long fork of blind writes violate %s, with a proof of five transactions at most',
    (level) => {
      // prettier-ignore
      const fork = [[['w', 'x', 1], ['w', 'y', 1]], [['w', 'x', 2]], [['w', 'y', 2]], [['r', 'x', 2], ['r', 'y', 1]], [['r', 'x', 1], ['r', 'y', 2]]];
      const history = bySession(followedBy(blind, ...fork));
      const anomaly = firstAnomaly(history, { level, workload: 'rw-register' });
      expect(validateRegisterCycle(history, anomaly)).toBeUndefined();
      expect(Math.min(...anomaly.operations)).toBeGreaterThan(blind.length);
    },
  );

  it('are unknown if the search exceeds the memory limit', () => {
    const options = { level: 'strong-session-serializable', workload: 'rw-register', memoryBytes: 2 ** 12 } as const;
    expect(checkIsolation(bySession(blind), { ...options, stepBudget })).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringMatching(/^the memory limit .* raise it with --memory, or record invocations/),
    });
  });
});

describe('a thousand key-value transactions with unknown outcomes', () => {
  const shape = { transactions: 1_000, sessions: 5, unknownPercent: 5 };
  const options = { level: 'strict-serializable', workload: 'key-value' } as const;
  const repeated = serialStoreHistory({
    ...shape,
    draw: (random) =>
      Array.from({ length: 2 }, () => {
        const key = random.below(10);
        return random.pick([['r', key, null], ['r', key, null], ['w', key, random.below(3)], ['delete', key]]); // prettier-ignore
      }),
  });

  it('are strictly serializable with repeated values and deletes', () => {
    expectSerialOrder(new History(repeated), options);
  });

  it('are strictly serializable with counters', () => {
    const counters = serialStoreHistory({
      ...shape,
      draw: (random) => [random.below(100) < 50 ? ['r', random.below(3), null] : ['inc', random.below(3), 1]],
    });
    expectSerialOrder(new History(counters), options);
  });

  it('are refuted by one stale read of a repeated value, which the anomaly names', () => {
    const writes = [1, 2, 1, 2].map((value) => [['w', 'x', value]]);
    const operations = followedBy(repeated, ...writes, [['r', 'x', 1]]);
    const anomaly = firstAnomaly(new History(operations), options);
    expect(anomaly.operations).toContain(operations.length - 1);
    expect(Math.min(...anomaly.operations)).toBeGreaterThan(repeated.length);
  });
});
