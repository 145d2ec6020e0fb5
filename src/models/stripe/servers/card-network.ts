import { AuditLog } from 'capcheck/unstable/parts';
import type { Future, Host, Program, Request, Task } from 'capcheck/unstable/simulation';
import { TOKEN_MICROS } from './config.ts';
import type {
  GetStatement,
  MoveMoney,
  MoveMoneyReply,
  NetworkMessage,
  PaymentOrder,
  Reverse,
  Statement,
} from './messages.ts';

const DECLINED_CARD = 'declined';
/** A test card whose issuer executes the first request but never replies, and drops the first reversal. */
const UNRELIABLE_CARD = 'unreliable';
/** One in this many responses is late. */
export const SLOW_ONE_IN = 25;
const SLOW_MICROS = 900_000;

/** An entry of the network's ledger. */
interface NetworkEntry {
  readonly type: 'authorization' | 'capture' | 'void' | 'refund' | 'reversal';
  readonly token: string;
  /** When the entry was made, by the card network's clock. */
  readonly at: number;
  readonly reference: string;
  /** The key of the charge or authorization that this entry belongs to. For a charge, this equals `reference`. */
  readonly order: string;
  readonly merchant: string;
  /** The amount in cents, or 0 for a void. */
  readonly amount: number;
}

const ENTRY_TYPES = {
  charge: 'capture',
  authorize: 'authorization',
  capture: 'capture',
  void: 'void',
  refund: 'refund',
} as const;

/**
 * The card network: an external party with its own ledger and idempotency tokens. It doesn't compare captures with
 * authorizations, or refunds with charges: the merchant's side enforces those limits.
 */
export class CardNetwork implements Program {
  readonly #host: Host;
  readonly #ledger: AuditLog<NetworkEntry>;
  /** Maps each token to a future that resolves once the token's ledger entry is durable. */
  readonly #moved = new Map<string, Future<void>>();
  readonly #reversed = new Set<string>();
  /** Requests for the unreliable card that have already failed once, and are handled normally from now on. */
  readonly #failed = new Set<string>();

  constructor(host: Host) {
    this.#host = host;
    this.#ledger = new AuditLog(host, 'network-entry');
  }

  start(): void {
    const settled = this.#ledger.start();
    for (const { token, type } of this.#ledger.entries) {
      if (type === 'reversal') this.#reversed.add(token);
      else this.#moved.set(token, settled);
    }
  }

  receive(request: Request<NetworkMessage>): void {
    const { kind, message } = request;
    if (kind === 'statement') return this.#host.serve(request, this.#statement(message));
    if (this.#failsOnce(message)) {
      if (kind === 'move-money') this.#host.spawn(kind, this.#move(message));
    } else if (kind === 'reverse') this.#host.serve(request, this.#reverse(message));
    else this.#host.serve(request, this.#move(message));
  }

  #failsOnce({ kind, order }: MoveMoney | Reverse): boolean {
    const name = `${kind} ${order.key}`;
    if (!('card' in order) || order.card !== UNRELIABLE_CARD || this.#failed.has(name)) return false;
    this.#failed.add(name);
    return true;
  }

  *#reverse({ token, order }: Reverse): Task<true> {
    const entry: NetworkEntry = { ...entryOf(token, order, this.#host.now()), type: 'reversal' };
    const isKnown = this.#reversed.has(token);
    this.#reversed.add(token);
    this.#host.sometimes('stripe: reversal released held money', !isKnown && this.#moved.has(token));
    yield* this.#ledger.append(isKnown ? [] : [entry]);
    return true;
  }

  *#move({ token, issuedAt, order }: MoveMoney): Task<MoveMoneyReply> {
    const now = this.#host.now();
    if (now - issuedAt > TOKEN_MICROS) return { status: 'expired' };
    if ('card' in order && order.card === DECLINED_CARD) return { status: 'declined' };
    if (this.#reversed.has(token)) return { status: 'declined' };
    const known = this.#moved.get(token);
    this.#host.always(
      known === undefined ||
        this.#ledger.entries.every((entry) => entry.token !== token || entry.reference === order.key),
      'a token identifies one payment',
      () => ({ token, key: order.key }),
    );
    this.#host.sometimes('stripe: card network request retried', known !== undefined);
    const moved = known ?? this.#host.spawn('write an entry', this.#ledger.append([entryOf(token, order, now)]));
    this.#moved.set(token, moved);
    yield* this.#host.wait(moved, Infinity, 'the entry to be durable');
    if (this.#host.randomBelow(SLOW_ONE_IN) === 0) yield* this.#host.sleep(this.#host.randomBelow(SLOW_MICROS));
    return { status: 'accepted' };
  }

  /** Returns a statement of the requests accepted between `since` and now. Waits until their entries are durable. */
  *#statement({ since }: GetStatement): Task<Statement> {
    const until = this.#host.now();
    yield* this.#ledger.append([]);
    const entries = this.#ledger.entries.filter(({ at, type }) => type !== 'reversal' && at >= since && at <= until);
    return { since, until, tokens: entries.map(({ token }) => token) };
  }
}

function entryOf(token: string, order: PaymentOrder, at: number): NetworkEntry {
  const { key: reference, merchant } = order;
  return {
    type: ENTRY_TYPES[order.type],
    token,
    at,
    reference,
    order: 'order' in order ? order.order : reference,
    merchant,
    amount: 'amount' in order ? order.amount : 0,
  };
}
