import { describe, expect, it } from 'vitest';
import { checkIsolation } from '../../../../src/checkers/isolation/check-isolation.ts';
import type { TransactionKind } from '../../../../src/checkers/isolation/transactions.ts';
import { History } from '../../../../src/history/history.ts';
import type { Operation } from '../../../../src/history/operation.generated.ts';
import { errorOf } from '../../../helpers/error-of.ts';

interface Recorded {
  readonly asked: unknown;
  readonly done: unknown;
  readonly f?: string;
  readonly type?: 'ok' | 'fail' | 'info';
}

/** Checks one transaction of one client. */
function check({ asked, done, f = 'txn', type = 'ok' }: Recorded, workload: TransactionKind): unknown {
  const operations = [
    { index: 0, time: 0, process: 0, type: 'invoke', f, value: asked },
    { index: 1, time: 1, process: 0, type, f, value: done },
  ] as Operation[];
  return checkIsolation(new History(operations), { level: 'serializable', workload });
}

describe('invalid transactions', () => {
  it.each([
    [
      'a value that is no list',
      { asked: [['append', 'x', 1]], done: { x: 1 } },
      'HistoryError: operation 1, field "value": a transaction must be a list of micro-operations [f, key, value], not { x: 1 }',
    ],
    [
      'no value after an invocation with one',
      { asked: [['append', 'x', 1]], done: null },
      'HistoryError: operation 1, field "value": the completion has 0 micro-operations, but its invocation has 1',
    ],
    [
      'a micro-operation of another workload',
      { asked: [['w', 'x', 1]], done: [['w', 'x', 1]] },
      'HistoryError: operation 1, field "value": unknown micro-operation ["w","x",1]; list-append supports "r" and "append"',
    ],
    [
      'an append of nothing',
      { asked: [['append', 'x']], done: [['append', 'x']] },
      'HistoryError: operation 1, field "value": null is appended to key "x"; list elements must not be null',
    ],
    [
      'another element than in the invocation',
      { asked: [['append', 'x', 1]], done: [['append', 'x', 2]] },
      'HistoryError: operation 1, field "value": the completion has ["append","x",2] where its invocation has ["append","x",1]',
    ],
    [
      'a read of another key',
      { asked: [['r', 'x', null]], done: [['r', 'y', [1]]] },
      'HistoryError: operation 1, field "value": the completion has ["r","y"] where its invocation has ["r","x"]',
    ],
    [
      'more than in the invocation',
      { asked: [['append', 'x', 1]], done: [['append', 'x', 1], ['append', 'x', 2]] }, // prettier-ignore
      'HistoryError: operation 1, field "value": the completion has 2 micro-operations, but its invocation has 1',
    ],
  ] as const)('%s is rejected', (_, reported, message) => {
    expect(errorOf(() => check(reported, 'list-append'))).toBe(message);
  });

  it("null is a register's initial value and cannot be written", () => {
    const write = [['w', 'x', null]];
    expect(errorOf(() => check({ asked: write, done: write }, 'rw-register'))).toBe(
      'HistoryError: operation 1, field "value": null is written to key "x"; use "delete" to remove a key',
    );
  });

  const NOTHING_READ = { verdict: 'vacuous', exercised: { ok: 1 } };

  it('an invocation without micro-operations allows any', () => {
    expect(check({ asked: [], done: [['append', 'x', 1]] }, 'list-append')).toMatchObject(NOTHING_READ);
  });

  it('keys and elements may be any JSON', () => {
    const asked = [['append', { a: 1, b: [2] }, { id: 7 }]];
    const done = [['append', { b: [2], a: 1 }, { id: 7 }]];
    expect(check({ asked, done }, 'list-append')).toMatchObject(NOTHING_READ);
  });

  it('skips operations that are not transactions', () => {
    expect(check({ asked: null, done: 7, f: 'read' }, 'list-append')).toMatchObject({ verdict: 'vacuous' });
  });
});
