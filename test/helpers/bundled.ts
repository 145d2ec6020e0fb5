// The search API for the bundled systems, which it finds by the name in a request or a plan.
import type { Catalogue } from '../../src/definition/catalogue.ts';
import type { Plan } from '../../src/definition/plan.ts';
import type { Run, SimulateOptions } from '../../src/definition/run.ts';
import * as lookUp from '../../src/definition/systems/look-up.ts';
import type { System } from '../../src/definition/systems/system.ts';
import { systems } from '../../src/models/index.ts';
import { type Preset, presetOf, PRESETS } from '../../src/nemesis/preset.ts';
import * as cases from '../../src/search/cases/case-file.ts';
import type { CheckedRun } from '../../src/search/plans/check-run.ts';
import * as draw from '../../src/search/plans/draw-plan.ts';
import * as run from '../../src/search/plans/run-plan.ts';

export const BUNDLED_MODULE = new URL('../../src/models/index.ts', import.meta.url);
export const ALL_SYSTEMS = systems;
export const SYSTEMS = systems.filter(({ runsByDefault }) => runsByDefault !== false);
export const CATALOGUE: Catalogue = { systems, defaults: SYSTEMS, variants: new Map(), modules: [BUNDLED_MODULE.href] };
export const SCENARIOS = [...new Set(systems.flatMap(lookUp.incidentsOf))];

export function systemNamed(name: string): System {
  return lookUp.systemNamed(systems, name);
}

export function drawPlan(request: draw.DrawOptions & { readonly system: string }): Plan {
  return draw.drawPlan(systemNamed(request.system), request);
}

export function simulate(plan: Plan, options?: SimulateOptions): Run {
  return run.simulate(systemNamed(plan.system), plan, options);
}

export function simulatePlan(plan: Plan, options?: Pick<SimulateOptions, 'trace'>): CheckedRun {
  return run.simulatePlan(systemNamed(plan.system), plan, options);
}

export function readCase(path: string): cases.CaseFile {
  return cases.readCase(systems, path);
}

export function presetNamed(name: string): Preset {
  return lookUp.findNamed('preset', [...PRESETS, ...SCENARIOS.map((one) => presetOf(one))], name);
}
