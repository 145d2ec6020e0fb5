import { expect, test } from 'vitest';
import { checkLocationAgreement } from '../../../../../src/models/geo/checks/location-agreement.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

type Locations = Readonly<Record<string, readonly [version: number, cell: string | null]>>;

function check(...statements: readonly (readonly [stored: Locations, indexed: Locations])[]) {
  const recording = new Recording();
  statements.forEach(([stored, indexed], i) => recording.observe(`s${i + 1}`, 'locations', { stored, indexed }));
  return checkLocationAgreement(recording.history());
}

test('each index has the newest location of all stores', () => {
  const verdict = check([{ d1: [1, 'a'] }, { d1: [2, 'b'] }], [{ d1: [2, 'b'] }, { d1: [2, 'b'] }]);
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toEqual({ indexes: 2, drivers: 1, acknowledged: 0 });
});

test.each([
  [
    'a driver that no search finds',
    {},
    'missing-driver',
    'The index of s1 (observation 1) has no location for driver d1, but the stores have version 2.',
  ],
  [
    'an older location',
    { d1: [1, 'b'] },
    'stale-location',
    'The index of s1 (observation 1) has version 1 for driver d1, but the stores have version 2.',
  ],
  [
    'another cell at the same version',
    { d1: [2, 'b'] },
    'stale-location',
    'The index of s1 (observation 1) has version 2 for driver d1, but the stores have version 2 in a different cell.',
  ],
  [
    'a location that was never stored',
    { d1: [3, 'b'] },
    'phantom-driver',
    'The index of s1 (observation 1) has version 3 for driver d1, but the stores have version 2.',
  ],
] as const)('%s', (_, indexed, kind, message) => {
  const verdict = check([{ d1: [2, 'a'] }, indexed]);
  expect(summaryOf(verdict)).toBe(`violated ${kind}`);
  expect(messageOf(verdict)).toBe(message);
});

test('an acknowledged location must be in a store, or a later one', () => {
  const report = { driver: 'd1', version: 2, cell: 'a' };
  const reported = (version: number): object => ({ stored: { d1: [version, 'a'] }, indexed: { d1: [version, 'a'] } });
  const after = (version: number): Recording =>
    new Recording().perform(0, 'locate', report).observe('s1', 'locations', reported(version));
  expect(summaryOf(checkLocationAgreement(after(3).history()))).toBe('holds');
  const verdict = checkLocationAgreement(after(1).history());
  expect(summaryOf(verdict)).toBe('violated lost-location');
  expect(messageOf(verdict)).toBe(
    "client 0's locate with driver d1, version 2, cell a (operation 1) was acknowledged, but the stores have only version 1 for driver d1 (observation 3).",
  );
});

test('an index may have a location from a server that never came back', () => {
  const recording = new Recording()
    .heal(['s1'])
    .observe('s1', 'locations', { stored: { d1: [1, 'a'] }, indexed: { d1: [2, 'b'] } })
    .observe('s2', 'locations', { stored: { d2: [1, 'a'] }, indexed: {} });
  expect(summaryOf(checkLocationAgreement(recording.history()))).toBe('holds');
});

test('a driver who signed off is in no index', () => {
  expect(summaryOf(check([{ d1: [2, null] }, {}]))).toBe('holds');
  expect(summaryOf(check([{ d1: [2, null] }, { d1: [1, 'a'] }]))).toBe('violated stale-location');
});

test('vacuous without a location; a malformed one is rejected', () => {
  expect(summaryOf(check([{}, {}]))).toBe('vacuous');
  const odd = new Recording().observe('s1', 'locations', { stored: { d1: 'a' }, indexed: {} }).history();
  expect(() => checkLocationAgreement(odd)).toThrow(/operation 1, field "value".*expected \{ stored/);
});

test('if only a core healed, only the locations that it accepted are required', () => {
  const report = { driver: 'd1', version: 2, cell: 'a' };
  const after = (node: string): Recording =>
    new Recording()
      .perform(0, 'locate', report, report, { node })
      .heal(['s1', 's2'])
      .observe('s1', 'locations', { stored: { d1: [1, 'a'] }, indexed: { d1: [1, 'a'] } });
  expect(summaryOf(checkLocationAgreement(after('s3').history()))).toBe('holds');
  expect(summaryOf(checkLocationAgreement(after('s2').history()))).toBe('violated lost-location');
});

test('an index may have a sign-off from a server that did not heal', () => {
  const recording = new Recording()
    .heal(['s1', 's2'])
    .observe('s1', 'locations', { stored: { d1: [1, 'a'] }, indexed: { d1: [4, null] } });
  expect(summaryOf(checkLocationAgreement(recording.history()))).toBe('holds');
});
