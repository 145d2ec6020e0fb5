/**
 * Proof that a history is linearizable, consisting of one linearization per object. That is enough, because a history
 * is linearizable if each of its objects is.
 */
export interface LinearizationCertificate {
  readonly kind: 'linearization';
  readonly orders: readonly ObjectOrder[];
}

/** A linearization: an order of the calls on one object that its spec allows and that respects real time. */
export interface ObjectOrder {
  /** The object's key. Omitted if the history has only one object. */
  readonly key?: unknown;
  /** Invocation indices. Includes checked rejections, and excludes unknown-outcome calls that never took effect. */
  readonly operations: readonly number[];
}

/** Proof that a history is not linearizable, consisting of a minimal counterexample for each failing object. */
export interface CoreCertificate {
  readonly kind: 'core';
  readonly cores: readonly [Core, ...Core[]];
}

/**
 * A minimal counterexample: calls on one object that are not linearizable. Every reduction step preserves
 * linearizability, so the whole history isn't linearizable either.
 */
export interface Core {
  readonly key?: unknown;
  /**
   * The invocation index of the completed overwrite at which the counterexample starts, if it starts at one. The
   * history is then trimmed: calls that returned before the overwrite and reads that overlap it are removed, and
   * overlapping updates lose their completions. The other fields refer to the trimmed history.
   */
  readonly overwrite?: number;
  /**
   * The position in the history at which the counterexample begins. Calls that returned before it are replaced by
   * `configurations`. -1 for the start of the history.
   */
  readonly begin: number;
  /** The possible configurations at `begin`. */
  readonly configurations: readonly ObjectConfiguration[];
  /**
   * The values that were kept, if others were removed before `begin` was chosen. `configurations` then refers to the
   * history without the removed values.
   */
  readonly values?: readonly unknown[];
  /** In the order of their invocations. */
  readonly operations: readonly CoreOperation[];
  /** Present if the violation depends on failed calls. Their `f` is `rejected F`, and their result is the error. */
  readonly rejections?: Rejections;
}

/** The errors that are checked as observations. */
export interface Rejections {
  /** Maps each error to one of the spec's condition names. */
  readonly conditions: Readonly<Record<string, string>>;
  /** The state before the first call, on which conditions may depend. */
  readonly initial: unknown;
}

/** A state that an object may have been in, and the pending calls that had taken effect. */
export interface ObjectConfiguration {
  /** A state of the spec. */
  readonly state: unknown;
  /** Indices of the invocations that had not returned but had taken effect. */
  readonly done: readonly number[];
}

/**
 * One call in a counterexample. Minimisation may have hidden its result or moved its completion later than in the
 * history.
 */
export interface CoreOperation {
  /** Index of the invocation. */
  readonly index: number;
  readonly f: string;
  readonly argument: unknown;
  /** `undefined` while the outcome is unknown. */
  readonly result: unknown;
  readonly known: boolean;
  /**
   * The history positions of the invocation (`call`) and the completion (`ret`). A call without a completion may take
   * effect at any time after its invocation.
   */
  readonly call: number;
  readonly ret: number | undefined;
  /** Whether the call may be omitted, because it may have been overwritten unobserved before `begin`. */
  readonly skippable?: boolean;
}
