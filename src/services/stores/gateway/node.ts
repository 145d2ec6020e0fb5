import type { RoleHooks, ServerAddress } from '../../definition/nodes/live-role.ts';
import { defineNode, type NodeDefinition } from '../../definition/nodes/node-definition.ts';
import type { NodeImplementation } from '../../definition/nodes/node-implementation.ts';
import { NotSimulatedError } from '../../definition/tests/service-error.ts';

export interface UrlOption {
  /**
   * The URL of an already running server, for `capcheck live`. The test gets its own database there, which is removed
   * afterwards. Services still connect by node name. See docs/how-to/running-database.md. Default: capcheck starts a
   * server.
   */
  readonly url?: string | undefined;
}

/** The URLs that a store accepts, and its default port. */
interface UrlForm {
  readonly store: string;
  readonly scheme: RegExp;
  readonly port: number;
  readonly example: string;
}

/** @throws TypeError for an invalid URL. The message omits the URL, which may contain a password. */
function addressOf(url: string, { store, scheme, port, example }: UrlForm): ServerAddress {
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
  form: UrlForm,
  options: UrlOption,
  parts: Pick<NodeImplementation, 'protocol' | 'save' | 'query'>,
  hooks: RoleHooks = {},
): NodeDefinition {
  const { store, port } = form;
  const server = { store, address: addressOf(options.url!, form) };
  const other = Object.keys(options).find((name) => name !== 'url' && name !== 'schema');
  if (other !== undefined)
    throw new TypeError(
      `${store}(): "${other}" does not apply to an existing server; remove either "${other}" or "url".`,
    );
  return defineNode({
    ...parts,
    count: 1,
    isStore: true,
    configuration: { url: options.url },
    live: { ...hooks, server, storePort: port, processes: () => [], ready: () => true },
    prepare: ({ role }) =>
      Promise.reject(
        new NotSimulatedError(
          `${role}: an existing server cannot be simulated. Remove "url" to use a simulated server.`,
        ),
      ),
  });
}
