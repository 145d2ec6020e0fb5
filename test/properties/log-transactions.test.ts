import * as fc from 'fast-check';
import { test } from 'vitest';
import type { Verdict } from '../../src/checkers/core/verdict.ts';
import { checkExactlyOnceProcessing } from '../../src/models/kafka/checks/exactly-once-processing.ts';
import { expectAgreement, expectSameAnomaly } from '../helpers/expect-agreement.ts';
import { checkAtomicTransactions } from '../helpers/log.ts';
import { Recording } from '../helpers/recording.ts';
import { missesExactlyOnce, tearsTransaction } from '../helpers/slow/log.ts';

const RUNS = 600;

/** Transactions over two partitions, each of whose records may be missing in what is read at the end. */
const transactions = fc
  .array(
    fc.record({
      outcome: fc.constantFrom('ok', 'ok', 'info', 'fail'),
      records: fc.array(fc.record({ partition: fc.constantFrom('p', 'q'), slip: fc.nat({ max: 8 }) }), {
        minLength: 1,
        maxLength: 3,
      }),
    }),
    { minLength: 1, maxLength: 6 },
  )
  .chain((drawn) => fc.record({ drawn: fc.constant(drawn), isQRead: fc.boolean(), isFinal: fc.boolean() }))
  .map(({ drawn, isQRead, isFinal }) => {
    const recording = new Recording();
    const logs = { p: [] as [number, number][], q: [] as [number, number][] };
    drawn.forEach(({ outcome, records }, i) => {
      const process = 10 * i;
      const values = records.map((_, at) => 10 * i + at);
      recording.invoke(
        process,
        'txn',
        records.map(({ partition }, at) => ['send', partition, values[at]]),
      );
      const isVisible = outcome === 'ok' || (outcome === 'info' && i % 2 === 0);
      const sent = records.map(({ partition, slip }, at) => {
        const log = logs[partition];
        const offset = 10 * i + at;
        if (isVisible !== (slip === 0)) log.push([offset, values[at] ?? -1]);
        return ['send', partition, [offset, values[at]]];
      });
      recording.complete(process, outcome, outcome === 'ok' ? sent : undefined);
    });
    if (isFinal) recording.final();
    recording.perform(1, 'poll', [['poll']], [['poll', { p: logs.p }]]);
    if (!isFinal && drawn.length % 2 === 0) {
      recording.perform(1, 'send', [['send', 'q', 99]], [['send', 'q', [99, 99]]]);
      logs.q.push([99, 99]);
    }
    if (isQRead) recording.perform(1, 'poll', [['poll']], [['poll', { q: logs.q }]]);
    return recording.history();
  });

test('torn transactions: agrees with the definition', async () => {
  await expectAgreement(transactions, checkAtomicTransactions, tearsTransaction, RUNS);
});

/** For each transaction, the others whose record it polls. */
const polls = fc.array(fc.subarray([0, 1, 2, 3], { maxLength: 2 }), { minLength: 4, maxLength: 4 });

test('G1c: agrees with the definition', async () => {
  const reaches = (all: number[][], from: number, to: number, steps: number): boolean =>
    steps > 0 && all[from]!.some((next) => next !== from && (next === to || reaches(all, next, to, steps - 1)));
  const check = (all: number[][]): Verdict => {
    const recording = new Recording();
    all.forEach((_, i) => recording.invoke(i, 'txn', [['send', 'p', i], ['poll']]));
    all.forEach((polled, i) =>
      recording.complete(i, i === 0 ? 'info' : 'ok', [
        ['send', 'p', [i, i]],
        ['poll', { p: polled.map((j) => [j, j]) }],
      ]),
    );
    return checkAtomicTransactions(recording.history());
  };
  await expectSameAnomaly('G1c', polls, check, (all) => all.some((_, i) => reaches(all, i, i, all.length)));
});

/** Orders that are made into bills, some twice, some not at all. */
const processing = fc
  .record({
    slips: fc.array(fc.nat({ max: 12 }), { minLength: 1, maxLength: 6 }),
    processed: fc.nat({ max: 6 }),
    isReadToEnd: fc.boolean(),
  })
  .map(({ slips, processed, isReadToEnd }) => {
    const recording = new Recording();
    const orders = slips.map((_, i): [number, number] => [i, 100 + i]);
    recording.perform(0, 'poll', [['poll']], [['poll', { orders }]]);
    const bills: [number, unknown][] = [];
    for (const [i, slip] of slips.slice(0, processed).entries()) {
      const write = (): void => void bills.push([bills.length, { of: 100 + i, by: `w/${bills.length}` }]);
      if (slip !== 1) write();
      if (slip === 2) write();
      recording.perform(1, 'process', [['poll']], [['poll', { orders: [orders[i]] }]]);
    }
    if (isReadToEnd) recording.final();
    return recording.perform(0, 'poll', [['poll']], [['poll', { bills }]]).history();
  });

test('processing that is not exactly once: agrees with the definition', async () => {
  await expectAgreement(processing, checkExactlyOnceProcessing, missesExactlyOnce, RUNS);
});
