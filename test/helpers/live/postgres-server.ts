import { execFileSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { programPath } from '../../../src/services/stores/postgres/programs.ts';
import { asNobody, hasProgram } from '../../../src/services/support/machine.ts';
import { freePort } from '../campaign/redis-server.ts';

export const HAS_POSTGRES: boolean = hasProgram(programPath('pg_ctl'));

export interface PostgresServer {
  readonly port: number;
  readonly stop: () => void;
}

/** Starts PostgreSQL on a free port with the user `postgres`, and waits until it accepts connections. */
export async function startPostgres(directory: string): Promise<PostgresServer> {
  const run = (program: string, ...flags: readonly string[]): void => {
    const [command, ...args] = [...asNobody(), programPath(program), '-D', 'data', ...flags];
    execFileSync(command!, args, { cwd: directory, stdio: 'ignore' });
  };
  const port = await freePort();
  chmodSync(directory, 0o777);
  run('initdb', '-A', 'trust', '-U', 'postgres', '--no-sync');
  run('pg_ctl', '-o', `-p ${port} -k '' -h 127.0.0.1 -F`, '--wait', 'start');
  return { port, stop: () => run('pg_ctl', '-m', 'immediate', 'stop') };
}
