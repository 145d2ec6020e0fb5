// Small random services on three tables of two numbers each, with transactions, locks, a trigger and a function.
import * as fc from 'fast-check';

export interface Statement {
  /**
   * `read` and `lock` remember the number, and `store` writes the latest one plus `value`. `copy` calls a function that does
   * the same with the next table. `check` reads, and ends the request unless it finds `value`.
   */
  readonly verb: 'read' | 'lock' | 'check' | 'set' | 'add' | 'store' | 'copy';
  readonly table: number;
  readonly row: number;
  readonly value: number;
}

export interface Handler {
  readonly blocks: readonly { readonly isTransaction: boolean; readonly statements: readonly Statement[] }[];
  /** Whether it replies with the numbers that it has read. */
  readonly replies: boolean;
}

export interface GeneratedService {
  readonly handlers: readonly [Handler, Handler];
  /** Whether each update of table 2 adds the same row of table 0 to that of table 1. */
  readonly hasTrigger: boolean;
}

const statement = fc.record<Statement>({
  verb: fc.constantFrom('read', 'lock', 'check', 'set', 'add', 'store', 'copy'),
  table: fc.constantFrom(0, 0, 1, 2),
  row: fc.constantFrom(0, 0, 1),
  value: fc.constantFrom(0, 1, 2),
});
const block = fc.record({
  isTransaction: fc.boolean(),
  statements: fc.array(statement, { minLength: 1, maxLength: 3 }),
});
const handler = fc.record({ blocks: fc.array(block, { minLength: 1, maxLength: 2 }), replies: fc.boolean() });

export const generatedService: fc.Arbitrary<GeneratedService> = fc.record({
  handlers: fc.tuple(handler, handler),
  hasTrigger: fc.boolean(),
});
