import { expect, test } from 'vitest';
import { REGISTER_OPERATIONS } from '../../../../../src/checkers/core/operations/accesses.ts';
import { History } from '../../../../../src/history/history.ts';
import type { Operation } from '../../../../../src/history/operation.generated.ts';
import { lostUpdates } from '../../../../../src/models/parts/checks/last-writer-wins.ts';
import { operationsOf } from '../../../../helpers/operations.ts';

const LOST_UPDATES = lostUpdates(REGISTER_OPERATIONS);

const TOPOLOGY = {
  servers: ['east', 'west'].map((name) => ({ name, votes: true, region: name })),
  clients: ['east', 'west'].map((home) => ({ name: `c-${home}`, home })),
};
type Row = readonly [Operation['process'], Operation['type'], string, unknown];

/** How many of how many updates are lost when `left` is there in the end. Client 0 is in the east, client 1 in the west. */
function lost(left: number | undefined, ...rows: readonly Row[]): string {
  const operations = operationsOf(
    ['nemesis', 'info', 'topology', TOPOLOGY],
    ...rows,
    ['nemesis', 'info', 'final', null],
    [0, 'invoke', 'get', ['x', null]],
    [0, 'ok', 'get', ['x', left === undefined ? [] : [left]]],
  );
  const { observed, of } = LOST_UPDATES.measure(new History(operations));
  return `${observed} of ${of}`;
}

test('of two concurrent updates one is lost; of two that follow each other none, unless the first one stays', () => {
  const east: readonly Row[] = [
    [0, 'invoke', 'write', ['x', 1]],
    [0, 'ok', 'write', ['x', 1]],
  ];
  const west: readonly Row[] = [
    [1, 'invoke', 'write', ['x', 2]],
    [1, 'ok', 'write', ['x', 2]],
  ];
  expect(lost(2, ...east.slice(0, 1), ...west, ...east.slice(1))).toBe('1 of 2');
  expect(lost(2, ...east, ...west)).toBe('0 of 2');
  expect(lost(1, ...east, ...west)).toBe('1 of 2');
});

test('an update is not lost if its own region replaced it or it was never acknowledged', () => {
  const first: readonly Row[] = [
    [0, 'invoke', 'write', ['x', 1]],
    [0, 'ok', 'write', ['x', 1]],
    [0, 'invoke', 'write', ['x', 2]],
  ];
  expect(lost(2, ...first, [0, 'ok', 'write', ['x', 2]])).toBe('0 of 1');
});

const done = (process: number, f: string, value: unknown): readonly Row[] => [
  [process, 'invoke', f, ['x', value]],
  [process, 'ok', f, ['x', value]],
];

test('later conditional writes lose an update unless they build on it', () => {
  const after = (seen: number | null): string =>
    lost(3, ...done(0, 'write', 1), ...done(1, 'cas', [seen, 2]), ...done(1, 'cas', [2, 3]));
  expect(after(null)).toBe('1 of 2');
  expect(after(1)).toBe('0 of 2');
});

test('a cache can lose a delete, but a miss in the end shows nothing', () => {
  const rows = [...done(0, 'put', 1), ...done(1, 'delete', null)];
  expect(lost(1, ...rows)).toBe('1 of 2');
  expect(lost(undefined, ...rows)).toBe('0 of 0');
});
