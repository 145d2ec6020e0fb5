import type { Guarantee } from '../../../checkers/core/guarantee.ts';
import type { Untyped } from '../../../support/json-data.ts';
import { checkOptionNames } from '../../../support/unknown-name-error.ts';
import type { Workload } from '../../../workloads/workload.ts';
import type {
  ClientContext,
  ClientFunctions,
  OpenReplica,
  ReplicaFunctions,
  SetupContext,
} from '../../definition/tests/test-definition.ts';
import { importPackage } from '../../support/machine.ts';
import { waitUntil } from '../requests.ts';

/**
 * Everything that a database test needs except `nodes`. Spread it into `defineTest`, then override any options.
 *
 * @experimental
 */
export interface DatabaseClient<Calls> {
  readonly workload: Workload<Calls>;
  readonly guarantees: readonly Guarantee[];
  /** Creates the tables of a SQL database. */
  setup?(context: SetupContext<Untyped>): Promise<void>;
  client(context: ClientContext<Untyped>): Promise<ClientFunctions<Calls>>;
  /** Set for a store whose servers can all be read locally. */
  readonly replicas?: Readonly<Record<string, OpenReplica<Calls>>>;
}

/**
 * Where a client connects. An unknown option throws `UnknownNameError`.
 *
 * @experimental
 */
export interface ConnectionOptions {
  /** The port to connect to. Default: the protocol's standard port. */
  readonly port?: number;
  /** Chooses the host of each new connection, for example the current primary. Default: the client's `home`. */
  readonly host?: (context: ClientContext) => string | Promise<string>;
}

export type HostChoice = NonNullable<ConnectionOptions['host']>;

/**
 * Validates the arguments of a `clients` function, and returns its host selector.
 *
 * @param others the names of the function's own options
 */
export function hostChoice(
  name: string,
  role: string,
  options: ConnectionOptions,
  others: readonly string[] = [],
): HostChoice {
  const callee = `clients.${name}()`;
  if (typeof role !== 'string') throw new TypeError(`${callee} takes a role name as its first argument, such as 'db'.`);
  checkOptionNames(callee, options, ['host', 'port', ...others]);
  const { port = 1, host = ({ home }) => home(role) } = options;
  if (!Number.isInteger(port) || port < 1 || port >= 2 ** 16)
    throw new TypeError(`${callee}: port must be an integer from 1 to 65535, not ${JSON.stringify(port)}`);
  if (typeof host !== 'function') throw new TypeError(`${callee}: host must be a function that returns a host name.`);
  return host;
}

/**
 * The `replicas` of a role whose hosts serve reads from their local state. Each host is read by a client that knows no
 * other host.
 *
 * @param read the name of the client's function for final reads
 */
export function readingLocally<Calls>(
  role: string,
  read: keyof NoInfer<Calls> & string,
  { client }: DatabaseClient<Calls>,
): Readonly<Record<string, OpenReplica<Calls>>> {
  const open: OpenReplica<Calls> = async ({ host, setup }) => {
    const functions: Untyped = await client({
      pick: () => host,
      home: () => host,
      hosts: () => [host],
      index: 0,
      setup,
    });
    return { [read]: functions[read], close: functions.close } as ReplicaFunctions<Calls>;
  };
  return { [role]: open };
}

/** A `setup` that tries the hosts of a role in turn, since a new cluster or a standby may refuse to create tables. */
export function creatingTables(
  role: string,
  driver: string,
  create: (host: string) => Promise<unknown>,
): (context: SetupContext) => Promise<void> {
  return async ({ hosts }) => {
    const names = hosts(role);
    // Import the driver first, so that a missing package fails immediately instead of being retried.
    await importPackage(driver);
    let attempts = 0;
    await waitUntil('the tables are created', () => create(names[attempts++ % names.length]!));
  };
}
