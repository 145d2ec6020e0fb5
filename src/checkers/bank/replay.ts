import type { StepBudget } from '../core/graph/path.ts';
import { add, type Integer } from '../core/operations/integer.ts';
import type { BalanceRead, BankHistory, Balances, Transfer } from './bank-history.ts';

/** Maximum number of subset sums per balance; beyond it the balance is undecided. */
const MAX_SUMS = 10_000;
/** Maximum number of sums to extend for all balances together. Afterwards, each balance gets only `FEW_SUMS`. */
const MAX_STEPS = 50_000_000;
const FEW_SUMS = 64;

/** A balance that no subset of the concurrent transfers explains. */
export interface Unexplained {
  readonly read: BalanceRead;
  readonly account: string;
  readonly found: Integer;
  /** The opening balance plus all transfers that were acknowledged before the read was invoked. */
  readonly certain: Integer;
  /** The amounts that transfers of uncertain effect would add to the account. */
  readonly open: readonly Integer[];
}

export interface Replay {
  readonly unexplained: readonly Unexplained[];
  /** Number of balances that were compared. */
  readonly replayed: number;
  /** Number of balances with too many uncertain transfers to try all sums. */
  readonly undecided: number;
}

/**
 * Replays the transfers of each account in real-time order. A balance must equal the opening balance, plus every
 * transfer that was acknowledged before the read was invoked, plus some subset of those that were concurrent with the
 * read or have an unknown outcome. This finds lost transfers, which leave the total unchanged. One sweep, with a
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
  let open: Transfer[] = [];
  let next = 0;
  const budget = { stepsLeft: maxSteps };
  for (const read of reads.toSorted((a, b) => a.invokedAt - b.invokedAt)) {
    for (; next < transfers.length && transfers[next]!.invokedAt < read.completedAt; next++)
      open.push(transfers[next]!);
    for (const transfer of open) if (transfer.completedAt < read.invokedAt) settle(certain, transfer);
    open = open.filter(({ completedAt }) => completedAt > read.invokedAt);
    const during = open.filter(({ invokedAt }) => invokedAt < read.completedAt);
    for (const account of read.balances.keys()) if (!certain.has(account)) certain.set(account, 0);
    for (const [account, balance] of certain) {
      const found = read.balances.get(account) ?? 0;
      replayed++;
      if (found === balance) continue;
      const amounts = during.map((transfer) => effectOn(account, transfer)).filter((amount) => amount !== 0);
      const canBe = isSumOfSome(amounts, add(found, -balance), budget);
      if (canBe === undefined) undecided++;
      else if (!canBe) unexplained.push({ read, account, found, certain: balance, open: amounts });
    }
  }
  return { unexplained, replayed, undecided };
}

function settle(balances: Map<string, Integer>, transfer: Transfer): void {
  for (const account of new Set([transfer.from, transfer.to]))
    balances.set(account, add(balances.get(account) ?? 0, effectOn(account, transfer)));
}

function effectOn(account: string, { from, to, amount }: Transfer): Integer {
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
