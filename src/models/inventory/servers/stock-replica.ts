import {
  boundedClock,
  Component,
  type IntervalClock,
  LeaderSession,
  type LogOwner,
  type ReplicatedLog,
} from 'capcheck/unstable/parts';
import { Condition, type Host, type Request, type Task } from 'capcheck/unstable/simulation';
import { EXPIRY_RETRY_MICROS, REMAINING_RETRY_MICROS, SHOP_TRY_MICROS, STOCK_TRY_MICROS } from './config.ts';
import { notLeading, openLog, type StoreContext } from './context.ts';
import { verifyChanges } from './invariants.ts';
import {
  type ChangeStripes,
  endOf,
  type Expire,
  type InventoryMessage,
  type Reservation,
  type StoreMessage,
  type StoreReply,
  type StripeChange,
} from './messages.ts';
import { type StockCommand, StockTable } from './stock-table.ts';

const STOCK_LOG = 'stock';

/** A replica of the store: the state machine of counters and reservations above a replicated log. */
export class StockReplica extends Component<StoreContext> implements LogOwner {
  readonly log: ReplicatedLog = openLog(this, STOCK_LOG, this);
  readonly table: StockTable = new StockTable(this.catalogue);
  readonly #clock: IntervalClock = boundedClock(this.host, this.clockErrorMicros);
  readonly #expirer = new Expirer({ host: this.host, clock: this.#clock, table: this.table, shops: this.shops });
  /** Outcomes of commands that this server proposed. */
  readonly #outcomes = new Map<string, boolean | undefined>();
  #isServing = false;
  #commands = 0;

  /** The earliest end of a held reservation; Infinity if there is none. */
  get nextExpiry(): number {
    return Math.min(...Array.from(this.table.holding.values(), endOf));
  }

  receive(request: Request<StoreMessage>): void {
    if (this.#isServing) this.host.serve(request, this.#serve(request.message));
    else request.reply(notLeading(this.log));
  }

  apply(_slot: number, command: unknown): void {
    if (command === null) return;
    const decided = command as StockCommand;
    // Check invariants only on the leader, since followers apply the same commands to the same state.
    const isVerified = this.#isServing && decided.type === 'change';
    const verify = isVerified ? verifyChanges(this.host, this.table, decided.changes) : undefined;
    const isDone = this.table.apply(decided);
    if (isDone) verify?.();
    this.host.sometimes('inventory: the store rejects a stale token', !isDone);
    if (this.#outcomes.has(decided.id)) this.#outcomes.set(decided.id, isDone);
    if (!isDone || decided.type !== 'change') return;
    this.#expirer.changed();
    if (this.#isServing) for (const { reservations } of decided.changes) this.#reportExpiries(reservations);
  }

  elected(): void {
    this.#isServing = true;
    this.host.sometimes('inventory: stock leader changed', this.log.chosenUpTo > 1);
    const { leadership } = this.log;
    this.#expirer.begin(() => this.log.leadership === leadership);
  }

  deposed(): void {
    this.#isServing = false;
  }

  *#serve(message: StoreMessage): Task<StoreReply> {
    switch (message.kind) {
      case 'open-stripe': {
        const { stripe, token } = message;
        const isDone = yield* this.#decide({ type: 'open', id: this.#nextId(), stripe, token });
        if (isDone !== true) return { status: isDone === undefined ? 'unknown' : 'fenced' };
        return { status: 'opened', contents: this.table.contentsOf(stripe) };
      }
      case 'change-stripes':
        return yield* this.#change(message);
      case 'read-item': {
        const { leadership, holdsLease, clock } = this.log;
        if (leadership !== undefined && holdsLease) {
          const underLease = { group: STOCK_LOG, ballot: leadership.ballot, at: clock.now().earliest };
          return { status: 'reading', reading: this.table.read(message.item), underLease };
        }
        const isSure = (yield* this.#decide({ type: 'look', id: this.#nextId() })) === true;
        return isSure ? { status: 'reading', reading: this.table.read(message.item) } : { status: 'unknown' };
      }
    }
  }

  /**
   * Proposes a change if the current time is within its window. The change may be committed after the window ends, but
   * fencing prevents conflicting changes in between.
   */
  *#change({ changes, before, after }: ChangeStripes): Task<StoreReply> {
    const { earliest, latest } = this.#clock.now();
    if (before !== null && latest >= before) return { status: 'too-late' };
    if (after !== null && earliest <= after) return { status: 'too-early' };
    const stamped = changes.map((change) => stamp(change, latest));
    const isDone = yield* this.#decide({ type: 'change', id: this.#nextId(), changes: stamped });
    if (isDone !== true) return { status: isDone === undefined ? 'unknown' : 'fenced' };
    return { status: 'changed', at: latest };
  }

  /** Proposes a command. Returns its outcome; undefined if that is unknown. */
  *#decide(command: StockCommand): Task<boolean | undefined> {
    this.#outcomes.set(command.id, undefined);
    const isDecided = yield* this.log.propose(command);
    const outcome = this.#outcomes.get(command.id);
    this.#outcomes.delete(command.id);
    this.host.always(!isDecided || outcome !== undefined, 'a chosen command has been applied', () => ({ command }));
    return isDecided ? outcome : undefined;
  }

  #nextId(): string {
    return `${this.host.name}/${this.host.restarts}/${++this.#commands}`;
  }

  #reportExpiries(reservations: readonly Reservation[]): void {
    for (const { reservation, item, units, status } of reservations)
      if (status === 'expired') {
        this.host.reachable('inventory: a reservation expires');
        this.host.observe('expired', { reservation, item, units });
      }
  }
}

/** Sets the creation time of new reservations. */
function stamp(change: StripeChange, madeAt: number): StripeChange {
  if (change.reservations.every((row) => row.madeAt !== null)) return change;
  return { ...change, reservations: change.reservations.map((row) => ({ ...row, madeAt: row.madeAt ?? madeAt })) };
}

interface ExpirerContext {
  readonly host: Host<InventoryMessage>;
  readonly clock: IntervalClock;
  readonly table: StockTable;
  readonly shops: readonly string[];
}

/**
 * Runs on the store's leader. Finds reservations that have definitely expired, and asks the shop that holds their lock
 * to release the units.
 */
class Expirer extends Component<ExpirerContext> {
  readonly #news = new Condition(this.host, 'reservations to expire');
  readonly #inWork = new Set<string>();
  /** When the expiry loop is next due to wake up. */
  #waitsUntil = Infinity;

  /** Monitors reservations while this server leads. */
  begin(isCurrent: () => boolean): void {
    this.#inWork.clear();
    this.host.spawn('expire reservations', this.#run(isCurrent));
  }

  /** Must be called after each change of the table. */
  changed(): void {
    if (this.#nextEnd() < this.#waitsUntil) this.#news.notify();
  }

  *#run(isCurrent: () => boolean): Task<void> {
    while (isCurrent()) {
      const { earliest } = this.clock.now();
      for (const row of this.table.holding.values())
        if (endOf(row) < earliest && !this.#inWork.has(row.reservation)) this.#expire(row);
      this.#waitsUntil = this.#nextEnd();
      // Wait one extra microsecond, because a reservation expires only after its end time has passed.
      yield* this.#news.wait(this.#waitsUntil === Infinity ? Infinity : Math.max(1, this.#waitsUntil - earliest + 1));
      this.#waitsUntil = Infinity;
    }
  }

  /** The earliest expiry among reservations that are not being ended yet. */
  #nextEnd(): number {
    let next = Infinity;
    for (const row of this.table.holding.values())
      if (!this.#inWork.has(row.reservation)) next = Math.min(next, endOf(row));
    return next;
  }

  #expire(row: Reservation): void {
    this.#inWork.add(row.reservation);
    this.host.spawn(`expire ${row.reservation}`, this.#requestExpiry(row)).onResolved(() => {
      this.#inWork.delete(row.reservation);
      this.changed();
    });
  }

  *#requestExpiry({ reservation, item }: Reservation): Task<void> {
    const message: Expire = { kind: 'expire', reservation, item };
    const session = new LeaderSession(this.host, this.shops);
    const reply = yield* session.ask(message, STOCK_TRY_MICROS, SHOP_TRY_MICROS);
    if (reply?.status !== 'done') yield* this.host.sleep(EXPIRY_RETRY_MICROS);
    else if (this.table.holding.has(reservation)) yield* this.host.sleep(REMAINING_RETRY_MICROS);
  }
}
