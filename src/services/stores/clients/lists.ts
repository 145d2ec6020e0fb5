import { NO_LOST_COMMIT } from '../../../checkers/commits/no-lost-commit.ts';
import type { IsolationLevel } from '../../../checkers/isolation/level.ts';
import { show } from '../../../history/history-error.ts';
import { checkOptionNames } from '../../../support/unknown-name-error.ts';
import { listAppend, type TransactionCalls } from '../../../workloads/catalogue/transactions.ts';
import { Random } from '../../../workloads/random.ts';
import { outcomeOfError, Refused } from '../../definition/clients/client-errors.ts';
import { InvalidResultError } from '../../definition/tests/service-error.ts';
import type { ClientContext } from '../../definition/tests/test-definition.ts';
import { sleep } from '../../support/within.ts';
import type { DatabaseClient } from './database-client.ts';

/**
 * Keys are replaced often, because the first append to a key inserts a row and so exercises different code than later
 * updates.
 */
const WORKLOAD = { maxWritesPerKey: 6, skewPercent: 50 };
/**
 * The percentage of transactions that stall once between two steps. Stalls are long, because some anomalies need other
 * transactions to start and finish in the meantime.
 */
const STALL_PERCENT = 50;
const MAX_STALL_MILLIS = 250;
/**
 * The percentage of stalls that come right after the first step. That step takes the snapshot, so all remaining steps
 * then see old data.
 */
const EARLY_PERCENT = 75;
/**
 * The maximum random delay before a transaction begins. Without it, all transactions in a burst would get the same
 * snapshot.
 */
const MAX_START_MILLIS = 50;

/** @experimental */
export type ListClient = DatabaseClient<
  TransactionCalls<readonly ['append', key: number, element: number], readonly number[]>
>;

/** @experimental */
export interface ListOptions {
  /** The isolation level that the database promises, and that the test checks. Default: `serializable`. */
  readonly isolation?: IsolationLevel;
}

/** A step of a transaction. The list of a read is null until it has been performed. */
export type ListStep =
  readonly ['append', key: number, element: number] | readonly ['r', key: number, list: readonly number[] | null];

/**
 * A connection with interactive transactions.
 *
 * @experimental
 */
export interface ListSession {
  begin(): Promise<unknown> | void;
  /** Returns the key's list, or an empty list if the key has no value. */
  read(key: number): Promise<readonly number[]>;
  append(key: number, element: number): Promise<unknown>;
  commit(): Promise<unknown>;
  rollBack(): Promise<unknown>;
  /** Called after an unknown outcome or a timeout. The next transaction opens a new connection. */
  close(): unknown;
}

export function listChecks({ isolation = 'serializable' }: ListOptions): Pick<ListClient, 'workload' | 'guarantees'> {
  return { workload: listAppend({ ...WORKLOAD, isolation }), guarantees: [NO_LOST_COMMIT] };
}

/**
 * Checks the isolation of any database with interactive transactions, and that it loses no commit. Transactions read and
 * append to lists, and sometimes stall between two statements. An error before the commit counts as a rollback.
 *
 * @experimental
 * @example
 * ```ts
 * import { clients, command, defineTest, type ListSession } from 'capcheck';
 *
 * declare function openSession(host: string): Promise<ListSession>;
 *
 * export default defineTest({
 *   nodes: { db: command(['my-database']) },
 *   ...clients.lists(({ home }) => openSession(home('db')), { isolation: 'snapshot-isolation' }),
 * });
 * ```
 */
export function lists(
  connect: (context: ClientContext) => ListSession | Promise<ListSession>,
  options: ListOptions = {},
): ListClient {
  checkOptionNames('clients.lists()', options, ['isolation']);
  return {
    ...listChecks(options),
    async client(context) {
      const session = await connect(context);
      // `close` is required so that a timed-out transaction never shares its connection with the next transaction.
      if (typeof session.close !== 'function') throw new TypeError('clients.lists(): a session must have "close".');
      return { txn: (steps) => transact(session, steps).then(requireLists), close: () => session.close() };
    },
  };
}

/** A history takes null for an empty list, so a read that has no result would look like lost data. */
function requireLists(steps: readonly ListStep[]): readonly ListStep[] {
  const invalid = steps.find(([kind, , list]) => kind === 'r' && !Array.isArray(list));
  if (invalid === undefined) return steps;
  throw new InvalidResultError(
    `clients.lists(): read must return a list, not ${show(invalid[2])}; return [] for a key without a value.`,
  );
}

/**
 * Runs a transaction, and returns its steps with the read results filled in.
 * @throws Refused for any error before the commit, and for a commit error which proves that the commit failed
 */
export async function transact(session: ListSession, steps: readonly ListStep[]): Promise<readonly ListStep[]> {
  // Seed the stalls from the transaction's own steps. It then stalls in the same way in a live run, and when shrinking
  // removes other transactions.
  const random = new Random(JSON.stringify(steps));
  const stalls = random.percent(STALL_PERCENT);
  const stalledStep = random.percent(EARLY_PERCENT) ? 0 : random.below(steps.length);
  const performed: ListStep[] = [];
  try {
    if (!stalls) await sleep(random.below(MAX_START_MILLIS));
    await session.begin();
    for (const [i, step] of steps.entries()) {
      if (step[0] === 'append') await session.append(step[1], step[2]);
      performed.push(step[0] === 'append' ? step : ['r', step[1], await session.read(step[1])]);
      if (stalls && i === stalledStep) await sleep(random.below(MAX_STALL_MILLIS));
    }
  } catch (error) {
    throw await refuse(session, error as Error);
  }
  try {
    await session.commit();
  } catch (error) {
    throw outcomeOfError(error) === 'fail' ? await refuse(session, error as Error) : error;
  }
  return performed;
}

/**
 * Rolls back the transaction and returns the error to throw. If the rollback fails, the error gets a `cause`, which
 * makes the client discard the connection so that no later commit can include these writes.
 */
function refuse(session: ListSession, error: Error): Promise<Refused> {
  return session.rollBack().then(
    () => new Refused(error.message),
    () => new Refused(error.message, { cause: error }),
  );
}
