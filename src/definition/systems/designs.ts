// A design is a system with some of its settings fixed, or checked for a price. Files and commands spell it as one name,
// such as `dynamo@writeQuorum=1+stale-reads`, so its results never count for the system itself.
import { pricesOf } from '../../checkers/core/claims/prices.ts';
import { UsageError } from '../../support/errors.ts';
import { parseMicros } from '../../support/units.ts';
import { UnknownNameError } from '../../support/unknown-name-error.ts';
import { Random } from '../../workloads/random.ts';
import type { Settings } from '../plan.ts';
import type { DefinedSystem } from './definition.ts';
import type { Design, SettingRanges, System } from './system.ts';

/** A setting that a design can fix. */
export interface SettingFacts {
  readonly name: string;
  readonly type: 'number' | 'boolean';
  /** The values that runs have by default, in ascending order. Empty if they leave the setting out. */
  readonly usual: readonly Settings[string][];
  /** The values that the claim covers, if the system states them. Others run too. */
  readonly covered: SettingRanges[string] | undefined;
}

/** The value of a setting, or text that is none. */
export type GivenValue = Settings[string] | string;

/** Thrown for a value that a setting can't have. */
export class SettingError extends UsageError {}

const SAMPLED_SEEDS = 100;

/** Lists what a system draws for each run, and those of its mechanisms that are numbers or switches. */
export function listSettings(system: System): readonly SettingFacts[] {
  const { settingRanges = {} } = system;
  const drawn = Array.from({ length: SAMPLED_SEEDS }, (_, seed) => system.drawSettings(new Random(`sample/${seed}`)));
  const samples = [...drawn, settableMechanisms(system)];
  const names = new Set([...Object.keys(settingRanges), ...samples.flatMap(Object.keys)]);
  return [...names].map((name) => {
    const usual = [...new Set(samples.flatMap((sample) => sample[name] ?? []))].sort((a, b) => Number(a) - Number(b));
    const covered = settingRanges[name];
    const isBoolean = covered === 'boolean' || typeof usual[0] === 'boolean';
    return { name, type: isBoolean ? 'boolean' : 'number', usual, covered };
  });
}

/** A custom runner builds its own nodes, and would ignore a changed mechanism. */
function settableMechanisms(system: System): Settings {
  const { definition } = system as Partial<DefinedSystem>;
  if (definition === undefined || system.runner.capabilities?.isWhiteBox !== true) return {};
  const entries = Object.entries(definition.mechanisms ?? {});
  return Object.fromEntries(entries.filter(([, value]) => typeof value === 'number' || typeof value === 'boolean'));
}

/**
 * Returns the design of a system that has these settings in every run. A seed gives it the same workload and faults as
 * the system. The settings need not be covered by the claim: the checks then say what they break.
 *
 * @throws UnknownNameError for an unknown setting; SettingError for a value that makes no sense
 */
export function withSettings(system: System, values: Readonly<Record<string, GivenValue>>): System {
  if (Object.keys(values).length === 0) return system;
  const settings = Object.fromEntries(Object.entries(values).map(([name, value]) => [name, inUnitOf(name, value)]));
  const { system: base, settings: earlier } = designOf(system);
  const known = listSettings(system);
  for (const [name, value] of Object.entries(settings)) {
    const facts = known.find((one) => one.name === name);
    const names = known.map((one) => one.name);
    if (facts === undefined) throw new UnknownNameError(`${base} setting`, name, names);
    const expected = whyInvalid(facts, value);
    const given = typeof value === 'string' ? `"${value}"` : value;
    if (expected !== undefined) throw new SettingError(`setting ${name} of ${base} must be ${expected}, not ${given}.`);
    if ((earlier[name] ?? value) !== value)
      throw new SettingError(`setting ${name} of ${base} is given twice, as ${earlier[name]} and as ${value}.`);
  }
  return withDesign(system, { settings: { ...earlier, ...(settings as Settings) } });
}

const MICROS_PER_SUFFIX = { Micros: 1, Millis: 1e3, Seconds: 1e6 };

/** The length of a setting's unit, if its name ends with a unit of time, as in `leaseMicros`. */
export function unitMicrosOf(setting: string): number | undefined {
  return Object.entries(MICROS_PER_SUFFIX).find(([suffix]) => setting.endsWith(suffix))?.[1];
}

/** Converts a duration such as `24h` to the unit of a setting. Any other value stays as it is. */
function inUnitOf(setting: string, value: GivenValue): GivenValue {
  const [micros, unit] = [typeof value === 'string' ? parseMicros(value) : undefined, unitMicrosOf(setting)];
  return micros === undefined || unit === undefined ? value : micros / unit;
}

function whyInvalid({ name, type, covered }: SettingFacts, value: GivenValue): string | undefined {
  if (type === 'boolean') return typeof value === 'boolean' ? undefined : 'true or false';
  if (typeof value !== 'number' && unitMicrosOf(name) !== undefined)
    return 'a number, or a duration such as 250ms or 24h';
  if (typeof covered !== 'object')
    return Math.abs(Number(value)) <= Number.MAX_SAFE_INTEGER && typeof value === 'number' ? undefined : 'a number';
  // A count or a period that must be positive for the claim can't be built with zero either.
  const min = Math.min(covered[0], 1);
  return Number.isSafeInteger(value) && Number(value) >= min ? undefined : `an integer of at least ${min}`;
}

/**
 * Returns the system that is checked only for one of its prices: `refusal`, or a name in `tradeoffs`. It runs the same
 * code on the same plans.
 *
 * @throws UnknownNameError for any other name
 */
export function withPrice(system: System, price: string): System {
  const prices = pricesOf(system.claim);
  const guarantee = prices.find(({ name }) => name === price);
  const names = prices.map(({ name }) => name);
  if (guarantee === undefined) throw new UnknownNameError(`price of ${system.name}`, price, names);
  return { ...withDesign(system, { price }), claim: { ...system.claim, guarantees: [guarantee] } };
}

export function designOf({ name, design }: Pick<System, 'name' | 'design'>): Design {
  return design ?? { system: name, settings: {} };
}

function withDesign(system: System, changes: Partial<Design>): System {
  const design = { ...designOf(system), ...changes };
  return { ...system, name: formatDesign(design), design };
}

/** Such as `readQuorum=1`, sorted. */
export function describeSettings({ settings }: Design): readonly string[] {
  const assignments = Object.entries(settings).map(([name, value]) => `${name}=${value}`);
  return assignments.sort();
}

function formatDesign(design: Design): string {
  return (
    [design.system, ...describeSettings(design)].join('@') + (design.price === undefined ? '' : `+${design.price}`)
  );
}

/** The name of the system that pays a price. Any other name stays as it is. */
export function withoutPrice(name: string): string {
  const { system, settings } = parseDesign(name);
  return formatDesign({ system, settings });
}

/** Any other text, which a stored result may have, counts as the name of a system. */
const DERIVED_NAME = /^(?<design>[^@+]+(?:@[^@+=]+=(?:true|false|-?\d+(?:\.\d+)?(?:e-\d+)?))*)(?:\+(?<price>[\w-]+))?$/;

/** Reads a name from a file or a command. A loaded system has its `designOf`. */
export function parseDesign(name: string): Design {
  const { design, price } = DERIVED_NAME.exec(name)?.groups ?? {};
  if (design === undefined) return { system: name, settings: {} };
  const [system = '', ...assignments] = design.split('@');
  const settings = assignments.map((assignment) => {
    const [setting = '', value = ''] = assignment.split('=');
    return [setting, parseSettingValue(value) as Settings[string]] as const;
  });
  return { system, settings: Object.fromEntries(settings), ...(price !== undefined && { price }) };
}

/** Text that is no decimal number, `true` or `false` stays text, so that `withSettings` can say what is expected. */
export function parseSettingValue(text: string): GivenValue {
  if (text === 'true' || text === 'false') return text === 'true';
  return /^-?\d[\d_]*(\.\d+)?(e-?\d+)?$/.test(text) ? Number(text.replaceAll('_', '')) : text;
}
