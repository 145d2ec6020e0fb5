import { describe, expect, it } from 'vitest';
import { readBank } from '../../../../src/checkers/bank/bank-history.ts';
import { type BankOptions, checkBank, replayTransfers } from '../../../../src/checkers/bank/check-bank.ts';
import type { Verdict } from '../../../../src/checkers/core/verdict.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { timeline, type Step } from '../../../helpers/timeline.ts';

function read(balances: Readonly<Record<string, number>>, from: number, to: number): Step {
  return { client: 100 + from, from, to, f: 'read', value: balances };
}

function transfer(from: string, to: string, amount: number, begun: number, done?: number): Step {
  const end = done === undefined ? {} : { to: done };
  return { client: begun, from: begun, ...end, f: 'transfer', value: { from, to, amount } };
}

function check(steps: readonly Step[], options?: BankOptions): Verdict {
  return checkBank(timeline(read({ a: 50, b: 50 }, 0, 1), ...steps), options);
}

const FIVE = transfer('a', 'b', 5, 2, 3);
const FIVE_LATER = transfer('a', 'b', 5, 6, 7);

describe('a bank', () => {
  it.each([
    ['a transfer that is all there', [FIVE, read({ a: 45, b: 55 }, 4, 5)], 'holds'],
    ['half a transfer', [FIVE, read({ a: 45, b: 50 }, 4, 5)], 'violated wrong-total unexplained-balance'],
    ['a new row for an empty account', [FIVE, read({ a: 45, b: 55, c: 0 }, 4, 5)], 'holds'],
    ['an account that a transfer creates', [transfer('a', 'c', 5, 2, 3), read({ a: 45, b: 50, c: 5 }, 4, 5)], 'holds'],
    ['an account that vanishes empty', [transfer('a', 'b', 50, 2, 3), read({ b: 100 }, 4, 5)], 'holds'],
    ['an account that vanishes with money', [FIVE, read({ a: 45 }, 4, 5)], 'violated wrong-total unexplained-balance'],
    ['a lost transfer', [FIVE, read({ a: 50, b: 50 }, 4, 5)], 'violated unexplained-balance unexplained-balance'],
    [
      'a transfer that was made twice',
      [FIVE, read({ a: 40, b: 60 }, 4, 5)],
      'violated unexplained-balance unexplained-balance',
    ],
    ['an open transfer that is in', [transfer('a', 'b', 5, 2, 9), read({ a: 45, b: 55 }, 4, 5)], 'holds'],
    ['an open transfer that is not in', [transfer('a', 'b', 5, 2, 9), read({ a: 50, b: 50 }, 4, 5)], 'holds'],
    [
      'one of unknown outcome that is in, late',
      [transfer('a', 'b', 5, 2), FIVE_LATER, read({ a: 40, b: 60 }, 8, 9)],
      'holds',
    ],
    [
      'a transfer that had not begun',
      [read({ a: 45, b: 55 }, 2, 3), transfer('a', 'b', 5, 4, 5)],
      'violated unexplained-balance unexplained-balance',
    ],
    [
      'one account of an overdraft',
      [transfer('a', 'b', 60, 2, 3), read({ a: -10, b: 110 }, 4, 5)],
      'violated negative-balance',
    ],
  ] as const)('%s: %s', (_, steps, summary) => {
    expect(summaryOf(check(steps))).toBe(summary);
  });

  it('replays no transfers for a level that does not respect real time, and names what it refutes', () => {
    const lost = [FIVE, read({ a: 50, b: 50 }, 4, 5)];
    expect(check(lost, { level: 'snapshot-isolation' })).toMatchObject({
      verdict: 'holds',
      exercised: { replayedBalances: 0 },
    });
    expect(check(lost)).toMatchObject({
      levels: { requested: 'strict-serializable', refuted: ['strong-snapshot-isolation'] },
    });
    expect(check([FIVE, read({ a: 45, b: 50 }, 4, 5)])).toMatchObject({
      levels: { refuted: ['parallel-snapshot-isolation', 'repeatable-read'] },
    });
    expect(() => check([], { level: 'read-committed' })).toThrow('bank cannot check read-committed');
  });

  it('reports the acknowledged balance and the uncertain transfers', () => {
    const open = transfer('b', 'a', 7, 4, 9);
    expect(messageOf(check([FIVE, open, read({ a: 50, b: 50 }, 5, 6)]))).toBe(
      "client 105's read (operation 6) found 50 in account a, but client 100's read (operation 1) found 50, so the acknowledged transfers leave 45 (+5), and no subset of the concurrent or indeterminate transfers (+7) explains the difference",
    );
  });

  it('accepts opening balances, and allows overdrafts if configured', () => {
    const overdrawn = [transfer('a', 'b', 60, 2, 3), read({ a: -10, b: 110 }, 4, 5)];
    expect(check(overdrawn, { negativeBalances: true }).verdict).toBe('holds');
    const opening = new Map([
      ['a', 40],
      ['b', 60],
    ]);
    expect(summaryOf(check(overdrawn, { negativeBalances: true, opening }))).toContain('unexplained-balance');
  });

  it('is vacuous without a transfer or a second read, and rejects invalid values', () => {
    expect(check([FIVE]).verdict).toBe('vacuous');
    expect(check([read({ a: 50, b: 50 }, 4, 5)]).verdict).toBe('vacuous');
    expect(() => check([{ client: 1, from: 2, to: 3, f: 'transfer', value: { from: 'a' } }])).toThrow(
      'invalid transfer',
    );
    expect(() => check([{ client: 1, from: 2, to: 3, f: 'read', value: ['a'] }])).toThrow(
      'expected {account: integer, …}',
    );
  });
});

it('all balances share one budget for subset sums', () => {
  // Ten even amounts have 1,024 sums, and none is odd.
  const open = Array.from({ length: 10 }, (_, i) => transfer('a', 'b', 2 << i, 2 + i));
  const bank = readBank(timeline(...open, read({ a: 49, b: 51 }, 20, 21)));
  const opening = new Map(Object.entries({ a: 50, b: 50 }));
  expect(replayTransfers(bank, opening)).toMatchObject({ unexplained: [{}, {}], undecided: 0 });
  expect(replayTransfers(bank, opening, 1_100)).toMatchObject({ unexplained: [{}], undecided: 1 });
});
