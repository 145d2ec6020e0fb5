import { type Preset, presetOf, PRESETS } from '../nemesis/preset.ts';
import { UnknownNameError } from '../unknown-name-error.ts';
import type { System, Variant } from './system.ts';

/**
 * The item with this name.
 *
 * @param what the kind of item, for the error message
 * @throws UnknownNameError if there is none
 */
export function findNamed<T extends { readonly name: string }>(what: string, items: readonly T[], name: string): T {
  const found = items.find((item) => item.name === name);
  if (found !== undefined) return found;
  const known = new Set(items.map((item) => item.name));
  throw new UnknownNameError(what, name, [...known]);
}

/** @throws UnknownNameError if none of the systems has this name */
export function systemNamed(systems: readonly System[], name: string): System {
  return findNamed('system', systems, name);
}

/** @throws UnknownNameError if the system has no such variant */
export function variantNamed(system: System, name: string): Variant {
  return findNamed(`${system.name} variant`, system.variants, name);
}

/** Whether the runs of a system happen in real time, so that none can be repeated. */
export function isRealTime({ program }: System): boolean {
  return program?.isExact === false;
}

/** The presets from which faults of a system can be drawn. */
export function presetsOf({ faults = [], presets = [] }: System): readonly Preset[] {
  const custom = faults.map(({ kind }) => kind);
  const builtIn = PRESETS.map((preset) =>
    preset.name === 'everything' ? { ...preset, kinds: [...preset.kinds, ...custom] } : preset,
  );
  return [...builtIn, ...presets];
}

/** `none`, and the presets with a fault that the system's fault model allows. */
export function supportedPresets(system: System): readonly Preset[] {
  const { faults } = system.claim.contract;
  return presetsOf(system).filter(({ name, kinds }) => name === 'none' || kinds.some((kind) => faults.includes(kind)));
}

/**
 * A preset or an incident of a system.
 *
 * @throws UnknownNameError if there is neither
 */
export function presetNamed(system: System, name: string): Preset {
  const incident = system.incidents?.find((known) => known.name === name);
  return incident === undefined ? findNamed('preset', presetsOf(system), name) : presetOf(incident);
}
