import { expect, test } from 'vitest';
import { barsOf, type CallRow } from '../../../../../src/services/atomicity/page/steps.ts';
import { statement } from '../../../../helpers/made-up-trials.ts';

/** One step for each pair of an actor and a transaction. */
function steps(...owners: readonly (readonly [actor: number, transaction: number])[]): readonly CallRow[] {
  return owners.map(([actor, transaction]) => ({
    actor,
    calls: [statement(actor, 'SELECT 1', { transaction })],
    isRelevant: true,
  }));
}

test('consecutive transactions get separate bars, which span the calls of other actors', () => {
  expect(barsOf(steps([0, 1], [1, 9], [0, 1], [0, 2], [0, 2]), 0)).toEqual([
    { first: 0, last: 2, lane: 0 },
    { first: 3, last: 4, lane: 0 },
  ]);
});

test('a transaction on a second connection gets its own lane, and does not end the first', () => {
  expect(barsOf(steps([0, 1], [0, 2], [0, 2], [0, 1]), 0)).toEqual([
    { first: 0, last: 3, lane: 0 },
    { first: 1, last: 2, lane: 1 },
  ]);
});
