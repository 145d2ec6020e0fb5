import { OutboxRelay, type PrimaryBackupMessage, ReplicatedRowStore, type RowWrite } from 'capcheck/unstable/parts';
import type { Host, Program, Request, Task } from 'capcheck/unstable/simulation';
import { BROKER, CLOCK_MARGIN_MICROS, type Config, DELIVERY_TRY_MICROS } from './config.ts';
import { verifyTables } from './invariants.ts';
import { type KeyRow, KEYS, Keys, OUTBOX } from './keys.ts';
import type { ChargeEvent, Deliver, Selected, SweepDue } from './messages.ts';
import { type AuthorizationRow, AUTHORIZATIONS } from './payments.ts';
import { levelOf, runProcedure, type Transact, type TransactReply } from './procedures.ts';
import { TransactionManager, type TransactionResult } from './transactions.ts';

/**
 * A database server. The primary runs stored procedures and relays their events to the broker. It also notifies the API
 * servers (`completers`) when there is background work, such as a stalled payment to finish.
 */
export class DatabaseServer extends ReplicatedRowStore implements Program {
  readonly #host: Host<Deliver | Selected | SweepDue | PrimaryBackupMessage>;
  readonly #completers: readonly string[];
  protected readonly config: Config;
  #transactions: TransactionManager | undefined = undefined;
  #relay: OutboxRelay<ChargeEvent> | undefined = undefined;

  constructor(
    host: Host<Deliver | Selected | SweepDue | PrimaryBackupMessage>,
    members: readonly string[],
    completers: readonly string[],
    config: Config,
  ) {
    super(host, {
      group: 'database',
      members,
      isStandbySynchronous: config.isStandbySynchronous,
      clockMarginMicros: CLOCK_MARGIN_MICROS,
    });
    this.#host = host;
    this.#completers = completers;
    this.config = config;
  }

  receive(request: Request<Transact | PrimaryBackupMessage>): void {
    const { kind, message } = request;
    if (kind !== 'transact') return this.log.receive(request);
    this.log.lease.wake();
    this.#host.serve(request, this.#transact(message, request.from), message.procedure);
  }

  protected opened(isAfterAnother: boolean): void {
    this.#host.sometimes('stripe: database leader changed', isAfterAnother);
    this.#transactions = new TransactionManager({ host: this.#host, store: this, verify: verifyTables });
    const relay: OutboxRelay<ChargeEvent> = new OutboxRelay({
      host: this.#host,
      isCurrent: () => this.#relay === relay,
      rows: () => this.rows.rows<ChargeEvent>(OUTBOX),
      remove: (events) => this.#empty(events),
      publish: (events) => this.#publish(events),
    });
    this.#relay = relay;
    this.#host.spawn('relay', relay.run(DELIVERY_TRY_MICROS >> 3));
    const remind = (): void => this.#completers.forEach((name) => this.#host.send(name, { kind: 'sweep-due' }));
    this.#host.spawn('remind completers', this.remindWhileDue(remind));
  }

  /** Returns the earliest time at which a payment stalls, a key can be deleted, or an authorization expires. */
  override nextWorkAt(): number {
    let next = Infinity;
    for (const row of this.rows.rows<KeyRow>(KEYS)) next = Math.min(next, this.dueAt(row));
    for (const { expiresAt } of this.rows.rows<AuthorizationRow>(AUTHORIZATIONS)) next = Math.min(next, expiresAt);
    return next;
  }

  /**
   * Returns when a key next needs attention: when its lock expires or, if the payment is finished, when its retention
   * ends.
   */
  protected dueAt({ answer, lockedUntil, createdAt }: KeyRow): number {
    return answer === null ? lockedUntil : createdAt + this.config.retentionMicros;
  }

  protected override closed(): void {
    this.#relay = undefined;
  }

  protected override written(writes: readonly RowWrite[]): void {
    if (writes.some(([table, , row]) => table === OUTBOX && row !== null)) this.#relay?.wake();
  }

  report(): void {
    const pending = this.log.isOpen ? this.rows.rows(OUTBOX).length : 0;
    this.#host.observe('backlog', { queue: 'outbox', pending });
  }

  *#transact(message: Transact, client: string): Task<TransactReply> {
    const transactions = this.#transactions;
    const { serving, options } = this.log;
    if (transactions === undefined || serving === undefined) return this.notLeading;
    const now = this.#host.now();
    const underLease = { group: options.group, ballot: serving.token, at: now - CLOCK_MARGIN_MICROS };
    return { ...(yield* this.execute(transactions, message, client, now)), underLease };
  }

  /** Runs a stored procedure in one transaction. */
  protected execute(
    manager: TransactionManager,
    { procedure, argument }: Transact,
    client: string,
    now: number,
  ): Task<TransactionResult<unknown>> {
    return manager.run(procedure, levelOf(procedure, this.config), client, (tx) =>
      runProcedure(tx, procedure, argument, new Keys({ tx, now, config: this.config })),
    );
  }

  #empty(events: readonly ChargeEvent[]): Task<boolean> {
    return this.change('empty-outbox', (rows) => {
      for (const { event } of events) rows.delete(OUTBOX, event);
    });
  }

  *#publish(events: readonly ChargeEvent[]): Task<boolean> {
    const message: Deliver = { kind: 'deliver', events };
    const isTaken = yield* this.#host.call(BROKER, message, DELIVERY_TRY_MICROS);
    this.#host.sometimes('stripe: broker did not answer the relay', isTaken === undefined);
    return isTaken === true;
  }
}
