import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type RecoveryOptions, timelyRecovery } from '../../../../src/checkers/recovery/timely-recovery.ts';
import { OutcomeLog } from '../../../../src/history/outcome-log.ts';
import { historyFrom, type OperationRecord } from '../../../../src/history/read.ts';
import { timedRecords } from '../../../helpers/timed-records.ts';

const PARTITION = ['start-partition 100', 'stop-partition 200'];

/** The kinds of anomalies or the verdict, with a limit of 50 ms. */
function check(records: readonly OperationRecord[], options: Partial<RecoveryOptions> = {}): string {
  const verdict = timelyRecovery({ maxRecoveryMicros: 50_000, ...options }).check(historyFrom(records));
  return verdict.verdict === 'violated' ? verdict.anomalies.map(({ kind }) => kind).join() : verdict.verdict;
}

/** An operation of 2 ms every 20 ms. */
const steady = (f: string, from: number, to: number, outcome = 'ok'): readonly string[] =>
  Array.from({ length: (to - from) / 20 }, (_, i) => `${f} ${from + 20 * i} ${from + 20 * i + 2} ${outcome}`);

test.each([
  ['failures until the end', steady('write', 220, 400, 'fail down'), 'outage'],
  ['failures that end', [...steady('write', 220, 400, 'info'), 'write 400 401'], 'outage'],
  ['failures that are far apart', ['write 1000 1001 fail down', 'write 2000 2001 fail down'], 'outage'],
  ['a request that hangs while nothing succeeds', ['write 220 0 pending', 'final 400'], 'outage'],
  ['a stall of all requests', ['write 220 400'], 'outage'],
  ['failures of one kind', [...steady('read', 210, 410), ...steady('write', 220, 400, 'fail down')], 'outage'],
  ['failures for less than the limit', [...steady('write', 220, 280, 'fail down'), 'write 280 281'], 'holds'],
  ['a failure, and then idle clients', ['write 220 221 fail down', 'write 1000 1001'], 'holds'],
  ['failures among successes', [...steady('write', 210, 410), ...steady('write', 220, 400, 'fail down')], 'holds'],
  ['one lost request among other operations', [...steady('read', 210, 410), 'write 220 390 info'], 'holds'],
  ['failures under the next fault', ['kill 215', ...steady('write', 220, 400, 'fail down')], 'holds'],
])('after one answer in time, %s', (_, lines, expected) => {
  expect(check(timedRecords(...PARTITION, 'write 201 205', ...lines))).toBe(expected);
});

test.each([
  ['node', ({ process }: OperationRecord, isDead: boolean) => ({ process, node: isDead ? 'n2' : 'n1' })],
  ['process', (_: OperationRecord, isDead: boolean) => ({ process: Number(isDead) })],
])('a %s that gets no answer while another does has not recovered', (_, fieldsOf) => {
  const records = timedRecords(...PARTITION, ...steady('a', 210, 410), ...steady('b', 220, 400, 'fail down'));
  const placed = records.map((one) =>
    one.process === 'nemesis' ? one : { ...one, f: 'write', ...fieldsOf(one, one.f === 'b') },
  );
  expect(check(placed)).toBe('outage');
});

test.each<[string, Partial<RecoveryOptions>, string]>([
  ['fail unavailable', {}, 'not-recovered'],
  ['fail unavailable', { expectedErrors: ['mismatch'] }, 'not-recovered'],
  ['fail mismatch', { expectedErrors: ['mismatch'] }, 'holds'],
  ['fail mismatch', { operations: { cas: { access: 'write', rejections: ['mismatch'] } } }, 'holds'],
  ['fail', {}, 'unknown'],
  ['fail', { operations: { cas: { access: 'write', rejections: ['mismatch'] } } }, 'holds'],
])('a cas that always ends with "%s" beside reads, with %j: %s', (outcome, options, expected) => {
  const records = timedRecords(...PARTITION, ...steady('read', 210, 410), ...steady('cas', 220, 400, outcome));
  expect(check(records, options)).toBe(expected);
});

const NAMES = ['cas', 'put-if-version', 'acquire', 'dequeue', 'read', 'write', 'swap'];
const CALLS = fc.array(
  fc.record({
    kind: fc.nat(2),
    from: fc.integer({ min: 150, max: 500 }),
    millis: fc.integer({ min: 1, max: 30 }),
    outcome: fc.constantFrom('ok', 'ok', 'ok', 'info', 'fail', 'fail down', 'fail mismatch'),
  }),
  { minLength: 10, maxLength: 40 },
);

test('renaming operations, with their declarations, changes no verdict', async () => {
  const seen = new Set<string>();
  const names = fc.shuffledSubarray(NAMES, { minLength: 3 });
  await fc.assert(
    fc.property(CALLS, names, names, (calls, naming, otherNaming) => {
      const [one, other] = [naming, otherNaming].map((f) => {
        const lines = calls.map(({ kind, from, millis, outcome }) => `${f[kind]} ${from} ${from + millis} ${outcome}`);
        const operations = { [f[0]!]: { access: 'write', rejections: ['mismatch'] } } as const;
        return check(timedRecords(...PARTITION, ...lines), { operations })
          .split(',')
          .sort();
      });
      seen.add(one![0]!);
      expect(one).toEqual(other);
    }),
    { numRuns: 500 },
  );
  expect([...seen]).toEqual(expect.arrayContaining(['holds', 'outage', 'slow-recovery']));
});

test('the log of a long run of successes stays small', () => {
  const records = timedRecords(...PARTITION, ...steady('write', 220, 20_220));
  const ofOneClient = records.map((one) => (one.process === 'nemesis' ? one : { ...one, process: 0 }));
  expect(OutcomeLog.of(historyFrom(ofOneClient), 50_000_000).attempts()).toMatchObject([{ count: 1_000 }]);
});
