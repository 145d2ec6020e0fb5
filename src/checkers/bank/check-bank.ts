import type { History } from '../../history/history.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { Findings } from '../core/findings.ts';
import { add, type Integer } from '../core/operations/integer.ts';
import type { Verdict } from '../core/verdict.ts';
import {
  parseWorkloadLevel,
  type IsolationLevel,
  orderOf,
  type WorkloadLevels,
  workloadVerdict,
} from '../isolation/level.ts';
import { type BalanceRead, type Balances, type BankHistory, readBank } from './bank-history.ts';
import { replayTransfers, type Unexplained } from './replay.ts';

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
  // Explicit opening balances count as a read.
  const known = bank.reads.length + (options.opening === undefined ? 0 : 1);
  const hasMoved =
    bank.transfers.some(({ outcome }) => outcome === 'ok') ||
    (bank.transfers.length > 0 &&
      bank.reads.some(({ balances }) =>
        [...balances].some(([account, balance]) => balance !== expected?.get(account)),
      ));
  if (anomalies.length === 0 && (bank.reads.length === 0 || known < 2 || !hasMoved))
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
  const reader = (): Sentence => cite.operation(completion, 'read');
  const unknown = [...balances.keys()].filter((account) => !expected.has(account));
  const missing = [...expected.keys()].filter((account) => !balances.has(account));
  const found = totalOf(balances);
  const total = totalOf(expected);
  if (unknown.length > 0 || missing.length > 0)
    findings.add('other-accounts', () => {
      const differences = [
        ...unknown.map((name) => sentence`includes the unknown account ${name}`),
        ...missing.map((name) => sentence`lacks account ${name}`),
      ];
      return sentence`${reader()} ${cite.list(differences)}`;
    });
  else if (found !== total)
    findings.add(
      'wrong-total',
      () =>
        sentence`${reader()} found a total of ${found} instead of ${total} (${signed(add(found, -total))}): ${citeBalances([...balances])}`,
    );
  const overdrawn = mayBeNegative ? [] : [...balances].filter(([, balance]) => balance < 0);
  if (overdrawn.length > 0)
    findings.add('negative-balance', () => sentence`${reader()} found an overdraft: ${citeBalances(overdrawn)}`);
}

function citeBalances(balances: readonly (readonly [string, Integer])[]): Sentence {
  return cite.list(balances.map(([account, balance]) => sentence`account ${account} has ${balance}`));
}

function describeUnexplained({ read, account, found, certain, open }: Unexplained): Sentence {
  const others =
    open.length === 0
      ? sentence`no other transfer can have changed the account`
      : sentence`no subset of the concurrent or indeterminate transfers (${cite.list(open.map(signed))}) explains the difference`;
  return sentence`${cite.operation(read.completion, 'read')} found ${found} in account ${account}, but the transfers acknowledged before it leave ${certain} (${signed(add(found, -certain))}), and ${others}`;
}

function totalOf(balances: Balances): Integer {
  return [...balances.values()].reduce(add, 0);
}

function signed(amount: Integer): Sentence {
  return amount < 0 ? sentence`${amount}` : sentence`+${amount}`;
}
