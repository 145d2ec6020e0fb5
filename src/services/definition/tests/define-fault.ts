import { DEFAULT_PRESET, FAULT_NAMES } from '../../../nemesis/fault-names.ts';
import { needsDefinition } from '../../../nemesis/faults/catalogue.ts';
import { PRESETS, STARTUP } from '../../../nemesis/preset.ts';
import { SCHEDULE_NAMES } from '../../../nemesis/schedules/catalogue.ts';
import { checkOptionNames } from '../../../support/unknown-name-error.ts';
import type { DefinedFault, FaultOptions } from '../nodes/live-role.ts';
import { serverOptionsOf } from '../servers/server-options.ts';

const NAME = /^(?!custom-)[a-z][a-z0-9]*(?:-[a-z0-9]+)*$/;

/**
 * Defines a fault for the `faults` of a test. It is scheduled, recorded and shrunk like the built-in ones, simulated and
 * live. See docs/reference/clusters.md.
 *
 * @throws UnknownNameError for an unknown option; TypeError for an invalid one
 *
 * @experimental
 * @example
 * ```ts
 * import { defineFault, http } from 'capcheck';
 *
 * const drain = defineFault({
 *   name: 'drain',
 *   start: ({ host }) => http.post(`http://${host.name}:8000/drain`),
 *   stop: ({ host }) => http.post(`http://${host.name}:8000/resume`),
 * });
 * ```
 */
export function defineFault<Started>(options: FaultOptions<Started>): DefinedFault {
  checkOptionNames('defineFault()', options, [
    'name',
    'targets',
    'repeatMillis',
    'timeoutMillis',
    'expectedExits',
    'start',
    'stop',
  ]);
  serverOptionsOf('defineFault()', options);
  const { name, targets = 'leader', repeatMillis, timeoutMillis, start, stop } = options;
  const invalid = (problem: string): Error => new TypeError(`fault "${name}": ${problem}.`);
  if (typeof name !== 'string' || !NAME.test(name))
    throw invalid('"name" must contain only lowercase letters, digits and hyphens, and must not begin with "custom-"');
  const taken = [
    ...FAULT_NAMES,
    ...SCHEDULE_NAMES,
    ...[...PRESETS, STARTUP].map((preset) => preset.name),
    DEFAULT_PRESET,
  ];
  if (taken.includes(name) && !needsDefinition(name)) throw invalid('this name is built in; choose another one');
  if (typeof start !== 'function' || typeof (stop ?? start) !== 'function')
    throw invalid('"start" and "stop" must be functions');
  if (targets !== 'leader' && !(Array.isArray(targets) && targets.length > 0))
    throw invalid(`"targets" must be 'leader' or a list of roles, not ${JSON.stringify(targets)}`);
  for (const [option, value = 1] of Object.entries({ repeatMillis, timeoutMillis }))
    if (!Number.isSafeInteger(value) || value < 1)
      throw invalid(`"${option}" must be a positive integer, not ${value}`);
  if (repeatMillis !== undefined && stop !== undefined) throw invalid('a fault with "stop" cannot have "repeatMillis"');
  return { ...(options as FaultOptions), format: 'capcheck-fault/1' };
}
