import { type LiveHost, OWN_PORTS, type RoleContext } from '../../definition/nodes/live-role.ts';
import { contextOfRole } from '../../definition/nodes/role-life.ts';
import { allHosts, type Test } from '../../definition/tests/test.ts';
import { HOST_FOLDER } from '../../hosts/linux/session.ts';
import { addressOf } from '../../hosts/tcp/addresses.ts';

type Nodes = Pick<Test, 'nodes' | 'file'>;

/** The parent of a host's data folder, as its processes see it. It is the same in every run. */
const DATA_ROOT: string = `${HOST_FOLDER}/data`;

/** A host as the hooks and commands of a simulated run see it. Servers are the first nodes of a run, in the test's order. */
export function describeHost(test: Nodes, name: string): LiveHost {
  const address = addressOf({ id: allHosts(test).indexOf(name) });
  return { name, address, bind: address, data: `${DATA_ROOT}/${name}`, ...OWN_PORTS };
}

export function roleContext(test: Nodes, role: string): RoleContext {
  return contextOfRole(test, role, (host) => describeHost(test, host));
}
