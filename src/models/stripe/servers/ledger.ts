import type { Task } from 'capcheck/unstable/simulation';
import type { AmountOrder, ChargeOrder } from './messages.ts';
import type { Transaction } from './transactions.ts';

/** An entry of the double-entry ledger. Its postings add up to zero. */
interface LedgerEntry {
  readonly charge: string;
  /** The key of the charge, capture or refund. */
  readonly reference: string;
  /** Accounts and amounts in cents. Positive amounts are due to Stripe. */
  readonly postings: readonly Posting[];
}

export type Posting = readonly [account: string, cents: number];

export const JOURNAL = 'journal';
export const ACCOUNTS = 'accounts';
const FEE_PERCENT = 3;

export class Ledger {
  protected readonly tx: Transaction;

  constructor(tx: Transaction) {
    this.tx = tx;
  }

  /** Appends an entry for a payment to the journal, and updates the balances. */
  *post(id: string, charge: string, order: ChargeOrder | AmountOrder): Task<void> {
    const entry: LedgerEntry = { charge, reference: order.key, postings: postingsOf(order) };
    yield* this.tx.put(JOURNAL, id, entry);
    for (const [account, cents] of entry.postings) {
      const before = yield* this.readForUpdate(account);
      yield* this.tx.put(ACCOUNTS, account, [account, (before?.[1] ?? 0) + cents]);
    }
  }

  /**
   * Locks and reads a balance. All payments update the same few balances, so they must lock them, always in the same
   * order.
   */
  protected readForUpdate(account: string): Task<Posting | undefined> {
    return this.tx.lock(ACCOUNTS, account);
  }
}

/** Stripe keeps its fee when a charge is refunded. */
function postingsOf({ type, merchant, amount }: ChargeOrder | AmountOrder): readonly Posting[] {
  const account = `merchant ${merchant}`;
  if (type === 'refund')
    return [
      ['card-network', -amount],
      [account, amount],
    ];
  const fee = Math.floor((amount * FEE_PERCENT) / 100);
  return [
    ['card-network', amount],
    [account, fee - amount],
    ['fees', -fee],
  ];
}
