import { RowStore } from '../../../src/models/parts/row-store.ts';
import {
  type IsolationLevel,
  type Transaction,
  TransactionManager,
  type TransactionResult,
} from '../../../src/models/stripe/servers/transactions.ts';
import type { Host } from '../../../src/simulation/host.ts';
import type { Message } from '../../../src/simulation/request.ts';
import { Simulation } from '../../../src/simulation/simulation.ts';
import type { Task } from '../../../src/simulation/task.ts';

type Body<R> = (tx: Transaction, host: Host<Message>) => Task<R>;

const DISK_MICROS = 100;

/** A database on one server. */
export class Database {
  readonly rows: RowStore = new RowStore();
  readonly #simulation: Simulation;
  #host!: Host<Message>;
  #manager!: TransactionManager;

  constructor(seed = 1) {
    this.#simulation = new Simulation(seed);
    this.#simulation.addNode('db-1', { rack: 'r', zone: 'z', region: 'eu' }, 'server', (host) => {
      this.#host = host;
      this.#manager = new TransactionManager({ host, store: this, verify: () => undefined });
      return { receive: () => undefined };
    });
    this.#simulation.addNode('client', { rack: 'r', zone: 'z', region: 'eu' }, 'server', () => ({
      receive: (request) => request.reply(true),
    }));
    this.#simulation.start();
  }

  /** The replicated store, as the transactions see it. */
  *change(_type: string, procedure: (rows: RowStore) => void): Task<boolean> {
    procedure(this.rows);
    yield* this.#host.sleep(DISK_MICROS);
    return true;
  }

  /** Begins a transaction; its result is there once it has ended. */
  begin<R>(level: IsolationLevel, body: Body<R>): { readonly value: TransactionResult<R> | undefined } {
    return this.#host.spawn(
      'transaction',
      this.#manager.run('transaction', level, 'client', (tx) => body(tx, this.#host)),
    );
  }

  /** Starts a task that runs concurrently with the transactions. */
  spawn(task: (host: Host<Message>) => Task<void>): void {
    this.#host.spawn('client', task(this.#host));
  }

  /** Runs until every transaction has ended. */
  settle(): void {
    const { kernel } = this.#simulation;
    kernel.runUntil(kernel.nowMicros + 60_000_000);
  }

  /** Runs a transaction on its own, and returns its result. */
  perform<R>(body: Body<R>): R {
    const running = this.begin('serializable', body);
    this.settle();
    if (running.value?.status !== 'committed') throw new Error('a transaction on its own is committed');
    return running.value.result;
  }
}
