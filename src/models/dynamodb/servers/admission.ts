import { Component } from 'capcheck/unstable/parts';
import type { Host } from 'capcheck/unstable/simulation';
import { FIRST_RANGES, INDEX_PARTITION } from './partition-map.ts';

/**
 * The cost of one write. Capacity is counted in millionths of a write, so that the refill per microsecond is an
 * integer.
 */
const WRITE = 1_000_000;

/**
 * Admission control that remembers its decisions, so that a duplicate request gets the same answer and is not charged
 * twice.
 */
export class Admission extends Component<{ host: Host; mark: string }> {
  readonly #decisions = new Map<string, boolean>();

  /** @param pay takes the capacity for the request, and returns whether there was enough */
  admits(id: string, pay: () => boolean): boolean {
    let isAdmitted = this.#decisions.get(id);
    if (isAdmitted === undefined) {
      isAdmitted = pay();
      this.#decisions.set(id, isAdmitted);
      this.host.sometimes(this.mark, !isAdmitted);
    }
    return isAdmitted;
  }
}

/**
 * Adaptive capacity (Elhemali et al., section 4.1.2). A table's capacity is divided evenly among its partitions, and
 * each can save up to one second's worth. A hot partition borrows whatever the others leave unused. Borrowing only
 * moves tokens between partitions, so the table's overall limit still holds.
 */
export class AdaptiveCapacity {
  readonly #host: Host;
  readonly #perSecond: number;
  readonly #balances = new Map<string, number>();
  /** The sum of the balances, plus the surplus that full partitions could not save. */
  #total = 0;
  #filledAt: number;

  constructor(host: Host, perSecond: number) {
    this.#host = host;
    this.#perSecond = perSecond;
    // Pretend that the last refill was a second ago, so that all partitions start with a full balance.
    this.#filledAt = host.now() - 1_000_000;
    for (const { partition } of FIRST_RANGES) if (partition !== INDEX_PARTITION) this.#balances.set(partition, 0);
  }

  /** Pays for a write to a partition. Returns false if the table has no capacity left. */
  take(partition: string): boolean {
    if (!this.#balances.has(partition)) this.#balances.set(partition, 0);
    this.#refill();
    const own = Math.min(WRITE, this.#balances.get(partition)!);
    const isPaid = own === WRITE || this.borrow(partition, WRITE - own);
    this.#host.sometimes('dynamodb: a hot partition borrows unused capacity', isPaid && own < WRITE);
    if (isPaid) this.#debit(partition, own);
    return isPaid;
  }

  protected borrow(borrower: string, amount: number): boolean {
    const isAvailable = this.#total - this.#balances.get(borrower)! >= amount;
    if (isAvailable) this.chargeLenders(borrower, amount);
    return isAvailable;
  }

  /** Takes from the surplus first, and then from the savings of the other partitions. */
  protected chargeLenders(borrower: string, amount: number): void {
    const surplus = [...this.#balances.values()].reduce((rest, balance) => rest - balance, this.#total);
    let owed = Math.max(0, amount - surplus);
    this.#total -= amount - owed;
    for (const [lender, balance] of this.#balances) {
      const lent = lender === borrower ? 0 : Math.min(owed, balance);
      this.#debit(lender, lent);
      owed -= lent;
    }
  }

  #debit(partition: string, amount: number): void {
    this.#balances.set(partition, this.#balances.get(partition)! - amount);
    this.#total -= amount;
  }

  #refill(): void {
    const now = this.#host.now();
    const income = Math.max(0, now - this.#filledAt) * this.#perSecond;
    const max = WRITE * this.#perSecond;
    const share = (amount: number): number => Math.floor(amount / this.#balances.size);
    for (const [partition, balance] of this.#balances)
      this.#balances.set(partition, Math.min(share(max), balance + share(income)));
    this.#total = Math.min(max, this.#total + income);
    this.#filledAt = now;
  }
}
