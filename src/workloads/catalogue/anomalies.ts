// Transactional workloads that each search for one anomaly.
import { type Balances, balancesReadBy, isAccountName, toBalances, totalOf } from '../../checkers/bank/bank-history.ts';
import { checkBank } from '../../checkers/bank/check-bank.ts';
import { checkCausalReverse } from '../../checkers/causal-reverse/check-causal-reverse.ts';
import { forEachKey } from '../../checkers/core/each-key.ts';
import type { Guarantee } from '../../checkers/core/guarantee.ts';
import { isInteger } from '../../checkers/core/operations/integer.ts';
import { reportingMalformedResults } from '../../checkers/core/operations/malformed-results.ts';
import { listOf } from '../../checkers/core/operations/signatures.ts';
import { validated } from '../../checkers/core/operations/validated.ts';
import { IsolationError, type IsolationLevel, parseLevel } from '../../checkers/isolation/level.ts';
import { checkLongFork } from '../../checkers/long-fork/check-long-fork.ts';
import { checkPredicateG2 } from '../../checkers/predicate-g2/check-predicate-g2.ts';
import { stringifyJson } from '../../history/json/exact-json.ts';
import { sorted } from '../copies.ts';
import type { Workload } from '../workload.ts';
import { checkWorkloadOptions } from './options.ts';
import type { TransactionCalls, WriteStep } from './transactions.ts';

export interface LevelOptions {
  /** The isolation level, which must forbid the anomaly. Default: `strict-serializable`; for `g2`, `serializable`. */
  readonly isolation?: IsolationLevel;
}

export interface BankWorkloadOptions extends LevelOptions {
  /**
   * Opening balances by account, as integers. By default, they come from a read that precedes all transfers.
   * If there is no such read, only totals and overdrafts are checked.
   */
  readonly initial?: unknown;
  /** The sum of all balances, as an integer. Default: the sum of `initial`, or else that of a read before the first transfer. */
  readonly total?: number | bigint;
  /**
   * All accounts of the bank. A read that returns any other account is a violation. By default, reads may return any
   * account, and the generator uses the keys of `initial`, or else accounts 0 to 4.
   */
  readonly accounts?: readonly (string | number)[];
  /** Whether accounts may be overdrawn. Default: false. */
  readonly negativeBalances?: boolean;
}

/** The argument of `transfer`. Accounts come from `accounts` or the keys of `initial`, or else are numbers. */
export interface Transfer {
  readonly from: string | number;
  readonly to: string | number;
  readonly amount: number;
}

const BAD_READS: Guarantee['anomalies'] = {
  'thin-air': 'A read returned a value that nobody wrote.',
  'aborted-read': 'A read returned the value of a write that had failed.',
};

/**
 * Jepsen's bank workload. `transfer` takes `{ from, to, amount }` and may fail with `insufficient funds`. `read` (or
 * `balances`) returns `{ account: balance, … }`.
 *
 * @throws IsolationError if the level is unknown, or `initial`, `total` and `accounts` are invalid or inconsistent
 *
 * @example
 * ```ts
 * import { defineTest, http, node, workloads } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { api: node('./server.js', { env: { PORT: '80' } }) },
 *   workload: workloads.bank({ isolation: 'snapshot-isolation' }),
 *   client: () => ({
 *     transfer: (transfer) => http.post('http://api/transfers', transfer, { refusals: { 409: 'insufficient funds' } }),
 *     read: () => http.get<Record<string, number>>('http://api/balances'),
 *   }),
 * });
 * ```
 */
export function bank(options: BankWorkloadOptions = {}): Workload<{
  transfer(transfer: Transfer): unknown;
  read(): Readonly<Record<string, number>>;
}> {
  checkWorkloadOptions('bank()', options, ['isolation', 'initial', 'total', 'accounts', 'negativeBalances']);
  const { isolation, initial, total, negativeBalances = false } = options;
  const level = parseLevel(isolation ?? 'strict-serializable');
  const opening = toBalances(initial);
  if (opening === undefined && initial !== undefined)
    throw new IsolationError(
      `invalid initial balances ${stringifyJson(initial)}; expected {"account": integer, …}, or specify only their sum with --total (\`total\`)`,
    );
  if (total !== undefined && (!isInteger(total) || (opening && BigInt(totalOf(opening)) !== BigInt(total))))
    throw new IsolationError(
      `invalid total ${stringifyJson(total)}; expected an integer, the sum of the initial balances`,
    );
  const accounts = options.accounts === undefined ? undefined : parseAccounts(options.accounts, opening);
  const candidates: readonly unknown[] = options.accounts ?? (opening ? [...opening.keys()] : [0, 1, 2, 3, 4]);
  return {
    name: 'bank',
    operations: {
      transfer: { access: 'write', rejections: ['insufficient funds'], keyFields: ['from', 'to'] },
      read: { access: 'read' },
      balances: { access: 'read' },
    },
    guarantees: [
      validated(
        forEachKey({
          name: 'bank',
          property: { name: 'consistency', of: 'balances' },
          promise: 'Transfers neither create nor destroy money, and every read sees a consistent set of balances.',
          evidence: 'black-box',
          isPrefixClosed: true,
          parameters: { negativeBalances },
          anomalies: {
            'wrong-total': 'The balances did not add up to the total.',
            'other-accounts':
              'An account did not belong to the bank, or appeared or vanished with money that no transfer moved.',
            'nil-balance': 'An account had a balance of null.',
            'unexplained-balance': 'A read returned a balance that no order of the transfers explains.',
            'negative-balance': 'An account was overdrawn.',
          },
          check: (history) =>
            checkBank(history, { level, negativeBalances, total, accounts, ...(opening && { opening }) }),
        }),
        { takesNothing: ['read', 'balances'], returnsNothing: ['transfer'] },
      ),
    ].map((guarantee) => reportingMalformedResults(guarantee, balancesReadBy)),
    copies: { read: (balances) => [{ key: null, value: sorted([...(toBalances(balances) ?? [])]) ?? balances }] },
    generator(random) {
      const started = new Set<number>();
      return {
        next(_id, client) {
          // If each client begins with a read, one of them shows the opening balances.
          const isOpening = opening === undefined && !started.has(client);
          started.add(client);
          if (isOpening || random.percent(40)) return ['read', null];
          const [from, to = from] = random.shuffle(candidates);
          return ['transfer', { from, to, amount: random.between(1, 5) }];
        },
        final: () => [['read', null]],
      };
    },
  };
}

function parseAccounts(given: unknown, opening: Balances | undefined): ReadonlySet<string> {
  if (!Array.isArray(given) || given.length === 0 || !given.every(isAccountName))
    throw new IsolationError(
      `invalid accounts ${stringifyJson(given)}; expected a list of names or numbers, such as [0, 1, 2]`,
    );
  const accounts = new Set(given.map(String));
  const unlisted = opening && [...opening.keys()].find((account) => !accounts.has(account));
  if (unlisted !== undefined)
    throw new IsolationError(
      `account ${unlisted} has an initial balance, but is not among the accounts ${stringifyJson(given)}`,
    );
  return accounts;
}

/**
 * Jepsen's long-fork: a `txn` either writes one key, once, or reads both keys of a pair.
 *
 * @example
 * ```ts
 * import { defineTest, library, postgres, workloads } from 'capcheck';
 *
 * // transactions.js exports `txn`, which performs the steps and returns them with the results of the reads.
 * export default defineTest({
 *   nodes: { db: postgres(), app: library('./transactions.js') },
 *   workload: workloads.longFork({ isolation: 'snapshot-isolation' }),
 * });
 * ```
 */
export function longFork(options: LevelOptions = {}): Workload<TransactionCalls<WriteStep>> {
  checkWorkloadOptions('longFork()', options, ['isolation']);
  const { isolation = 'strict-serializable' } = options;
  const level = parseLevel(isolation);
  return {
    name: 'long-fork',
    operations: {
      txn: { access: 'write', readSteps: ['r'] },
      read: { access: 'read' },
      write: { access: 'write' },
    },
    guarantees: [
      {
        name: 'long-fork',
        property: { name: 'consistency', of: 'transactions' },
        promise: 'All reads agree on the order of writes to different keys.',
        evidence: 'black-box',
        isPrefixClosed: true,
        anomalies: {
          'long-fork': 'Two reads disagree about which of two writes came first (long fork).',
          ...BAD_READS,
        },
        check: (history) => checkLongFork(history, level),
      },
    ],
    generator(random) {
      let written = 0;
      const readLatest = (): unknown =>
        [0, 1].map((i) => ['r', 2 * Math.floor(Math.max(0, written - 1) / 2) + i, null]);
      return { next: () => ['txn', random.percent(35) ? [['w', written++, 1]] : readLatest()], final: () => [] };
    },
  };
}

/**
 * Jepsen's causal-reverse: `write` inserts a row with a unique value, and `read` returns the values of all rows.
 *
 * @example
 * ```ts
 * import { defineTest, http, node, workloads } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { api: node('./server.js', { env: { PORT: '80' } }) },
 *   workload: workloads.causalReverse(),
 *   client: () => ({
 *     write: (id) => http.put(`http://api/comments/${id}`),
 *     read: () => http.get<number[]>('http://api/comments'),
 *   }),
 * });
 * ```
 */
export function causalReverse(
  options: LevelOptions = {},
): Workload<{ write(value: number): unknown; read(): readonly number[] }> {
  checkWorkloadOptions('causalReverse()', options, ['isolation']);
  const { isolation = 'strict-serializable' } = options;
  const level = parseLevel(isolation);
  return {
    name: 'causal-reverse',
    operations: { write: { access: 'write' }, read: { access: 'read' } },
    guarantees: [
      validated(
        {
          name: 'causal-reverse',
          property: { name: 'consistency', of: 'transactions' },
          promise: 'A read that sees a write also sees every write that was acknowledged before that write began.',
          evidence: 'black-box',
          isPrefixClosed: true,
          anomalies: {
            'causal-reverse':
              'A read saw a write, but missed an earlier write that was acknowledged before the later write began.',
            ...BAD_READS,
          },
          check: (history) => checkCausalReverse(history, level),
        },
        { shapes: { read: { result: listOf('a list') } }, takesNothing: ['read'], returnsNothing: ['write'] },
      ),
    ],
    copies: { read: (elements) => [{ key: null, value: sorted(elements) }] },
    generator: (random) => ({
      next: (id) => (random.percent(50) ? ['write', id] : ['read', null]),
      final: () => [['read', null]],
    }),
  };
}

/**
 * Jepsen's adya workload. `insert` takes `[key, [id, null]]` to add a row to the first table, or `[key, [null, id]]`
 * for the second. It fails with `already exists` if a predicate query finds the key in either table.
 *
 * @example
 * ```ts
 * import { defineTest, http, node, workloads } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { api: node('./server.js', { env: { PORT: '80' } }) },
 *   workload: workloads.g2(),
 *   client: () => ({
 *     insert: ([key, ids]) => http.post('http://api/rows', { key, ids }, { refusals: { 409: 'already exists' } }),
 *   }),
 * });
 * ```
 */
export function g2(
  options: LevelOptions = {},
): Workload<{ insert(row: readonly [key: number, ids: readonly [number, null] | readonly [null, number]]): unknown }> {
  checkWorkloadOptions('g2()', options, ['isolation']);
  const { isolation = 'serializable' } = options;
  const level = parseLevel(isolation);
  return {
    name: 'g2',
    operations: { insert: { access: 'write', rejections: ['already exists'] } },
    guarantees: [
      validated(
        {
          name: 'g2',
          property: { name: 'consistency', of: 'transactions' },
          promise:
            "If two transactions each insert a row only when the other's row is absent, at most one of them succeeds.",
          evidence: 'black-box',
          isPrefixClosed: true,
          anomalies: { G2: "Two transactions each inserted a row because neither saw the other's row." },
          check: (history) => checkPredicateG2(history, level),
        },
        { returnsNothing: ['insert'] },
      ),
    ],
    generator: () => ({
      next: (id) => ['insert', [Math.floor(id / 2), id % 2 === 0 ? [id, null] : [null, id]]],
      final: () => [],
    }),
  };
}
