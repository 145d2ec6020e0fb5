import { describe, expect, it } from 'vitest';
import { checkIsolation } from '../../../../src/checkers/isolation/check-isolation.ts';
import {
  impliedLevels,
  IsolationError,
  type IsolationLevel,
  isolationLevels,
} from '../../../../src/checkers/isolation/level.ts';
import type { TransactionKind } from '../../../../src/checkers/isolation/transactions.ts';
import { shorthand } from '../../../helpers/isolation/shorthand.ts';

describe('checkIsolation', () => {
  it('rejects unsupported levels and workloads by name', () => {
    const history = shorthand('ax1');
    const ask = (level: string, workload: string): unknown =>
      checkIsolation(history, { level: level as IsolationLevel, workload: workload as TransactionKind });
    expect(() => ask('cursor-stability', 'list-append')).toThrow(IsolationError);
    expect(() => ask('cursor-stability', 'list-append')).toThrow('is not supported: histories do not record cursors');
    expect(() => ask('very-serializable', 'list-append')).toThrow(
      'unknown isolation level "very-serializable". Available: strict-',
    );
    expect(() => ask('serializable', 'bank')).toThrow('unknown workload "bank"');
  });

  it('rejects assumptions if reads reveal the order', () => {
    expect(() =>
      checkIsolation(shorthand('ax1'), { level: 'serializable', workload: 'list-append', assume: ['sequential-keys'] }),
    ).toThrow('list-append does not support assumptions');
  });

  it('is vacuous when nothing was acknowledged', () => {
    const verdict = checkIsolation(shorthand('info::ax1 | fail::ax2'), {
      level: 'serializable',
      workload: 'list-append',
    });
    expect(verdict).toMatchObject({ verdict: 'vacuous', exercised: { transactions: 2, ok: 0, fail: 1, info: 1 } });
  });

  it('counts what was exercised', () => {
    const verdict = checkIsolation(shorthand('ax1ay1 | rx1 | info::az1'), {
      level: 'serializable',
      workload: 'list-append',
    });
    expect(verdict.exercised).toEqual({
      transactions: 3,
      ok: 2,
      fail: 0,
      info: 1,
      reads: 1,
      writes: 3,
      keys: 3,
      multiOperationTransactions: 1,
      concurrentTransactions: 3,
      readWriteConflicts: 1,
    });
  });

  it('places a history in the lattice of levels', () => {
    const skew = checkIsolation(shorthand('ax1ry | ay1rx'), {
      level: 'snapshot-isolation',
      workload: 'list-append',
      allLevels: true,
    });
    expect(skew).toMatchObject({
      verdict: 'holds',
      levels: {
        requested: 'snapshot-isolation',
        strongest: ['per-key-linearizable', 'strong-snapshot-isolation'],
        refuted: ['repeatable-read'],
      },
    });
  });

  it('gives an order that explains every result', () => {
    const verdict = checkIsolation(shorthand('rx12 | ax1 | rx1ax2'), {
      level: 'serializable',
      workload: 'list-append',
    });
    expect(verdict).toMatchObject({ certificate: { kind: 'serial-order', operations: [4, 5, 3] } });
  });

  describe('a budget', () => {
    // Three writers of each of two keys, in any order.
    const history = shorthand('wx1wy1 | wx2wy2 | wx3wy3 | rx1ry1 | rx2ry2 | rx3ry3');
    const within = (stepBudget: number) =>
      checkIsolation(history, { level: 'serializable', workload: 'rw-register', stepBudget });

    it('gives unknown, not a pass, when it is exhausted', () => {
      const steps = Array.from({ length: 100 }, (_, i) => within(20 * i).verdict);
      expect(new Set(steps)).toEqual(new Set(['unknown', 'holds']));
      expect(steps.indexOf('holds')).toBe(steps.lastIndexOf('unknown') + 1);
    });

    it('says what to try next', () => {
      expect(within(3)).toMatchObject({
        reason: expect.stringMatching(
          /^the budget of 3 steps was exhausted; raise it with --steps, or check a level with session/,
        ),
      });
    });

    it('also limits causal consistency', () => {
      const violation = shorthand('wx1 | wx2 | rx1wy1 | rx2wz1 | ry1rx2 | rz1rx1');
      const options = { level: 'causal-cerone', workload: 'rw-register', stepBudget: 3 } as const;
      expect(checkIsolation(violation, options)).toMatchObject({
        verdict: 'unknown',
        reason: expect.stringContaining('the budget of 3 steps was exhausted'),
      });
    });

    it('lists the undecided levels', () => {
      const verdict = checkIsolation(history, {
        level: 'read-committed',
        workload: 'rw-register',
        stepBudget: 100,
        allLevels: true,
      });
      expect(verdict).toMatchObject({ verdict: 'holds' });
      const levels = 'levels' in verdict ? verdict.levels : undefined;
      expect(levels?.strongest).toContain('causal');
      expect(levels?.undecided).toEqual(expect.arrayContaining(['serializable', 'snapshot-isolation']));
      expect(levels?.undecided).not.toContain('causal');
    });
  });

  it.each(['snapshot-isolation', 'parallel-snapshot-isolation', 'causal', 'read-atomic'] as const)(
    '%s holds where a stronger level does, whatever the budget',
    (level) => {
      // The last reader is behind: strong session serializable, but not strict. Nobody reads 2 and 3, so their order is open.
      const history = shorthand('ok:1:ax1ay1 | ok:2:rx1 | ok:1:ax2ay2 | ok:3:ax3ay3 | ok:4:rx1ry1', 'sequence');
      const verdict = checkIsolation(history, { level, workload: 'list-append', stepBudget: 1, allLevels: true });
      expect(verdict.verdict).toBe('holds');
      expect('levels' in verdict && verdict.levels?.strongest).toContain('strong-session-serializable');
    },
  );

  it('classifies write skew as a kind that the satisfied levels allow', () => {
    // Each write of the two clients is ordered by reads of the other, but no order of the writes alone is a cycle.
    const first = 'ok:1:wa1 | ok:1:rb1 | ok:1:wc1 | ok:1:wd1wa2rb2 | ok:1:wa3rc2rd1';
    const second = 'ok:2:wb1 | ok:2:wb2we1 | ok:2:wa4wf1wg1 | ok:2:wb3rc1we2wh1 | ok:2:wf2rg1rd1wi1wc2';
    const history = shorthand(`${first} | ${second} | ok:2:wc3rh1ri1ra4wd2 | ok:2:rf2re2`, 'sequence');
    const verdict = checkIsolation(history, { level: 'serializable', workload: 'rw-register', allLevels: true });
    expect(verdict).toMatchObject({ verdict: 'violated' });
    expect('levels' in verdict && verdict.levels?.strongest).toContain('strong-session-snapshot-isolation');
    const kinds = 'anomalies' in verdict ? verdict.anomalies.map(({ kind }) => kind) : [];
    expect(new Set(kinds)).toEqual(new Set(['G2-item']));
  });

  it('lists the assumptions, if any', () => {
    expect(checkIsolation(shorthand('ax1 | rx1'), { level: 'serializable', workload: 'list-append' })).toMatchObject({
      assumed: [],
    });
    expect(checkIsolation(shorthand('wx1 | rx1'), { level: 'serializable', workload: 'rw-register' })).toMatchObject({
      assumed: [{ kind: 'implied', text: 'initial-state' }],
    });
  });

  it('reports how a transaction sees another through several steps', () => {
    // T6 learns of 1 through y, T7 of 2 through z, and each reads x as the other one left it.
    const history = shorthand('wx1 | wx2 | rx1wy1 | rx2wz1 | ry1rx2 | rz1rx1');
    const verdict = checkIsolation(history, { level: 'causal-cerone', workload: 'rw-register' });
    const [anomaly] = verdict.verdict === 'violated' ? verdict.anomalies : [];
    expect(anomaly?.kind).toBe('causality-violation');
    expect(anomaly?.message).toContain(
      'T10 saw T6 (T8 read key x as 1, which T6 wrote, and T10 read key y as 1, which T8 wrote), which wrote key x, ' +
        'but read key x as 2 (from T7)',
    );
  });

  it.each([
    // A forbidden and an allowed history for each level: a fractured read, a stale own read, a causal gap, write skew, a lost update.
    ['read-atomic', 'ax1ay1 | rx1ry', 'ax1ay1 | rx1ry1'],
    ['monotonic-atomic-view', 'ax1ay1 | rx1ry', 'ax1ay1 | rxry1'],
    ['causal', 'ok:1:ax1 | ok:1:rx', 'ok:1:ax1 | ok:2:rx'],
    ['causal', 'ok:1:ax1 | ok:2:rx1ay1 | ok:3:ry1rx', 'ok:1:ax1 | ok:2:rx1ay1 | ok:3:ryrx'],
    ['prefix', 'ax1 | ay1 | rx1ry | rxry1', 'ax1 | ay1 | rx1ry | rx1ry1'],
    ['parallel-snapshot-isolation', 'rxax1 | rxax2 | rx12', 'ax1 | ay1 | rx1ry | rxry1'],
    ['snapshot-isolation', 'ax1 | ay1 | rx1ry | rxry1', 'ax1ry | ay1rx'],
    ['serializable', 'ax1ry | ay1rx', 'ok:1:ax1 | ok:1:rx'],
    ['strong-session-serializable', 'ok:1:ax1 | ok:1:rx', 'ok:1:ax1 | ok:2:rx'],
    ['per-key-linearizable', 'ok:1:ax1 | ok:2:rx', 'ok:1:ax1ay1 | ok:2:rx1'],
  ] as const)('%s is broken by %s, and not by %s', (level, bad, good) => {
    const verdictOf = (text: string): string =>
      checkIsolation(shorthand(text, text.includes('ok:') ? 'sequence' : 'overlap'), { level, workload: 'list-append' })
        .verdict;
    expect([verdictOf(bad), verdictOf(good)]).toEqual(['violated', 'holds']);
  });
});

describe('the lattice of levels', () => {
  it('has one top among the levels without keys, and one bottom', () => {
    for (const level of isolationLevels) {
      expect(impliedLevels('strict-serializable').has(level)).toBe(true);
      if (level !== 'per-key-linearizable') expect(impliedLevels(level).has('read-uncommitted')).toBe(true);
    }
  });

  it('never implies what is stronger', () => {
    const circles = isolationLevels.flatMap((level) =>
      [...impliedLevels(level)].filter((weaker) => weaker !== level && impliedLevels(weaker).has(level)),
    );
    expect(circles).toEqual([]);
  });
});
