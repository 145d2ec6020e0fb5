import { describe, expect, test } from 'vitest';
import { type Field, fieldUnder } from '../../../helpers/nemesis.ts';
import { logOf, logOfOther, upTo, write } from '../../../helpers/server-log.ts';

const END_MICROS = 501_000;

function under(
  kind: 'lying-fsync' | 'bit-rot' | 'misdirected-write' | 'read-error' | 'snapshot-rollback',
  id = 3,
): Field {
  return fieldUnder([{ kind, id, atMicros: 1_000, durationMicros: END_MICROS - 1_000, targets: ['s1'] }]);
}

test('lying-fsync: data synced during it can be lost in the power failure that ends it', () => {
  const kept = upTo(20).map((seed) => {
    const field = under('lying-fsync', seed);
    write(field, 1, 10);
    field.simulation.kernel.runUntil(3_000);
    write(field, 11, 30);
    field.simulation.kernel.runUntil(END_MICROS);
    return logOf(field);
  });
  for (const log of kept) {
    expect(log).toEqual(upTo(log.length));
    expect(log.length).toBeGreaterThanOrEqual(10);
  }
  expect(Math.min(...kept.map(({ length }) => length))).toBeLessThan(30);
});

test('lying-fsync: syncs work again afterwards', () => {
  const field = under('lying-fsync');
  field.simulation.kernel.runUntil(600_000);
  write(field, 1, 10);
  field.simulation.kernel.runUntil(700_000);
  field.simulation.losePower(field.simulation.nodeNamed('s1'));
  expect(logOf(field)).toEqual(upTo(10));
});

describe.each(['bit-rot', 'read-error', 'misdirected-write'] as const)('%s', (kind) => {
  test('the machine crashes, and its reader then stops at a previously intact record', () => {
    const lengths = upTo(20).map((id) => {
      const field = under(kind, id);
      write(field, 1, 30);
      field.simulation.kernel.runUntil(2_000);
      expect(field.isAnswered('c2', 's1')).toBe(false);
      field.simulation.kernel.runUntil(END_MICROS);
      expect(field.isAnswered('c2', 's1')).toBe(true);
      expect(logOf(field)).toEqual(upTo(logOf(field).length));
      return logOf(field).length;
    });
    expect(Math.max(...lengths)).toBeLessThan(30);
    expect(new Set(lengths).size).toBeGreaterThan(5);
  });

  test('later writes follow the remaining records', () => {
    const field = under(kind);
    write(field, 1, 30);
    field.simulation.kernel.runUntil(END_MICROS);
    const left = logOf(field).length;
    write(field, 31, 32);
    expect(logOf(field)).toEqual([...upTo(left), 31, 32]);
  });
});

test('snapshot-rollback: the machine restarts from what its disk held when it began', () => {
  const field = under('snapshot-rollback');
  write(field, 1, 10);
  field.simulation.kernel.runUntil(2_000);
  write(field, 11, 30);
  expect(field.isAnswered('c2', 's1')).toBe(true);
  field.simulation.kernel.runUntil(END_MICROS);
  expect(logOf(field)).toEqual(upTo(10));
  expect(field.simulation.nodeNamed('s1').epoch).toBe(1);
  expect(field.isAnswered('c2', 's1')).toBe(true);
});

test('other disks stay as they are', () => {
  for (const kind of ['bit-rot', 'lying-fsync', 'snapshot-rollback'] as const)
    expect(logOfOther(under(kind)), kind).toEqual(['kept']);
});
