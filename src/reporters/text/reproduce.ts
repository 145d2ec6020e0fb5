import { faultsName } from '../../claims/faults-name.ts';
import type { PlanRequest } from '../../search/plan.ts';
import { commandLine } from '../../text/plain-text.ts';

/** Name of a setting, such as `SYSTEM/VARIANT under everything`. */
export function nameSetting(setting: Omit<PlanRequest, 'seed' | 'operations'>): string {
  const { system, variant, pastContract } = setting;
  const what = variant === null ? system : `${system}/${variant}`;
  return pastContract === null
    ? `${what} under ${faultsName(setting)}`
    : `${what} outside its fault model (${pastContract})`;
}

/** File name of a run's case. */
export function caseName(request: Omit<PlanRequest, 'operations'>): string {
  const { system, variant, pastContract, seed } = request;
  const faults = pastContract === null ? faultsName(request) : `past-${pastContract}`;
  const parts = [system, variant, faults, String(seed)].filter((part) => part !== null);
  return `${parts.join('-')}.json`;
}

/** The command that repeats a run from its seed. For a scenario, it assumes that the file has the scenario's name. */
export function replayCommand(request: PlanRequest): string {
  const { system, variant, preset, pastContract, scenario, seed, operations } = request;
  const faults = scenario === undefined ? ['--faults', preset] : ['--scenario', `${scenario.name}.json`];
  const flags = [
    ...(variant === null ? [] : ['--variant', variant]),
    ...(pastContract === null ? faults : ['--past-contract', pastContract]),
  ];
  return commandLine(['replay', system, '--seed', String(seed), ...flags, '--ops', String(operations)]);
}
