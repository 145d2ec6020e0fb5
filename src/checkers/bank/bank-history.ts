import type { History, Outcome } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { type Integer, isInteger } from '../core/operations/integer.ts';

export type Balances = ReadonlyMap<string, Integer>;

/**
 * A transfer between two accounts. `invokedAt` and `completedAt` are positions in the history; `Infinity` if it has no
 * known end.
 */
export interface Transfer {
  readonly from: string;
  readonly to: string;
  readonly amount: Integer;
  readonly outcome: Outcome;
  readonly invokedAt: number;
  readonly completedAt: number;
}

/** A successful read of all balances. */
export interface BalanceRead {
  readonly completion: Operation;
  readonly invokedAt: number;
  readonly completedAt: number;
  readonly balances: Balances;
}

export interface BankHistory {
  /** In the order of invocations; failed ones are excluded. */
  readonly transfers: readonly Transfer[];
  /** In the order of completions. */
  readonly reads: readonly BalanceRead[];
}

/**
 * Reads the operations `transfer` with `{from, to, amount}` and `balances` (in Jepsen's files `read`) with `{account:
 * balance, …}`.
 *
 * @throws HistoryError for values of another shape
 */
export function readBank({ operations, pairs }: History): BankHistory {
  const transfers: Transfer[] = [];
  const reads: BalanceRead[] = [];
  operations.forEach((invoke, invokedAt) => {
    if (invoke.type !== 'invoke' || typeof invoke.process !== 'number') return;
    const at = pairs[invokedAt]!;
    const completion = operations[at];
    const outcome = completion === undefined || completion.type === 'invoke' ? 'info' : completion.type;
    if (invoke.f === 'transfer' && outcome !== 'fail')
      transfers.push({ ...transferOf(invoke), outcome, invokedAt, completedAt: outcome === 'ok' ? at : Infinity });
    else if ((invoke.f === 'balances' || invoke.f === 'read') && outcome === 'ok')
      reads.push({ completion: completion!, invokedAt, completedAt: at, balances: balancesOf(completion!) });
  });
  return { transfers, reads: reads.sort((a, b) => a.completedAt - b.completedAt) };
}

/**
 * Converts an object to balances, or a list, whose accounts are numbered from 0. Undefined if a balance is not an
 * integer.
 */
export function toBalances(value: unknown): Balances | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const entries = Object.entries(value);
  return entries.every(([, balance]) => isInteger(balance)) ? new Map(entries) : undefined;
}

function balancesOf({ value, index }: Operation): Balances {
  const balances = toBalances(value ?? []);
  if (balances !== undefined) return balances;
  throw new HistoryError(`invalid balances ${show(value)}; expected {account: integer, …}${inCents(value)}`, {
    operation: index,
    field: 'value',
  });
}

function transferOf({ value, index }: Operation): Pick<Transfer, 'from' | 'to' | 'amount'> {
  const { from, to, amount } = (value ?? {}) as Readonly<Record<string, unknown>>;
  const isName = (name: unknown): name is string | number => typeof name === 'string' || typeof name === 'number';
  if (isName(from) && isName(to) && isInteger(amount)) return { from: String(from), to: String(to), amount };
  const advice = inCents([amount]);
  throw new HistoryError(
    `invalid transfer ${show(value)}; expected {from, to, amount} with an integer amount${advice}`,
    {
      operation: index,
      field: 'value',
    },
  );
}

/** A hint for balances that are fractions: sums of floating-point numbers are not exact. */
function inCents(value: unknown): string {
  const amounts = typeof value === 'object' && value !== null ? Object.values(value) : [];
  const isFraction = (amount: unknown): boolean => typeof amount === 'number' && !Number.isInteger(amount);
  return amounts.some(isFraction) ? '; use cents instead of fractions' : '';
}
