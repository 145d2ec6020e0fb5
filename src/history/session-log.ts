import { doubled } from './columns.ts';
import type { RecordSink } from './format.ts';

export type RegisterStep = readonly [f: 'r' | 'w', key: unknown, value: unknown];

export interface LoggedTransaction {
  readonly session: number;
  readonly line: number;
  readonly isCommitted: boolean;
  stepCount: number;
  /** The offset of its last step in the log. Each step links to the previous one, since transactions may interleave. */
  lastStep: number;
}

/** The integers that make up a step. */
const IS_WRITE = 0;
const KEY = 1;
const VALUE = 2;
const PREVIOUS = 3;
const STEP_LENGTH = 4;

/**
 * Collects the transactions of formats that record sessions but no real time. In these formats, 0 is a key's initial
 * value unless some transaction writes it, so nothing can be passed on before the file ends. The steps wait in a typed
 * array, where the garbage collector need not visit them.
 */
export class SessionLog {
  readonly #transactions: LoggedTransaction[] = [];
  readonly #keysWithWrittenZero = new Set<unknown>();
  /** Keys and values other than non-negative 31-bit integers. The code of entry i is `-1 - i`. */
  readonly #others: unknown[] = [];
  #steps = new Int32Array(256 * STEP_LENGTH);
  #size = 0;

  /** Adds a transaction. `addStep` can extend it later. */
  add(session: number, line: number, isCommitted: boolean, steps: readonly RegisterStep[] = []): LoggedTransaction {
    const transaction = { session, line, isCommitted, stepCount: 0, lastStep: -1 };
    this.#transactions.push(transaction);
    for (const [f, key, value] of steps) this.addStep(transaction, f === 'w', key, value);
    return transaction;
  }

  addStep(transaction: LoggedTransaction, isWrite: boolean, key: unknown, value: unknown): void {
    const at = this.#size;
    if (at === this.#steps.length) this.#steps = doubled(this.#steps);
    this.#steps[at + IS_WRITE] = isWrite ? 1 : 0;
    this.#steps[at + KEY] = this.#encode(key);
    this.#steps[at + VALUE] = this.#encode(value);
    this.#steps[at + PREVIOUS] = transaction.lastStep;
    this.#size += STEP_LENGTH;
    transaction.lastStep = at;
    transaction.stepCount++;
    if (isWrite && value === 0) this.#keysWithWrittenZero.add(key);
  }

  /** Passes on each transaction that has steps, as a completion without an invocation. Initial values become null. */
  emit(sink: RecordSink): void {
    for (const { session, line, isCommitted, stepCount, lastStep } of this.#transactions) {
      if (stepCount === 0) continue;
      const value = new Array<RegisterStep>(stepCount);
      for (let i = stepCount - 1, at = lastStep; i >= 0; i--, at = this.#steps[at + PREVIOUS]!)
        value[i] = this.#stepAt(at);
      sink({ process: session, type: isCommitted ? 'ok' : 'fail', f: 'txn', value }, line);
    }
  }

  #stepAt(at: number): RegisterStep {
    const key = this.#decode(this.#steps[at + KEY]!);
    const value = this.#decode(this.#steps[at + VALUE]!);
    const isInitial = value === 0 && !this.#keysWithWrittenZero.has(key);
    return [this.#steps[at + IS_WRITE] === 1 ? 'w' : 'r', key, isInitial ? null : value];
  }

  #encode(value: unknown): number {
    return typeof value === 'number' && (value & 0x7fffffff) === value ? value : -this.#others.push(value);
  }

  #decode(code: number): unknown {
    return code >= 0 ? code : this.#others[-1 - code];
  }
}
