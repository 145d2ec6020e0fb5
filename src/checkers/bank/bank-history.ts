import type { History, Invocation, Outcome } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { isFields, isPair } from '../../history/text/values.ts';
import { add, type Integer, isInteger } from '../core/operations/integer.ts';
import { acknowledgedAt } from '../core/operations/precedence.ts';
import type { ResultPart, Shape } from '../core/operations/signatures.ts';
import { invalidValue } from '../core/operations/values.ts';

/** Balances by account. A missing account has a balance of 0. */
export type Balances = ReadonlyMap<string, Integer>;

type Row = readonly [account: string | null, balance: Integer | null];

const READS = ['read', 'balances'];
const BALANCES: Shape = {
  expected: '{account: integer, …}',
  fits: (value) => rowsOf(value ?? []) !== undefined,
};

/**
 * A transfer between two accounts. `invokedAt` and `completedAt` are indices in the history; `Infinity` if it has no
 * known end.
 */
export interface RecordedTransfer {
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
  readonly total: Integer;
}

export interface BankHistory {
  /** In invocation order, excluding failed transfers. */
  readonly transfers: readonly RecordedTransfer[];
  /** In completion order. */
  readonly reads: readonly BalanceRead[];
  /** For each read that contains a null, the first such row. These reads have no total, and are not in `reads`. */
  readonly nullRows: ReadonlyMap<Operation, Row>;
}

/**
 * Reads the operations `transfer` with `{from, to, amount}` and `balances` (in Jepsen's files `read`) with `{account:
 * balance, …}`.
 *
 * @param accounts all accounts of the bank, if they are known
 * @throws HistoryError for values of another shape, or a transfer that uses an account outside `accounts`
 */
export function readBank({ invocations }: History, accounts?: ReadonlySet<string>): BankHistory {
  const transfers: RecordedTransfer[] = [];
  const reads: BalanceRead[] = [];
  const nullRows = new Map<Operation, Row>();
  for (const call of invocations) {
    const { invoke, completion, outcome } = call;
    const span = { invokedAt: invoke.index, completedAt: acknowledgedAt(call) };
    if (invoke.f === 'transfer' && outcome !== 'fail')
      transfers.push({ ...transferOf(invoke, accounts), outcome, ...span });
    if (!READS.includes(invoke.f) || completion?.type !== 'ok') continue;
    const rows = rowsOf(completion.value ?? []);
    if (rows === undefined) throw invalidValue(completion, `${BALANCES.expected}, such as cents`);
    const balances = new Map(rows.filter(isComplete));
    const nullRow = rows.find((row) => !isComplete(row));
    if (nullRow !== undefined) nullRows.set(completion, nullRow);
    else reads.push({ completion, ...span, balances, total: totalOf(balances) });
  }
  return { transfers, reads: reads.sort((a, b) => a.completedAt - b.completedAt), nullRows };
}

/** The result of a read. */
export function balancesReadBy({ invoke, completion }: Invocation): readonly ResultPart[] {
  return !READS.includes(invoke.f) ? [] : [{ kind: 'read', value: completion!.value, shape: BALANCES, isRead: true }];
}

/** Parses an object or list of integer balances. Returns undefined for anything else. */
export function toBalances(value: unknown): Balances | undefined {
  const rows = rowsOf(value);
  return rows?.every(isComplete) ? new Map(rows) : undefined;
}

export function totalOf(balances: Balances): Integer {
  return [...balances.values()].reduce(add, 0);
}

/** Extracts rows from an object, a list (accounts are numbered from 0), or an EDN map with keys such as nil. */
function rowsOf(value: unknown): readonly Row[] | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const entries: unknown[] = isFields(value) && Array.isArray(value['#map']) ? value['#map'] : Object.entries(value);
  const rows: Row[] = [];
  for (const entry of entries) {
    if (!isPair(entry)) return undefined;
    const [account, given] = entry;
    // JDBC returns a NUMERIC column as a decimal, which EDN writes as `5M`.
    const balance = isFields(given) ? Number(given['#decimal']) : given;
    if ((account !== null && !isAccountName(account)) || (balance !== null && !isInteger(balance))) return undefined;
    rows.push([account === null ? null : String(account), balance]);
  }
  return rows;
}

function isComplete(row: Row): row is readonly [string, Integer] {
  return row[0] !== null && row[1] !== null;
}

export function isAccountName(name: unknown): name is string | Integer {
  return typeof name === 'string' || typeof name === 'number' || typeof name === 'bigint';
}

function transferOf(
  { value, index }: Operation,
  accounts?: ReadonlySet<string>,
): Pick<RecordedTransfer, 'from' | 'to' | 'amount'> {
  const { from, to, amount } = (value ?? {}) as Readonly<Record<string, unknown>>;
  const invalid = (problem: string): HistoryError =>
    new HistoryError(`invalid transfer ${show(value)}; ${problem}`, { operation: index, field: 'value' });
  if (!isAccountName(from) || !isAccountName(to) || !isInteger(amount)) {
    // Fractional amounts are rejected because floating-point sums aren't exact.
    const advice = typeof amount === 'number' && !Number.isInteger(amount) ? '; use cents instead of fractions' : '';
    throw invalid(`expected {from, to, amount} with an integer amount${advice}`);
  }
  // The client chose these accounts, so an unlisted one is a mistake in the list, not a bug in the store.
  const unlisted = accounts && [from, to].find((account) => !accounts.has(String(account)));
  if (unlisted !== undefined)
    throw invalid(`the bank has no account ${unlisted}. List all accounts with --accounts (\`accounts\`)`);
  return { from: String(from), to: String(to), amount };
}
