import { expect, test } from 'vitest';
import { Sequences } from '../../../../src/services/stores/sql/sequences.ts';

test('a sequence moves only after its first use or near another, in whole increments, and within its type', async () => {
  const moves = new Map<string, bigint>();
  const sequence = (id: string, next: string, increment = '1', max = '32767') => ({ id, next, increment, max });
  const sequences = new Sequences(
    [
      sequence('low', '1'),
      sequence('narrow', '2', '1', '9'),
      sequence('near', '3', '7'),
      sequence('idle', '4'),
      sequence('far', '900'),
    ],
    async (id, next) => moves.set(id, next).has(id),
  );
  await sequences.update({ low: '2', narrow: '3', near: '17', idle: '4', far: '901' });
  expect(sequences.issuedRanges.join(' ')).toBe('1,1 2,2 3,10 900,900');
  expect([...moves.keys()]).toEqual(['low', 'near', 'far']);
  const positions = { low: String(moves.get('near')! - 1n), far: String(moves.get('far')! + 1n) };
  moves.clear();
  await sequences.update(positions);
  expect([...moves.keys()]).toEqual(['near']);
  expect(moves.get('near')! % 7n).toBe(3n);
  await sequences.update(positions);
  expect(sequences.issuedRanges).toEqual([]);
});
