import { Component, type LogMessage } from 'capcheck/unstable/parts';
import type { Program, Request } from 'capcheck/unstable/simulation';
import type { Context } from './context.ts';
import { LockReplica, LOCK_LOG } from './lock-replica.ts';
import type { LockMessage, StoreMessage } from './messages.ts';
import { StockReplica } from './stock-replica.ts';

/** Idle logs wake up this long before a reservation expires, which leaves time to replace a failed leader. */
const FAILOVER_MICROS = 1_000_000;

/**
 * A store server. It hosts one replica of the stock and one replica of the lock service, which elect their leaders
 * independently.
 */
export class StockServer extends Component<Context> implements Program {
  readonly nextWorkAt = (): number => this.#stock.nextExpiry - FAILOVER_MICROS;
  readonly #stock = new StockReplica(this);
  readonly #locks = new LockReplica(this);

  start(): void {
    this.#stock.log.start();
    this.#locks.log.start();
  }

  receive(request: Request<LogMessage | StoreMessage | LockMessage>): void {
    if (isForLog(request)) return (request.message.group === LOCK_LOG ? this.#locks : this.#stock).log.receive(request);
    this.#stock.log.quiescence.wake();
    this.#locks.log.quiescence.wake();
    const { kind } = request;
    if (kind === 'open-stripe' || kind === 'change-stripes' || kind === 'read-item') this.#stock.receive(request);
    else this.#locks.receive(request);
  }

  isPrimary(): boolean {
    return this.#stock.log.leadership !== undefined;
  }

  report(): void {
    const levels = this.catalogue.items.map((item) => this.#stock.table.read(item));
    this.host.observe('stock-levels', { applied: this.#stock.log.chosenUpTo, levels });
  }

  describeState(): Readonly<Record<string, unknown>> {
    const available = this.catalogue.items.map((item) => [item, this.#stock.table.read(item).available] as const);
    return { applied: this.#stock.log.chosenUpTo, available: new Map(available) };
  }
}

function isForLog(request: Request): request is Request<LogMessage> {
  return 'group' in request.message;
}
