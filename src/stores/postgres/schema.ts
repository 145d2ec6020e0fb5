import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { DatabaseError } from 'pg-protocol';
import { ServiceError } from '../../definition/tests/service-error.ts';
import type { Query } from './engine.ts';

export interface SqlFile {
  readonly path: string;
  readonly sql: string;
}

/** pg_dump writes these commands for psql. */
const PSQL_RESTRICTION = /^\\(un)?restrict .*/gm;

/** The part that undoes a migration, in the files of dbmate, goose, sql-migrate and node-pg-migrate. */
const DOWN_PART = /^-- *(?:migrate:down|\+(?:goose|migrate) down|down migration)\b[^]*/im;

/**
 * Reads SQL files, without their down parts. A folder stands for all `.sql` files below it, ordered by path, except for down migrations.
 *
 * @throws ServiceError if a path does not exist, or is a folder without such files
 */
export function readSchema(paths: readonly string[], directory: string): readonly SqlFile[] {
  return paths
    .flatMap((path) => filesAt(resolve(directory, path)))
    .map((path) => ({ path, sql: readFileSync(path, 'utf8').replace(PSQL_RESTRICTION, '').replace(DOWN_PART, '') }));
}

function filesAt(path: string): readonly string[] {
  if (!existsSync(path)) throw new ServiceError(`the schema of postgres() does not exist: ${path}`);
  if (!statSync(path).isDirectory()) return [path];
  const names = readdirSync(path, { recursive: true, encoding: 'utf8' });
  const files = names.filter((name) => name.endsWith('.sql') && !/(^|[./\\])down\.sql$/.test(name));
  if (files.length === 0) throw new ServiceError(`the schema of postgres() has no .sql files: ${path}`);
  // So that 10_x.sql follows 9_x.sql.
  const keyOf = (name: string): string => name.replace(/\d+/g, (digits) => digits.padStart(20, '0'));
  return files.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1)).map((name) => join(path, name));
}

/** @throws ServiceError with the file, and the line if PostgreSQL reports one */
export function applySchema(files: readonly SqlFile[], query: Query): void {
  for (const file of files) {
    try {
      query(file.sql);
    } catch (error) {
      failIn(file, error);
    }
    query('reset role; reset all');
  }
}

/** Throws an error again; one of PostgreSQL as a ServiceError with its place in the file. */
export function failIn({ path, sql }: SqlFile, error: unknown): never {
  if (!(error instanceof DatabaseError)) throw error;
  const before = Array.from(sql).slice(0, Number(error.position) - 1);
  const line = error.position === undefined ? '' : `:${before.join('').split('\n').length}`;
  throw new ServiceError(`${relative(process.cwd(), path)}${line}: ${error.message} (SQLSTATE ${error.code})`);
}
