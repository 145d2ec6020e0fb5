import { expect, test } from 'vitest';
import { LINEARIZABLE_REGIONS } from '../../../../../src/models/dynamodb/checks/items.ts';
import { History } from '../../../../../src/history/history.ts';
import type { Operation } from '../../../../../src/history/operation.generated.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { operationsOf } from '../../../../helpers/operations.ts';

const checkLinearizableRegions = LINEARIZABLE_REGIONS.check;

const TOPOLOGY = {
  servers: ['east', 'west'].map((name) => ({ name, votes: true, quorum: name })),
  clients: ['east', 'west'].map((quorum) => ({ name: `c-${quorum}`, home: quorum, quorum })),
};

type Row = readonly [Operation['process'], Operation['type'], string, unknown];

/** Client 0 is in the east, client 1 in the west. */
function summary(...rows: readonly Row[]): string {
  return summaryOf(
    checkLinearizableRegions(new History(operationsOf(['nemesis', 'info', 'topology', TOPOLOGY], ...rows))),
  );
}

test('a write of another region may be missing, and may come at any later time', () => {
  const written = [
    [0, 'invoke', 'write', ['x', 1]],
    [0, 'ok', 'write', ['x', 1]],
    [1, 'invoke', 'read', ['x', null]],
  ] as const;
  const missing = [1, 'ok', 'read', ['x', null]] as const;
  expect(summary(...written, missing, written[2], [1, 'ok', 'read', ['x', 1]])).toBe('holds');
  expect(summary(...written, [1, 'ok', 'read', ['x', 1]])).toBe('holds');
});

test('a write of the own region may not be missing', () => {
  expect(
    summary(
      [1, 'invoke', 'write', ['x', 1]],
      [1, 'ok', 'write', ['x', 1]],
      [1, 'invoke', 'read', ['x', null]],
      [1, 'ok', 'read', ['x', null]],
    ),
  ).toBe('violated stale-read');
});

test('a write from another region is applied once', () => {
  const read = (value: number) =>
    [
      [1, 'invoke', 'read', ['x', null]],
      [1, 'ok', 'read', ['x', value]],
    ] as const;
  expect(
    summary(
      [0, 'invoke', 'write', ['x', 1]],
      [0, 'ok', 'write', ['x', 1]],
      ...read(1),
      [1, 'invoke', 'write', ['x', 2]],
      [1, 'ok', 'write', ['x', 2]],
      ...read(2),
      ...read(1),
    ),
  ).toMatch(/^violated/);
});

test('both regions may win the same condition, but not two clients of one', () => {
  const won = (process: number, value: number) =>
    [
      [process, 'invoke', 'cas', ['x', [null, value]]],
      [process, 'ok', 'cas', ['x', [null, value]]],
    ] as const;
  const read = [
    [0, 'invoke', 'read', ['x', null]],
    [0, 'ok', 'read', ['x', 1]],
  ] as const;
  expect(summary(...won(0, 1), ...won(1, 2), ...read)).not.toMatch(/^violated/);
  expect(summary(...won(0, 1), ...won(0, 2), ...read)).toMatch(/^violated/);
});
