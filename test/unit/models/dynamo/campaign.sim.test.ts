import { describe, expect, test } from 'vitest';
import type { Plan } from '../../../../src/definition/plan.ts';
import { drawPlan, simulate } from '../../../helpers/bundled.ts';

/** Marks that a handful of runs must hit; otherwise a mechanism is never exercised. */
const MARKS = [
  'a client merged siblings',
  'a client saw siblings',
  'a get succeeded after an earlier coordinator timed out',
  'a hint stayed with its coordinator',
  'a key moved to its new owners',
  'a put succeeded after an earlier coordinator timed out',
  'a range moved to a joining server',
  'a read found a tombstone',
  'a read was answered by fewer than R servers',
  'a server joined the ring',
  'a server left the ring',
  'a stale replica was repaired after a read',
  'a fallback server took a hint',
  'a write was acknowledged by fewer than W servers',
  'a wiped server relearned its membership from its peers',
  'anti-entropy found a difference',
  'hints were delivered',
];

function plan(seed: number): Plan {
  return drawPlan({
    system: 'dynamo',
    variant: null,
    seed,
    preset: 'everything',
    outsideFaultModel: null,
    operations: 200,
  });
}

describe('a campaign on dynamo', () => {
  test('uses every mechanism', () => {
    const met = new Set<string>();
    for (let seed = 1; seed <= 20; seed++)
      for (const [name, count] of Object.entries(simulate(plan(seed)).coverage)) if (count > 0) met.add(name);
    expect([...met]).toEqual(expect.arrayContaining(MARKS));
  });
});
