// The faults that suit the nodes of a test.
import { isExclusion } from '../../../nemesis/exclusions.ts';
import type { TestFaultLimits } from '../../../nemesis/fault-model.ts';
import { DEFAULT_PRESET } from '../../../nemesis/fault-names.ts';
import { CALL_FAULTS, type FaultKind, isCallFault, isNetworkFault } from '../../../nemesis/faults/catalogue.ts';
import { isCustomKind } from '../../../nemesis/faults/custom.ts';
import { SCHEDULE_NAMES } from '../../../nemesis/schedules/catalogue.ts';
import type { NodeImplementation } from '../nodes/node-implementation.ts';
import { hasDeepSearch } from './deep-search.ts';
import { faultNamesOf, rolesOfDefined } from './defined-faults.ts';
import { hasCluster, hasPrograms, isDependency, type ResolvedTest, type Test, type TestContent } from './test.ts';

type Nodes = Pick<Test, 'nodes' | 'targets'> & Partial<Pick<Test, 'faults'>>;

/** The simulation adds these to a test's default faults, if its nodes allow them. */
export const SIMULATED_DEFAULTS: readonly FaultKind[] = [...CALL_FAULTS, 'stalled-thread'];
const PROGRAM_FAULTS: readonly FaultKind[] = ['crash', 'power-loss', 'pause', 'partition', 'delay'];

/** Fills in a test's `targets`, and replaces `default` in its `faults`. Exclusions alone also apply to the defaults. */
export function completeFaults(definition: TestContent): Pick<Test, 'targets' | 'faults' | 'hasDefaultFaults'> {
  const { nodes, faults = [DEFAULT_PRESET] } = definition;
  const { targets = Object.keys(nodes).filter((role) => !isDependency(nodes[role]!)) } = definition;
  const names = faultNamesOf({ nodes, faults });
  const isModifier = (name: string): boolean => isExclusion(name) || SCHEDULE_NAMES.includes(name);
  const hasDefaultFaults = names.includes(DEFAULT_PRESET) || (names.some(isExclusion) && names.every(isModifier));
  const defaults = hasDefaultFaults ? defaultFaultsOf({ nodes, targets }) : [];
  return { targets, faults: [...defaults, ...faults.filter((fault) => fault !== DEFAULT_PRESET)], hasDefaultFaults };
}

/** The faults that every deployed service faces, except those that apply to none of the test's nodes. */
function defaultFaultsOf(test: Nodes): readonly FaultKind[] {
  if (hasPrograms(test)) return PROGRAM_FAULTS;
  const optional = ['shutdown', 'terminated-session'] as const;
  return [
    ...(['crash', 'power-loss', 'pause', 'partition', 'reset', 'lost-reply', 'delay', 'broken-reply'] as const),
    ...optional.filter((kind) => rolesHitBy(kind, test).length > 0),
    ...(hasUpgrade(test) ? (['rolling-upgrade'] as const) : []),
  ];
}

/** Whether some role has a second version. */
export function hasUpgrade({ nodes }: Pick<Test, 'nodes'>): boolean {
  return Object.values(nodes).some(({ upgrade }) => upgrade !== undefined);
}

/** Whether a role may call another host, or be called by one, in a known protocol. Stores make no calls. */
function mayHaveCalls(role: string, nodes: Nodes['nodes']): boolean {
  const own = nodes[role]!;
  const mayCall = (from: NodeImplementation, to: NodeImplementation): boolean =>
    !from.isStore && (!to.isStore || to.protocol !== undefined);
  return Object.entries(nodes).some(
    ([name, peer]) => (name !== role || own.count > 1) && (mayCall(own, peer) || mayCall(peer, own)),
  );
}

/** The roles that faults of a kind may hit. */
export function rolesHitBy(kind: FaultKind, test: Nodes): readonly string[] {
  const { nodes, targets } = test;
  const having = (field: keyof NodeImplementation, roles: readonly string[]): readonly string[] =>
    roles.filter((role) => nodes[role]![field] !== undefined);
  if (kind === 'terminated-session' || kind === 'read-only') return having('hasSessions', Object.keys(nodes));
  if (isCustomKind(kind)) return rolesOfDefined(test, kind);
  if (isCallFault(kind)) return targets.filter((role) => mayHaveCalls(role, nodes));
  if (kind === 'shutdown') return having('graceMillis', targets);
  if (kind === 'rolling-upgrade' && hasUpgrade(test)) return having('upgrade', targets);
  return isNetworkFault(kind) ? Object.keys(nodes) : targets;
}

/**
 * Whether faults that normally run one at a time may sometimes overlap. That is not always safe, because two faults at
 * once can leave a correct cluster without a majority.
 */
export function mayOverlap(test: ResolvedTest): boolean {
  const parts = [...test.workload.guarantees, ...test.guarantees, ...Object.values(test.nodes).map(({ live }) => live)];
  return test.faultLimits?.overlap ?? (hasCluster(test) && !parts.some((one) => one?.assumesSingleFaults === true));
}

/** The fault limits for a simulated test. Faults may overlap by default, unless the test runs them one at a time. */
export function faultLimitsOf(test: ResolvedTest): TestFaultLimits {
  const takesTurns = ((test.faultMillis ?? test.cap) !== undefined && !hasDeepSearch(test)) || hasCluster(test);
  return { ...test.faultLimits, ...(takesTurns && { overlap: mayOverlap(test) }) };
}
