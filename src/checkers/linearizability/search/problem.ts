import { NEVER } from '../call-table.ts';
import type { MemoizedModel } from './memoized-model.ts';

/** A configuration to start from. */
export interface Root {
  readonly state: number;
  /**
   * Pending calls that have already taken effect, as rows of the problem. In `Subhistory.roots` they are rows of the
   * object's table instead, which stay valid when calls are removed.
   */
  readonly done: readonly number[];
}

/** A call of a problem. */
export interface ProblemCall {
  /** Its call class in the model. */
  readonly klass: number;
  readonly call: number;
  /** NEVER for a crashed call: it takes effect at any time after `call`, or never. */
  readonly ret: number;
  /** Whether the call may be skipped: it takes effect before it returns, or never. */
  readonly skippable: boolean;
}

/** The calls of a problem as parallel arrays. */
interface ProblemColumns {
  readonly classes: Int32Array;
  readonly starts: Int32Array;
  readonly ends: Int32Array;
  readonly skippable: Uint8Array;
}

/**
 * The input of a search. The question is whether the calls have an order that the model allows, with each call taking
 * effect between its invocation and its return. Rows are sorted by invocation.
 */
export class Problem {
  readonly model: MemoizedModel;
  readonly roots: readonly Root[];
  readonly length: number;
  /** Each row's call class in the model. */
  readonly classes: Int32Array;
  /** Undefined if the search is exact. */
  readonly limit: Limit | undefined;
  readonly #columns: ProblemColumns;

  private constructor(model: MemoizedModel, roots: readonly Root[], columns: ProblemColumns, limit?: Limit) {
    this.model = model;
    this.roots = roots;
    this.length = columns.classes.length;
    this.classes = columns.classes;
    this.limit = limit;
    this.#columns = columns;
  }

  static of(model: MemoizedModel, roots: readonly Root[], calls: readonly ProblemCall[]): Problem {
    const columns = {
      classes: new Int32Array(calls.length),
      starts: new Int32Array(calls.length),
      ends: new Int32Array(calls.length),
      skippable: new Uint8Array(calls.length),
    };
    // Fill the arrays in a loop, since `TypedArray.from` is several times slower.
    calls.forEach(({ klass, call, ret, skippable }, row) => {
      columns.classes[row] = klass;
      columns.starts[row] = call;
      columns.ends[row] = ret;
      columns.skippable[row] = skippable ? 1 : 0;
    });
    return new Problem(model, roots, columns);
  }

  classOf(row: number): number {
    return this.classes[row]!;
  }

  startOf(row: number): number {
    return this.#columns.starts[row]!;
  }

  endOf(row: number): number {
    return this.#columns.ends[row]!;
  }

  isCrashed(row: number): boolean {
    return this.endOf(row) === NEVER;
  }

  isSkippable(row: number): boolean {
    return this.#columns.skippable[row] === 1;
  }

  isRead(row: number): boolean {
    return this.model.readOnly[this.classOf(row)] === true;
  }

  overwrites(row: number): boolean {
    return this.model.overwriting[this.classOf(row)] === true;
  }

  /** The same problem, with the class of each crashed call replaced. */
  withCrashedAs(replace: (klass: number) => number): Problem {
    const classes = this.classes.map((klass, row) => (this.isCrashed(row) ? replace(klass) : klass));
    return new Problem(this.model, this.roots, { ...this.#columns, classes }, this.limit);
  }

  withLimit(limit: Limit): Problem {
    return new Problem(this.model, this.roots, this.#columns, limit);
  }
}

/**
 * Limits how many configurations may differ only in the crashed calls that they have spent (that is, linearized).
 * Without a limit, that number can grow exponentially. The two kinds correspond to the relaxed and restricted decision
 * diagrams of Bergman, Cire, van Hoeve and Hooker, "Discrete optimization with decision diagrams" (2016).
 */
export type Limit =
  /** Beyond `width`, merges two configurations, keeping only calls spent in both. Only `violation` is conclusive. */
  | { readonly kind: 'relaxed'; readonly width: number }
  /**
   * Beyond `width`, drops the configuration that has spent the most. Only `linearizable` is conclusive. The search must
   * be depth first, and each unit of spent weight lowers a configuration's priority by `penalty` returns.
   */
  | { readonly kind: 'restricted'; readonly width: number; readonly penalty: number };
