import { type Catalogue, counterOf } from './catalogue.ts';
import { isHolding, type Reservation, type StockReading, type StripeChange, type StripeContents } from './messages.ts';

/** A record of the store's log. `id` identifies the request of the proposing server. */
export type StockCommand =
  | { readonly type: 'open'; readonly id: string; readonly stripe: number; readonly token: number }
  | { readonly type: 'change'; readonly id: string; readonly changes: readonly StripeChange[] }
  /** A no-op used for reads. Once it is applied, all earlier commands have been applied too. */
  | { readonly type: 'look'; readonly id: string };

/**
 * The counters and reservations that one lock guards, along with the lock's newest fencing token and the number of
 * changes made under that token.
 */
class Stripe {
  token = 0;
  sequence = 0;
  readonly free = new Map<string, number>();
  readonly reservations = new Map<string, Reservation>();
}

/** The replicated state machine of the store. */
export class StockTable {
  readonly #catalogue: Catalogue;
  readonly #stripes: readonly Stripe[];
  /** Reservations that currently hold units. */
  readonly #holding = new Map<string, Reservation>();

  constructor(catalogue: Catalogue) {
    this.#catalogue = catalogue;
    this.#stripes = Array.from({ length: catalogue.stripes }, () => new Stripe());
    for (const item of catalogue.items)
      for (const shard of catalogue.shardsOf(item))
        this.#stripes[catalogue.stripeOf(item, shard)]!.free.set(
          counterOf(item, shard),
          catalogue.openingOf(item, shard),
        );
  }

  get holding(): ReadonlyMap<string, Reservation> {
    return this.#holding;
  }

  /** Applies a command atomically. Returns false if its fencing token is outdated. */
  apply(command: StockCommand): boolean {
    if (command.type === 'look') return true;
    if (command.type === 'open') return this.#open(command.stripe, command.token);
    if (!command.changes.every((change) => this.isNext(change))) return false;
    for (const change of command.changes) this.#change(change);
    return true;
  }

  rowOf(stripe: number, reservation: string): Reservation | undefined {
    return this.#stripes[stripe]!.reservations.get(reservation);
  }

  /** The newest fencing token of a stripe. */
  tokenOf(stripe: number): number {
    return this.#stripes[stripe]!.token;
  }

  contentsOf(stripe: number): StripeContents {
    const { free, reservations } = this.#stripes[stripe]!;
    return { free: [...free], reservations: [...reservations.values()] };
  }

  read(item: string): StockReading {
    const reserved: (readonly [string, number])[] = [];
    const sold: (readonly [string, number])[] = [];
    let available = 0;
    for (const shard of this.#catalogue.shardsOf(item)) {
      const { free } = this.#stripes[this.#catalogue.stripeOf(item, shard)]!;
      available += free.get(counterOf(item, shard)) ?? 0;
    }
    const stripes = new Set(this.#catalogue.shardsOf(item).map((shard) => this.#catalogue.stripeOf(item, shard)));
    for (const stripe of stripes)
      for (const row of this.#stripes[stripe]!.reservations.values()) {
        if (row.item !== item) continue;
        if (isHolding(row)) reserved.push([row.reservation, row.units]);
        else if (row.status === 'sold') sold.push([row.reservation, row.units]);
      }
    return { item, stock: this.#catalogue.stockOf(item), available, reserved, sold };
  }

  #open(stripe: number, token: number): boolean {
    const state = this.#stripes[stripe]!;
    if (token <= state.token) return false;
    state.token = token;
    state.sequence = 0;
    return true;
  }

  /** Fencing: only the next change under the newest token is accepted. */
  protected isNext({ stripe, token, sequence }: StripeChange): boolean {
    const state = this.#stripes[stripe]!;
    return token === state.token && sequence === state.sequence + 1;
  }

  #change({ stripe, sequence, free, reservations }: StripeChange): void {
    const state = this.#stripes[stripe]!;
    state.sequence = sequence;
    for (const [counter, units] of free) state.free.set(counter, units);
    for (const row of reservations) {
      state.reservations.set(row.reservation, row);
      if (isHolding(row)) this.#holding.set(row.reservation, row);
      else this.#holding.delete(row.reservation);
    }
  }
}
