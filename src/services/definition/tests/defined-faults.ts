// Faults defined by a test or its stores. They appear in plans and histories as custom kinds.
import { customKindOf, type TestFault } from '../../../nemesis/faults/custom.ts';
import type { DefinedFault } from '../nodes/live-role.ts';
import { leadingRoleOf } from '../nodes/role-life.ts';
import { roleOf, type Test, type TestContent } from './test.ts';

type Faults = Pick<TestContent, 'nodes' | 'faults'>;
type Targeted = Faults & Pick<Test, 'targets'>;

/** The names of a test's `faults`. */
export function faultNamesOf({ faults = [] }: Faults): readonly string[] {
  return faults.map((fault) => (typeof fault === 'string' ? fault : fault.name));
}

/** The faults that the test itself defines. */
export function ownFaultsOf({ faults = [] }: Faults): readonly DefinedFault[] {
  return faults.filter((fault) => typeof fault !== 'string');
}

/** The kinds that the test and its stores add. */
export function definedKindsOf(test: Faults): readonly TestFault[] {
  const all = [...ownFaultsOf(test), ...Object.values(test.nodes).flatMap(({ live }) => live?.faults ?? [])];
  return all
    .filter(({ name }, i) => all.findIndex((other) => other.name === name) === i)
    .map(({ name, targets }) => ({ kind: customKindOf(name), aim: targets === 'leader' ? 'leader' : 'host' }));
}

/** Finds a fault kind's definition for a role. The test's definition overrides the store's. */
export function findDefinition(test: Faults, kind: string, role: string): DefinedFault | undefined {
  const candidates = [...ownFaultsOf(test), ...(test.nodes[role]!.live?.faults ?? [])];
  return candidates.find(({ name }) => customKindOf(name) === kind);
}

/**
 * The roles that a custom fault may hit at random. These are the fault's own `targets`, if it has any. Otherwise they
 * are the test's `targets`, falling back to every role for which the fault is defined.
 */
export function rolesOfDefined(test: Targeted, kind: string): readonly string[] {
  const possible = Object.keys(test.nodes).filter((role) => appliesTo(test, kind, role));
  const preferred = possible.filter(
    (role) => test.targets.includes(role) || findDefinition(test, kind, role)!.targets !== undefined,
  );
  return preferred.length > 0 ? preferred : possible;
}

/** Why a custom fault cannot target a host, even in a scenario, or undefined if it can. */
export function whyUndefinedFor(test: Targeted, kind: string, host: string): string | undefined {
  const role = roleOf(test, host);
  return appliesTo(test, kind, role) ? undefined : `it is not defined for the role ${role}`;
}

function appliesTo(test: Targeted, kind: string, role: string): boolean {
  const definition = findDefinition(test, kind, role);
  if (definition === undefined) return false;
  const { targets = [role] } = definition;
  return targets === 'leader' ? role === leadingRoleOf(test) : targets.includes(role);
}
