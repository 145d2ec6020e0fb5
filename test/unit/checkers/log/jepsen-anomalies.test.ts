import { describe, expect, test } from 'vitest';
import type { Verdict } from '../../../../src/checkers/core/verdict.ts';
import type { History } from '../../../../src/history/history.ts';
import { summaryOf } from '../../../helpers/anomalies.ts';
import {
  assign,
  checkAtomicTransactions,
  checkNoDuplicateRecord,
  checkNoLostRecord,
  checkNoPhantomRecord,
  checkOffsetAgreement,
  checkRecordOrder,
  poll,
  send,
} from '../../../helpers/log.ts';
import { Recording } from '../../../helpers/recording.ts';

/** An anomaly, a history that has it, and a nearly identical history that does not. */
interface Row {
  readonly name: string;
  readonly check: (history: History) => Verdict;
  readonly has: () => Recording;
  readonly nearly: () => Recording;
}

/** One sender sends three records separately. Transaction markers take the offsets between them. */
function three(): Recording {
  return send(send(send(new Recording(), 0, [[0, 1]]), 0, [[2, 2]]), 0, [[5, 3]]);
}

function ended(type: 'fail' | 'info', value: number): Recording {
  return new Recording().invoke(0, 'send', [['send', 'p', value]]).complete(0, type);
}

/** A transaction that sends two records, and then polls the record `found`. */
function transactionThatPolls(found: readonly [number, number]): Recording {
  const before = send(new Recording(), 1, [[0, 7]]);
  const asked = [['send', 'p', 8], ['send', 'p', 9], ['poll']];
  return before.perform(0, 'txn', asked, [
    ['send', 'p', [1, 8]],
    ['send', 'p', [2, 9]],
    ['poll', { p: [found] }],
  ]);
}

/** All anomalies of `jepsen.tests.kafka`, except the cycles, which Elle checks. */
const ROWS: readonly Row[] = [
  {
    name: 'lost-write',
    check: checkNoLostRecord,
    has: () => poll(three(), 1, [[2, 2]]),
    // The only unpolled record comes after all polled ones, so it may just be slow.
    nearly: () => poll(poll(three(), 1, [[0, 1]]), 2, [[2, 2]]),
    ifNearly: 'vacuous',
  },
  {
    name: 'unseen',
    check: checkNoLostRecord,
    has: () =>
      poll(three().final(), 1, [
        [0, 1],
        [2, 2],
      ]),
    nearly: () =>
      poll(three().final(), 1, [
        [0, 1],
        [2, 2],
        [5, 3],
      ]),
  },
  {
    name: 'duplicate',
    check: checkNoDuplicateRecord,
    has: () =>
      poll(three(), 1, [
        [0, 1],
        [1, 1],
      ]),
    nearly: () => poll(poll(three(), 1, [[0, 1]]), 1, [[0, 1]]),
  },
  {
    name: 'inconsistent-offsets',
    check: checkOffsetAgreement,
    has: () => poll(three(), 1, [[0, 9]]),
    nearly: () => poll(three(), 1, [[1, 9]]),
  },
  {
    name: 'G1a',
    check: checkNoPhantomRecord,
    has: () => poll(ended('fail', 7), 1, [[0, 7]]),
    nearly: () => poll(ended('info', 7), 1, [[0, 7]]),
  },
  {
    name: 'precommitted-read',
    check: checkAtomicTransactions,
    has: () => transactionThatPolls([1, 8]),
    nearly: () => transactionThatPolls([0, 7]),
  },
  {
    name: 'poll-skip',
    check: checkRecordOrder,
    has: () => poll(poll(three(), 1, [[0, 1]]), 1, [[5, 3]]),
    // Another process need not continue from this one's position, and neither does this one after a new assignment.
    nearly: () => poll(poll(assign(poll(three(), 1, [[0, 1]]), 1, false), 1, [[5, 3]]), 2, [[2, 2]]),
  },
  {
    name: 'nonmonotonic-poll',
    check: checkRecordOrder,
    has: () => poll(poll(three(), 1, [[2, 2]]), 1, [[0, 1]]),
    nearly: () => poll(poll(three(), 1, [[2, 2]]), 2, [[0, 1]]),
  },
  {
    name: 'int-poll-skip',
    check: checkRecordOrder,
    has: () =>
      poll(three(), 1, [
        [0, 1],
        [5, 3],
      ]),
    nearly: () =>
      poll(three(), 1, [
        [2, 2],
        [5, 3],
      ]),
  },
  {
    name: 'int-nonmonotonic-poll',
    check: checkRecordOrder,
    has: () =>
      poll(three(), 1, [
        [2, 2],
        [0, 1],
      ]),
    nearly: () =>
      poll(three(), 1, [
        [0, 1],
        [2, 2],
      ]),
  },
  {
    name: 'nonmonotonic-send',
    check: checkRecordOrder,
    has: () => send(three(), 0, [[4, 4]]),
    nearly: () => send(three(), 1, [[4, 4]]),
  },
  {
    name: 'int-send-skip',
    check: checkRecordOrder,
    has: () =>
      send(three(), 1, [
        [4, 4],
        [6, 5],
      ]),
    // A transaction marker has the offset between the two records, so none is skipped.
    nearly: () =>
      send(three(), 1, [
        [6, 4],
        [8, 5],
      ]),
  },
  {
    name: 'int-nonmonotonic-send',
    check: checkRecordOrder,
    has: () =>
      send(three(), 1, [
        [7, 4],
        [6, 5],
      ]),
    nearly: () =>
      send(three(), 1, [
        [6, 4],
        [7, 5],
      ]),
  },
];

describe.each(ROWS)('$name', ({ name, check, has, nearly, ifNearly = 'holds' }) => {
  test('is found', () => {
    expect(summaryOf(check(has().history()))).toBe(`violated ${name}`);
  });

  test('is not reported if one detail differs', () => {
    expect(summaryOf(check(nearly().history()))).toBe(ifNearly);
  });
});

test('every name has its row once', () => {
  const names = ROWS.map(({ name }) => name);
  // jepsen/tests/kafka.clj, the keys of `analysis`' errors.
  const expected =
    'duplicate inconsistent-offsets G1a precommitted-read lost-write poll-skip nonmonotonic-poll nonmonotonic-send int-poll-skip int-nonmonotonic-poll int-send-skip int-nonmonotonic-send unseen';
  expect(names.toSorted()).toEqual(expected.split(' ').toSorted());
});
