import { expect, test } from 'vitest';
import { workloadNamed } from '../../../../src/workloads/catalogue/catalogue.ts';
import { summaryOf } from '../../../helpers/anomalies.ts';
import { Recording } from '../../../helpers/recording.ts';

const HOUR_MILLIS = 3_600_000;

/** Client 1 replaces 2 while the `cas` that writes it still runs. */
const chain = () =>
  new Recording()
    .perform(0, 'write', 1)
    .invoke(0, 'cas', [1, 2])
    .invoke(1, 'cas', [2, 3])
    .complete(0, 'ok')
    .complete(1, 'ok')
    .wait(HOUR_MILLIS);
const overwritten = () => new Recording().perform(1, 'write', 1).perform(1, 'write', 2).wait(HOUR_MILLIS);

const verdictsOn = (recording: Recording, name: string, options = {}) =>
  workloadNamed(name, options).guarantees.map(({ check }) => check(recording.history()));

test.each([
  ['a client reads what its cas replaced', chain().perform(1, 'read', null, 2), 'violated', 'violated'],
  ['it reads what its cas wrote', chain().perform(1, 'read', null, 3), 'holds', 'holds'],
  ['a cas finds an old value', overwritten().perform(1, 'cas', [1, 3]), 'violated', 'violated'],
  ['a cas finds no value', overwritten().perform(1, 'cas', [null, 3]), 'violated', 'violated'],
  [
    'one that timed out is read',
    overwritten().invoke(1, 'cas', [1, 3]).complete(1, 'info').perform(2, 'read', null, 3),
    'violated',
    'violated',
  ],
  [
    'one that timed out is never read',
    overwritten().perform(1, 'read', null, 2).invoke(1, 'cas', [1, 3]).complete(1, 'info'),
    'holds',
    'holds',
  ],
])('%s', (_, recording, staleness, ownWrites) => {
  expect(verdictsOn(recording, 'bounded-staleness', { maxStaleness: { micros: 1_000_000 } })[0].verdict).toBe(
    staleness,
  );
  expect(verdictsOn(recording, 'read-your-writes')[0].verdict).toBe(ownWrites);
});

test('a cache may have evicted the value that a cas does not find', () => {
  const recording = overwritten().perform(1, 'cas', [null, 3]).perform(1, 'read', null, 3);
  expect(verdictsOn(recording, 'read-your-writes', { cache: true })[0].verdict).toBe('holds');
});

test('values that only justify each other are phantoms', () => {
  const recording = new Recording()
    .invoke(0, 'cas', [1, 2])
    .invoke(1, 'cas', [2, 1])
    .complete(0, 'ok')
    .complete(1, 'ok');
  expect(summaryOf(verdictsOn(recording, 'monotonic-reads')[1])).toBe('violated phantom-value phantom-value');
});
