import { describe, expect, it } from 'vitest';
import { checkTimestamps } from '../../../../src/checkers/timestamps/check-timestamps.ts';
import { TimestampMonitor } from '../../../../src/checkers/timestamps/timestamp-monitor.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { timeline, type Step } from '../../../helpers/timeline.ts';

type Access = readonly [f: 'r' | 'w' | 'append', key: string, value: unknown];

/** A read-write transaction from start to commit on the axis of timestamps, and in real time. */
function txn(start: number, commit: number, accesses: readonly Access[], from = start, to = commit): Step {
  const extra = { startTimestamp: start, commitTimestamp: commit };
  return { client: commit, from, to, f: 'txn', value: accesses, extra };
}

function snapshot(at: number, accesses: readonly Access[]): Step {
  return { client: 100 + at, from: at, to: at + 0.5, f: 'txn', value: accesses, extra: { readTimestamp: at } };
}

const WRITE: Access = ['w', 'x', 1];

describe('snapshot isolation by timestamps', () => {
  it.each([
    ['a snapshot of what is committed below', [txn(1, 2, [WRITE]), snapshot(3, [['r', 'x', 1]])], 'holds'],
    ['a snapshot at the moment of a commit', [txn(1, 2, [WRITE]), snapshot(2, [['r', 'x', 1]])], 'holds'],
    [
      'a snapshot that misses a commit',
      [txn(1, 2, [WRITE]), snapshot(3, [['r', 'x', null]])],
      'violated missing-commit',
    ],
    [
      'a snapshot that shows a later commit',
      [txn(1, 4, [WRITE]), snapshot(3, [['r', 'x', 1]])],
      'violated future-commit',
    ],
    [
      'reads of the start, not of the commit',
      [
        txn(3, 4, [WRITE]),
        txn(2, 5, [
          ['r', 'x', null],
          ['w', 'y', 2],
        ]),
      ],
      'holds',
    ],
    ['two writers of one key at a time', [txn(1, 3, [WRITE]), txn(2, 4, [['w', 'x', 2]])], 'violated lost-update'],
    ['two writers one after the other', [txn(1, 3, [WRITE]), txn(3, 4, [['w', 'x', 2]])], 'holds'],
    [
      'a start at the timestamp of the commit',
      [txn(2, 2, [['r', 'x', null], WRITE], 1), snapshot(2, [['r', 'x', 1]])],
      'holds',
    ],
    ['a commit before its start', [txn(3, 2, [WRITE], 1, 4)], 'violated start-after-commit'],
    ['an own write that is not read', [txn(1, 2, [WRITE, ['r', 'x', null]])], 'violated internal'],
    [
      'lists in the order of commits',
      [txn(1, 2, [['append', 'x', 1]]), txn(3, 4, [['append', 'x', 2]]), snapshot(5, [['r', 'x', [1, 2]]])],
      'holds',
    ],
    [
      'lists in another order',
      [txn(1, 2, [['append', 'x', 1]]), txn(3, 4, [['append', 'x', 2]]), snapshot(5, [['r', 'x', [2, 1]]])],
      'violated commit-order',
    ],
    [
      'lists with an element twice',
      [txn(1, 2, [['append', 'x', 1]]), snapshot(3, [['r', 'x', [1, 1]]])],
      'violated duplicate-elements',
    ],
    [
      'a value that failed',
      [{ ...txn(1, 2, [WRITE]), type: 'fail' }, snapshot(3, [['r', 'x', 1]])],
      'violated aborted-read',
    ],
    [
      'a value that failed and is not read',
      [{ ...txn(1, 2, [WRITE]), type: 'fail' }, snapshot(3, [['r', 'x', null]])],
      'holds',
    ],
    ['a value of nobody', [txn(1, 2, [WRITE]), snapshot(3, [['r', 'x', 7]])], 'violated thin-air'],
  ] as const)('%s: %s', (_, steps, summary) => {
    expect(summaryOf(checkTimestamps(timeline(...steps), { level: 'snapshot-isolation' }))).toBe(summary);
  });

  it('is write skew where serializable is not', () => {
    const skew = timeline(
      txn(1, 3, [
        ['r', 'x', null],
        ['w', 'y', 1],
      ]),
      txn(2, 4, [
        ['r', 'y', null],
        ['w', 'x', 1],
      ]),
    );
    expect(checkTimestamps(skew, { level: 'snapshot-isolation' })).toMatchObject({
      verdict: 'holds',
      assumed: [{ kind: 'implied', text: 'timestamps' }],
      levels: { requested: 'snapshot-isolation', strongest: ['snapshot-isolation'] },
    });
    const verdict = checkTimestamps(skew, { level: 'serializable' });
    expect(summaryOf(verdict)).toBe('violated missing-commit');
    expect(messageOf(verdict)).toContain(
      'which is missing the value 1 that T2 (client 3, start timestamp 1, commit timestamp 3',
    );
    expect(verdict).toMatchObject({ levels: { refuted: ['serializable'] } });
  });

  it('respects sessions and real time where the level does', () => {
    const late = (client: number): Step[] => [
      { ...txn(5, 6, [WRITE], 1, 2), client: 1 },
      { ...txn(3, 4, [['w', 'y', 1]], 7, 8), client },
    ];
    const summary = (client: number, level: string): string =>
      summaryOf(checkTimestamps(timeline(...late(client)), { level }));
    expect(summary(1, 'snapshot-isolation')).toBe('holds');
    expect(summary(1, 'strong-session-snapshot-isolation')).toBe('violated stale-order');
    expect(summary(2, 'strong-session-snapshot-isolation')).toBe('holds');
    expect(summary(2, 'strong-snapshot-isolation')).toBe('violated stale-order');
    expect(summary(2, 'serializable')).toBe('holds');
    expect(summary(2, 'strict-serializable')).toBe('violated stale-order');
  });

  it('names the start timestamp and the session of a snapshot that is too old', () => {
    const history = timeline(
      { ...txn(5, 6, [WRITE], 1, 2), client: 1 },
      { ...txn(3, 7, [['w', 'y', 1]], 7, 8), client: 1 },
    );
    expect(messageOf(checkTimestamps(history, { level: 'strong-session-snapshot-isolation' }))).toMatch(
      /^T1 .* completed 5 ms before T3 .* began on the same client, .* start timestamp 3 is below 6$/,
    );
  });

  it('rejects other levels and a missing start', () => {
    const plain: Step = { client: 1, from: 1, to: 2, f: 'txn', value: [WRITE] };
    expect(() => checkTimestamps(timeline(plain), { level: 'causal' })).toThrow('timestamps cannot check causal');
    expect(() => checkTimestamps(timeline(plain), { level: 'repeatable-read' })).toThrow(
      'cannot check repeatable-read',
    );
    const noStart = timeline({ ...plain, extra: { commitTimestamp: 3 } });
    expect(checkTimestamps(noStart, { level: 'serializable' }).verdict).toBe('holds');
    expect(() => checkTimestamps(noStart, { level: 'snapshot-isolation' })).toThrow('field "startTimestamp"');
  });
});

describe('the monitor', () => {
  it('reports an anomaly once the watermark has passed it, and only once', () => {
    const monitor = new TimestampMonitor({ level: 'snapshot-isolation' });
    const { operations } = timeline(txn(1, 2, [WRITE]), snapshot(4, [['r', 'x', null]]));
    for (const operation of operations) monitor.push(operation);
    expect(monitor.advance(3)).toEqual([]);
    expect(monitor.advance(4).map(({ kind }) => kind)).toEqual(['missing-commit']);
    expect(monitor.advance(9)).toEqual([]);
  });

  it('rejects a timestamp that the watermark has passed', () => {
    const monitor = new TimestampMonitor({ level: 'serializable' });
    const [invoke, completion] = timeline(txn(1, 2, [WRITE])).operations;
    monitor.push(invoke!);
    monitor.advance(2);
    expect(() => monitor.push(completion!)).toThrow('operation 1: timestamp 2 is not above the watermark 2');
  });

  it('stores only pending operations and the newest versions, however long it runs', () => {
    const monitor = new TimestampMonitor({ level: 'strict-serializable' });
    let max = 0;
    for (let i = 0; i < 3000; i++) {
      const step = txn(2 * i + 1, 2 * i + 2, [
        ['r', `k${(i + 9) % 10}`, i === 0 ? null : i],
        ['w', `k${i % 10}`, i + 1],
      ]);
      for (const operation of timeline(step).operations) monitor.push(operation);
      expect(monitor.advance(2 * i - 20)).toEqual([]);
      max = Math.max(max, monitor.size);
    }
    expect(max).toBeLessThan(100);
  });

  it('does not keep every read because of a write that timed out and was never seen', () => {
    const monitor = new TimestampMonitor({ level: 'strong-snapshot-isolation' });
    monitor.push(timeline({ client: 0, from: 0, f: 'txn', value: [['w', 'x', -1]] }).operations[0]!);
    for (let i = 1; i < 1000; i++) {
      const { operations } = timeline(txn(4 * i, 4 * i + 1, [['w', 'x', i]]), snapshot(4 * i + 2, [['r', 'x', i]]));
      for (const operation of operations) monitor.push({ ...operation, process: 1 });
      expect(monitor.advance(4 * i + 2)).toEqual([]);
    }
    expect(monitor.size).toBeLessThan(50);
  });

  it('keeps an old read that a timed-out write may still contradict', () => {
    const monitor = new TimestampMonitor({ level: 'serializable' });
    const run = (step: Step): readonly string[] => {
      for (const operation of timeline(step).operations) monitor.push(operation);
      return monitor.advance(Math.floor(step.to ?? 0)).map(({ kind }) => kind);
    };
    run({ client: 0, from: 0, f: 'txn', value: [['append', 'list', 1], WRITE] });
    run(snapshot(1, [['r', 'x', null]]));
    run(txn(2, 3, [['w', 'x', 0]]));
    run(snapshot(4, [['r', 'list', []]]));
    run(txn(5, 6, [['append', 'list', 2]]));
    run(snapshot(7, [['r', 'x', 0]]));
    for (let i = 2; i < 100; i++) {
      run(txn(4 * i, 4 * i + 1, [['w', 'x', i]]));
      expect(run(snapshot(4 * i + 2, [['r', 'x', i]]))).toEqual([]);
    }
    // The list places the write between the timestamps 4 and 6, so the read at 7 has missed it.
    expect(run(snapshot(500, [['r', 'list', [1, 2]]]))).toEqual(['missing-commit']);
  });

  it('takes a watermark in the form of the timestamps', () => {
    const monitor = new TimestampMonitor({ level: 'serializable', initial: { x: 0 } });
    const read = { ...snapshot(1, [['r', 'x', null]]), extra: { readTimestamp: [7, 2] } };
    for (const operation of timeline(read).operations) monitor.push(operation);
    expect(monitor.advance([7, 1])).toEqual([]);
    expect(monitor.advance([7, 2]).map(({ kind }) => kind)).toEqual(['thin-air']);
    expect(() => monitor.advance(8)).toThrow('8 has a different form than the first timestamp');
  });
});
