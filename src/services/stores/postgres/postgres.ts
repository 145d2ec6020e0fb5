import { checkOptions, is } from '../../../support/options.ts';
import { DatabaseError } from 'pg-protocol';
import { defineNode, type NodeDefinition } from '../../definition/nodes/node-definition.ts';
import type { BootedStore, Machine, NodeImplementation } from '../../definition/nodes/node-implementation.ts';
import { serverOptionsOf } from '../../definition/servers/server-options.ts';
import { ServiceError } from '../../definition/tests/service-error.ts';
import { handlerFor, type Peer } from '../../hosts/tcp/session.ts';
import { needsCommand, STORE_OPTIONS, type StoreOptions } from '../command-store.ts';
import { runningStore, type UrlOption } from '../gateway/node.ts';
import { ENGINES, usesServer } from '../simulated/engines.ts';
import { SessionTable } from '../simulated/session-table.ts';
import { hashSqlFiles, readSqlFiles } from '../sql/files.ts';
import { openDemotable } from './demotion.ts';
import {
  type InspectableServer,
  PORT,
  POSTGRES,
  type PostgresEngine,
  type PostgresServer,
  type Query,
} from './engine.ts';
import { livePostgres, loadSchema, supervisedPostgres } from './live.ts';
import { describeLockWaits } from './lock-waits.ts';
import { embeddedPostgres } from './pglite.ts';
import { postgresProtocol } from './protocol.ts';
import { queryPostgres } from './query.ts';
import { applySchema } from './schema.ts';
import { hasRealPostgres, realPostgres } from './server.ts';
import { Startup } from './startup.ts';
import { saveTables } from './tables.ts';
import { describePglite } from './unsupported.ts';

const URL_FORM = {
  store: 'postgres',
  scheme: /^postgres(ql)?:/,
  port: 5432,
  example: 'postgres://postgres:secret@localhost:5432',
};

/**
 * The TCP keep-alive interval for PGlite. Without keep-alives, a client that lost power mid-transaction would hold
 * PGlite's only session forever.
 */
const PGLITE_KEEP_ALIVE_MICROS = 3_000_000;

export interface PostgresOptions extends StoreOptions, UrlOption {
  /**
   * SQL files, `pg_dump` output or migration folders, relative to the test file. They are applied once, in order, and
   * every run starts from the result.
   */
  readonly schema?: string | readonly string[];
  /**
   * `server` uses the installed PostgreSQL (Linux only). `embedded` uses PGlite, which runs one transaction at a time
   * and so cannot pass a service that uses transactions. Default: `$CAPCHECK_POSTGRES` if set, or else `server` if available.
   */
  readonly engine?: 'server' | 'embedded';
  /**
   * Lets simulated runs reuse the data from the services' slow first start, so that migrations run only once. Set it to
   * false if startup also writes elsewhere, such as to Redis. Default: true.
   */
  readonly keepMigrated?: boolean;
}

/**
 * A PostgreSQL server on port 5432 that accepts any user, password and database name. A crash aborts open transactions
 * and keeps committed ones. See docs/reference/service-stores.md.
 *
 * If `count` is above 1, the first host is the primary and the others are standbys, which the `fail-over` fault can
 * promote. With standbys or `settings`, the simulation runs the installed server as a command.
 *
 * @throws UnknownNameError for an unknown option or engine, or TypeError for an invalid value
 *
 * @example
 * ```ts
 * import { node, postgres } from 'capcheck';
 *
 * const env = { DATABASE_URL: 'postgres://postgres@db/shop' };
 * const nodes = { db: postgres({ schema: './migrations' }), api: node('./server.js', { env }) };
 * ```
 */
export function postgres(options: PostgresOptions = {}): NodeDefinition {
  checkOptions('postgres()', options, {
    ...STORE_OPTIONS,
    schema: is.either(is.string, is.strings),
    engine: is.oneOf(ENGINES),
    keepMigrated: is.boolean,
    url: is.anything,
  });
  const { keepMigrated = true } = options;
  const schema = [options.schema ?? []].flat();
  const access = { query: queryPostgres, protocol: postgresProtocol, save: saveTables };
  if (options.url !== undefined)
    return runningStore(URL_FORM, options, access, { afterReady: (context) => loadSchema(schema, context) });
  const initialData = (directory: string): string => hashSqlFiles(readSqlFiles('postgres', schema, directory));
  const isKept = keepMigrated && (options.count ?? 1) === 1;
  const store: NodeImplementation = {
    ...serverOptionsOf(options),
    count: options.count ?? 1,
    isStore: true,
    ...access,
    uncacheable:
      /copy\s[^;]{0,2000}?\sfrom\s+(?:program\b|e?'|%L)|\b(?:pg_read_\w*file|pg_ls_dir|lo_import)\s*\(|\bfile_fdw\b/i,
    hasSessions: true,
    live: {
      ...livePostgres(schema, options),
      ...(isKept && { keptData: { entries: ['postgres'], fingerprint: initialData } }),
    },
  };
  if (needsCommand('postgres', options)) {
    return defineNode({ ...store, supervised: { ...supervisedPostgres(options), ...(isKept && { initialData }) } });
  }
  return defineNode({
    ...store,
    async prepare({ role, directory }) {
      const files = readSqlFiles('postgres', schema, directory);
      const roles = new Set<string>();
      const initialize = (query: Query): void => {
        applySchema(files, query);
        for (const [name] of query('select rolname from pg_roles')) roles.add(String(name));
      };
      const isReal = usesServer(options.engine, 'CAPCHECK_POSTGRES', hasRealPostgres);
      const engine: PostgresEngine = isReal ? realPostgres(initialize) : await embeddedPostgres(directory, initialize);
      return {
        engine: engine.name,
        reset: (_seed, kept) => engine.reset(kept),
        ...(keepMigrated && { record: () => engine.record?.(), keep: () => engine.keep() }),
        fingerprint: () => JSON.stringify([hashSqlFiles(files), keepMigrated]),
        boot(machine) {
          machine.noteLimit(isReal ? 'postgres-statements' : 'pglite');
          return serve(machine, engine.start(machine), roles, isReal ? 0 : PGLITE_KEEP_ALIVE_MICROS);
        },
        takeDoubt: () => (engine.takeHiddenRace?.() === true ? describePglite(role) : undefined),
        close: () => engine.close?.(),
      };
    },
  });
}

/**
 * Accepts simulated connections to a server.
 *
 * @param roles the users that the schema has created; any other is the superuser
 * @param keepAliveMicros see `Connection.setKeepAlive`
 */
function serve(
  machine: Machine,
  server: InspectableServer,
  roles: ReadonlySet<string>,
  keepAliveMicros: number,
): BootedStore {
  const sessions = new SessionTable(machine);
  const hostsByPeer = new WeakMap<Peer, string>();
  const hostsByPid = new Map<number, string>();
  const open: PostgresServer['open'] = (peer, parameters) =>
    sessions.add(peer, (client) =>
      openDemotable(
        client,
        (filter) =>
          server.open(filter, roles.has(parameters['user']!) ? parameters : { ...parameters, user: POSTGRES }),
        (pid) => hostsByPid.set(pid, hostsByPeer.get(peer)!),
      ),
    );
  const startup = new Startup({ open, cancel: (request) => server.cancel(request) });
  machine.listen(PORT, (connection) => {
    connection.setKeepAlive(keepAliveMicros);
    hostsByPeer.set(connection, connection.peer);
    return handlerFor(connection, startup.accept(connection));
  });
  return {
    sessions,
    describeLocks() {
      try {
        return describeLockWaits(server.lockWaits(), hostsByPid);
      } catch (error) {
        // Listing locks can fail if the service has used up all connections or locked a catalogue. The run must still get
        // its verdict.
        if (error instanceof DatabaseError) return [`the locks cannot be listed: ${error.message}.`];
        if (error instanceof ServiceError) return ['the locks cannot be listed: the server does not answer.'];
        throw error;
      }
    },
  };
}
