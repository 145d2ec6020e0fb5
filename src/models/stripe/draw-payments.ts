import { mix, type Random } from 'capcheck/simulation';
import type { AmountOrder, ChargeOrder, VoidOrder } from './messages.ts';

type Charge = Omit<ChargeOrder, 'type'>;
type FollowUp = Omit<AmountOrder, 'type'> | Omit<VoidOrder, 'type'>;

/** A payment in a plan: the operation and its value. */
export type DrawnPayment = readonly [f: string, value: Charge | FollowUp];

/** Prices are often equal, as in a shop, so that no component can distinguish orders by amount. */
const PRICES = [999, 1_999, 4_999] as const;
const MERCHANTS = ['m1', 'm2', 'm3', 'm4'] as const;

/** Number of recent requests from which repetitions are chosen. */
const RECENT = 4;

/** Captures, voids and refunds skip this many of the latest orders, most of which are still being charged. */
const PENDING = 3;

/** Parts of an order that are captured or refunded, in percent. Most pairs are more than the whole. */
const PARTS_PERCENT = [50, 60, 100] as const;

/** Draws merchants' requests: charges, their follow-ups, repeated requests, and misused keys. */
export class PaymentDrawing {
  readonly #drawn: DrawnPayment[] = [];
  readonly #charged: Charge[] = [];
  readonly #authorized: Charge[] = [];
  readonly #doubtful = new Set<string>();

  /** Charges with good cards under keys that no other request used by accident. */
  get certain(): readonly Charge[] {
    return this.#charged.filter(({ key, card }) => !this.#doubtful.has(key) && card === 'good');
  }

  /** A new request, a repetition of a recent one by any client, or one with different content, which must be refused. */
  draw(random: Random, id: number): DrawnPayment {
    const kind = random.below(100);
    const recent = this.#drawn.slice(-RECENT);
    if (kind < 24 && recent.length > 0) return random.pick(recent);
    if (kind < 30 && recent.length > 0) {
      const [f, value] = random.pick(recent);
      this.#doubtful.add(value.key);
      return [f, { ...value, ...drawBug(random, value) }];
    }
    const drawn = mix<DrawnPayment>(random, [
      [50, () => ['charge', drawCharge(random, id, this.#charged)]],
      [18, () => ['authorize', drawCharge(random, id, this.#authorized)]],
      [this.#authorized.length > PENDING ? 26 : 0, () => this.#drawEnd(random, id)],
      [this.#charged.length > PENDING ? 20 : 0, () => this.#drawRefund(random, id)],
    ]);
    this.#drawn.push(drawn);
    return drawn;
  }

  /** The end of an authorization, often of the one that another client ends at the same moment. */
  #drawEnd(random: Random, id: number): DrawnPayment {
    const order = this.#pickOrder(random, this.#authorized, ['capture', 'void']);
    if (random.percent(25)) return ['void', { key: `void-${id}`, order: order.key, merchant: order.merchant }];
    return ['capture', { key: `capture-${id}`, ...drawPart(random, order) }];
  }

  /** A refund, often of the order that another client refunds at the same moment. */
  #drawRefund(random: Random, id: number): DrawnPayment {
    const isOfAuthorized = this.#authorized.length > PENDING && random.percent(25);
    const order = this.#pickOrder(random, isOfAuthorized ? this.#authorized : this.#charged, ['refund']);
    return ['refund', { key: `refund-${id}`, ...drawPart(random, order) }];
  }

  /** Half of the time the order of the last request of the same kind, else a recent one. */
  #pickOrder(random: Random, orders: readonly Charge[], kind: readonly string[]): Charge {
    const last = this.#drawn.findLast(([f]) => kind.includes(f))?.[1] as FollowUp | undefined;
    const again = random.percent(50) ? orders.find(({ key }) => key === last?.order) : undefined;
    return again ?? random.pick(orders.slice(0, -PENDING).slice(-RECENT));
  }
}

function drawCharge(random: Random, id: number, orders: Charge[]): Charge {
  const card = random.percent(8) ? 'declined' : 'good';
  const order: Charge = { key: `order-${id}`, merchant: random.pick(MERCHANTS), card, amount: random.pick(PRICES) };
  orders.push(order);
  return order;
}

function drawPart(random: Random, { key, merchant, amount }: Charge): Omit<AmountOrder, 'type' | 'key'> {
  return { order: key, merchant, amount: Math.ceil((amount * random.pick(PARTS_PERCENT)) / 100) };
}

/** Changes one field of a request that reuses the key of another. Only one, so that each comparison is tested. */
function drawBug(random: Random, value: Charge | FollowUp): Partial<Charge> {
  const merchant = value.merchant === MERCHANTS[0] ? MERCHANTS[1] : MERCHANTS[0];
  const bugs: Partial<Charge>[] = [{ merchant }];
  if ('amount' in value) bugs.push({ amount: PRICES.find((price) => price !== value.amount) ?? value.amount + 1 });
  if ('card' in value) bugs.push({ card: value.card === 'good' ? 'declined' : 'good' });
  return random.pick(bugs);
}
