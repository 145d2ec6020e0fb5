import { defineNode, implementationOf, type NodeDefinition } from '../../definition/nodes/node-definition.ts';
import { defineTest, type DefinedTest } from '../../definition/tests/define-test.ts';
import { isCluster } from '../../definition/tests/test.ts';
import type { ClientContext, TestDefinition } from '../../definition/tests/test-definition.ts';
import { waitUntil } from '../requests.ts';

/** A bundled test of a store. */
export type StoreSetting = DefinedTest;

/** The description of a setting, and the verdict that it implies. */
export type SettingClaim = Required<Pick<TestDefinition, 'description' | 'expect'>>;

/**
 * Defines a setting with the options that all stores share. With three nodes, each has two clients.
 *
 * @param electionMillis how long the store takes to replace a leader. A fault must last longer to have an effect.
 *   `measured` selects the default length of faults and runs.
 */
export function defineSetting<Calls extends object>(
  name: string,
  electionMillis: number | 'measured',
  test: TestDefinition<string, Calls>,
): StoreSetting {
  const isReplicated = Object.values(test.nodes).some((node) => isCluster(implementationOf(node)));
  return defineTest({
    name,
    faults: ['partition', 'pause', 'crash', ...(isReplicated ? (['stalled-thread'] as const) : [])],
    targets: Object.keys(test.nodes),
    clients: 6,
    timeoutMillis: 1_500,
    recoveryMillis: 1_000,
    ...(electionMillis !== 'measured' && { operations: 400, faultMillis: 2 * electionMillis }),
    live: { paceMillis: 10 },
    ...test,
  });
}

/** The host in role `n` that a client asks for the leader. Unlike `home`, it is not recorded in the history. */
export function contactHost({ hosts, index }: ClientContext): string {
  return hosts('n')[index % hosts('n').length]!;
}

/** Adds a step that creates the tables of a test on the store's first host. */
export function withTables(store: NodeDefinition, create: (address: string) => Promise<unknown>): NodeDefinition {
  const live = implementationOf(store).live!;
  const afterReady: typeof live.afterReady = async (context) => {
    await live.afterReady?.(context);
    // A new cluster may refuse requests until its nodes know each other.
    await waitUntil('the tables are created', () => create(context.hosts[0]!.address));
  };
  return defineNode({ ...implementationOf(store), live: { ...live, afterReady } });
}

/** Adds the npm package of a test's client to the requirements of its store. */
export function withPackage(store: NodeDefinition, name: string): NodeDefinition {
  const live = implementationOf(store).live!;
  const requires = [...(live.requires ?? []), { package: name, install: `npm install ${name}` }];
  return defineNode({ ...implementationOf(store), live: { ...live, requires } });
}
