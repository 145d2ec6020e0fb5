// Cases and results of version 0.2 have other names for some fields. All functions here take unvalidated JSON data.
import { isFields } from '../../history/text/values.ts';

/** A plan with the current names. Its fields keep their order, on which its hash depends. */
export function upgradePlan(plan: unknown): unknown {
  if (!isFields(plan)) return plan;
  const { faults, runner } = plan;
  return upgradeSetting({
    ...plan,
    ...(runner === 'program' && 'pastContract' in plan && { runner: 'maelstrom' }),
    ...(Array.isArray(faults) && { faults: faults.map((fault) => rename(fault, 'deaf', 'grudge')) }),
  });
}

/** A line of a results file with the current names. */
export function upgradeResultsLine(line: unknown): unknown {
  if (!isFields(line)) return line;
  const { settings, canary, request } = line;
  return upgradeSetting({
    ...line,
    ...(Array.isArray(settings) && { settings: settings.map(upgradeSetting) }),
    ...(isFields(canary) && { canary: upgradeSetting(canary) }),
    ...(isFields(request) && { request: upgradeSetting(request) }),
  });
}

function upgradeSetting(setting: unknown): unknown {
  return rename(setting, 'pastContract', 'outsideFaultModel');
}

/** An object with both names keeps them, so that validation refuses it. */
function rename(value: unknown, former: string, current: string): unknown {
  if (!isFields(value) || !(former in value) || current in value) return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name === former ? current : name, field]));
}
