import { UnknownNameError } from '../../support/unknown-name-error.ts';
import { UsageError } from '../../support/usage-error.ts';
import type { Settings } from '../plan.ts';
import type { Cluster, SettingRanges, System } from './system.ts';

/** Thrown if a plan has a topology or settings that its system does not support. */
export class UnsupportedClusterError extends UsageError {}

/** @throws UnsupportedClusterError with the reason */
export function requireSupportedCluster(system: System, cluster: Cluster): void {
  const problem = whyUnsupportedCluster(system, cluster);
  if (problem !== undefined) throw new UnsupportedClusterError(problem);
}

/** Explains why a system rejects a topology and settings, or returns undefined if it supports them. */
export function whyUnsupportedCluster(system: System, cluster: Cluster): string | undefined {
  const { name, settingRanges } = system;
  const problem = settingRanges && whyOutOfRange(name, cluster.settings, settingRanges);
  if (problem !== undefined) return problem;
  const support = system.supports?.(cluster) ?? true;
  return support === true ? undefined : `${name} does not support this plan: ${support}.`;
}

function whyOutOfRange(system: string, settings: Settings, ranges: SettingRanges): string | undefined {
  for (const [name, value] of Object.entries(settings)) {
    if (!Object.hasOwn(ranges, name))
      return new UnknownNameError(`${system} setting`, name, Object.keys(ranges)).message;
    const range = ranges[name]!;
    if (isInRange(value, range)) continue;
    const expected = range === 'boolean' ? 'true or false' : `an integer from ${range[0]} to ${range[1]}`;
    return `setting ${name} of ${system} must be ${expected}, not ${value}.`;
  }
  return undefined;
}

function isInRange(value: Settings[string], range: SettingRanges[string]): boolean {
  if (range === 'boolean') return typeof value === 'boolean';
  return typeof value === 'number' && Number.isInteger(value) && value >= range[0] && value <= range[1];
}
