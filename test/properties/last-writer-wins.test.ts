import { expect, test } from 'vitest';
import type { VerdictKind } from '../../src/checkers/core/verdict.ts';
import { drawPlan } from '../../src/search/plans/draw-plan.ts';
import { simulatePlan } from '../../src/search/plans/run-plan.ts';
import { type RegisterDesign, registerStore } from '../helpers/register-stores.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const PRESETS = ['none', 'everything', 'split-brain', 'bad-clocks', 'foul-network'];

/** Yields the verdict of each run, and the run's name. */
function* verdictsOf(design: RegisterDesign, count: number): Generator<readonly [VerdictKind, string]> {
  const system = registerStore(design);
  for (const seed of seeds(count))
    for (const preset of PRESETS) {
      const { claimResult } = simulatePlan(system, drawPlan(system, { seed, preset, operations: 60 })).result;
      const { verdict } = claimResult.guarantees.find(({ name }) => name === 'converged-values')!;
      yield [verdict.verdict, `${preset}, seed ${seed}: ${JSON.stringify(verdict)}`];
    }
}

const LOGICAL = { timestamps: 'logical' } as const;

test.each<RegisterDesign>([
  { stamps: 'wall' },
  { stamps: 'wall', hedges: true },
  { stamps: 'hybrid' },
  { stamps: 'hybrid', declared: LOGICAL },
  { stamps: 'client-wall' },
  { stamps: 'version', declared: LOGICAL },
  { stamps: 'lamport', hedges: true, declared: LOGICAL },
  { stamps: 'client-lamport', declared: { timestamps: 'arbitrary' } },
])('a correct store passes: %j', (design) => {
  const runs = [...verdictsOf(design, scaled(100))];
  expect(runs.filter(([verdict]) => verdict === 'violated' || verdict === 'unknown')).toEqual([]);
  expect(runs.filter(([verdict]) => verdict === 'holds').length).toBeGreaterThan(runs.length / 2);
});

test.each(['version', 'lamport', 'client-lamport'] as const)('undeclared %s counters are never violated', (stamps) => {
  expect([...verdictsOf({ stamps }, scaled(100))].filter(([verdict]) => verdict === 'violated')).toEqual([]);
});

test.each<[RegisterDesign, VerdictKind]>([
  [{ stamps: 'wall', bug: 'first-writer-wins' }, 'violated'],
  [{ stamps: 'version', bug: 'first-writer-wins', declared: LOGICAL }, 'violated'],
  [{ stamps: 'wall', bug: 'drops-writes-when-alone' }, 'violated'],
  [{ stamps: 'wall', bug: 'highest-server-wins' }, 'unknown'],
  [{ stamps: 'wall', bug: 'highest-server-wins', declared: { clockErrorMicros: 1_000_000 } }, 'violated'],
])('%j is %s in some run', (design, expected) => {
  let isFound = false;
  for (const [verdict] of verdictsOf(design, 100)) if ((isFound = verdict === expected)) break;
  expect(isFound).toBe(true);
});
