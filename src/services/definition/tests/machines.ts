import { UnknownNameError } from '../../../support/unknown-name-error.ts';
import { allHosts, isAtomic, type TestContent } from './test.ts';

const EXAMPLE = `{ address: '10.0.0.1', via: ['ssh', 'root@10.0.0.1'] }`;
const FIELDS = ['address', 'via'];
const IPV4 = /^(?!127\.|0\.)\d{1,3}(\.\d{1,3}){3}$/;

/** Validates the option `live.machines`. @throws TypeError; UnknownNameError for an unknown host or field */
export function checkMachines(test: TestContent): void {
  const machines = test.live?.machines;
  if (machines === undefined) return;
  const hosts = allHosts(test);
  if (Object(machines) !== machines || Array.isArray(machines))
    throw new TypeError(`"live.machines" must map host names to machines, as in { ${hosts[0]}: ${EXAMPLE} }.`);
  for (const host of Object.keys(machines)) if (!hosts.includes(host)) throw new UnknownNameError('host', host, hosts);
  for (const host of hosts) {
    const machine = machines[host];
    const option = `live.machines.${host}`;
    if (!machine || typeof machine !== 'object')
      throw new TypeError(`every host needs a machine: set "${option}" to something like ${EXAMPLE}.`);
    const unknown = Object.keys(machine).find((field) => !FIELDS.includes(field));
    if (unknown !== undefined) throw new UnknownNameError('machine option', unknown, FIELDS);
    const { address, via } = machine;
    if (!IPV4.test(address))
      throw new TypeError(`"${option}.address" must be an IPv4 address that other machines can reach, not ${address}.`);
    if (!Array.isArray(via) || via.length === 0 || via.some((word) => typeof word !== 'string'))
      throw new TypeError(`"${option}.via" must be a list of strings, such as ['ssh', 'root@${address}'].`);
    const first = hosts.find((other) => machines[other]?.address === address);
    if (first !== host)
      throw new TypeError(`${first} and ${host} both have the address ${address}; each needs its own machine.`);
  }
  if (isAtomic(test)) throw new TypeError('workloads.atomic() runs only on this machine; remove "live.machines".');
  for (const [role, { aliases, live }] of Object.entries(test.nodes)) {
    const localOptions = { aliases, url: live?.server, diskMebibytes: live?.diskMebibytes };
    for (const [option, value] of Object.entries(localOptions))
      if (value !== undefined)
        throw new TypeError(`"live.machines" does not support the option "${option}" of "nodes.${role}".`);
  }
}
