import { expect, test } from 'vitest';
import type { Scenario } from '../../../../src/nemesis/scenario.generated.ts';
import { drawPlan, simulate } from '../../../helpers/bundled.ts';

/** Marks that a handful of runs must hit; otherwise a mechanism is never exercised. */
const MARKS = [
  'kafka: a consumer fetches records that retention has removed',
  'kafka: a controller takes over',
  'kafka: a follower truncates records that its leader never had',
  'kafka: a partition leader changed',
  'kafka: a leader is found by comparing logs',
  'kafka: a partition is withheld until its worker has released it',
  'kafka: a retried record was deduplicated',
  'kafka: a duplicate or late request arrived',
  'kafka: a silent broker is fenced',
  'kafka: a transaction coordinator takes over',
  'kafka: a worker takes over a partition from a stale worker',
  'kafka: an abandoned transaction is aborted',
  'kafka: an addition to the in-sync replicas is reverted',
  'kafka: in-sync replicas grow',
  'kafka: in-sync replicas shrink',
  'kafka: orders were processed exactly once',
  'kafka: the consumer group is rebalanced',
  'kafka: send rejected below the minimum of in-sync replicas',
  'kafka: retention removes records',
  'log: a leader without responses resigns',
];

const MAX_SEEDS = 40;

test('a few runs under everything use every mechanism of kafka', () => {
  const missing = new Set(MARKS);
  for (let seed = 1; seed <= MAX_SEEDS && missing.size > 0; seed++) {
    const request = { system: 'kafka', variant: null, seed, preset: 'everything', outsideFaultModel: null } as const;
    const { coverage } = simulate(drawPlan({ ...request, operations: 200 }));
    for (const [name, count] of Object.entries(coverage)) if (count > 0) missing.delete(name);
  }
  expect([...missing]).toEqual([]);
});

test('a follower that is away for longer than the retention restarts its log', () => {
  const scenario: Scenario = {
    format: 'capcheck-scenario/1',
    name: 'long-outage',
    description: 'A broker is down for longer than in most drawn plans.',
    steps: [{ at: '1s', for: '9s', fault: 'crash', target: 'node' }],
  };
  const plan = drawPlan({ system: 'kafka', seed: 1, scenario });
  const { coverage } = simulate({ ...plan, settings: { ...plan.settings, retainedRecords: 8 } });
  expect(coverage["kafka: a follower restarts its log at the leader's start offset"]).toBeGreaterThan(0);
});
