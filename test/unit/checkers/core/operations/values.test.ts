import { describe, expect, test } from 'vitest';
import { checkClaim } from '../../../../../src/checkers/core/claims/check-claim.ts';
import { GUARANTEES, TRADEOFFS } from '../../../../helpers/bundled-guarantees.ts';
import { errorOf } from '../../../../helpers/error-of.ts';
import { Recording } from '../../../../helpers/recording.ts';

function errorIn(recording: Recording, name: string): string | undefined {
  const claim = {
    operations: Object.fromEntries(
      ['get', ...recording.history().invocations.map(({ invoke }) => invoke.f)].map((f) => [
        f,
        { access: 'write' } as const,
      ]),
    ),
    guarantees: GUARANTEES.filter((guarantee) => guarantee.name === name),
    tradeoffs: TRADEOFFS.filter((tradeoff) => tradeoff.name === name),
  };
  return errorOf(() =>
    checkClaim(recording.final().perform(2, 'get', ['other', null], ['other', []]).history(), claim),
  );
}

describe('an invalid value is reported with its location', () => {
  test.each([
    [
      new Recording().perform(0, 'add', 'apple'),
      'no-lost-addition',
      'operation 1, field "value": invalid value "apple" for "add"; expected { cart, item }',
    ],
    [
      new Recording().perform(0, 'add', { cart: 1, item: 'a' }),
      'resurrected-items',
      'operation 1, field "value": invalid value { cart: 1, item: \'a\' } for "add"; expected { cart, item }',
    ],
    [
      new Recording().perform(0, 'cart', { cart: 'c', items: null }),
      'no-phantom-values',
      'operation 2, field "value": invalid value { cart: \'c\', items: null } for "cart": field "items" must be of type array',
    ],
    [
      new Recording().perform(0, 'put', 7),
      'bounded-siblings',
      'operation 1, field "value": invalid value 7 for "put"; expected a pair [key, value]',
    ],
    [
      new Recording().perform(0, 'get', ['x', null], ['x', 7]),
      'stale-own-reads',
      'operation 2, field "value": invalid value [ \'x\', 7 ] for "get"; expected a pair [key, [sibling, …]]',
    ],
    [
      new Recording().perform(0, 'txn', [['r', 'x']]),
      'no-lost-commit',
      'operation 1, field "value": invalid value [ [ \'r\', \'x\' ] ] for "txn"; expected steps [["r", key, value], …]',
    ],
    [new Recording().perform(0, 'balances', [1]), 'constant-total', undefined],
    [
      new Recording().observe('s1', 'lease', { group: 'g' }),
      'lease-disjointness',
      `operation 1, field "value": invalid value { group: 'g' } for "lease"; expected { group, ballot, from, until }`,
    ],
    [
      new Recording().observe('s1', 'replica-state', { keys: { x: {} } }),
      'convergence',
      'operation 1, field "value": invalid value { keys: { x: {} } } for "replica-state"; expected { keys: { key: { owners, siblings, clock } } }',
    ],
  ] as const)('%#', (recording, guarantee, message) => {
    expect(errorIn(recording, guarantee)).toBe(message === undefined ? undefined : `HistoryError: ${message}`);
  });
});
