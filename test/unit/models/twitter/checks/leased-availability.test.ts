import { expect, test } from 'vitest';
import { History } from '../../../../../src/history/history.ts';
import { leasedAvailability } from '../../../../../src/models/twitter/checks/leased-availability.ts';
import { NO_ID } from '../../../../../src/models/twitter/operations.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

test.each([
  { outages: [16_000], gap: 0, error: NO_ID, expected: 'vacuous' },
  { outages: [8_000, 8_000], gap: 500, error: NO_ID, expected: 'vacuous' },
  { outages: [14_000], gap: 0, error: NO_ID, expected: 'violated refused' },
  { outages: [16_000], gap: 1_500, error: NO_ID, expected: 'violated refused' },
  { outages: [16_000], gap: 0, error: 'no server answered', expected: 'violated refused' },
])('$error after outages of $outages ms, each followed by $gap ms, with a lease of 30 s: $expected', (row) => {
  const recording = new Recording();
  for (const millis of row.outages)
    recording
      .start('crash', 1, { targets: ['s2', 's3'] })
      .wait(millis)
      .stop('crash', 1)
      .wait(row.gap);
  const { operations } = recording
    .invoke(0, 'put', ['x', 1])
    .complete(0, 'fail', undefined, { error: row.error })
    .history();
  const settings = { leaseMicros: 30_000_000 };
  const history = new History(operations.map((entry) => (entry.f === 'topology' ? { ...entry, settings } : entry)));
  expect(summaryOf(leasedAvailability({ renewalMicros: 1_000_000 }).check(history))).toBe(row.expected);
});

const ALL = ['s1', 's2', 's3'];

test.each([
  ['crash', { targets: ['s3'] }, 'violated refused'],
  ['crash', { targets: ['s1'] }, 'violated refused'],
  ['partition', { grudge: { s1: ['s2', 's3'] } }, 'vacuous'],
  ['partition', { grudge: { s3: ['s1', 's2'] } }, 'violated refused'],
  ['delay', { targets: ALL, micros: 20_000 }, 'vacuous'],
  ['delay', { targets: ALL, micros: 19_000 }, 'violated refused'],
  ['slow-disk', { targets: ALL, micros: 100_000 }, 'vacuous'],
  ['slow-disk', { targets: ALL, micros: 99_000 }, 'violated refused'],
  ['loss', { targets: ALL, perMillion: 100_000 }, 'vacuous'],
  ['loss', { targets: ALL, perMillion: 90_000 }, 'violated refused'],
  ['stalled-disk', { targets: ['s2', 's3'] }, 'vacuous'],
  ['stalled-disk', { targets: ['s2'] }, 'violated refused'],
])('the client of s1 gets no id after a minute of %s %j: %s', (kind, fault, expected) => {
  const recording = new Recording().planned({ leaseMicros: 30_000_000 }).start(kind, 1, fault).wait(60_000);
  recording.invoke(0, 'put', ['x', 1]).complete(0, 'fail', undefined, { error: NO_ID });
  expect(summaryOf(leasedAvailability({ renewalMicros: 1_000_000 }).check(recording.history()))).toBe(expected);
});
