import type { ClientFunctions } from '../../definition/tests/test-definition.ts';
import { type ListSession, type Step, transact } from '../bundled/lists.ts';
import { KEYS } from '../bundled/registers.ts';
import { connect, query, queryValue } from './connection.ts';

/** Clients that time out abandon their connections, with their locks. */
export const LIMITS = { 'max-connections': 1_000, 'idle-transaction-timeout': 3, 'innodb-lock-wait-timeout': 1 };

const APPEND = "insert into test.lists values (?, ?) on duplicate key update elements = concat(elements, ',', ?)";

export async function createTables(host: string): Promise<void> {
  await query(host, 'create table test.lists (id int primary key, elements text not null)');
  await query(host, 'create table test.registers (id char(1) primary key, value int)');
  await query(host, `insert into test.registers values ${KEYS.map((key) => `('${key}', null)`).join()}`);
}

export async function listClient(host: string): Promise<ClientFunctions<object>> {
  const db = await connect(host);
  const session: ListSession = {
    begin: () => db.beginTransaction(),
    async read(key) {
      const text = (await queryValue(db, 'select elements from test.lists where id = ?', [key])) as string | undefined;
      return text?.split(',').map(Number) ?? [];
    },
    append: (key, element) => db.query(APPEND, [key, element, element]),
    commit: () => db.commit(),
    rollBack: () => db.rollback(),
  };
  return { txn: (steps: readonly Step[]) => transact(session, steps), close: () => db.destroy() };
}
