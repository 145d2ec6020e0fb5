import { isUtf8 } from 'node:buffer';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Argv } from '../../definition/nodes/live-role.ts';
import { killAfterThisProcess, onEachLine, runProgram } from '../../support/processes.ts';
import { errorIn, type SqlFile } from '../sql/files.ts';
import { lexemeAt } from '../sql/tokens.ts';
import { connect } from './connection.ts';

const MAX_PACKET = '--max-allowed-packet=1G';

/**
 * Loads SQL files into the `test` database, using MariaDB's command-line client and a temporary server.
 * @throws ServiceError with the file and line of the failing statement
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
      onEachLine(server.stderr, (line) => (line.includes('ready for connections') ? resolve() : log.push(line)));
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
    await runProgram(
      ['mariadb', ...flags, 'test'],
      isDump ? translateCollations(withoutReplication(content)) : content,
    );
  } catch (error) {
    const { message } = error as Error;
    const [, code, line, problem] = /^ERROR (\d+) \(\w+\) at line (\d+): (.*)/ms.exec(message) ?? [];
    if (code === undefined) throw errorIn(path, undefined, message);
    throw errorIn(path, Number(line), `${problem} (error ${code})`);
  }
}

/** Like `loadSchema`, over connections to a server that already runs, and without MariaDB's programs. */
export async function sendSchema(files: readonly SqlFile[], host: string): Promise<void> {
  for (const { path, content, isDump } of files) {
    if (!isUtf8(content)) throw errorIn(path, undefined, 'this is not UTF-8; convert it, or dump with --hex-blob');
    const db = await connect(host, { multipleStatements: true });
    try {
      const isMariadb = JSON.stringify((await db.query('select version()'))[0]).includes('MariaDB');
      const bytes = isDump ? withoutReplication(content) : content;
      const script = (isDump && isMariadb ? translateCollations(bytes) : bytes).toString();
      for (const [start, end] of splitScript(script))
        await db.query(script.slice(start, end)).catch(({ message, errno }: Error & { errno: number }) => {
          throw errorIn(path, script.slice(0, start).split('\n').length, `${message} (error ${errno})`);
        });
    } finally {
      db.destroy();
    }
  }
}

/**
 * Splits a script into statements, honouring the MariaDB client's DELIMITER command, and yields each statement's range.
 */
function* splitScript(script: string): Generator<readonly [start: number, end: number]> {
  const command = /delimiter[ \t]+(\S+)|\/\*M?!999999.*?\*\//iy;
  let delimiter = ';';
  let start: number | undefined;
  for (let offset = 0; offset < script.length;) {
    command.lastIndex = offset;
    const match = start === undefined ? command.exec(script) : null;
    if (match !== null) [delimiter, offset] = [match[1] ?? delimiter, command.lastIndex];
    else if (script.startsWith(delimiter, offset)) {
      if (start !== undefined) yield [start, offset];
      [start, offset] = [undefined, offset + delimiter.length];
    } else {
      const { type, text } = lexemeAt(script, offset, 'mysql');
      if (type !== 'comment' && text.trim() !== '') start ??= offset;
      // The lexer reads `END$$` as a single word, so stop at a delimiter inside a word.
      offset += (type === 'word' ? text.split(delimiter)[0]! : text).length;
    }
  }
  if (start !== undefined) yield [start, script.length];
}

/** Removes MySQL's replication state. Keeps the line numbers. */
function withoutReplication(dump: Buffer): Buffer {
  return replaceIn(dump, /^SET @@(GLOBAL\.GTID_PURGED|SESSION\.SQL_LOG_BIN) ?=[^;]*;/gm, (statement) =>
    statement.replaceAll(/./g, ''),
  );
}

/** Gives MySQL's collations the names that they have in MariaDB. */
function translateCollations(dump: Buffer): Buffer {
  return replaceIn(dump, /^(?!INSERT |REPLACE |\().*/gm, (line) =>
    line.replaceAll('utf8mb4_0900_bin', 'utf8mb4_nopad_bin').replaceAll('utf8mb4_0900_', 'utf8mb4_uca1400_nopad_'),
  );
}

function replaceIn(bytes: Buffer, pattern: RegExp, replace: (match: string) => string): Buffer {
  return Buffer.from(bytes.toString('latin1').replace(pattern, replace), 'latin1');
}
