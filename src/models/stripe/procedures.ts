import {
  type AttemptArgument,
  beginReversal,
  type ClaimArgument,
  claimKey,
  finishKey,
  forgetKey,
  lookUpKey,
  reconcileKeys,
  recordReply,
  recordReversal,
  sweepKeys,
} from './keys.ts';
import { readBalances, readJournal } from './ledger.ts';
import type { Statement } from './messages.ts';
import type { IsolationLevel, Transaction } from './transactions.ts';
import type { Mechanisms } from './variants.ts';
import type { Task } from '../../simulation/task.ts';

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

const ANSWERS = 'answers';
const SETTINGS = 'settings';
const LISTS = 'lists';

/**
 * The level that a procedure needs:
 *
 * - To claim a key: `serializable`. A refund is compared with the sum of the others, which are other rows, so neither row
 *   locks nor `repeatable read` would show two refunds to each other.
 * - To complete a payment: `read committed`, with locks. All payments change the same balances, and at a higher level each
 *   would abort those beside it.
 * - To delete old keys, and to compare others with the network's statement: `repeatable read`, so that a key that was
 *   claimed again in the meantime stays.
 */
export function levelOf(procedure: string, { claimLevel, bookingLevel }: Mechanisms): IsolationLevel {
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

/** Runs a stored procedure in a transaction. */
export function runProcedure(
  tx: Transaction,
  procedure: string,
  argument: unknown,
  now: number,
  mechanisms: Mechanisms,
): Task<unknown> {
  switch (procedure) {
    case 'claim-key':
      return claimKey(tx, argument as ClaimArgument, now, mechanisms);
    case 'look-up-key':
      return lookUpKey(tx, argument as ClaimArgument, now, mechanisms);
    case 'record-reply':
      return recordReply(tx, argument as AttemptArgument & { readonly isAccepted: boolean });
    case 'finish-key':
      return finishKey(tx, argument as AttemptArgument, mechanisms);
    case 'forget-key':
      return forgetKey(tx, argument as AttemptArgument);
    case 'begin-reversal':
      return beginReversal(tx, argument as AttemptArgument);
    case 'record-reversal':
      return recordReversal(tx, argument as AttemptArgument);
    case 'reconcile':
      return reconcileKeys(tx, argument as Statement, now);
    case 'sweep-keys':
      return sweepKeys(tx, now, mechanisms);
    case 'perform':
      return performOnce(tx, argument as OnceArgument);
    case 'read':
      return perform(tx, argument as Request);
    default:
      throw new RangeError(`there is no procedure "${procedure}"`);
  }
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
      return yield* readBalances(tx);
    case 'journal':
      return { entries: yield* readJournal(tx) };
    default:
      throw new RangeError(`the database can't perform "${f}"`);
  }
}

function* takeStep(tx: Transaction, [f, key, value]: MicroOperation): Task<MicroOperation> {
  const list = (yield* tx.get<readonly unknown[]>(LISTS, key)) ?? [];
  if (f === 'r') return [f, key, list];
  yield* tx.put(LISTS, key, [...list, value]);
  return [f, key, value];
}
