import { assume } from '../../history/assumption.ts';
import { narrow } from '../../history/canonical.ts';
import type { History } from '../../history/history.ts';
import { countOf } from '../../history/text/plain-text.ts';
import { cite, sentence, type Sentence } from '../../history/text/sentence.ts';
import { checkOptions, is } from '../../support/options.ts';
import { quotedFlag } from '../../support/shell-words.ts';
import { withAssumptions } from '../core/assumptions.ts';
import { Findings } from '../core/findings.ts';
import type { StepBudget } from '../core/graph/path.ts';
import { add, type Integer } from '../core/operations/integer.ts';
import type { Verdict } from '../core/verdict.ts';
import {
  type IsolationLevel,
  parseWorkloadLevel,
  respectedOrderOf,
  type WorkloadLevels,
  workloadVerdict,
} from '../isolation/level.ts';
import {
  type BalanceRead,
  type Balances,
  type BankHistory,
  readBank,
  type RecordedTransfer,
  totalOf,
} from './bank-history.ts';

/** How many equally frequent totals to consider. Each costs a scan of all transfers. */
const MAX_TIED = 100;

export interface BankOptions {
  /**
   * Isolation level to check; it must forbid wrong totals. For levels that respect real time, the transfers are
   * replayed. Default: strict-serializable.
   */
  readonly level?: string;
  /** Balances before the first transfer. Default: taken from a read that completed before any transfer began. */
  readonly opening?: Balances;
  /** The sum of all balances. Default: the sum of `opening`, or else that of a read before the first transfer. */
  readonly total?: Integer | undefined;
  /** The only accounts that a read may return. Default: any account. */
  readonly accounts?: ReadonlySet<string> | undefined;
  /** Whether an account may be overdrawn. Default: false, as in Jepsen. */
  readonly negativeBalances?: boolean;
}

const LEVELS: WorkloadLevels = {
  workload: 'bank',
  forbiddenBy: ['parallel-snapshot-isolation', 'repeatable-read'],
};

/**
 * The isolation levels that each kind of anomaly rules out, strongest evidence first. Negative balances are not listed,
 * because the store may not know that overdrafts are forbidden.
 */
const REFUTES: readonly (readonly [kind: string, levels: readonly IsolationLevel[]])[] = [
  ['wrong-total', LEVELS.forbiddenBy],
  ['other-accounts', LEVELS.forbiddenBy],
  ['unexplained-balance', ['strong-snapshot-isolation']],
];

const ADVICE = '(set them with --initial, option `initial`)';
const OPENING_READ = `a read before the first transfer shows the opening balances ${ADVICE}`;
const NO_OPENING = `no transfer was lost or repeated, which is checked only with opening balances ${ADVICE}`;

/** Maximum number of subset sums per balance; beyond it the balance is undecided. */
const MAX_SUMS = 10_000;
/** Maximum number of sums to extend for all balances together. Afterwards, each balance gets only `FEW_SUMS`. */
const MAX_STEPS = 50_000_000;
const FEW_SUMS = 64;
/** Among more uncertain transfers of one account than this, a balance hardly ever singles one out. */
const MAX_TOLD_APART = 8;

/** A balance that no subset of the concurrent transfers explains. */
interface Unexplained {
  readonly read: BalanceRead;
  readonly account: string;
  readonly found: Integer;
  /** The opening balance plus all transfers that were acknowledged before the read was invoked. */
  readonly certain: Integer;
  /** Whether `certain` also includes transfers that only a read had shown to have committed. */
  readonly includesSeen: boolean;
  /** The amounts that transfers of uncertain effect would add to the account. */
  readonly open: readonly Integer[];
}

interface Replay {
  readonly unexplained: readonly Unexplained[];
  /** Number of balances that were compared. */
  readonly replayed: number;
  /** Number of balances with too many uncertain transfers to try all sums. */
  readonly undecided: number;
}

/**
 * Checks Jepsen's `bank` workload. A transfer moves money between two accounts in one transaction; a read returns all
 * balances from one transaction. Under parallel snapshot isolation and above, the total is constant. No account is
 * overdrawn. For levels that respect real time, the transfers must explain each balance (see `replayTransfers`). O(n
 * log n) if few transfers are concurrent.
 *
 * @throws HistoryError for balances or transfers of another shape, or a transfer that uses an unlisted account
 * @throws IsolationError for a level that allows wrong totals
 */
export function checkBank(history: History, options: BankOptions = {}): Verdict {
  checkOptions('checkBank()', options, {
    level: is.string,
    opening: is.object,
    total: is.anything,
    accounts: is.object,
    negativeBalances: is.boolean,
  });
  const requested = parseWorkloadLevel(LEVELS, options.level ?? 'strict-serializable');
  const { accounts } = options;
  const bank = readBank(history, accounts);
  const stated =
    options.total === undefined ? options.opening && totalOf(options.opening) : narrow(BigInt(options.total));
  const witnesses = stated === undefined ? credibleReads(bank) : [];
  const total = stated ?? witnesses[0]?.total;
  const balanced = bank.reads.filter((read) => read.total === total);
  const isReplayed = respectedOrderOf(requested) === 'realtime';
  const openingRead = isReplayed && !options.opening ? balanced.find((read) => isOpening(read, bank)) : undefined;
  const opening = options.opening ?? openingRead?.balances;
  const replay = isReplayed && opening ? replayTransfers(bank, opening) : undefined;

  const findings = new Findings();
  const occurrences = bank.reads.filter((read) => read.total !== total).map(({ completion }) => completion.index);
  for (const read of bank.reads) {
    if (total !== undefined && read.total !== total)
      findings.add('wrong-total', () => ({ ...describeTotal(read, total, witnesses), occurrences }));
    const unlisted = accounts === undefined ? [] : [...read.balances].filter(([account]) => !accounts.has(account));
    if (unlisted.length > 0)
      findings.add(
        'other-accounts',
        () => sentence`${citeRead(read)} found an account that the bank does not have: ${citeBalances(unlisted)}`,
      );
    const overdrawn = options.negativeBalances ? [] : [...read.balances].filter(([, balance]) => balance < 0);
    if (overdrawn.length > 0)
      findings.add(
        'negative-balance',
        () => sentence`${citeRead(read)} found an overdraft: ${citeBalances(overdrawn)}`,
      );
  }
  for (const [completion, [account, balance]] of bank.nullRows)
    findings.add(
      account === null ? 'other-accounts' : 'nil-balance',
      () =>
        sentence`${citeRead({ completion })} found ${cite.literal(balance)} in account ${account ?? cite.literal(null)}`,
    );
  compareAccounts(bank, balanced, options.opening, findings);
  const disputed = new Set<string>();
  for (const one of replay?.unexplained ?? []) {
    if (!disputed.has(one.account)) findings.add('unexplained-balance', () => describeUnexplained(one, openingRead));
    // The opening read may itself be wrong, so report at most one conflicting read per account.
    if (openingRead !== undefined) disputed.add(one.account);
  }

  const snapshots = [...(options.opening ? [options.opening] : []), ...bank.reads.map(({ balances }) => balances)];
  const exercised = {
    reads: bank.reads.length + bank.nullRows.size,
    transfers: bank.transfers.length,
    accounts: snapshots.reduce((most, { size }) => Math.max(most, size), 0),
    replayedBalances: replay?.replayed ?? 0,
    undecidedBalances: replay?.undecided ?? 0,
  };
  const anomalies = findings.all();
  const isCompared = balanced.length >= (stated === undefined ? 2 : 1);
  if (anomalies.length === 0 && !(isCompared && hasMoved(bank, snapshots)))
    return {
      verdict: 'vacuous',
      exercised,
      reason: 'balances were not read twice, or nothing was transferred before the last read',
    };
  const isTotalKnown = stated !== undefined || balanced.some((read) => isOpening(read, bank));
  if (anomalies.length === 0 && !isTotalKnown)
    return {
      verdict: 'vacuous',
      exercised,
      reason: `no read preceded the first transfer, so money may have been lost before any read. If the bank began with ${total}, add ${quotedFlag('--total', String(total))} (option \`total\`)`,
    };
  if (anomalies.length === 0 && exercised.undecidedBalances > 0)
    return {
      verdict: 'unknown',
      exercised,
      reason: `too many transfers were concurrent or timed out to replay ${countOf(exercised.undecidedBalances, 'balance')}. To check only totals, add --isolation serializable`,
    };
  const [, refuted] = REFUTES.find(([kind]) => findings.has(kind)) ?? ['', []];
  const share = `${balanced.length} of ${exercised.reads} reads`;
  return withAssumptions(workloadVerdict(requested, refuted, anomalies, exercised), [
    ...(witnesses.length > 0
      ? [assume.implied(`the total is ${total}, as in ${share} (set it with --total, option \`total\`)`)]
      : []),
    ...(isReplayed && !options.opening ? [assume.implied(openingRead ? OPENING_READ : NO_OPENING)] : []),
  ]);
}

function hasMoved({ transfers, reads }: BankHistory, [first, ...later]: readonly Balances[]): boolean {
  const differs = (balances: Balances): boolean =>
    [...balances].some(([account, balance]) => balance !== (first!.get(account) ?? 0));
  const lastRead = reads.at(-1)?.completedAt ?? -Infinity;
  const isReadable = transfers.some(({ outcome, invokedAt }) => outcome === 'ok' && invokedAt < lastRead);
  return isReadable || (transfers.length > 0 && later.some(differs));
}

/**
 * Reports accounts that appear or vanish between reads with a larger balance than their transfers could account for.
 */
function compareAccounts(
  { transfers }: BankHistory,
  reads: readonly BalanceRead[],
  opening: Balances | undefined,
  findings: Findings,
): void {
  const turnover = new Map<string, Integer>();
  for (const { from, to, amount } of transfers)
    for (const account of [from, to])
      turnover.set(account, add(turnover.get(account) ?? 0, amount < 0 ? -amount : amount));
  reads.forEach((read, i) => {
    const before = reads[i - 1]?.balances ?? opening ?? read.balances;
    const compare = (balance: Integer, account: string): void => {
      if (before.has(account) === read.balances.has(account)) return;
      const moved = turnover.get(account) ?? 0;
      if (-moved <= balance && balance <= moved) return;
      const source = i === 0 ? sentence`the opening` : citeRead(reads[i - 1]!);
      const change = before.has(account) ? sentence`vanished` : sentence`appeared`;
      findings.add(
        'other-accounts',
        () =>
          sentence`account ${account} ${change} with ${balance} between ${source} and ${citeRead(read)}, but its transfers move at most ${moved}`,
      );
    };
    before.forEach(compare);
    read.balances.forEach(compare);
  });
}

/** @param witnesses the reads from which the expected total was inferred. The message cites the closest of them. */
function describeTotal(read: BalanceRead, total: Integer, witnesses: readonly BalanceRead[]): Sentence {
  const witness = witnesses.findLast(({ completedAt }) => completedAt < read.completedAt) ?? witnesses[0];
  const source = witness ? sentence`; ${citeRead(witness)} found ${total}` : sentence``;
  const rows = read.balances.size === 0 ? sentence`there were no accounts` : citeBalances([...read.balances]);
  return sentence`${citeRead(read)} found a total of ${read.total} instead of ${total} (${signed(add(read.total, -total))}): ${rows}${source}`;
}

function citeRead({ completion }: Pick<BalanceRead, 'completion'>): Sentence {
  return cite.operation(completion, 'read');
}

function citeBalances(balances: readonly (readonly [string, Integer])[]): Sentence {
  return cite.list(balances.map(([account, balance]) => sentence`account ${account} has ${balance}`));
}

function describeUnexplained(
  { read, account, found, certain, includesSeen, open }: Unexplained,
  opening: BalanceRead | undefined,
): Sentence {
  const start = opening ? sentence`${citeRead(opening)} found ${opening.balances.get(account) ?? 0}, so ` : sentence``;
  const others =
    open.length === 0
      ? sentence`no other transfer could have changed the account`
      : sentence`no subset of the concurrent or indeterminate transfers (${cite.list(open.map(signed))}) explains the difference`;
  const known = includesSeen ? sentence`transfers that were acknowledged or seen` : sentence`acknowledged transfers`;
  return sentence`${citeRead(read)} found ${found} in account ${account}, but ${start}the ${known} leave ${certain} (${signed(add(found, -certain))}), and ${others}`;
}

function signed(amount: Integer): Sentence {
  return amount < 0 ? sentence`${amount}` : sentence`+${amount}`;
}

/** Whether a read completed before any transfer began. */
function isOpening({ completedAt }: BalanceRead, { transfers }: BankHistory): boolean {
  return completedAt < (transfers[0]?.invokedAt ?? Infinity);
}

/**
 * Infers the correct total when none was given, and returns the reads that saw it. Differing totals are a violation in
 * any case, so the choice only affects which reads are blamed.
 *
 * We prefer the opening total if a second read confirms it, because if money is lost early, most reads are wrong.
 * Otherwise the most frequent total wins. Ties go to a total whose first read overlapped no transfer, and then to the
 * earliest total. Empty reads are ignored.
 */
function credibleReads(bank: BankHistory): readonly BalanceRead[] {
  const voters = bank.reads.filter(({ balances }) => balances.size > 0);
  const groups = [...Map.groupBy(voters, ({ total }) => total).values()].sort((a, b) => b.length - a.length);
  const isQuiet = (read: BalanceRead): boolean =>
    bank.transfers.every(({ invokedAt, completedAt }) => completedAt < read.invokedAt || invokedAt > read.completedAt);
  return (
    groups.find((reads) => reads.length > 1 && isOpening(reads[0]!, bank)) ??
    groups.slice(0, MAX_TIED).find((reads) => reads.length === groups[0]!.length && isQuiet(reads[0]!)) ??
    groups[0] ??
    []
  );
}

/**
 * Replays the transfers of each account in real-time order. A balance must equal the opening balance, plus every
 * transfer that was acknowledged before the read was invoked, plus some subset of those that were concurrent with the
 * read or have an unknown outcome. This finds lost transfers, which leave the total unchanged. A transfer without which
 * a balance can't be explained has committed, so it counts for both accounts and in all later reads. One sweep, with a
 * subset-sum search for each balance that the acknowledged transfers alone do not explain.
 */
export function replayTransfers(
  { transfers, reads }: BankHistory,
  opening: Balances,
  maxSteps: number = MAX_STEPS,
): Replay {
  const certain = new Map(opening);
  const unexplained: Unexplained[] = [];
  let replayed = 0;
  let undecided = 0;
  let open: RecordedTransfer[] = [];
  let next = 0;
  /** For the transfers that a read has seen, the index by which they had committed. */
  const seenAt = new Map<RecordedTransfer, number>();
  const endOf = (transfer: RecordedTransfer): number => seenAt.get(transfer) ?? transfer.completedAt;
  const accountsOfSeen = new Set<string>();
  const budget = { stepsLeft: maxSteps };
  for (const read of reads.toSorted((a, b) => a.invokedAt - b.invokedAt)) {
    for (; next < transfers.length && transfers[next]!.invokedAt < read.completedAt; next++)
      open.push(transfers[next]!);
    for (const transfer of open) {
      if (endOf(transfer) > read.invokedAt) continue;
      settle(certain, transfer);
      if (transfer.completedAt > read.invokedAt) accountsOfSeen.add(transfer.from).add(transfer.to);
    }
    open = open.filter((transfer) => endOf(transfer) > read.invokedAt);
    const uncertain = open.filter(({ invokedAt }) => invokedAt < read.completedAt);
    for (const account of read.balances.keys()) if (!certain.has(account)) certain.set(account, 0);
    const seen = findSeen(read, certain, uncertain);
    for (const transfer of seen) seenAt.set(transfer, Math.min(endOf(transfer), read.completedAt));
    const during = uncertain.filter((transfer) => !seen.includes(transfer));
    for (const [account, settled] of certain) {
      const balance = seen.reduce((sum, transfer) => add(sum, effectOn(account, transfer)), settled);
      const found = read.balances.get(account) ?? 0;
      replayed++;
      if (found === balance) continue;
      const amounts = during.map((transfer) => effectOn(account, transfer)).filter((amount) => amount !== 0);
      const canBe = isSumOfSome(amounts, add(found, -balance), budget);
      if (canBe === undefined) undecided++;
      else if (!canBe) {
        const includesSeen = balance !== settled || accountsOfSeen.has(account);
        unexplained.push({ read, account, found, certain: balance, includesSeen, open: amounts });
      }
    }
  }
  return { unexplained, replayed, undecided };
}

/** Finds the uncertain transfers that are part of every explanation of some balance. */
function findSeen(read: BalanceRead, certain: Balances, uncertain: readonly RecordedTransfer[]): RecordedTransfer[] {
  const seen = new Set<RecordedTransfer>();
  for (const [account, balance] of certain) {
    const difference = add(read.balances.get(account) ?? 0, -balance);
    const own = difference === 0 ? [] : uncertain.filter((transfer) => effectOn(account, transfer) !== 0);
    const amounts = own.map((transfer) => effectOn(account, transfer));
    const explains = (some: readonly Integer[]): boolean =>
      isSumOfSome(some, difference, { stepsLeft: Infinity }) === true;
    if (own.length > MAX_TOLD_APART || !explains(amounts)) continue;
    for (const [i, transfer] of own.entries()) if (!explains(amounts.toSpliced(i, 1))) seen.add(transfer);
  }
  return [...seen];
}

function settle(balances: Map<string, Integer>, transfer: RecordedTransfer): void {
  for (const account of new Set([transfer.from, transfer.to]))
    balances.set(account, add(balances.get(account) ?? 0, effectOn(account, transfer)));
}

function effectOn(account: string, { from, to, amount }: RecordedTransfer): Integer {
  return add(to === account ? amount : 0, from === account ? -amount : 0);
}

/** Whether some subset of the amounts adds up to `goal`; undefined if there are too many sums. */
function isSumOfSome(amounts: readonly Integer[], goal: Integer, budget: StepBudget): boolean | undefined {
  const sums = new Set<Integer>([0]);
  for (const amount of amounts) {
    budget.stepsLeft -= sums.size;
    for (const sum of Array.from(sums)) sums.add(add(sum, amount));
    if (sums.has(goal)) return true;
    if (sums.size > (budget.stepsLeft > 0 ? MAX_SUMS : FEW_SUMS)) return undefined;
  }
  return goal === 0;
}
