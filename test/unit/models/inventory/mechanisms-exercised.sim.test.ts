import { expect, test } from 'vitest';
import { drawPlan, simulate } from '../../../helpers/bundled.ts';

/** Marks that a handful of runs must hit; otherwise a mechanism is never exercised. */
const MARKS = [
  'inventory: a change carried a stale token',
  'inventory: a client retries',
  'inventory: a lock expired while it was held',
  'inventory: a duplicate or late request arrived',
  'inventory: a repeated request gets its stored answer',
  'inventory: a reservation is closed while its expiry is uncertain',
  'inventory: a reservation is cancelled before it arrives',
  'inventory: a shop releases one lock to take another',
  'inventory: a shop in doubt does nothing',
  'inventory: a spare shop takes over a stripe',
  'inventory: a spare shop that has served orders is scaled in',
  'inventory: lock leader changed',
  'inventory: stock leader changed',
  'inventory: the store rejects a stale token',
  'inventory: a reservation expires',
  'inventory: units moved between counters',
];

const MAX_SEEDS = 40;

test('a few runs under everything use every mechanism of the inventory', () => {
  const missing = new Set(MARKS);
  for (let seed = 1; seed <= MAX_SEEDS && missing.size > 0; seed++) {
    const request = {
      system: 'inventory',
      variant: null,
      seed,
      preset: 'everything',
      outsideFaultModel: null,
    } as const;
    const { coverage } = simulate(drawPlan({ ...request, operations: 200 }));
    for (const [name, count] of Object.entries(coverage)) if (count > 0) missing.delete(name);
  }
  expect([...missing]).toEqual([]);
});
