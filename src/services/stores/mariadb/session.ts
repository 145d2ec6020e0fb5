import type { Row } from '../../atomicity/checker/trial.ts';

/** The database connection used to take and restore a snapshot. */
export interface Session {
  readonly query: <Result = Row>(sql: string) => Promise<Result[]>;
  /** The tail of an SQL condition that matches the names of the databases under test. */
  readonly isTested: string;
  /** The database for the snapshot's own tables. The locks that stall writes are named after it. */
  readonly own: string;
}

/** A table, sequence or trigger. */
export interface SchemaObject {
  readonly db: string;
  readonly name: string;
}

export const quoteName = (name: string): string => `\`${name.replaceAll('`', '``')}\``;
export const qualifiedName = ({ db, name }: SchemaObject): string => `${quoteName(db)}.${quoteName(name)}`;

/** On a server that capcheck didn't start: the database that holds copies of `database`'s tables. */
export const companionOf = (database: string): string => `${database}_saved`;

/** The codes of errors. */
export const ERROR = { lockWaitTimeout: 1205, lacksPrivilege: 1227, triggerNeedsSuper: 1419 } as const;

/** Returns undefined if an action fails with one of these errors. */
export async function unlessRefused<T>(action: Promise<T>, ...codes: readonly number[]): Promise<T | undefined> {
  try {
    return await action;
  } catch (error) {
    if (codes.includes((error as { errno: number }).errno)) return undefined;
    throw error;
  }
}

/** The value of an aggregate over some rows; 0 for NULL. */
export async function aggregate({ query }: Session, expression: string, from: string): Promise<number> {
  return Number((await query(`select ${expression} as result from ${from}`))[0]!['result']);
}
