import { describe, expect, test } from 'vitest';
import type { Plan } from '../../src/definition/plan.ts';
import { PRESETS } from '../../src/nemesis/preset.ts';
import { type CaseFile, validateCase } from '../../src/search/cases/case-file.ts';
import { ALL_SYSTEMS, drawPlan, SYSTEMS } from '../helpers/bundled.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const SEEDS = scaled(5);

function caseAround(plan: Plan): CaseFile {
  const digest = '0123456789abcdef';
  return {
    format: 'capcheck-case/1',
    codeVersion: '0',
    plan,
    digest,
    checkpoints: [],
    events: 1,
    verdict: 'holds',
    guarantees: [],
  };
}

describe.each(SYSTEMS)('a case of $name', ({ name: system }) => {
  test.each(PRESETS)('can be read back, whatever is drawn from $name', ({ name: preset }) => {
    for (const seed of seeds(SEEDS)) {
      const kept = caseAround(
        drawPlan({ system, variant: null, seed, preset, outsideFaultModel: null, operations: 20 }),
      );
      expect(validateCase(ALL_SYSTEMS, 'a.case.json', JSON.parse(JSON.stringify(kept)))).toEqual(kept);
    }
  });
});
