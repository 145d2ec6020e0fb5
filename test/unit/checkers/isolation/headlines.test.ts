import { describe, expect, it } from 'vitest';
import type { Verdict, Violated } from '../../../../src/checkers/core/verdict.ts';
import { checkIsolation, type IsolationOptions } from '../../../../src/checkers/isolation/check-isolation.ts';
import type { IsolationLevel } from '../../../../src/checkers/isolation/level.ts';
import { History } from '../../../../src/history/history.ts';
import type { Operation } from '../../../../src/history/operation.generated.ts';
import { shorthand } from '../../../helpers/isolation/shorthand.ts';

type Steps = readonly (readonly unknown[])[];

/** Transactions that run one after the other, without times. The completions are T1, T3, T5 … */
function sequence(...transactions: readonly (Steps | null)[]): History {
  return new History(
    transactions.flatMap((value, process) =>
      (['invoke', 'ok'] as const).map((type, i): Operation => ({
        index: 2 * process + i,
        time: 2 * process + i,
        process,
        type,
        f: 'txn',
        value,
      })),
    ),
  );
}

function check(history: History, level: IsolationLevel, options: Partial<IsolationOptions> = {}): Verdict {
  const workload = JSON.stringify(history.operations).includes('append') ? 'list-append' : 'rw-register';
  return checkIsolation(history, { level, workload, ...options });
}

function violation(...given: Parameters<typeof check>): Violated {
  const verdict = check(...given);
  if (verdict.verdict !== 'violated') throw new Error(`expected a violation, got ${verdict.verdict}`);
  return verdict;
}

function headlines(...given: Parameters<typeof check>): readonly (string | undefined)[] {
  return violation(...given).anomalies.map(({ headline }) => headline?.message);
}

describe('the headline describes the cycle', () => {
  it.each<[string, IsolationLevel, string]>([
    [
      'wx1wy1 | rx1ry_',
      'snapshot-isolation',
      "Transaction T3 saw T2's write of 1 to key x but missed T2's write of 1 to key y (read skew).",
    ],
    [
      'rx_wy1 | ry_wx2',
      'serializable',
      "Transaction T2 missed T3's write of 2 to key x, and T3 missed T2's write of 1 to key y (write skew).",
    ],
    [
      'rx_ry_wx1 | ry_wy2 | rx_ry2',
      'serializable',
      "Transaction T5 saw T4's write of 2 to key y but missed T3's write of 1 to key x, although T3 must precede T4, whose write it missed (read-only anomaly).",
    ],
    [
      'rx_wy1 | ry_wz1 | rz_wx1',
      'serializable',
      'No serial order of transactions T3, T4 and T5 agrees with what was read: ',
    ],
    ['ax1 | ay1 | rx1ry | ry1rx', 'snapshot-isolation', '(long fork).'],
    [
      'ax1ay1 | ax2ay2 | rx12ry21',
      'read-uncommitted',
      'The writes of transactions T3 and T4 took effect in conflicting orders (dirty write).',
    ],
    ['ax1ry1 | ay1rx1', 'read-committed', 'Transactions T2 and T3 each saw a write from the other'],
    ['ax1ry1 | ax2ay1 | rx12', 'read-committed', "Transactions T3 and T4 depend on each other's writes in a cycle"],
    [
      'ax1ay1 | ax2rx12ry',
      'read-atomic',
      "Transaction T3 saw T2's append of 1 to key x but missed T2's append of 1 to key y",
    ],
    [
      'ay1 | ay2ax1 | rx1ry1 | ry12',
      'read-atomic',
      "Transaction T6 saw T5's append of 1 to key x but missed T5's append of 2 to key y",
    ],
    [
      'rxax1 | ax2 | rx21',
      'snapshot-isolation',
      "Transaction T3 updated key x based on a read that missed T4's append of 2 to key x (lost update).",
    ],
  ])('%s at %s', (text, level, headline) => {
    expect(headlines(shorthand(text), level)[0]).toContain(headline);
  });

  it.each<IsolationLevel>(['parallel-snapshot-isolation', 'snapshot-isolation', 'repeatable-read', 'serializable'])(
    'every anomaly of a lost update is named as such at %s',
    (level) => {
      const update = [
        ['r', 1, 10],
        ['w', 1, 11],
      ];
      const increment = [['inc', 1, 1]];
      const options = { workload: 'key-value', initial: () => 10 } as const;
      const all = [
        ...headlines(shorthand('rx_wx1 | rx_wx2'), level),
        ...headlines(shorthand('rxax1 | rxax2 | rx12'), level),
        ...headlines(sequence(update, update), level, options),
        ...headlines(sequence([['r', 1, 10], ...increment], [['r', 1, 10], ...increment]), level, options),
      ];
      for (const headline of all) expect(headline).toContain('(lost update)');
    },
  );

  it('a write that a later read shows was stale, not lost', () => {
    expect(headlines(shorthand('ax1 | rx | rx1', 'sequence'), 'strict-serializable')[0]).toMatch(
      /began \(stale read\)\.$/,
    );
    for (const text of ['ax1 | rx | rx', 'wx1 | rx_'])
      expect(headlines(shorthand(text, 'sequence'), 'strict-serializable')[0]).toContain('(lost write or stale read)');
  });
});

describe('a lost append', () => {
  const history = shorthand('ax1 | ax2 | ax3 | rx13', 'sequence');
  const lost = "Transaction T3's append of 2 to key x was acknowledged and then lost";

  it.each<IsolationLevel>([
    'strict-serializable',
    'strong-snapshot-isolation',
    'strong-read-uncommitted',
    'per-key-linearizable',
  ])('is the headline at %s', (level) => {
    for (const headline of headlines(history, level)) expect(headline).toContain(lost);
  });

  it('also begins the message under that headline, which names transactions in one way', () => {
    const [{ message }] = violation(history, 'strict-serializable').anomalies;
    expect(message).toMatch(/^T3's append of 2 to key x was lost/);
    expect(message).not.toContain('operation');
  });

  it.each<IsolationLevel>(['serializable', 'snapshot-isolation', 'read-uncommitted'])('is a warning at %s', (level) => {
    expect(check(history, level)).toMatchObject({
      verdict: 'holds',
      warnings: [{ message: expect.stringContaining(lost) as string }],
    });
  });

  it('is the headline if it had been read before', () => {
    expect(headlines(shorthand('ax1 | ax2 | rx12 | ax3 | rx13', 'sequence'), 'read-committed')[0]).toContain(lost);
  });

  it('is counted', () => {
    expect(
      violation(shorthand('ax1 | ax2 | ax3 | rx3', 'sequence'), 'strict-serializable').warnings![0]!.message,
    ).toContain('In total, 2 acknowledged appends');
  });

  it.each([
    ['was reordered', shorthand('ax1 | ax2 | rx21', 'sequence')],
    ['was concurrent', shorthand('ax1 | ax2 | rx2')],
    ['has an unknown outcome', shorthand('info::ax1 | ax2 | rx2', 'sequence')],
  ])('is not one that %s', (_, other) => {
    expect(check(other, 'serializable')).not.toHaveProperty('warnings');
  });
});

describe('reads are quoted as they were recorded', () => {
  it('an initial value', () => {
    const history = sequence(
      [
        ['r', 2, 20],
        ['w', 1, 11],
      ],
      [
        ['r', 1, 10],
        ['w', 2, 21],
      ],
    );
    const [{ message }] = violation(history, 'serializable', { initial: (key) => Number(key) * 10 }).anomalies;
    expect(message).toContain('T1 read key 2 as 20 (its initial state)');
  });

  it('null, where the initial value is another one', () => {
    const [{ message }] = violation(sequence([['r', 1, null]]), 'read-committed', { initial: () => 10 }).anomalies;
    expect(message).toContain('read key 1 as null, but the key starts as 10');
  });

  it('a phantom', () => {
    const history = sequence(
      [['w', 3, 30]],
      [
        ['predicate', { '=': 30 }, []],
        ['predicate', { '%': [3, 0] }, [[3, 30]]],
      ],
    );
    expect(headlines(history, 'snapshot-isolation', { workload: 'key-value' })).toEqual([
      'Transaction T3 did not find key 3 in a query for {"=": 30}, but then read key 3 as 30 (phantom).',
    ]);
  });

  it('long lists, where they differ', () => {
    const list = Array.from({ length: 40 }, (_, i) => i + 1);
    const history = sequence(
      ...list.map((element) => [['append', 'x', element]]),
      [['r', 'x', list.with(19, 21).with(20, 20)]],
      [['r', 'x', list]],
    );
    const { message } = violation(history, 'read-committed').anomalies.find(
      ({ kind }) => kind === 'incompatible-order',
    )!;
    expect(message).toContain('[…, 13, 14, 15, 16, 17, 18, 19, 21, 20, 22, …]');
    expect(message).toContain('[…, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, …]');
  });

  it('a value of another type than was written', () => {
    const verdict = violation(sequence([['r', 'y', 0]], [['w', 'x', 4]], [['r', 'x', '4']]), 'serializable');
    expect(verdict.anomalies[1]!.message).toContain('T3 (client 1) wrote 4 to key x, which differs only in type');
    expect(verdict.hints).toBeUndefined();
  });

  it('times, only if the history has them', () => {
    const message = (history: History): string => violation(history, 'strict-serializable').anomalies[0].message;
    expect(message(sequence([['append', 1, 1]], [['r', 1, []]]))).toContain(
      'T1 completed before T3 began: a contradiction',
    );
    expect(message(shorthand('ax1 | rx', 'sequence'))).toContain('T1 completed 1 ms before T3 began');
  });
});

describe('the hint to --initial', () => {
  const manyKeys = Array.from({ length: 30 }, (_, key) => [
    ['r', key, 0],
    ['w', key, 1],
  ]);
  const hint = (history: History, options: Partial<IsolationOptions> = {}): string | undefined =>
    violation(history, 'serializable', options).hints?.[0];

  it.each(['rw-register', 'key-value'] as const)('is given for any number of keys of %s, and is right', (workload) => {
    expect(hint(sequence(...manyKeys), { workload })).toContain('--initial 0 ');
    expect(check(sequence(...manyKeys), 'strict-serializable', { workload, initial: () => 0 }).verdict).toBe('holds');
  });

  it('is given if the value is written only later, by a failed transaction', () => {
    expect(hint(shorthand('rx0 | fail::wx0', 'sequence'))).toContain('--initial 0 ');
  });

  it('names the keys if others start as null, and quotes the value for the shell', () => {
    expect(
      hint(
        sequence([
          ['r', 'x', 0],
          ['r', 'y', null],
        ]),
      ),
    ).toContain(`--initial '{"x":0}' `);
    expect(hint(sequence([['r', 'x', 'none']]))).toContain(`--initial '"none"' `);
  });

  it.each([
    ['was also read as null', 'rx_ | rx0'],
    ['had been written before', 'wx1 | rx0'],
    ['had two such values', 'rx0 | rx5 | wy1'],
  ])('is not given if the key %s', (_, text) => {
    expect(hint(shorthand(text, 'sequence'))).toBeUndefined();
  });
});

describe('results that a store should not return are anomalies, not invalid input', () => {
  it.each<[string, Steps[number], string]>([
    [
      'duplicate-rows',
      [
        'range',
        0,
        3,
        [
          [1, 100],
          [1, 7],
        ],
      ],
      'got 2 rows for key 1 from a range query from 0 to 3, with the values 100 and 7',
    ],
    [
      'duplicate-rows',
      [
        'predicate',
        { '>': 0 },
        [
          [1, 7],
          [1, 7],
        ],
      ],
      'got 2 rows for key 1 from a query for {">": 0}',
    ],
    ['unexpected-row', ['range', 2, 3, [[1, 7]]], 'got key 1 with the value 7 from a range query from 2 to 3'],
    ['unexpected-row', ['predicate', { '>': 50 }, [[1, 7]]], 'which that row does not match'],
  ])('%s: %j', (kind, query, message) => {
    for (const level of ['read-uncommitted', 'snapshot-isolation', 'per-key-linearizable'] as const) {
      const { anomalies } = violation(sequence([['w', 1, 100]], [['w', 1, 7], query]), level, {
        workload: 'key-value',
      });
      expect(anomalies).toMatchObject([{ kind, message: expect.stringContaining(message) as string }]);
    }
  });
});

describe('null is an empty list', () => {
  it('of steps, elements and rows', () => {
    expect(
      check(
        sequence(null, [
          ['r', 'x', null],
          ['append', 'x', 1],
        ]),
        'serializable',
      ).verdict,
    ).toBe('holds');
    expect(
      check(
        sequence(null, [
          ['range', 0, 3, null],
          ['w', 1, 1],
        ]),
        'serializable',
        { workload: 'key-value' },
      ).verdict,
    ).toBe('holds');
  });

  it('but does not stand for the unrecorded writes of an unknown outcome', () => {
    const blank = (operation: Operation): Operation =>
      operation.type === 'ok' ? operation : { ...operation, value: null };
    const history = new History(shorthand('info::ax1 | rx1').operations.map(blank));
    expect(() => check(history, 'serializable', { workload: 'list-append' })).toThrow('record them in its invocation');
  });
});
