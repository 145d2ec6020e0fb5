import type { LiveHost } from '../../definition/nodes/live-role.ts';
import type { NodeImplementation } from '../../definition/nodes/node-implementation.ts';
import { hostsOf, isAtomic, type ServiceTest } from '../../definition/tests/test.ts';
import { LOOPBACK } from './ports.ts';
import { hasLoopbackAddresses } from './socket-table.ts';

/**
 * Whether a node needs its own IP address. That applies to stores whose servers tell each other their addresses, and so
 * cannot be moved to other ports.
 */
export function needsOwnAddress({ isStore, live }: NodeImplementation): boolean {
  return isStore === true && live?.storePort === undefined;
}

/**
 * Assigns addresses to all hosts. If a host binds to 127.0.0.1, its `address` is only a label. Atomicity tests use
 * other loopback addresses only when they must, so that they behave the same on every machine.
 */
export function layOut(test: ServiceTest): ReadonlyMap<string, Pick<LiveHost, 'address' | 'bind'>> {
  // The process id gives concurrent runs different subnets.
  const subnet = `127.${64 + ((process.pid >> 8) % 128)}.${process.pid % 256}`;
  const haveAllTheirOwn = !isAtomic(test) && hasLoopbackAddresses();
  const hosts = Object.entries(test.nodes).flatMap(([role, node]) =>
    hostsOf(test, role).map((name) => ({ name, hasOwn: haveAllTheirOwn || needsOwnAddress(node) })),
  );
  return new Map(
    hosts.map(({ name, hasOwn }, i) => [
      name,
      { address: `${subnet}.${i + 1}`, bind: hasOwn ? `${subnet}.${129 + i}` : LOOPBACK },
    ]),
  );
}
