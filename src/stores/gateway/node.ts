import type { RoleHooks, RunningServer } from '../../definition/nodes/live-role.ts';
import { defineNode, type NodeDefinition } from '../../definition/nodes/node-definition.ts';
import type { NodeImplementation } from '../../definition/nodes/node-implementation.ts';
import { NotSimulatedError } from '../../definition/tests/service-error.ts';

export interface UrlOption {
  /**
   * A server that already runs, for `capcheck live`. The test gets a database of its own there, which is removed afterwards.
   * Services still connect to the node's name. See docs/how-to/running-database.md. If undefined, capcheck starts a server.
   */
  readonly url?: string | undefined;
}

export interface ServerAddress {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  readonly database: string;
}

const STORES = {
  postgres: { scheme: /^postgres(ql)?:/, port: 5432, example: 'postgres://postgres:secret@localhost:5432' },
  mariadb: { scheme: /^(mysql|mariadb):/, port: 3306, example: 'mysql://root:secret@localhost:3306' },
  redis: { scheme: /^(redis|valkey):\/\/[^/]*(\/\d*)?$/, port: 6379, example: 'redis://localhost:6379/9' },
};

/** @throws TypeError, which does not quote the URL, since that may have a password */
export function addressOf({ store, url }: RunningServer): ServerAddress {
  const { scheme, port, example } = STORES[store];
  const parsed = URL.canParse(url) && scheme.test(url) ? new URL(url) : undefined;
  if (!parsed?.hostname || !/^(\?sslmode=(disable|allow|prefer))?$/.test(parsed.search))
    throw new TypeError(`${store}(): url must have the form ${example}, without TLS or parameters.`);
  return {
    host: parsed.hostname.replace(/^\[(.*)\]$/, '$1'),
    port: Number(parsed.port || port),
    user: decodeURIComponent(parsed.username),
    password: decodeURIComponent(parsed.password),
    database: decodeURIComponent(parsed.pathname.slice(1)),
  };
}

/**
 * The node of a store with a `url`.
 *
 * @throws TypeError for an invalid URL, or for options that would configure the server
 */
export function runningStore(
  store: RunningServer['store'],
  options: UrlOption,
  parts: Pick<NodeImplementation, 'protocol' | 'save' | 'query'>,
  hooks: RoleHooks = {},
): NodeDefinition {
  const server = { store, url: options.url! };
  addressOf(server);
  const other = Object.keys(options).find((name) => name !== 'url' && name !== 'schema');
  if (other !== undefined)
    throw new TypeError(`${store}(): "${other}" does not apply to a server that already runs; remove it, or "url".`);
  return defineNode({
    ...parts,
    count: 1,
    isStore: true,
    configuration: { url: server.url },
    live: { ...hooks, server, storePort: STORES[store].port, processes: () => [], ready: () => true },
    prepare: ({ role }) =>
      Promise.reject(
        new NotSimulatedError(`${role}: a server that already runs cannot be simulated. Remove "url" to simulate one.`),
      ),
  });
}
