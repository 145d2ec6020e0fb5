import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { hashOf } from '../../../support/disk-cache.ts';
import { ServiceError } from '../../definition/tests/service-error.ts';

export interface SqlFile {
  readonly path: string;
  /** Bytes, since a dump can have binary values. */
  readonly content: Buffer;
  readonly isDump: boolean;
}

/** The comments that begin the two parts of a migration in dbmate, goose, sql-migrate and node-pg-migrate. */
const UP_PART = /^-- *(?:migrate:up|\+(?:goose|migrate) up|up migration)\b/im;
const DOWN_PART = /^-- *(?:migrate:down|\+(?:goose|migrate) down|down migration)\b/im;
const DOWN_FILE = /(^|[./\\])down\.sql(\.gz)?$|(^|[/\\])U\d[\d._]*__/;
/** Rails and dbmate remove the header of pg_dump, but not its settings. */
const DUMP = /^(-- (PostgreSQL database( cluster)?|MariaDB|MySQL) dump|SET check_function_bodies = false;)/m;
/** The custom and the tar format of pg_dump. */
const ARCHIVE = /^(PGDMP|toc\.dat\0)/;
const HEADER_BYTES = 2_000;

/**
 * Reads SQL files, without their down parts. A folder stands for all `.sql` files below it, ordered by path, except for down migrations.
 *
 * @param store the name of the store's function
 * @throws ServiceError if a path does not exist, is a folder without such files, or has another format
 */
export function readSqlFiles(store: string, paths: readonly string[], directory: string): readonly SqlFile[] {
  return paths.flatMap((path) => filesAt(store, resolve(directory, path))).map(readSqlFile);
}

/** Changes with the content or the order of the files. */
export function hashSqlFiles(files: readonly SqlFile[]): string {
  return hashOf(files.map(({ content }) => content.toString('latin1')));
}

function filesAt(store: string, path: string): readonly string[] {
  if (!existsSync(path)) throw new ServiceError(`the schema of ${store}() does not exist: ${path}`);
  if (!statSync(path).isDirectory()) return [path];
  const names = readdirSync(path, { recursive: true, encoding: 'utf8' });
  if (names.includes('toc.dat')) refuseArchive(path);
  const files = names.filter((name) => /\.sql(\.gz)?$/.test(name) && !DOWN_FILE.test(name));
  if (files.length === 0) throw new ServiceError(`the schema of ${store}() has no .sql files: ${path}`);
  // So that 10_x.sql follows 9_x.sql. In Flyway's names, V1.1__x follows V1__x, and R__x follows all versions.
  const keyOf = (name: string): string =>
    name
      .replace(/\bV\d[\d._]*?__/, (version) => `${version.slice(0, -2).replaceAll('_', '.')} `)
      .replace(/\bR__/, '~')
      .replace(/\d+/g, (digits) => digits.padStart(20, '0'));
  return files.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1)).map((name) => join(path, name));
}

function readSqlFile(path: string): SqlFile {
  const file = path.endsWith('.gz') ? decompress(path) : readFileSync(path);
  // A server takes a byte order mark for a part of the first statement. The rest may have any encoding.
  const bytes = file.toString('utf8', 0, 3) === '\uFEFF' ? file.subarray(3) : file;
  const header = bytes.toString('latin1', 0, HEADER_BYTES);
  if (ARCHIVE.test(header)) refuseArchive(path);
  if (DUMP.test(header) && !UP_PART.test(header)) return { path, content: bytes, isDump: true };
  if (header.includes('\0')) throw errorIn(path, undefined, 'this is not SQL text; unpack it, or convert it to UTF-8');
  return { path, content: Buffer.from(withoutDownParts(bytes.toString('latin1')), 'latin1'), isDump: false };
}

/**
 * Removes a migration's down sections. A section that precedes an up section is blanked, to preserve line numbers in
 * errors.
 */
function withoutDownParts(sql: string): string {
  const start = sql.search(DOWN_PART);
  if (start < 0) return sql;
  const length = sql.slice(start).search(UP_PART);
  if (length < 0) return sql.slice(0, start);
  const end = start + length;
  return sql.slice(0, start) + sql.slice(start, end).replaceAll(/.+/g, '') + withoutDownParts(sql.slice(end));
}

function decompress(path: string): Buffer {
  try {
    return gunzipSync(readFileSync(path));
  } catch (error) {
    throw errorIn(path, undefined, `cannot decompress it: ${(error as Error).message}`);
  }
}

function refuseArchive(path: string): never {
  const command = `pg_restore --file dump.sql ${relative(process.cwd(), path)}`;
  throw errorIn(path, undefined, `this is a pg_dump archive; convert it to SQL with: ${command}`);
}

export function errorIn(path: string, line: number | undefined, problem: string): ServiceError {
  return new ServiceError(`${relative(process.cwd(), path)}${line === undefined ? '' : `:${line}`}: ${problem}`);
}
