import { CLIENTS } from '../nemesis/draw-fault.ts';
import type { FaultStyle } from '../nemesis/fault-names.ts';
import { type FaultKind, isNetworkFault } from '../nemesis/faults/catalogue.ts';
import { separate } from '../nemesis/faults/partition.ts';
import type { Grudge, PartitionShape } from '../nemesis/partition-shapes.ts';
import { ModuleError } from '../support/module-error.ts';
import { MICROS_PER_MILLI, MICROS_PER_SECOND } from '../support/units.ts';
import { defineSystem } from '../system/define-system.ts';
import { buildTestTopology, describeTest, withAllGuarantees } from '../system/describe-test.ts';
import type { Runner, System } from '../system/system.ts';
import { allHosts, hostsOf, type ServiceTest } from '../system/test-definition.ts';
import { rolesHitBy } from '../system/test-faults.ts';
import { phasesOf } from '../workloads/client-program.ts';
import { checkAliases } from './aliases.ts';
import { missingFor, whyNotLive } from './doctor.ts';
import { runLive } from './run-live.ts';

const DEFAULTS = { timeLimitMillis: 45_000, faultMillis: 2_000 };
/** The first two also apply to two hosts. */
const CLUSTER_SHAPES: readonly PartitionShape[] = ['random-node', 'one-way', 'halves', 'majorities-ring', 'bridge'];

/**
 * The system that runs a test with real processes. Its plans have no operations: clients draw them from the seed as they
 * go. The times of its faults count from the end of the warm-up.
 *
 * @param run executes one plan
 */
export function liveSystem(test: ServiceTest, run: typeof runLive = runLive): System {
  const { links, faultMillis = DEFAULTS.faultMillis, timeLimitMillis = test.timeLimitMillis } = test.live;
  const hostsOfAll = (roles: readonly string[]): readonly string[] => roles.flatMap((role) => hostsOf(test, role));
  const roles = Object.keys(test.nodes);
  // Replies come from the second role of a link.
  const callees = links?.map(([, to]) => to);
  const targets = test.targets.length > 0 ? test.targets : roles;
  const recoveryMicros = test.recoveryMillis * MICROS_PER_MILLI;
  const faultsMicros = (timeLimitMillis ?? DEFAULTS.timeLimitMillis) * MICROS_PER_MILLI;
  const basics = describeTest(test);
  const system = defineSystem({
    ...basics,
    defaults: { ...basics.defaults, operations: 0 },
    workload: withAllGuarantees(test),
    claim: { recoveryMicros, contract: { clockOffsetMicros: 60 * MICROS_PER_SECOND } },
    phases: phasesOf({ faultsMicros, loadAfterHealMicros: 0, recoveryMicros }),
    roles: { ...basics.roles, [CLIENTS]: [] },
    faultTargets: (kind) =>
      hostsOfAll(callees !== undefined && isNetworkFault(kind) ? callees : rolesHitBy(kind, { ...test, targets })),
    faultStyle: { scopes: ['node'], isSwarm: false, gapMicros: 0, ...choosePartitions(test) },
    turns: {
      faultMicros: faultMillis * MICROS_PER_MILLI,
      mayExtendRun: timeLimitMillis === undefined,
      leaders: hostsOfAll(roles.filter((role) => test.nodes[role]!.live?.leader !== undefined)),
    },
    runner: liveRunner(test, run),
  });
  return { ...system, drawOperations: () => [] };
}

/**
 * The ways to partition a test. Clients reach both sides, unless their own link is cut. That link is left alone in a
 * cluster of one role, where cutting it would only waste time.
 */
function choosePartitions(test: ServiceTest): Pick<FaultStyle, 'shapes' | 'cuts'> {
  const sideOf = (role: string): readonly string[] => (role === CLIENTS ? [CLIENTS] : hostsOf(test, role));
  const cut = (host: string, others: readonly string[]): Grudge =>
    separate([[host], others.filter((other) => other !== host)]);
  const { links } = test.live;
  if (links !== undefined)
    return { shapes: [], cuts: links.flatMap(([from, to]) => sideOf(to).map((host) => cut(host, sideOf(from)))) };
  const hosts = allHosts(test);
  if (hosts.length > 1 && Object.keys(test.nodes).length === 1)
    return { shapes: hosts.length > 2 ? CLUSTER_SHAPES : CLUSTER_SHAPES.slice(0, 2) };
  const fromClients = cut(buildTestTopology(test).clients[0]!.home, [CLIENTS]);
  if (hosts.length === 1) return { shapes: [], cuts: [fromClients] };
  return { shapes: ['one-way'], cuts: [...hosts.map((host) => cut(host, hosts)), fromClients] };
}

function liveRunner(test: ServiceTest, run: typeof runLive): Runner {
  // Each answer may take a few processes.
  const support = new Map<FaultKind, true | string>();
  return {
    name: 'live',
    replay: 'repeat',
    supports(kind) {
      if (!support.has(kind)) support.set(kind, whyNotLive(kind, test) ?? true);
      return support.get(kind)!;
    },
    run: (plan, context) => run(test, plan, context),
    tryOut() {
      checkAliases(test);
      const missing = missingFor(test);
      if (missing.length > 0) throw new ModuleError(`${test.name} requires ${missing.join(', ')}.`);
    },
  };
}
