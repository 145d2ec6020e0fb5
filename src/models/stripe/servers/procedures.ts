import type { NotLeading, UnderLease } from 'capcheck/unstable/parts';
import type { Message, Task } from 'capcheck/unstable/simulation';
import type { Config } from './config.ts';
import type { AttemptArgument, Claim, ClaimArgument, KeyRow, Keys, Reconciliation, Sweep } from './keys.ts';
import { ACCOUNTS, JOURNAL, type Posting } from './ledger.ts';
import type { Statement } from './messages.ts';
import type { IsolationLevel, Transaction, TransactionResult } from './transactions.ts';

/** A request that needs a single transaction. */
interface Request {
  readonly f: string;
  readonly value: unknown;
}

/** A request that changes something, with its idempotency key. */
interface OnceArgument extends Request {
  readonly key: string;
}

type MicroOperation = readonly [f: string, key: string, value: unknown];

export const ANSWERS = 'answers';
const SETTINGS = 'settings';
const LISTS = 'lists';

/**
 * Returns the isolation level for a procedure:
 * - Claiming a key needs `serializable`. A refund is checked against the sum of all other refunds, which are separate
 *   rows, so neither row locks nor `repeatable read` would detect the conflict.
 * - Completing a payment uses `read committed` with locks. All payments update the same balances, so at a higher level
 *   concurrent payments would abort each other.
 * - Sweeping and reconciling use `repeatable read`, so that they leave a key alone if it was claimed again in the
 *   meantime.
 */
export function levelOf(procedure: keyof Procedures, { claimLevel, bookingLevel }: Config): IsolationLevel {
  switch (procedure) {
    case 'claim-key':
      return claimLevel;
    case 'perform':
      return bookingLevel;
    case 'sweep-keys':
    case 'reconcile':
      return 'repeatable read';
    default:
      return 'read committed';
  }
}

/** The stored procedures, with their arguments and results. */
export interface Procedures {
  'claim-key': { argument: ClaimArgument; result: Claim };
  'record-reply': { argument: AttemptArgument & { readonly isAccepted: boolean }; result: boolean };
  'finish-key': { argument: AttemptArgument; result: KeyRow | null };
  'begin-reversal': { argument: AttemptArgument; result: KeyRow | null };
  'record-reversal': { argument: AttemptArgument; result: boolean };
  reconcile: { argument: Statement; result: Reconciliation };
  'sweep-keys': { argument: null; result: Sweep };
  perform: { argument: OnceArgument; result: unknown };
  read: { argument: Request; result: unknown };
}

/** API server → database: runs a procedure in one transaction. */
export interface Transact<K extends keyof Procedures = keyof Procedures> extends Message<'transact', TransactReply<K>> {
  readonly procedure: K;
  readonly argument: Procedures[K]['argument'];
}

export type TransactReply<K extends keyof Procedures = keyof Procedures> =
  (TransactionResult<Procedures[K]['result']> & { readonly underLease: UnderLease }) | NotLeading;

/** Runs a stored procedure in a transaction. */
export function runProcedure<K extends keyof Procedures>(
  tx: Transaction,
  procedure: K,
  argument: Procedures[K]['argument'],
  keys: Keys,
): Task<Procedures[K]['result']> {
  const procedures: {
    [P in keyof Procedures]: (argument: Procedures[P]['argument']) => Task<Procedures[P]['result']>;
  } = {
    'claim-key': (claim) => keys.claim(claim),
    'record-reply': (reply) => keys.recordReply(reply),
    'finish-key': (attempt) => keys.finish(attempt),
    'begin-reversal': (attempt) => keys.beginReversal(attempt),
    'record-reversal': (attempt) => keys.recordReversal(attempt),
    reconcile: (statement) => keys.reconcile(statement),
    'sweep-keys': () => keys.sweep(),
    perform: (request) => performOnce(tx, request),
    read: (request) => perform(tx, request),
  };
  return procedures[procedure](argument);
}

/**
 * Performs a request, and stores its answer under the key in the same transaction. A repeated request gets the stored
 * answer.
 */
function* performOnce(tx: Transaction, { key, ...request }: OnceArgument): Task<unknown> {
  const known = yield* tx.get<{ readonly answer: unknown }>(ANSWERS, key);
  if (known !== undefined) return known.answer;
  const answer = yield* perform(tx, request);
  yield* tx.put(ANSWERS, key, { answer });
  return answer;
}

function* perform(tx: Transaction, { f, value }: Request): Task<unknown> {
  switch (f) {
    case 'read': {
      const [name] = value as readonly [string, null];
      return [name, (yield* tx.get(SETTINGS, name)) ?? null];
    }
    case 'write': {
      const [name, written] = value as readonly [string, unknown];
      yield* tx.put(SETTINGS, name, written);
      return value;
    }
    case 'txn': {
      const steps: MicroOperation[] = [];
      for (const step of value as readonly MicroOperation[]) steps.push(yield* takeStep(tx, step));
      return steps;
    }
    case 'balances':
      return Object.fromEntries(yield* tx.rows<Posting>(ACCOUNTS));
    case 'journal':
      return { entries: yield* tx.rows(JOURNAL) };
    default:
      throw new RangeError(`unknown database operation "${f}"`);
  }
}

function* takeStep(tx: Transaction, [f, key, value]: MicroOperation): Task<MicroOperation> {
  const list = (yield* tx.get<readonly unknown[]>(LISTS, key)) ?? [];
  if (f === 'r') return [f, key, list];
  yield* tx.put(LISTS, key, [...list, value]);
  return [f, key, value];
}
