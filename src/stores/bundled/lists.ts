import { NO_LOST_COMMIT } from '../../checkers/commits/no-lost-commit.ts';
import type { IsolationLevel } from '../../checkers/isolation/level.ts';
import { outcomeOf, Refused } from '../../definition/clients/client-errors.ts';
import type { TestDefinition } from '../../definition/tests/test-definition.ts';
import { listAppend } from '../../workloads/catalogue/transactions.ts';

/** A step of a transaction. The list of a read is null until it has been performed. */
export type Step =
  readonly ['append', key: number, element: number] | readonly ['r', key: number, list: readonly number[] | null];

/** Transactions on lists that must satisfy an isolation level. */
export function lists(isolation: IsolationLevel): Required<Pick<TestDefinition, 'workload' | 'guarantees'>> {
  return { workload: listAppend({ isolation }), guarantees: [NO_LOST_COMMIT] };
}

/** A connection with interactive transactions. */
export interface ListSession {
  begin(): Promise<unknown> | void;
  read(key: number): Promise<readonly number[]>;
  append(key: number, element: number): Promise<unknown>;
  commit(): Promise<unknown>;
  rollBack(): Promise<unknown>;
}

/**
 * Performs a transaction, and returns its steps with the lists that it read.
 *
 * @throws Refused after any error before the commit, and after an error of the commit that is known to be definite
 */
export async function transact(session: ListSession, steps: readonly Step[]): Promise<readonly Step[]> {
  const performed: Step[] = [];
  try {
    await session.begin();
    for (const step of steps) {
      if (step[0] === 'append') await session.append(step[1], step[2]);
      performed.push(step[0] === 'append' ? step : ['r', step[1], await session.read(step[1])]);
    }
  } catch (error) {
    throw await refuse(session, error as Error);
  }
  try {
    await session.commit();
  } catch (error) {
    throw outcomeOf(error) === 'fail' ? await refuse(session, error as Error) : error;
  }
  return performed;
}

/** If the rollback fails, the `cause` discards the connection, so that no later commit can include these writes. */
function refuse(session: ListSession, error: Error): Promise<Refused> {
  return session.rollBack().then(
    () => new Refused(error.message),
    () => new Refused(error.message, { cause: error }),
  );
}
