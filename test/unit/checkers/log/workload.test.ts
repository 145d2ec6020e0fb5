// The guarantees of `check --workload kafka`, without any dialect.
import { describe, expect, test } from 'vitest';
import type { Verdict } from '../../../../src/checkers/core/verdict.ts';
import { logGuarantees } from '../../../../src/checkers/log/guarantees.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { assign, poll, send } from '../../../helpers/log.ts';
import { Recording } from '../../../helpers/recording.ts';

function check(name: string, recording: Recording): Verdict {
  return logGuarantees()
    .find((guarantee) => guarantee.name === name)!
    .check(recording.history());
}

test('all guarantees are black-box', () => {
  expect(new Set(logGuarantees().map(({ evidence }) => evidence))).toEqual(new Set(['black-box']));
});

describe('transactions that poll each other', () => {
  const concurrent = (polledByFirst: object, outcome: 'ok' | 'info'): Verdict => {
    const recording = new Recording()
      .invoke(0, 'txn', [['send', 'x', 1], ['poll']])
      .invoke(1, 'txn', [['send', 'y', 2], ['poll']]);
    recording.complete(0, outcome, [
      ['send', 'x', [0, 1]],
      ['poll', polledByFirst],
    ]);
    recording.complete(1, 'ok', [
      ['send', 'y', [0, 2]],
      ['poll', { x: [[0, 1]] }],
    ]);
    return check('atomic-transactions', recording);
  };

  test.each(['ok', 'info'] as const)('are G1c, if the first ends with %s', (outcome) => {
    const verdict = concurrent({ y: [[0, 2]] }, outcome);
    expect(summaryOf(verdict)).toBe('violated G1c');
    expect(messageOf(verdict)).toMatch(/1\) polled 2 from y, sent by .*2\), which polled 1 from x, sent by .*1\)\./);
  });

  test('one direction alone is allowed', () => {
    expect(summaryOf(concurrent({}, 'ok'))).toBe('holds');
  });
});

describe('a transaction of unknown outcome whose record in x was polled', () => {
  const STEPS = [
    ['send', 'x', 1],
    ['send', 'p', 2],
  ];
  const WITH_OFFSETS = [
    ['send', 'x', [0, 1]],
    ['send', 'p', [0, 2]],
  ];
  const unknown = (f: string, result: unknown): Recording =>
    new Recording().invoke(0, f, STEPS).complete(0, 'info', result);
  const pollX = (recording: Recording): Recording =>
    recording.perform(2, 'poll', [['poll']], [['poll', { x: [[0, 1]] }]]);
  const summary = (recording: Recording): string => summaryOf(check('atomic-transactions', recording));

  test.each(['txn', 'send'])('is torn if consumers pass the offset of its other record: %s', (f) => {
    const recording = pollX(send(unknown(f, WITH_OFFSETS), 1, [[1, 3]]));
    expect(summary(recording)).toBe('holds');
    expect(summary(poll(recording, 3, [[1, 3]]))).toBe('violated torn-transaction');
    expect(summary(poll(recording, 4, [[0, 2]]))).toBe('holds');
  });

  test('without offsets, is torn if they reach a record that was sent after the commit', () => {
    expect(summary(poll(send(pollX(unknown('txn', STEPS)), 1, [[1, 3]]), 3, [[1, 3]]))).toBe(
      'violated torn-transaction',
    );
    expect(summary(poll(pollX(send(unknown('txn', STEPS), 1, [[1, 3]])), 3, [[1, 3]]))).toBe('holds');
  });

  test('is not torn if a transaction of unknown outcome may have consumed the other record', () => {
    const recording = pollX(send(unknown('txn', WITH_OFFSETS), 1, [[1, 3]]));
    recording.invoke(5, 'txn', [['poll']]).complete(5, 'info', [['poll', { p: [[0, 2]] }]]);
    expect(summary(poll(recording, 3, [[1, 3]]))).toBe('holds');
  });
});

describe('acknowledged records after the last polled offset', () => {
  const three = (): Recording =>
    send(new Recording(), 0, [
      [0, 1],
      [1, 2],
      [2, 3],
    ]);
  const readFirst = (recording: Recording): Verdict =>
    check('no-lost-record', poll(poll(recording, 1, [[0, 1]]), 1, []));

  test('are unconfirmed if no consumer tried to read them', () => {
    expect(readFirst(three())).toMatchObject({
      verdict: 'vacuous',
      exercised: { checked: 1, neverPolled: 2 },
      assumed: [{ kind: 'unconfirmed', text: 'no consumer ever polled 2 acknowledged records' }],
    });
  });

  test('leave the verdict unknown if final polls from the beginning did not reach them', () => {
    expect(readFirst(assign(three(), 1, true))).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringContaining('2 acknowledged records that no consumer ever polled'),
    });
  });

  test('are unseen if the history records that the system had recovered', () => {
    expect(summaryOf(readFirst(assign(three().final(), 1, true)))).toBe('violated unseen unseen');
  });
});

test('a send of several records is a transaction, which other producers may interleave', () => {
  const recording = send(
    send(new Recording(), 0, [
      [0, 1],
      [2, 2],
    ]),
    1,
    [[1, 3]],
  );
  expect(check('record-order', recording)).toMatchObject({ verdict: 'holds', exercised: { intSendSkips: 1 } });
});
