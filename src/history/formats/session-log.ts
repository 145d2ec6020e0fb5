import type { RecordSink } from './format.ts';
import { ValueColumn } from '../value-column.ts';

export type RegisterStep = readonly [f: 'r' | 'w', key: unknown, value: unknown];

export interface LoggedTransaction {
  readonly session: number;
  readonly line: number;
  readonly isCommitted: boolean;
  stepCount: number;
  /**
   * The log position of the transaction's last step. Transactions may interleave in the log, so each step links back to
   * the previous step.
   */
  lastStep: number;
}

/**
 * Buffers transactions from formats that record sessions but no real time. In these formats, 0 means a key's initial
 * value unless some transaction writes 0 to that key, so we must read the whole file before emitting anything.
 */
export class SessionLog {
  readonly #transactions: LoggedTransaction[] = [];
  readonly #keysWithWrittenZero = new Set<unknown>();
  readonly #isWrite = new ValueColumn();
  readonly #keys = new ValueColumn();
  readonly #values = new ValueColumn();
  readonly #previous = new ValueColumn();

  /** Adds a transaction. `addStep` can extend it later. */
  add(session: number, line: number, isCommitted: boolean, steps: readonly RegisterStep[] = []): LoggedTransaction {
    const transaction = { session, line, isCommitted, stepCount: 0, lastStep: 0 };
    this.#transactions.push(transaction);
    for (const [f, key, value] of steps) this.addStep(transaction, f === 'w', key, value);
    return transaction;
  }

  addStep(transaction: LoggedTransaction, isWrite: boolean, key: unknown, value: unknown): void {
    this.#isWrite.push(Number(isWrite));
    this.#keys.push(key);
    this.#values.push(value);
    this.#previous.push(transaction.lastStep);
    transaction.lastStep = this.#keys.length - 1;
    transaction.stepCount++;
    if (isWrite && value === 0) this.#keysWithWrittenZero.add(key);
  }

  /** Passes on each transaction that has steps, as a completion without an invocation. Initial values become null. */
  emit(sink: RecordSink): void {
    for (const { session, line, isCommitted, stepCount, lastStep } of this.#transactions) {
      if (stepCount === 0) continue;
      const value = new Array<RegisterStep>(stepCount);
      for (let i = stepCount - 1, at = lastStep; i >= 0; i--, at = this.#previous.get(at) as number)
        value[i] = this.#stepAt(at);
      sink({ process: session, type: isCommitted ? 'ok' : 'fail', f: 'txn', value }, line);
    }
  }

  #stepAt(at: number): RegisterStep {
    const key = this.#keys.get(at);
    const value = this.#values.get(at);
    const isInitial = value === 0 && !this.#keysWithWrittenZero.has(key);
    return [this.#isWrite.get(at) === 1 ? 'w' : 'r', key, isInitial ? null : value];
  }
}
