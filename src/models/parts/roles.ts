import type { PlannedServer, Random, Topology } from 'capcheck/unstable/simulation';

/** A kind of server that a system needs. */
export interface Role {
  /** Its name in messages, such as `database servers`. */
  readonly name: string;
  readonly has: (server: PlannedServer) => boolean;
  readonly min: number;
}

/** The role of one server with a fixed name. */
export function singleRole(name: string): Role {
  return { name: `servers named ${name}`, has: (server) => server.name === name, min: 1 };
}

/** The role of the servers whose names have a prefix. By default, one is enough. */
export function prefixRole(prefix: string, min = 1): Role {
  return { name: `servers named ${prefix}*`, has: ({ name }) => name.startsWith(prefix), min };
}

/** For `supports`: true if each role has enough servers and each server has a role, or else the reason. */
export function hasRoles({ servers }: Topology, roles: readonly Role[]): true | string {
  for (const { name, has, min } of roles) {
    const count = servers.filter(has).length;
    if (count < min) return `the number of ${name} must be at least ${min}, not ${count}`;
  }
  const stray = servers.find((server) => !roles.some(({ has }) => has(server)));
  return stray === undefined || `${stray.name} has no role; there are ${roles.map(({ name }) => name).join(', ')}`;
}

/**
 * For `drawCore`: all servers except one of each role that can spare it. A primary-backup log can spare no more, however
 * many voters it has, since only two of them have every record.
 */
export function drawAllButSpares(random: Random, { servers }: Topology, roles: readonly Role[]): readonly string[] {
  const lost = roles.flatMap(({ has, min }) => {
    const members = servers.filter(has);
    return members.length > min ? [random.pick(members)] : [];
  });
  return servers.filter((server) => !lost.includes(server)).map(({ name }) => name);
}
