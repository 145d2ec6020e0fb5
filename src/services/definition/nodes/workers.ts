// Distinguishes a queue worker, which never listens, from a server that isn't listening yet. Used by both runners.
import { hostsOf, isDependency, isSupervised, type Test } from '../tests/test.ts';
import { textOfTest } from './named-ports.ts';

/** A worker is ready once it has connected to another host, and has then been idle for this time. */
export const WORKER_IDLE_MILLIS = 3_000;

/**
 * Returns the `command()` roles that may be workers, and so don't have to listen. A server that isn't listening yet
 * looks just like a worker, so we treat a role as a server if the test mentions its address. If no address is
 * mentioned, the first service is assumed to be the server.
 */
export function possibleWorkersOf(test: Test): readonly string[] {
  const { nodes } = test;
  const services = Object.keys(nodes).filter((role) => !isDependency(nodes[role]!));
  if (services.length < 2) return [];
  const text = textOfTest(test);
  const servers = services.filter((role) => {
    const name = `(?:${[role, ...hostsOf(test, role)].join('|')})`;
    // A URL, `name:port`, `pick('name')`, `hosts('name')`, or a setting such as `API_HOST: 'name'`.
    const address = String.raw`//${name}\b|\b${name}:[\d$]|(?:pick|host\w*)\W{1,4}${name}["']`;
    return new RegExp(address, 'i').test(text);
  });
  return services
    .slice(servers.length === 0 ? 1 : 0)
    .filter((role) => !servers.includes(role) && isSupervised(nodes[role]!));
}

/**
 * Explains why a host without a `ready` hook isn't ready.
 * @param where a phrase to append to "any TCP port"
 */
export function describeNotListening(mayBeWorker: boolean, where = ''): string {
  return mayBeWorker
    ? 'it is not listening on a TCP port, and has not connected to another node and become idle; if that is expected, set "ready"'
    : `it is not listening on any TCP port${where}; if that is expected, set "ready"`;
}
