import type { PresetName } from '../claims/vocabulary.ts';
import { knownSystems, defaultSystems, systemNamed, variantNamed } from '../models/registry.ts';
import type { System } from '../models/system.ts';
import { PRESETS, presetNamed } from '../nemesis/preset.ts';
import { scenarioNamed } from '../nemesis/scenario.ts';
import { drawPlan } from '../search/draw-plan.ts';
import { ScenarioFile } from '../search/scenario-file.ts';
import { MOST_OPERATIONS, type Setting } from '../search/setting.ts';
import { UnknownNameError } from '../unknown-name-error.ts';
import { type OptionEntry, parseCount, UsageError } from './arguments.ts';

/** Options that define a run, without its seed. */
export interface PlanOptions {
  readonly variant?: string;
  readonly faults?: string;
  readonly scenario?: string;
  readonly ops?: string;
  /** `true` without a name: the system's first step past its contract. */
  readonly pastContract?: string | true;
}

const DEFAULT_OPERATIONS = '200';

export const PLAN_OPTIONS: readonly OptionEntry[] = [
  { flags: '--variant <name>', help: 'the system with one mistake in it, to see the checkers catch it' },
  {
    flags: '--faults <preset>',
    help: "the kind of chaos (default: the variant's own; without a variant none, and each that the contract allows)",
  },
  {
    flags: '--scenario <name|file>',
    help: 'an incident as a script, rather than drawn chaos: a name that `capcheck list` shows, or a JSON file',
  },
  {
    flags: '--ops <count>',
    help: `operations planned under faults; clients that wait long perform fewer (default: ${DEFAULT_OPERATIONS})`,
  },
  {
    flags: '--past-contract [name]',
    help: 'only a fault that the system never promised to survive (default: the first that `capcheck list SYSTEM` names)',
  },
];

/**
 * The settings to run: for each system, its presets or one step past its contract.
 *
 * @throws UnknownNameError, UsageError or ScenarioError for invalid options
 */
export function chooseSettings(names: readonly string[], options: PlanOptions): readonly Setting[] {
  if (isScenarioFile(options.scenario)) return settingsOfFile(options.scenario, names, options);
  const operations = parseOperations(options.ops);
  const [systems, past] = separatePastContract(names, options.pastContract);
  const faults = chaosOf(options, past !== undefined);
  const chosen = systems.length === 0 ? systemsWith(options.variant) : systems.map((name) => systemNamed(name));
  const settings = [...new Set(chosen)].flatMap((system): readonly Setting[] => {
    const variant = options.variant === undefined ? null : variantNamed(system, options.variant).name;
    const common = { system: system.name, variant, operations };
    if (past !== undefined) return [{ ...common, preset: 'none', pastContract: pastContractOf(system, past) }];
    return presetsFor(system, variant, faults).map((preset) => ({ ...common, preset, pastContract: null }));
  });
  if (settings.length > 0) return settings;
  throw new UsageError(
    `no contract of ${chosen.map(({ name }) => name).join(', ')} allows a fault of the preset "${faults}".`,
  );
}

function parseOperations(given: string | undefined, byDefault = DEFAULT_OPERATIONS): number {
  return parseCount('--ops', given ?? byDefault, MOST_OPERATIONS);
}

/** Built-in scenarios have names without dots and slashes; anything else is a path. */
function isScenarioFile(scenario: string | undefined): scenario is string {
  return scenario !== undefined && /[./\\]/.test(scenario);
}

/**
 * The settings for a scenario file. Options take precedence over the file. Draws one plan for each setting, to report
 * errors of the file before the first run.
 */
function settingsOfFile(path: string, names: readonly string[], options: PlanOptions): readonly Setting[] {
  const others = { '--faults': options.faults, '--past-contract': options.pastContract };
  for (const [flag, given] of Object.entries(others))
    if (given !== undefined) throw new UsageError(`${flag} and --scenario exclude each other; give one of them.`);
  const file = ScenarioFile.read(path);
  const { scenario } = file;
  const named = names.length > 0 || scenario.system === undefined ? names : [scenario.system];
  const wanted = options.variant ?? (named.includes(scenario.system ?? '') ? scenario.variant : undefined);
  const chosen = named.length === 0 ? systemsWith(wanted) : named.map((name) => systemNamed(name));
  const operations = parseOperations(options.ops, String(scenario.workload?.operations ?? DEFAULT_OPERATIONS));
  return [...new Set(chosen)].map((system): Setting => {
    const variant = wanted === undefined ? null : variantNamed(system, wanted).name;
    const request = { system: system.name, variant, preset: 'none', pastContract: null, scenario, operations } as const;
    try {
      drawPlan({ ...request, seed: 1 });
    } catch (error) {
      throw file.locate(error);
    }
    return request;
  });
}

/** The selected preset or scenario, if any. */
function chaosOf({ faults, scenario }: PlanOptions, isPast: boolean): string | undefined {
  if (isPast && (faults ?? scenario) !== undefined)
    throw new UsageError(
      `--past-contract draws its own faults; leave out --${faults === undefined ? 'scenario' : 'faults'}.`,
    );
  if (scenario === undefined) return faults === undefined ? undefined : presetNamed(faults).name;
  if (faults !== undefined) throw new UsageError('--faults and --scenario exclude each other; give one of them.');
  return scenarioNamed(scenario).name;
}

/** If the value of `--past-contract` is the name of a system, it is a system to run and not a step. */
function separatePastContract(
  names: readonly string[],
  past: string | true | undefined,
): readonly [systems: readonly string[], past: string | true | undefined] {
  if (typeof past !== 'string' || !knownSystems().some(({ name }) => name === past)) return [names, past];
  return [[...names, past], true];
}

/** All systems, or all with the given variant. */
function systemsWith(variant: string | undefined): readonly System[] {
  if (variant === undefined) return defaultSystems();
  const having = defaultSystems().filter(({ variants }) => variants.some(({ name }) => name === variant));
  if (having.length > 0) return having;
  const known = defaultSystems().flatMap(({ variants }) => variants.map(({ name }) => name));
  throw new UnknownNameError('variant', variant, known);
}

function pastContractOf({ name: system, claim }: System, past: string | true): string {
  const known = claim.pastContract.map(({ name }) => name);
  const chosen = past === true ? known[0] : known.find((name) => name === past);
  if (chosen !== undefined) return chosen;
  if (past === true) throw new UsageError(`${system} names nothing past its contract.`);
  throw new UnknownNameError(`step past the contract of ${system}`, past, known);
}

function presetsFor(system: System, variant: string | null, faults: string | undefined): readonly PresetName[] {
  const allowed = PRESETS.filter(({ kinds }) => kinds.some((kind) => system.claim.contract.faults.includes(kind)));
  if (faults !== undefined) {
    const { name, steps } = presetNamed(faults);
    return name === 'none' || steps !== undefined || allowed.some((preset) => preset.name === name) ? [name] : [];
  }
  if (variant !== null) return [variantNamed(system, variant).preset];
  // Runs without faults show what the faults cost. `core-heal` tests another question, and must be selected by name.
  return ['none', ...allowed.filter(({ healsCoreOnly }) => healsCoreOnly !== true).map(({ name }) => name)];
}
