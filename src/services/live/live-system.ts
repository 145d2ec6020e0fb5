import { defineSystem } from '../../definition/systems/define-system.ts';
import type { Runner, System } from '../../definition/systems/system.ts';
import { type FaultKind, isNetworkFault } from '../../nemesis/faults/catalogue.ts';
import { isCustomKind } from '../../nemesis/faults/custom.ts';
import { CLIENTS } from '../../nemesis/partition-shapes.ts';
import { phasesOf } from '../../simulation/phases.ts';
import { ModuleError } from '../../support/errors.ts';
import { memoized } from '../../support/memoized.ts';
import { MICROS_PER_MILLI, MICROS_PER_SECOND } from '../../support/units.ts';
import { atomicSystem } from '../atomicity/atomic-system.ts';
import { leadingRoleOf } from '../definition/nodes/role-life.ts';
import { capClaimOf } from '../definition/tests/cap-claim.ts';
import { longFaultMillisOf, requireTestable } from '../definition/tests/cap-options.ts';
import { whyUndefinedFor } from '../definition/tests/defined-faults.ts';
import { describeTest, withAllGuarantees } from '../definition/tests/describe-test.ts';
import {
  allHosts,
  commandRolesOf,
  hostsOf,
  isAtomic,
  roleOf,
  type ServiceTest,
  whyUntouchable,
} from '../definition/tests/test.ts';
import { mayOverlap, rolesHitBy } from '../definition/tests/test-faults.ts';
import { choosePartitions } from '../definition/tests/test-partitions.ts';
import { missingFor, whyNotLive, whyNotOnAnyMachine } from './doctor.ts';
import { runLive } from './run-live.ts';

const DEFAULTS = { timeLimitMillis: 45_000, faultMillis: 2_000 };

/**
 * Builds the system that runs a test with real processes. Its plans contain no operations, since clients generate them
 * from the seed as they go. Fault times are measured from the end of the warm-up.
 *
 * @param run executes one plan
 */
export function liveSystem(test: ServiceTest, run: typeof runLive = runLive): System {
  if (isAtomic(test)) return atomicSystem(test, liveRunner(test, run));
  const { links, timeLimitMillis = test.timeLimitMillis } = test.live;
  const hostsOfAll = (roles: readonly string[]): readonly string[] => roles.flatMap((role) => hostsOf(test, role));
  const roles = Object.keys(test.nodes);
  // Network faults target the callee of each link, since that is where replies come from.
  const callees = links?.map(([, to]) => to);
  const targets = test.targets.length > 0 ? test.targets : roles.filter((role) => !whyUntouchable(test, role));
  const recoveryMicros = test.recoveryMillis * MICROS_PER_MILLI;
  const faultsMicros = (timeLimitMillis ?? DEFAULTS.timeLimitMillis) * MICROS_PER_MILLI;
  const leading = leadingRoleOf(test);
  const basics = describeTest(test);
  const system = defineSystem({
    ...basics,
    defaults: { ...basics.defaults, operations: 0 },
    workload: withAllGuarantees(test),
    // Allow any disk to be lost here. The test's `faultLimits` restrict which disks are actually damaged.
    claim: {
      ...capClaimOf(test),
      recoveryMicros,
      faultModel: { clockOffsetMicros: 60 * MICROS_PER_SECOND, disksLost: allHosts(test).length },
    },
    phases: phasesOf({ faultsMicros, loadAfterHealMicros: 0, recoveryMicros }),
    ...(test.cap === undefined && { roles: { ...basics.roles, [CLIENTS]: [] } }),
    faultTargets: (kind) =>
      hostsOfAll(callees !== undefined && isNetworkFault(kind) ? callees : rolesHitBy(kind, { ...test, targets })),
    primaries: hostsOf(test, leading),
    whyImmune(kind, host) {
      if (isCustomKind(kind)) return whyUndefinedFor(test, kind, host);
      return isNetworkFault(kind) || !hostsOfAll(roles).includes(host)
        ? undefined
        : whyUntouchable(test, roleOf(test, host));
    },
    faultStyle: { scopes: ['node'], gapMicros: 0, ...choosePartitions(test, links) },
    turns: {
      faultMicros: faultMillisOf(test) * MICROS_PER_MILLI,
      mayExtendRun: timeLimitMillis === undefined,
      mayOverlap: mayOverlap(test),
      leaders: test.nodes[leading]!.live?.leader === undefined ? [] : hostsOf(test, leading),
    },
    runner: liveRunner(test, run),
  });
  return { ...system, drawOperations: () => [] };
}

function faultMillisOf(test: ServiceTest): number {
  const { live, faultMillis, cap } = test;
  return live.faultMillis ?? faultMillis ?? (cap === undefined ? DEFAULTS.faultMillis : longFaultMillisOf(test));
}

function liveRunner(test: ServiceTest, run: typeof runLive): Runner {
  // Cached, since each check may spawn several processes.
  const supports = memoized((kind: FaultKind) => whyNotLive(kind, test) ?? true);
  return {
    name: 'live',
    replay: 'repeat',
    capabilities: { isLive: true, hidesCode: commandRolesOf(test).length > 0 },
    supports,
    lacks: (kind) => supports(kind) !== true && whyNotOnAnyMachine(kind, test) === undefined,
    run: (plan, context) => run(test, plan, context),
    tryOut() {
      const faultMillis = faultMillisOf(test);
      requireTestable(test, faultMillis, faultMillis / 2, test.live.timeLimitMillis ?? test.timeLimitMillis);
      if (test.live.machines !== undefined && test.live.proxies === true)
        throw new ModuleError(
          `${test.name} has "live.machines", so it cannot use proxies, which work only on this machine.`,
        );
      const missing = missingFor(test);
      if (missing.length > 0) throw new ModuleError(`${test.name} requires ${missing.join(', ')}.`);
    },
  };
}
