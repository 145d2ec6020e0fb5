import { describe, expect, test } from 'vitest';
import { regionalAvailability } from '../../../../src/checkers/availability/regional-availability.ts';
import { History } from '../../../../src/history/history.ts';
import type { Operation } from '../../../../src/history/operation.generated.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { withDeclarations } from '../../../../src/history/declarations.ts';

const checkRegionalAvailability = regionalAvailability({ settleMicros: 3_000_000 }).check;

const TOPOLOGY = {
  servers: ['east-1', 'east-2', 'west-1'].map((name) => ({ name, votes: true, quorum: name.slice(0, 4) })),
  clients: ['east', 'west'].map((quorum) => ({ name: `c-${quorum}`, home: `${quorum}-1`, quorum })),
};

type Row = readonly [
  seconds: number,
  process: Operation['process'],
  type: Operation['type'],
  f: string,
  value: unknown,
];

function historyOf(...rows: readonly Row[]): History {
  const all: readonly Row[] = [[0, 'nemesis', 'info', 'topology', TOPOLOGY], ...rows];
  return new History(
    withDeclarations(
      all.map(([seconds, process, type, f, value], index) => ({ index, time: seconds * 1e9, process, type, f, value })),
      { write: { access: 'write', requires: 'quorum', rejections: ['condition failed'] } },
    ),
  );
}

/** Client 0, in the east, is refused from the sixth second on. */
const refused = (seconds = 6): readonly Row[] => [
  [seconds, 0, 'invoke', 'write', ['x', 1]],
  [seconds + 1, 0, 'fail', 'write', ['x', 1]],
];
const BETWEEN = { fault: 1, grudge: { 'east-1': ['west-1'], 'east-2': ['west-1'], 'west-1': ['east-1', 'east-2'] } };

describe('regional-availability', () => {
  test('a refusal is a violation while only other regions have faults', () => {
    const cut = checkRegionalAvailability(historyOf([1, 'nemesis', 'info', 'start-partition', BETWEEN], ...refused()));
    expect(summaryOf(cut)).toBe('violated region-refused');
    expect(messageOf(cut)).toBe(
      "client 0's write of 1 to x (operation 2) failed (operation 3), although no fault had affected east.",
    );
    const dead = historyOf([1, 'nemesis', 'info', 'start-crash', { fault: 1, targets: ['west-1'] }], ...refused());
    expect(summaryOf(checkRegionalAvailability(dead))).toBe('violated region-refused');
  });

  test.each([
    ['a server of the region', 'start-crash', { fault: 1, targets: ['east-2', 'west-1'] }],
    ['a link inside of it', 'start-partition', { fault: 1, grudge: { 'east-1': ['east-2'] } }],
    ['nobody knows whom', 'start-mishap', { fault: 1 }],
  ])('a fault that hits %s excuses it, and for some time after its end', (_, f, value) => {
    const start: Row = [3, 'nemesis', 'info', f, value];
    const stop: Row = [4, 'nemesis', 'info', f.replace('start', 'stop'), value];
    expect(summaryOf(checkRegionalAvailability(historyOf(start, ...refused())))).toBe('vacuous');
    expect(summaryOf(checkRegionalAvailability(historyOf(start, stop, ...refused())))).toBe('vacuous');
    expect(summaryOf(checkRegionalAvailability(historyOf(start, stop, ...refused(9))))).toBe('violated region-refused');
  });

  test('a fault that has not triggered yet does not excuse a refusal', () => {
    const waiting: Row = [1, 'nemesis', 'info', 'start-mid-write-power-loss', { fault: 1, targets: [] }];
    const dead: Row = [1, 'nemesis', 'info', 'start-crash', { fault: 2, targets: ['west-1'] }];
    expect(summaryOf(checkRegionalAvailability(historyOf(waiting, dead, ...refused())))).toBe(
      'violated region-refused',
    );
  });

  test('a region gets time to settle after it starts, and a rejection counts as an answer', () => {
    const cut: Row = [1, 'nemesis', 'info', 'start-partition', BETWEEN];
    expect(summaryOf(checkRegionalAvailability(historyOf(cut, ...refused(2))))).toBe('vacuous');
    const decided = historyOf(cut, ...refused()).operations.map((operation) =>
      operation.type === 'fail' ? { ...operation, error: 'condition failed' } : operation,
    );
    expect(summaryOf(checkRegionalAvailability(new History(decided)))).toBe('holds');
  });
});
