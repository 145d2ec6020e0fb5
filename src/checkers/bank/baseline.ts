import { groupBy } from '../../support/group-by.ts';
import type { BalanceRead, BankHistory } from './bank-history.ts';

/** Limited, because each tied total requires a scan of the transfers. */
const MAX_TIED = 100;

/** Whether a read completed before any transfer began. */
export function isOpening({ completedAt }: BalanceRead, { transfers }: BankHistory): boolean {
  return completedAt < (transfers[0]?.invokedAt ?? Infinity);
}

/**
 * The reads with the most credible total, for histories that don't state one. Any disagreement is a violation, so this
 * only decides which reads are blamed. An opening total confirmed by a second read is preferred, since money lost early
 * is missing from most reads. Otherwise the most frequent total wins. Ties go to the total whose first read overlapped
 * no transfer, and then to the earlier total. Empty reads are ignored.
 */
export function credibleReads(bank: BankHistory): readonly BalanceRead[] {
  const voters = bank.reads.filter(({ balances }) => balances.size > 0);
  const groups = [...groupBy(voters, ({ total }) => total).values()].sort((a, b) => b.length - a.length);
  const isQuiet = (read: BalanceRead): boolean =>
    bank.transfers.every(({ invokedAt, completedAt }) => completedAt < read.invokedAt || invokedAt > read.completedAt);
  return (
    groups.find((reads) => reads.length > 1 && isOpening(reads[0]!, bank)) ??
    groups.slice(0, MAX_TIED).find((reads) => reads.length === groups[0]!.length && isQuiet(reads[0]!)) ??
    groups[0] ??
    []
  );
}
