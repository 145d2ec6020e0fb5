// Decides which faults a simulated service test can have, and on which hosts.
import type { System } from '../../definition/systems/system.ts';
import type { FaultStyle } from '../../nemesis/fault-names.ts';
import { CALL_FAULTS, type FaultKind, supportsForServices } from '../../nemesis/faults/catalogue.ts';
import { isCustomKind } from '../../nemesis/faults/custom.ts';
import { CLIENTS } from '../../nemesis/partition-shapes.ts';
import { minorityOf } from '../../nemesis/test-limits.ts';
import type { NodeImplementation } from '../definition/nodes/node-implementation.ts';
import { leadingRoleOf } from '../definition/nodes/role-life.ts';
import { faultNamesOf, whyUndefinedFor } from '../definition/tests/defined-faults.ts';
import { describeTest } from '../definition/tests/describe-test.ts';
import { hostsOf, isSupervised, roleOf, type ServiceTest, supervisedRolesOf } from '../definition/tests/test.ts';
import { faultLimitsOf, rolesHitBy } from '../definition/tests/test-faults.ts';
import { choosePartitions } from '../definition/tests/test-partitions.ts';
import { liveCommandOf } from './live-command.ts';
import { turnsOf } from './timing.ts';

const FAULT_STYLE: FaultStyle = {
  scopes: ['node'],
  shapes: ['random-node', 'random-node', 'halves', 'one-way'],
  rotation: 'services',
  gapMicros: 600_000,
};

/** The fields of a test's system that concern faults. */
export function describeFaults(
  test: ServiceTest,
): Pick<System, 'defaultFaults' | 'faultLimits' | 'faultStyle' | 'faultTargets' | 'primaries' | 'whyImmune' | 'roles'> {
  const { nodes } = test;
  const turns = turnsOf(test);
  return {
    defaultFaults: [...faultNamesOf(test), ...(test.hasDefaultFaults ? simulatedDefaultsOf(test) : [])],
    faultLimits: faultLimitsOf(test),
    faultStyle: turns === undefined ? FAULT_STYLE : styleInTurns(test, turns.leaders.length > 0),
    ...(turns && test.cap === undefined && { roles: { ...describeTest(test).roles, [CLIENTS]: [] } }),
    ...(supervisedRolesOf(test).length > 0 && { primaries: hostsOf(test, leadingRoleOf(test)) }),
    faultTargets: (kind) =>
      rolesAimedAt(kind, test).flatMap((role) => (whyImmune(kind, nodes[role]!) ? [] : hostsOf(test, role))),
    whyImmune(kind, server) {
      return isCustomKind(kind) ? whyUndefinedFor(test, kind, server) : whyImmune(kind, nodes[roleOf(test, server)]!);
    },
  };
}

/** The number of disks that a run may damage, in all roles together. */
export function maxDamagedDisks(test: ServiceTest): number {
  const counts = rolesAimedAt('disk-loss', test).map(
    (role) => test.faultLimits?.damagedHosts ?? Math.max(1, minorityOf(hostsOf(test, role))),
  );
  return Math.max(
    1,
    counts.reduce((sum, count) => sum + count, 0),
  );
}

/** `Runner.supports` for a test. */
export function supportsFault(test: ServiceTest, kind: FaultKind): true | string {
  const nodes = rolesAimedAt(kind, test).map((role) => test.nodes[role]!);
  const reasons = nodes.map((node) => whyImmune(kind, node));
  if (nodes.length === 0 || reasons.includes(undefined)) return supportsForServices(kind);
  const worksLive = nodes.every(({ live }) =>
    kind === 'read-only'
      ? live?.demote !== undefined
      : kind === 'terminated-session' && live?.terminateSessions !== undefined,
  );
  return worksLive ? `${reasons[0]}; "${liveCommandOf(test)}" supports it` : reasons[0]!;
}

/** The default faults that a live run does not have. */
function simulatedDefaultsOf(test: ServiceTest): readonly FaultKind[] {
  const hasThreads = rolesAimedAt('stalled-thread', test).some((role) => isSupervised(test.nodes[role]!));
  return [...(expectsCalls(test) ? CALL_FAULTS : []), ...(hasThreads ? (['stalled-thread'] as const) : [])];
}

/**
 * Whether the test is likely to have calls between nodes, so that call faults are worth enabling. That takes at least
 * two roles, since hosts in the same role rarely call each other.
 */
function expectsCalls(test: ServiceTest): boolean {
  const known = Object.values(test.nodes).filter(({ isStore, protocol }) => !isStore || protocol !== undefined);
  return known.length > 1 && rolesAimedAt('lost-call', test).length > 0;
}

function styleInTurns(test: ServiceTest, hasLeader: boolean): FaultStyle {
  const partitions = choosePartitions(test);
  // Always include `random-node`, because those partitions are the ones that get turned into leader isolation.
  const shapes = hasLeader ? [...new Set(['random-node', ...partitions.shapes] as const)] : partitions.shapes;
  return { scopes: ['node'], gapMicros: 0, ...partitions, shapes };
}

function rolesAimedAt(kind: FaultKind, test: ServiceTest): readonly string[] {
  if (kind === 'fail-over') return [leadingRoleOf(test)];
  // If the test has only stores, aim the faults at the stores, as a live run does.
  return rolesHitBy(kind, { ...test, targets: test.targets.length > 0 ? test.targets : supervisedRolesOf(test) });
}

function whyImmune(kind: FaultKind, node: NodeImplementation): string | undefined {
  if (kind === 'fail-over')
    return node.live?.promote === undefined || node.count === 1
      ? 'it requires a role with "promote" and several hosts'
      : undefined;
  if (!isSupervised(node)) return kind === 'stalled-thread' ? 'it requires a command() or a real server' : undefined;
  if (kind === 'terminated-session' || kind === 'read-only')
    return node.supervised?.front && node.count === 1
      ? undefined
      : 'in the simulation, it requires a single postgres(), or a single redis() without settings';
  return kind === 'snapshot-rollback' ? 'simulated commands do not support disk snapshots' : undefined;
}
