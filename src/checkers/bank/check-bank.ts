import { type BalanceRead, type Balances, type BankHistory, readBank } from './bank-history.ts';
import { replayTransfers, type Unexplained } from './replay.ts';
import { showValue } from '../describe.ts';
import { Findings } from '../findings.ts';
import {
  parseWorkloadLevel,
  type IsolationLevel,
  orderOf,
  type WorkloadLevels,
  workloadVerdict,
} from '../isolation/level.ts';
import { add, type Integer } from '../integer.ts';
import type { Verdict } from '../verdict.ts';
import type { History } from '../../history/history.ts';

export interface BankOptions {
  /**
   * Isolation level to check; it must forbid wrong totals. For levels that respect real time, the transfers are
   * replayed. Default: strict-serializable.
   */
  readonly level?: string;
  /** Balances before the first transfer. Default: those of a read that completed before any transfer began. */
  readonly opening?: Balances;
  /** Whether an account may be overdrawn. Default: false, as in Jepsen. */
  readonly negativeBalances?: boolean;
}

const LEVELS: WorkloadLevels = {
  workload: 'bank',
  forbiddenBy: ['parallel-snapshot-isolation', 'repeatable-read'],
};

/**
 * The levels that each kind of anomaly refutes, strongest evidence first. A negative balance refutes none: the store
 * need not know that overdrafts are forbidden.
 */
const REFUTES: readonly (readonly [kind: string, levels: readonly IsolationLevel[]])[] = [
  ['wrong-total', LEVELS.forbiddenBy],
  ['other-accounts', LEVELS.forbiddenBy],
  ['unexplained-balance', ['strong-snapshot-isolation']],
  ['negative-balance', []],
];

/**
 * Checks Jepsen's `bank` workload. A transfer moves money between two accounts in one transaction; a read returns all
 * balances from one transaction. Under parallel snapshot isolation and above, the total is constant. No account is
 * overdrawn. For levels that respect real time, the transfers must explain each balance (see `replayTransfers`). O(n
 * log n) if few transfers are concurrent.
 *
 * @throws HistoryError for balances or transfers of another shape; IsolationError for a level that allows wrong totals
 */
export function checkBank(history: History, options: BankOptions = {}): Verdict {
  const requested = parseWorkloadLevel(LEVELS, options.level ?? 'strict-serializable');
  const bank = readBank(history);
  const opening = options.opening ?? openingOf(bank);
  const findings = new Findings();
  const expected = opening ?? bank.reads[0]?.balances;
  if (expected !== undefined)
    for (const read of bank.reads) compareTotals(read, expected, options.negativeBalances === true, findings);
  const replay =
    opening === undefined || orderOf(requested) !== 'realtime' ? undefined : replayTransfers(bank, opening);
  for (const one of replay?.unexplained ?? []) findings.add('unexplained-balance', () => describeUnexplained(one));
  const exercised = {
    reads: bank.reads.length,
    transfers: bank.transfers.length,
    accounts: expected?.size ?? 0,
    replayedBalances: replay?.replayed ?? 0,
    undecidedBalances: replay?.undecided ?? 0,
  };
  const anomalies = findings.all();
  // Given opening balances are as good as a read.
  const known = bank.reads.length + (options.opening === undefined ? 0 : 1);
  if (anomalies.length === 0 && (bank.reads.length === 0 || known < 2 || bank.transfers.length === 0))
    return { verdict: 'vacuous', exercised, reason: 'balances were not read twice, or nothing was transferred' };
  const [, refuted] = REFUTES.find(([kind]) => findings.has(kind)) ?? ['', []];
  return workloadVerdict(requested, refuted, anomalies, exercised);
}

/** Balances of the first read, if it completed before any transfer began. */
function openingOf({ reads, transfers }: BankHistory): Balances | undefined {
  const first = transfers[0]?.invokedAt ?? Infinity;
  return reads.find(({ completedAt }) => completedAt < first)?.balances;
}

function compareTotals(read: BalanceRead, expected: Balances, mayBeNegative: boolean, findings: Findings): void {
  const { balances, completion } = read;
  const operations = [completion.index];
  const told = `the read of client ${completion.process} (operation ${completion.index})`;
  const strange = [...balances.keys()].filter((account) => !expected.has(account));
  const absent = [...expected.keys()].filter((account) => !balances.has(account));
  const [found, due] = [totalOf(balances), totalOf(expected)];
  const shown = showValue(Object.fromEntries([...balances].map(([account, held]) => [`account ${account} has`, held])));
  if (strange.length > 0 || absent.length > 0) {
    const what = [...strange.map((name) => `unknown ${name}`), ...absent.map((name) => `no ${name}`)].join(', ');
    findings.add('other-accounts', () => ({ message: `${told} found other accounts: ${what}`, operations }));
  } else if (found !== due)
    findings.add('wrong-total', () => ({
      message: `${told} found a total of ${found}, not ${due} (${signed(add(found, -due))}): ${shown}`,
      operations,
    }));
  const overdrawn = mayBeNegative ? [] : [...balances].filter(([, balance]) => balance < 0);
  if (overdrawn.length > 0)
    findings.add('negative-balance', () => ({
      message: `${told} found overdrawn accounts: ${overdrawn.map(([name, balance]) => `${name} has ${balance}`).join(', ')}`,
      operations,
    }));
}

function describeUnexplained({ read, account, found, certain, open }: Unexplained): {
  message: string;
  operations: readonly number[];
} {
  const { completion } = read;
  const might =
    open.length === 0
      ? 'no other transfer was open'
      : `no choice among the open ones (${open.map(signed).join(', ')}) adds up`;
  return {
    message:
      `the read of client ${completion.process} (operation ${completion.index}) found ${found} in account ${account}; the transfers acknowledged ` +
      `before it make ${certain} (${signed(add(found, -certain))}), and ${might}`,
    operations: [completion.index],
  };
}

function totalOf(balances: Balances): Integer {
  return [...balances.values()].reduce(add, 0);
}

function signed(amount: Integer): string {
  return amount < 0 ? String(amount) : `+${amount}`;
}
