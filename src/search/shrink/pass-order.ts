import type { Plan } from '../../definition/plan.ts';
import type { System } from '../../definition/systems/system.ts';
import { capabilitiesOf } from '../../runners/runner-of.ts';
import { CALL_PASSES } from './calls.ts';
import {
  dropAllFaults,
  dropFaultPairs,
  dropFaults,
  fixFaults,
  mergeFaults,
  shortenFaults,
  weakenFaults,
} from './faults.ts';
import { dropDelaying, dropShiftingFaults, hasOnlyCause } from './guesses.ts';
import { dropIdleClients, dropServers } from './nodes.ts';
import { dropClients, dropOperations, dropSteps, dropUnneeded, numberValues } from './operations.ts';
import { type Best, type Pass, tryEach } from './pass.ts';
import { dropBeginning, dropPriorities, healEarlier, narrowTime, roundTimes, steadyLatency } from './time.ts';
import { dropEarliest, dropLatest } from './window.ts';

/** Maximum size of a small case. */
export const MAX_SMALL_FAULTS = 3;
export const MAX_SMALL_OPERATIONS = 12;

/** Whether a case is large enough to justify a bisection or a detour. */
export function isLarge({ faults, operations }: Plan): boolean {
  return faults.length > MAX_SMALL_FAULTS || operations.length > MAX_SMALL_OPERATIONS;
}

/**
 * Operations are dropped before faults here: it can take many operations to replace one fault that was dropped early.
 */
export const detourPasses = ({ topology }: Plan, system: System): readonly Pass[] => [
  dropPriorities,
  dropServers(topology, capabilitiesOf(system).needsConsecutiveServers),
  dropClients,
  dropOperations,
  dropFaults,
  fixFaults,
  mergeIfAllowed(system),
];

/** For runs that cannot be repeated. Each takes real time, and changes of timing would prove nothing. */
export const REMOVING_PASSES: readonly Pass[] = [dropFaults, dropUnneeded, dropClients, dropOperations];

/** Services and real servers are costly even while they are idle, so a shorter run speeds up all later passes. */
const SERVICE_PASSES: readonly Pass[] = [
  dropShiftingFaults,
  dropLatest,
  healEarlier,
  dropEarliest,
  dropFaults,
  dropBeginning,
  dropOperations,
  dropDelaying,
  healEarlier,
];

/** See `ShrinkOptions.onlyRemoves`. */
export function quickPasses({ durationMicros }: Plan, system: System): readonly Pass[] {
  if (durationMicros === undefined)
    return [
      dropAllFaults,
      dropPriorities,
      dropUnneeded,
      dropFaults,
      dropClients,
      dropOperations,
      dropExaggerations(system),
    ];
  return [
    dropShiftingFaults,
    ...[dropLatest, healEarlier, dropEarliest].map((pass) => onlyIf(({ plan }) => isLarge(plan), pass)),
    dropFaults,
    onlyIf((best) => !(capabilitiesOf(system).isSlow && hasOnlyCause(best)), dropOperations),
    dropDelaying,
  ];
}

function dropExaggerations({ original }: System): Pass {
  const moreRealistic = ({ plan }: Best): readonly Plan[] =>
    (original?.exaggerations ?? [])
      .filter((one) => one.appliesTo?.(plan) === true)
      .map(({ without }) => ({ ...plan, settings: { ...plan.settings, ...without } }));
  return { name: 'exaggerated settings', begin: tryEach(moreRealistic) };
}

/** A merged fault hits the targets of both at once. */
function mergeIfAllowed({ faultLimits }: System): Pass {
  return onlyIf(() => faultLimits?.overlap !== false, mergeFaults);
}

function onlyIf(applies: (best: Best) => boolean, { name, begin }: Pass): Pass {
  return { name, begin: (best) => (applies(best) ? begin(best) : undefined) };
}

/** All passes, the most effective first. They are repeated until none succeeds. */
export const allPasses = ({ topology, durationMicros }: Plan, system: System): readonly Pass[] => [
  ...CALL_PASSES,
  dropPriorities,
  dropUnneeded,
  ...(durationMicros === undefined ? [dropFaults, dropClients, dropOperations] : SERVICE_PASSES),
  fixFaults,
  mergeIfAllowed(system),
  dropFaultPairs,
  dropExaggerations(system),
  steadyLatency,
  dropIdleClients,
  dropServers(topology, capabilitiesOf(system).needsConsecutiveServers),
  dropSteps,
  weakenFaults,
  shortenFaults,
  narrowTime,
  numberValues,
  roundTimes,
];
