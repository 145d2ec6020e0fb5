import { appendFileSync, cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { entryFile } from '../../../support/package-files.ts';
import type { LiveHost, LiveRole, ProcessCommand, RoleContext } from '../../definition/nodes/live-role.ts';
import type { BootedStore, Machine, SupervisedRole } from '../../definition/nodes/node-implementation.ts';
import { handlerFor, type Peer, type StoreSession } from '../../hosts/tcp/session.ts';
import { SERVICE_PROGRAMS } from '../../support/programs.ts';
import { formatFlags, type ServerSettings, type StoreOptions } from '../command-store.ts';
import { findHost, waitUntil } from '../requests.ts';
import { SessionTable } from '../simulated/session-table.ts';
import { readSqlFiles } from '../sql/files.ts';
import { openSession, query } from './connection.ts';
import { openDemotable } from './demotion.ts';
import { PORT, POSTGRES } from './engine.ts';
import { initdb, initdbFromCache, programPath } from './programs.ts';
import { type Connect, type Queries, runQueries } from './query.ts';
import { createRelay, relayToSocket } from './relay.ts';
import { sendSchema } from './schema.ts';
import { Startup } from './startup.ts';

const SETTINGS = { listen_addresses: '', timezone: 'UTC', log_line_prefix: '' };
/** Lets a standby reconnect quickly, and keeps enough WAL for it to catch up. */
const REPLICATION = { wal_retrieve_retry_interval: '200ms', wal_keep_size: '256MB' };
/** The port that a supervised server listens on. Clients connect to the front, a proxy on the standard port. */
const INNER_PORT = 5433;
const TRUST_FRONT = 'host all all all trust\nhost replication all all trust\n';
const CLIENT_SESSIONS = "backend_type = 'client backend' and pid <> pg_backend_pid()";
const RECEIVER = 'select status from pg_stat_wal_receiver';

const formatSource = (host: string): string => `host=${host} port=${PORT} user=${POSTGRES} sslmode=disable`;

/** Turns read-only mode on or off. Connects over the server's Unix socket, which network faults don't affect. */
const demote = ({ data }: LiveHost, isDemoted: boolean): Promise<string> =>
  query(data, `alter system set default_transaction_read_only = ${isDemoted}`, 'select pg_reload_conf()');

export const isPostgresPrimary = async (host: string): Promise<boolean> =>
  (await query(host, 'select pg_is_in_recovery()')) === 'f';

/**
 * Formats the setting that makes a standby follow `primary`. If `primary` is omitted, the standby stops replicating.
 */
function formatConninfo({ name }: LiveHost, primary?: LiveHost): string {
  return `primary_conninfo = '${primary ? `${formatSource(primary.address)} application_name=${name}` : ''}'`;
}

async function follow(standby: LiveHost, primary?: LiveHost): Promise<void> {
  await query(standby.address, `alter system set ${formatConninfo(standby, primary)}`, 'select pg_reload_conf()');
}

/** Promotes the standby with the most complete log. The others then follow it. */
async function promote({ hosts }: RoleContext): Promise<void> {
  // Stop replication before comparing logs. Otherwise WAL still in transit from the old primary could put a standby
  // ahead of the new primary, which it could then never follow.
  await Promise.all(
    hosts.map(async (host) => {
      await follow(host);
      await waitUntil(`${host.name} stops replicating`, async () => (await query(host.address, RECEIVER)) === '');
    }),
  );
  const position = "select greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) - '0/0'";
  const bytes = await Promise.all(hosts.map(async ({ address }) => Number(await query(address, position))));
  const best = hosts[bytes.indexOf(Math.max(...bytes))]!;
  await query(best.address, 'select pg_promote()');
  for (const standby of hosts) if (standby !== best) await follow(standby, best);
}

function serverOf({ data }: LiveHost, { count = 1, settings }: StoreOptions, fixed?: ServerSettings): ProcessCommand {
  const flags = formatFlags({ ...SETTINGS, ...(count > 1 && REPLICATION), ...settings, ...fixed });
  return {
    argv: [programPath('postgres'), '-D', 'postgres', '-k', data, ...flags],
    env: {},
    cwd: 'data',
    refusesRoot: true,
  };
}

/** Under the supervisor, the front is a part of the simulation, and reaches the server on a second port. */
export function supervisedPostgres(options: StoreOptions): SupervisedRole {
  return {
    extension: 'src/services/stores/postgres/pauses.c',
    processes: ({ host }) => [serverOf(host, options, { listen_addresses: host.bind, port: INNER_PORT })],
    front: (machine) => serveFront(machine, INNER_PORT),
  };
}

/**
 * The installed PostgreSQL as a command. Each server listens on a Unix socket, behind a front that accepts any user,
 * password and database name.
 */
export function livePostgres(schema: readonly string[], options: StoreOptions): LiveRole {
  const { count = 1 } = options;
  return {
    requires: [{ program: programPath('postgres'), install: 'apt-get install postgresql' }],
    prepare({ hosts: [primary, ...standbys], directory }) {
      readSqlFiles('postgres', schema, directory);
      // A simulation needs a byte-identical data directory on every machine, so only live runs with proxies use the
      // cache.
      const create = primary!.address === primary!.bind ? initdb : initdbFromCache;
      create(join(primary!.data, 'postgres'));
      appendFileSync(join(primary!.data, 'postgres', 'pg_hba.conf'), TRUST_FRONT);
      // The primary hasn't started yet, so copying its directory is as good as a base backup.
      for (const standby of standbys) {
        cpSync(primary!.data, standby.data, { recursive: true });
        writeFileSync(join(standby.data, 'postgres', 'standby.signal'), '');
        appendFileSync(join(standby.data, 'postgres', 'postgresql.conf'), `${formatConninfo(standby, primary)}\n`);
      }
    },
    // On macOS, the server does not start without a locale.
    processes: ({ host }) => [{ ...serverOf(host, options), env: { LC_ALL: 'C' }, quitSignal: 'SIGQUIT' }],
    front: {
      port: PORT,
      argv: [process.execPath, fileURLToPath(entryFile(SERVICE_PROGRAMS.postgresFront))],
      open: relayToSocket,
    },
    noSyncFlags: formatFlags({ fsync: 'off', full_page_writes: 'off' }),
    ready: async ({ host }) =>
      (await isPostgresPrimary(host.address)) || (await query(host.address, RECEIVER)) === 'streaming',
    afterReady: (context) => loadSchema(schema, context),
    terminateSessions: ({ data }, probability) =>
      query(
        data,
        `select pg_terminate_backend(pid) from pg_stat_activity where ${CLIENT_SESSIONS} and random() < ${probability}`,
      ),
    ...(count === 1 && { demote, storePort: PORT }),
    ...(count > 1 && { promote, leader: ({ hosts }: RoleContext) => findHost(hosts, isPostgresPrimary) }),
  };
}

export async function loadSchema(schema: readonly string[], { hosts, directory }: RoleContext): Promise<void> {
  if (schema.length === 0) return;
  const session = await openSession(hosts[0]!.address);
  await sendSchema(readSqlFiles('postgres', schema, directory), session).finally(session.close);
}

/** Accepts simulated connections, and passes them to a supervised server on another port of the same host. */
function serveFront(machine: Machine, serverPort: number): BootedStore {
  const connect: Connect = (handler) => machine.connect(machine.host.name, serverPort, handler);
  const relay = createRelay(connect);
  const sessions = new SessionTable(machine);
  const startup = new Startup({
    cancel: (request) => relay.cancel(request),
    open(peer, parameters) {
      const open = (client: Peer): StoreSession => relay.open(client, parameters);
      return 'replication' in parameters ? open(peer) : addSession(sessions, peer, open, connect);
    },
  });
  machine.listen(PORT, (connection) => handlerFor(connection, startup.accept(connection)));
  return { sessions };
}

/**
 * Registers a session that faults can terminate. Closing the connection wouldn't stop a running statement, so
 * termination calls `pg_terminate_backend`, and the client stays connected until the server ends the session.
 */
function addSession(
  sessions: SessionTable,
  peer: Peer,
  open: (client: Peer) => StoreSession,
  connect: Connect,
): StoreSession {
  let pid: number | undefined;
  let isTerminating = false;
  const write = (bytes: Uint8Array): void => peer.write(bytes);
  return sessions.add({ write, close: () => void (isTerminating || peer.close()) }, (client) => {
    const close = (): void => (isTerminating ? peer : client).close();
    const session = openDemotable({ write, close }, open, (id) => (pid = id));
    return {
      ...session,
      close: () => void (isTerminating || session.close()),
      terminate() {
        if (pid === undefined) return;
        isTerminating = true;
        runQueries(connect, terminateBackend(pid), (result) => {
          if (!('rows' in result)) session.close();
        });
      },
    };
  });
}

function* terminateBackend(pid: number): Queries {
  return { rows: yield `select pg_terminate_backend(${pid})` };
}
