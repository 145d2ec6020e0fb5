import type { System } from '../system/system.ts';
import { drawPlan } from '../search/draw-plan.ts';
import { ScenarioFile } from '../search/scenario-file.ts';
import { MAX_OPERATIONS, type Setting } from '../search/setting.ts';
import { UnknownNameError } from '../unknown-name-error.ts';
import { type OptionEntry, parseCount, UsageError } from './arguments.ts';
import { type Catalog, selectSystems } from '../search/catalog.ts';
import { findNamed, presetNamed, presetsOf, supportedPresets, variantNamed } from '../system/look-up.ts';
import { DEFAULT_OPERATIONS } from '../search/plan.ts';

/** Options that define a run, without its seed. */
export interface PlanOptions {
  readonly variant?: string;
  readonly faults?: string;
  readonly scenario?: string;
  readonly ops?: string;
  /** `true` if no name is given: the first fault listed outside the system's fault model. */
  readonly pastContract?: string | true;
}

export const PLAN_OPTIONS: readonly OptionEntry[] = [
  { flags: '--variant <name>', help: 'run the system with this injected bug' },
  {
    flags: '--faults <preset>',
    help: "fault preset (default: the variant's, otherwise `none` and every supported preset)",
  },
  {
    flags: '--scenario <name|file>',
    help: 'run a scripted incident instead of random faults: a name from `capcheck list`, or a JSON file',
  },
  {
    flags: '--ops <count>',
    help: `number of operations planned during faults; blocked clients perform fewer (default: ${DEFAULT_OPERATIONS})`,
  },
  {
    flags: '--past-contract [name]',
    help: "inject only a fault outside the system's fault model (default: the first in `capcheck list SYSTEM`)",
  },
];

/**
 * The settings to run: for each system, its presets or one fault outside its fault model.
 *
 * @throws UnknownNameError, UsageError or ScenarioError for invalid options
 */
export function chooseSettings(catalog: Catalog, names: readonly string[], options: PlanOptions): readonly Setting[] {
  if (isScenarioFile(options.scenario)) return settingsOfFile(catalog, options.scenario, names, options);
  const [systems, past] = separatePastContract(catalog, names, options.pastContract);
  const candidates = systemsWith(catalog, systems, options.variant);
  const faults = presetOrScenario(candidates, options, past !== undefined);
  const chosen =
    systems.length > 0 || faults === undefined ? candidates : candidates.filter((system) => hasPreset(system, faults));
  const settings = chosen.flatMap((system): readonly Setting[] => {
    const variant = options.variant === undefined ? null : variantNamed(system, options.variant).name;
    const operations = parseOperations(options.ops, system.defaults?.operations);
    system.tryOut?.();
    const common = { system: system.name, variant, operations };
    if (past !== undefined) return [{ ...common, preset: 'none', pastContract: pastContractOf(system, past) }];
    return presetsFor(system, variant, faults).map((preset) => ({ ...common, preset, pastContract: null }));
  });
  const omitted = chosen.map(({ name }) => name).filter((name) => settings.every(({ system }) => system !== name));
  // Without names, the preset selects the systems.
  if (omitted.length === 0 || (systems.length === 0 && settings.length > 0)) return settings;
  throw new UsageError(`the fault model of ${omitted.join(', ')} allows no fault of the preset "${faults}".`);
}

function parseOperations(given: string | undefined, byDefault: number = DEFAULT_OPERATIONS): number {
  return parseCount('--ops', given ?? String(byDefault), MAX_OPERATIONS);
}

/** Built-in scenarios have names without dots and slashes; anything else is a path. */
function isScenarioFile(scenario: string | undefined): scenario is string {
  return scenario !== undefined && /[./\\]/.test(scenario);
}

/**
 * The settings for a scenario file. Options take precedence over the file. Draws one plan for each setting, to report
 * errors of the file before the first run.
 */
function settingsOfFile(
  catalog: Catalog,
  path: string,
  names: readonly string[],
  options: PlanOptions,
): readonly Setting[] {
  const others = { '--faults': options.faults, '--past-contract': options.pastContract };
  for (const [flag, given] of Object.entries(others))
    if (given !== undefined) throw new UsageError(`${flag} and --scenario are mutually exclusive.`);
  const file = ScenarioFile.read(catalog.systems, path);
  const { scenario } = file;
  const named = names.length > 0 || scenario.system === undefined ? names : [scenario.system];
  const wanted = options.variant ?? (named.includes(scenario.system ?? '') ? scenario.variant : undefined);
  const chosen = systemsWith(catalog, named, wanted);
  return chosen.map((system): Setting => {
    const operations = parseOperations(options.ops, scenario.workload?.operations ?? system.defaults?.operations);
    system.tryOut?.();
    const variant = wanted === undefined ? null : variantNamed(system, wanted).name;
    const request = { system: system.name, variant, preset: 'none', pastContract: null, scenario, operations } as const;
    try {
      drawPlan(system, { ...request, seed: 1 });
    } catch (error) {
      throw file.locate(error);
    }
    return request;
  });
}

/** The selected preset or scenario, if any. */
function presetOrScenario(
  systems: readonly System[],
  { faults, scenario }: PlanOptions,
  isPast: boolean,
): string | undefined {
  if (isPast && (faults ?? scenario) !== undefined)
    throw new UsageError(
      `--past-contract selects its own faults; remove --${faults === undefined ? 'scenario' : 'faults'}.`,
    );
  if (scenario === undefined) {
    if (faults === undefined || systems.some((system) => hasPreset(system, faults))) return faults;
    return findNamed('preset', systems.flatMap(presetsOf), faults).name;
  }
  if (faults !== undefined) throw new UsageError('--faults and --scenario are mutually exclusive.');
  const what = systems.length === 1 ? `${systems[0]!.name} scenario` : 'scenario';
  return findNamed(
    what,
    systems.flatMap(({ incidents = [] }) => incidents),
    scenario,
  ).name;
}

function hasPreset(system: System, name: string): boolean {
  return [...presetsOf(system), ...(system.incidents ?? [])].some((known) => known.name === name);
}

/** A value of `--past-contract` that names a system is a positional argument, not a fault. */
function separatePastContract(
  { systems }: Catalog,
  names: readonly string[],
  past: string | true | undefined,
): readonly [systems: readonly string[], past: string | true | undefined] {
  if (typeof past !== 'string' || !systems.some(({ name }) => name === past)) return [names, past];
  return [[...names, past], true];
}

/** The named systems. Without names: the default ones, or those of them that have the variant. */
function systemsWith(catalog: Catalog, names: readonly string[], variant: string | undefined): readonly System[] {
  const systems = selectSystems(catalog, names);
  if (variant === undefined || names.length > 0) return systems;
  const having = systems.filter(({ variants }) => variants.some(({ name }) => name === variant));
  if (having.length > 0) return having;
  const known = systems.flatMap(({ variants }) => variants.map(({ name }) => name));
  throw new UnknownNameError('variant', variant, known);
}

function pastContractOf({ name: system, claim }: System, past: string | true): string {
  const known = claim.pastContract.map(({ name }) => name);
  const chosen = past === true ? known[0] : known.find((name) => name === past);
  if (chosen !== undefined) return chosen;
  if (past === true) throw new UsageError(`${system} lists no faults outside its fault model.`);
  throw new UnknownNameError('--past-contract fault', past, known);
}

function presetsFor(system: System, variant: string | null, faults: string | undefined): readonly string[] {
  const allowed = supportedPresets(system);
  if (faults !== undefined) {
    const { name, steps } = presetNamed(system, faults);
    return steps !== undefined || allowed.some((preset) => preset.name === name) ? [name] : [];
  }
  if (variant !== null) return [variantNamed(system, variant).preset];
  if (system.defaults !== undefined) return [system.defaults.preset];
  // Fault-free runs provide the baseline. `core-heal` tests a different property, and must be selected by name.
  return allowed.filter(({ healsCoreOnly }) => healsCoreOnly !== true).map(({ name }) => name);
}
