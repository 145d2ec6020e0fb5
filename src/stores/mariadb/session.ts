import type { Row } from '../../checkers/atomicity/trial.ts';

/** The connection with which a snapshot works. */
export interface Session {
  readonly query: <Result = Row>(sql: string) => Promise<Result[]>;
  /** The end of a condition that holds for the names of the databases under test. */
  readonly isTested: string;
}

/** A table, sequence or trigger. */
export interface Named {
  readonly db: string;
  readonly name: string;
}

export const quote = (name: string): string => `\`${name.replaceAll('`', '``')}\``;
export const pathOf = ({ db, name }: Named): string => `${quote(db)}.${quote(name)}`;
