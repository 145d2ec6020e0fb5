import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Argv } from '../../definition/nodes/live-role.ts';
import { execute, forEachLine, killAfterThisProcess } from '../../support/processes.ts';
import { errorIn, type SqlFile } from '../sql/files.ts';

const MAX_PACKET = '--max-allowed-packet=1G';

/**
 * Loads files into the database `test` with MariaDB's own client, through a server that runs only for that.
 *
 * @throws ServiceError with the file and the line
 */
export async function loadSchema(files: readonly SqlFile[], serverArgv: Argv, socket: string): Promise<void> {
  const [program = '', ...args] = serverArgv.map(String);
  const flags = ['--skip-networking', MAX_PACKET, ...(process.getuid?.() === 0 ? ['--user=root'] : [])];
  const server = spawn(program, [...args, ...flags], { stdio: ['ignore', 'ignore', 'pipe'] });
  const exit = once(server, 'close');
  const cancelKill = killAfterThisProcess([server.pid!]);
  try {
    const log: string[] = [];
    await new Promise<void>((resolve, reject) => {
      forEachLine(server.stderr, (line) => (line.includes('ready for connections') ? resolve() : log.push(line)));
      exit.then(() => reject(new Error(`${program} did not start:\n${log.join('\n')}`)), reject);
    });
    for (const file of files) await loadFile(file, socket);
  } finally {
    server.kill();
    await exit.finally(cancelKill);
  }
}

async function loadFile({ path, content, isDump }: SqlFile, socket: string): Promise<void> {
  // The binary mode also disables the client's own commands, except for DELIMITER.
  const flags = ['--no-defaults', `--socket=${socket}`, '--binary-mode', '--default-character-set=utf8mb4', MAX_PACKET];
  try {
    await execute(['mariadb', ...flags, 'test'], isDump ? translateMysql(content) : content);
  } catch (error) {
    const { message } = error as Error;
    const [, code, line, problem] = /^ERROR (\d+) \(\w+\) at line (\d+): (.*)/ms.exec(message) ?? [];
    if (code === undefined) throw errorIn(path, undefined, message);
    throw errorIn(path, Number(line), `${problem} (error ${code})`);
  }
}

/** Removes MySQL's replication state, and gives its collations the names that they have in MariaDB. Keeps the line numbers. */
function translateMysql(dump: Buffer): Buffer {
  const text = dump
    .toString('latin1')
    .replace(/^SET @@GLOBAL\.GTID_PURGED=[^;]*;/gm, (statement) => statement.replaceAll(/./g, ''))
    .replace(/^(?!INSERT |REPLACE |\().*/gm, (line) =>
      line.replaceAll('utf8mb4_0900_bin', 'utf8mb4_nopad_bin').replaceAll('utf8mb4_0900_', 'utf8mb4_uca1400_nopad_'),
    );
  return Buffer.from(text, 'latin1');
}
