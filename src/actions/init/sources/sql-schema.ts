import { posix } from 'node:path';
import { type Fact, guess } from '../fact.ts';
import { type Folder, prefer } from '../folder.ts';

const MIGRATIONS = /^(.*\/)?(migrations?|drizzle|schemas?)(\/(postgres(ql)?|pg|mysql|mariadb))?(?=\/.*\.sql$)/;
const SCHEMA = /(^|\/)(schema|structure|init|dump|database|db|tables)\.sql$/;

/** The SQL that creates the application's tables, by its path from the root. */
export function findSqlSchema(app: Folder, factory: string): Fact | undefined {
  const otherDialect = factory === 'postgres' ? /mysql|maria|sqlite|clickhouse/ : /postgres|\bpg\b|sqlite|clickhouse/;
  const files = app.find(/\.sql$/).filter((file) => !otherDialect.test(file) && /create table/i.test(app.read(file)));
  const folder = files.map((file) => MIGRATIONS.exec(file)?.[0]).find(Boolean);
  const path =
    folder ??
    prefer(
      files.filter((file) => SCHEMA.test(file)),
      (file) => posix.basename(file) === 'schema.sql',
    );
  return path === undefined
    ? undefined
    : guess(app.pathOf(path), 'this SQL creates the tables, and the service does not run it');
}
