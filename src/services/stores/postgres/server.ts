import { execFileSync } from 'node:child_process';
import {
  chownSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
} from 'node:fs';
import { join } from 'node:path';
import { serialize } from 'pg-protocol';
import { EPOCH_MICROS } from '../../../simulation/clock.ts';
import { ServiceError } from '../../definition/tests/service-error.ts';
import { LockstepServer } from '../../hosts/lockstep/lockstep-server.ts';
import { obstacleTo, type ServerProgram, Workspace } from '../../hosts/lockstep/workspace.ts';
import { compileLibrary } from '../../support/compile-c.ts';
import { type Image, readImage, writeImage } from '../../support/folder-image.ts';
import { formatFlags } from '../command-store.ts';
import { INTERNAL, POSTGRES, type PostgresEngine, type Query } from './engine.ts';
import { readLockWaits } from './lock-waits.ts';
import { initdbFromCache, programPath } from './programs.ts';
import { encodeQuery, messageReader, rowsOf } from './wire.ts';

/** The mtime that we give to copied files. A file that still has it after a run is unchanged. */
const UNCHANGED = 0;

const PRIVATE_MEMORY = 'src/services/stores/postgres/private-memory.c';

const SETTINGS = {
  listen_addresses: '',
  timezone: 'UTC',
  // fsync is unnecessary: a simulated crash kills only the processes, so written data survives in the real page cache.
  fsync: 'off',
  // The postmaster doesn't run in lockstep, so it must not start any processes except for connections.
  autovacuum: 'off',
  max_worker_processes: '0',
  max_logical_replication_workers: '0',
  // Use mmap, so that the shared memory files stay in the temporary folder too.
  dynamic_shared_memory_type: 'mmap',
  // These only make runs cheaper.
  shared_buffers: '8MB',
  bgwriter_delay: '10s',
  jit: 'off',
};

/** Clocks that are frozen at the start time of a run, used while applying the schema. */
const STOPPED_CLOCKS = {
  wallClockMicros: () => EPOCH_MICROS,
  monotonicMicros: () => 0,
  expectWork: () => undefined,
  after: () => ({ cancel: () => undefined }),
};

const serverProgram = (): ServerProgram => ({
  program: programPath('postgres'),
  install: 'apt-get install postgresql',
});

export function hasRealPostgres(): boolean {
  return obstacleTo(serverProgram()) === undefined;
}

/** The installed PostgreSQL in lockstep. Each run gets a copy of the initial data, and each boot a new server. */
export function realPostgres(initialize: (query: Query) => void): PostgresEngine<Image> {
  const workspace = new Workspace(serverProgram(), ['src/services/stores/postgres/pauses.c', PRIVATE_MEMORY]);
  const { program } = serverProgram();
  const version = /\d[\w.]*/.exec(execFileSync(program, ['--version'], { encoding: 'utf8' }))?.[0] ?? 'unknown';
  const data = workspace.path('data');
  const initial = workspace.path('initial');
  const migrated = workspace.path('migrated');
  const settings = { ...SETTINGS, ...(Number.parseInt(version) >= 18 && { io_method: 'sync' }) };
  const args = ['-D', data, '-k', workspace.folder, ...formatFlags(settings)];
  const options = { program, args, forksPerConnection: true, socket: workspace.path('.s.PGSQL.5432') };
  const pidFile = join(data, 'postmaster.pid');
  const isReady = (): boolean => existsSync(pidFile) && /^ready/m.test(readFileSync(pidFile, 'utf8'));

  /** Starts the server outside a run, shuts it down cleanly after an action, and returns the action's result. */
  const withServer = <T>(action: (server: LockstepServer) => T): T => {
    const server = new LockstepServer(workspace, STOPPED_CLOCKS, { ...options, seed: 0 });
    try {
      server.start(isReady);
      const result = action(server);
      server.shutDown('SIGINT');
      return result;
    } finally {
      server.kill();
    }
  };

  const preload = workspace.path('private-memory.so');
  compileLibrary([PRIVATE_MEMORY], preload);
  initdbFromCache(data, ['env', `LD_PRELOAD=${preload}`]);
  const { uid, gid } = statSync(workspace.folder);
  for (const path of ['', ...readdirSync(data, { recursive: true, encoding: 'utf8' })])
    chownSync(join(data, path), uid, gid);
  const templates = withServer((server) => {
    const query = connect(server);
    initialize(query);
    return query('select oid from pg_database where datistemplate');
  });
  // Delete the template databases, which make up two thirds of the files to copy.
  for (const [oid] of templates) rmSync(join(data, 'base', String(oid)), { recursive: true });
  renameSync(data, initial);
  let current: Image | undefined;
  let isRecorded = false;

  return {
    name: `PostgreSQL ${version}`,
    reset(kept) {
      if (kept !== current) {
        for (const folder of [data, migrated]) rmSync(folder, { recursive: true, force: true });
        if (kept !== undefined) writeImage(migrated, kept);
      }
      [current, isRecorded] = [kept, false];
      restoreFolder(kept === undefined ? initial : migrated, data, statSync(initial));
    },
    record: () => void (isRecorded = true),
    keep: () => readImage(data),
    start(machine) {
      const server = new LockstepServer(workspace, machine, { ...options, seed: machine.host.randomBelow(2 ** 30) });
      machine.onStop(() => {
        try {
          if (isRecorded) server.shutDown('SIGINT');
        } finally {
          server.kill();
        }
      });
      server.start(isReady);
      return {
        open(peer, parameters) {
          const session = server.open(peer);
          session.receive(serialize.startup(parameters));
          return session;
        },
        cancel: (request) => server.open({ write: () => undefined, close: () => undefined }).receive(request),
        lockWaits: () => readLockWaits(connect(server)),
      };
    },
    close: () => workspace.remove(),
  };
}

function connect(server: LockstepServer): Query {
  const output: Uint8Array[] = [];
  const session = server.open({ write: (bytes) => output.push(bytes), close: () => undefined });
  const ask = (request: Buffer): ReturnType<Query> => {
    session.receive(request);
    const reply = Buffer.concat(output.splice(0));
    const rows = rowsOf(reply);
    if (messageReader()(reply).at(-1)?.type === 'Z') return rows;
    throw new ServiceError('a statement in the schema sleeps, for example with pg_sleep');
  };
  // `pauses.c` doesn't add pauses to sessions with this application name.
  ask(serialize.startup({ user: POSTGRES, application_name: INTERNAL }));
  return (sql, copyInput) => ask(encodeQuery(sql, copyInput));
}

/** Makes `copy` equal to `original`, with the given owner. A run changes few of the files, and only those are copied again. */
function restoreFolder(
  original: string,
  copy: string,
  { uid, gid }: { uid: number; gid: number } = statSync(original),
): void {
  const { mode } = statSync(original);
  if (mkdirSync(copy, { mode, recursive: true }) !== undefined) chownSync(copy, uid, gid);
  const added = new Set(readdirSync(copy));
  for (const entry of readdirSync(original, { withFileTypes: true })) {
    const from = join(original, entry.name);
    const to = join(copy, entry.name);
    const exists = added.delete(entry.name);
    if (entry.isDirectory()) restoreFolder(from, to, { uid, gid });
    else if (!exists || statSync(to).mtimeMs !== UNCHANGED) {
      copyFileSync(from, to);
      chownSync(to, uid, gid);
      utimesSync(to, UNCHANGED, UNCHANGED);
    }
  }
  for (const name of added) rmSync(join(copy, name), { recursive: true });
}
