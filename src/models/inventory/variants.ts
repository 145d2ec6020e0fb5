import { Acceptor, type AcceptorRecord, Leadership } from 'capcheck/unstable/parts';
import type { Task, VariantDefinition } from 'capcheck/unstable/simulation';
import type { ExpiryConfig } from './servers/context.ts';
import { type Answer, Decider, type Decision } from './servers/decide.ts';
import type { Order, Reservation, Reserve, ShopReply, StoreMessage } from './servers/messages.ts';
import { Scaling } from './servers/scaling.ts';
import { ShopServer } from './servers/shop-server.ts';
import { StockTable } from './servers/stock-table.ts';
import { ANY_TIME, Stripes } from './servers/stripes.ts';

/** Orders for which a read without the lock found enough units. */
const checked = new WeakSet<Order>();

export const VARIANTS: readonly VariantDefinition<ExpiryConfig>[] = [
  {
    name: 'check-then-reserve',
    bug: 'A shop reads the number of free units and later reserves some without checking again.',
    anomaly: 'oversell: two customers get the last units',
    guarantee: 'no-oversell',
    preset: 'none',
    overrides: [
      class extends ShopServer {
        protected override *serve(order: Order): Task<ShopReply> {
          if (order.kind === 'reserve' && ((yield* this.available(order.item)) ?? 0) >= order.units) checked.add(order);
          return yield* super.serve(order);
        }
      },
      class extends Decider {
        protected override reserve(order: Reserve, isSoldOut: boolean) {
          return isSoldOut && checked.has(order) ? this.take(order) : super.reserve(order, isSoldOut);
        }
      },
    ],
  },
  {
    name: 'no-fencing',
    bug: 'The store accepts changes from a shop that has lost its lock without noticing (no fencing token).',
    anomaly: 'oversell: a shop that was paused for longer than its lease sells units that other shops have sold',
    guarantee: 'no-oversell',
    preset: 'doctor',
    overrides: [
      class extends StockTable {
        protected override isNext() {
          return true;
        }
      },
    ],
  },
  {
    name: 'expiry-and-confirm-both-win',
    bug: 'A reservation that is about to expire can be confirmed and still have its units returned.',
    anomaly: 'reservation ends twice: its units are both sold and returned',
    guarantee: 'reservation-life-cycle',
    preset: 'latency-monkey',
    overrides: [
      class extends Decider {
        protected override confirm(row: Reservation, request: string, answer: Answer) {
          return { ...super.confirm(row, request, answer), window: ANY_TIME };
        }

        protected override expire(row: Reservation) {
          return super.expire({ ...row, status: 'held', endedBy: null });
        }
      },
    ],
  },
  {
    name: 'trusts-its-clock',
    bug: 'The store treats its clock as exact when it decides whether a reservation has expired.',
    anomaly: 'early expiry: units go to other customers before the reservation expires',
    guarantee: 'reservation-life-cycle',
    preset: 'everything',
    mechanisms: { clockErrorMicros: 0 },
  },
  {
    name: 'acknowledged-before-fsync',
    bug: 'A server acknowledges a log entry before the entry is on disk.',
    anomaly: 'lost reservation: an acknowledged reservation is gone after a power loss',
    guarantee: 'no-lost-reservation',
    preset: 'power-flicker',
    overrides: [
      class extends Acceptor {
        override assertDurableVote(): void {}

        protected override *persist(record: AcceptorRecord): Task<void> {
          if (record.type === 'accept') this.write(record);
          else yield* super.persist(record);
        }
      },
    ],
  },
  {
    name: 'cancel-not-idempotent',
    bug: 'A repeated cancellation returns the units again.',
    anomaly: 'units invented',
    guarantee: 'stock-conservation',
    preset: 'none',
    overrides: [
      class extends Decider {
        protected override cancel(row: Reservation, request: string, answer: Answer) {
          return super.cancel(row.status === 'cancelled' ? { ...row, status: 'held' } : row, request, answer);
        }
      },
    ],
  },
  {
    name: 'fails-open',
    bug: 'A shop that cannot reach the store answers from the last stock level that it saw.',
    anomaly: 'answered in minority',
    guarantee: 'minority-refuses',
    preset: 'flapping',
    overrides: [
      class extends Stripes {
        override *hold(stripe: number): ReturnType<Stripes['hold']> {
          return (yield* super.hold(stripe)) ?? this.known.get(stripe);
        }

        override *askStore(message: StoreMessage): ReturnType<Stripes['askStore']> {
          const reply = yield* super.askStore(message);
          return message.kind === 'change-stripes' ? (reply ?? { status: 'changed', at: this.host.now() }) : reply;
        }
      },
    ],
  },
  {
    name: 'refusal-not-recorded',
    bug: 'A shop answers "sold out" without storing that answer.',
    anomaly: 'a rejected request succeeds when it is retried',
    guarantee: 'idempotent-replies',
    preset: 'none',
    overrides: [
      class extends Decider {
        protected override refuse(row: Reservation, why: string): Decision {
          return why === 'sold out' ? { do: 'answer', answer: { why } } : super.refuse(row, why);
        }
      },
    ],
  },
  {
    name: 'scales-in-without-draining',
    bug: 'A shop that is scaled in refuses the orders that it is still executing.',
    anomaly: 'phantom reservation: a refused order takes effect, so a customer who orders again has two reservations',
    guarantee: 'no-lost-reservation',
    preset: 'latency-monkey',
    overrides: [
      class extends Scaling {
        // oxlint-disable-next-line require-yield -- the bug is that this task does not wait
        protected override *drain(): Task<void> {
          for (const request of this.inFlight)
            request.reply({ status: 'unavailable', why: 'the shop is shutting down' });
        }
      },
    ],
  },
  {
    name: 'deaf-leader-stays',
    bug: 'A leader that can send but not receive never resigns, so its heartbeats block every election.',
    anomaly: 'majority-unavailable',
    guarantee: 'majority-serves',
    preset: 'bad-link',
    overrides: [
      class extends Leadership {
        protected override resignIfUnanswered(): void {}
      },
    ],
  },
];
