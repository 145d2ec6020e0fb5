import { expect, test } from 'vitest';
import { drawPlan, simulate } from '../../../helpers/bundled.ts';

/** Marks that a handful of runs must hit; otherwise a mechanism is never exercised. */
const MARKS = [
  'locks: transaction waits',
  'locks: younger transaction wounded',
  'log: leader deposed',
  'log: leader changed',
  "log: new leader completes its predecessor's proposals",
  'log: replica caught up by fetching',
  'log: snapshot installed from another replica',
  'log: truncated',
  'log: voters changed',
  'spanner: a large tablet is split',
  'spanner: a small tablet is merged',
  'spanner: client retries an aborted transaction',
  'spanner: leader elected',
  'spanner: participant queries the coordinator for the outcome',
  'spanner: rollback overtakes its commit',
  'spanner: snapshot read at a follower',
  'spanner: snapshot read forwarded',
  'spanner: tablet split',
  'spanner: tablets merged',
  'spanner: transaction aborted by its coordinator',
  'spanner: transaction committed',
  'spanner: transaction over several groups',
];

const MAX_SEEDS = 40;

test('a few runs under everything use every mechanism of spanner', () => {
  const missing = new Set(MARKS);
  for (let seed = 1; seed <= MAX_SEEDS && missing.size > 0; seed++) {
    const request = { system: 'spanner', variant: null, seed, preset: 'everything', outsideFaultModel: null } as const;
    const { coverage } = simulate(drawPlan({ ...request, operations: 200 }));
    for (const [name, count] of Object.entries(coverage)) if (count > 0) missing.delete(name);
  }
  expect([...missing]).toEqual([]);
});
