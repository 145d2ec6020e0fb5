import type { RoleContext, ServiceTest, TestDefinition } from '../../service/index.ts';

/** A setting of a store. */
export type Setting = ServiceTest<string, object>;

/** The description of a setting, and the verdict that it implies. */
export type Claim = Required<Pick<TestDefinition, 'description' | 'expect'>>;

type Defaults = Required<
  Pick<TestDefinition<never>, 'faults' | 'clients' | 'timeoutMillis' | 'recoveryMillis' | 'live'>
>;

/**
 * The options that all stores share. Of three nodes, each has two clients.
 *
 * @param electionMillis the time in which the store replaces a leader; a fault must last longer to have an effect
 */
export function defaults(electionMillis: number): Defaults {
  return {
    faults: ['partition', 'pause', 'crash'],
    clients: 6,
    timeoutMillis: 1_500,
    recoveryMillis: 1_000,
    live: { faultMillis: 2 * electionMillis, paceMillis: 10 },
  };
}

/** For stores whose nodes must listen on the addresses under which their peers know them. */
export function requireNamespaces({ hosts }: RoleContext): void {
  if (hosts.some(({ address, bind }) => address !== bind))
    throw new Error('this store does not work behind proxies; it requires network namespaces (see --doctor)');
}
