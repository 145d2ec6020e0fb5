import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { LiveHost, LiveRole } from '../../../live/live-role.ts';
import { initdb, pathOf } from '../../../live/postgres-programs.ts';
import { execute, nodeArgv } from '../../../live/processes.ts';
import { entryFile, PROGRAMS } from '../../../package-files.ts';
import { POSTGRES } from './engine.ts';
import { readSchema } from './schema.ts';

/**
 * The installed PostgreSQL in a live run. It listens on a Unix socket, behind a front that accepts any user, password and
 * database name, as in the simulation.
 */
export function livePostgres(schema: readonly string[]): LiveRole {
  const psql = ({ address }: LiveHost, ...args: readonly string[]): Promise<string> =>
    execute([
      pathOf('psql'),
      `host=${address} port=5432 user=${POSTGRES} dbname=${POSTGRES} sslmode=disable`,
      '-XAtq',
      ...args,
    ]);
  return {
    requires: ['postgres', 'psql'].map((name) => ({ program: pathOf(name), install: 'apt-get install postgresql' })),
    prepare({ hosts: [host], directory }) {
      readSchema(schema, directory);
      initdb(join(host!.data, 'postgres'), '--wal-segsize=1');
      writeFileSync(join(host!.data, 'roles'), POSTGRES);
    },
    processes: ({ host: { data, bind } }) => [
      {
        argv: [
          pathOf('postgres'),
          '-D',
          'postgres',
          '-k',
          data,
          '--listen_addresses=',
          '--timezone=UTC',
          '--log_line_prefix=',
        ],
        env: {},
        cwd: 'data',
        refusesRoot: true,
      },
      { argv: [...nodeArgv(fileURLToPath(entryFile(PROGRAMS.postgresFront))), bind], env: {}, cwd: 'data' },
    ],
    ready: ({ host }) => psql(host, '-c', 'select'),
    async setUp({ hosts: [host], directory }) {
      for (const { path } of readSchema(schema, directory))
        await psql(host!, '--single-transaction', '--set=ON_ERROR_STOP=1', '--file', path);
      writeFileSync(join(host!.data, 'roles'), await psql(host!, '-c', 'select rolname from pg_roles'));
    },
  };
}
