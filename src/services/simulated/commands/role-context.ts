import { dirname } from 'node:path';
import { UnknownNameError } from '../../../support/unknown-name-error.ts';
import { type LiveHost, OWN_PORTS, type RoleContext } from '../../definition/nodes/live-role.ts';
import { allHosts, hostsOf, type Test } from '../../definition/tests/test.ts';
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

/** @param lost the hosts that a `fail-over` has removed */
export function roleContext(test: Nodes, role: string, lost: readonly string[] = []): RoleContext {
  const remaining = (name: string): readonly LiveHost[] => {
    if (!Object.hasOwn(test.nodes, name)) throw new UnknownNameError('role', name, Object.keys(test.nodes));
    return hostsOf(test, name).flatMap((host) => (lost.includes(host) ? [] : [describeHost(test, host)]));
  };
  return { hosts: remaining(role), hostsOf: remaining, directory: dirname(test.file) };
}
