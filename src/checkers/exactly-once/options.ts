import { show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { isFields } from '../../history/text/values.ts';
import { is, type OptionRule, type Schema } from '../../support/options.ts';
import { FINAL_READ_RULES, type FinalReadOptions } from '../core/operations/final-reads.ts';
import { valueError } from '../core/operations/values.ts';
import type { Effects } from './effects.ts';

/** Selects operations of a history, and locates the requests or effects in their values. */
export interface EffectSource {
  /** The names of the operations. */
  readonly f: string | readonly string[];
  /**
   * Selects the array of requests or effects from the value. `null` counts as empty. By default, a read's value is the
   * array, and the value of a request or delivery is a single item. A `null` delivery has no items.
   */
  readonly items?: Accessor;
  /** Selects the request id from an item, such as its idempotency key. Default: the item itself. */
  readonly id?: Accessor;
  /** Selects the part of an item that must match between request and effect. Set it on both or on neither. */
  readonly content?: Accessor;
  /**
   * Selects the account, queue or recipient from the value of the invocation or observation. An unscoped request is
   * expected in every scope, and an unscoped read or delivery covers all scopes. If this is a field name and an effect
   * has the same field, the two values must match.
   */
  readonly scope?: Accessor;
}

/** Operations that report effects. */
export interface SightingSource extends EffectSource {
  /** Whether these entries are server observations rather than client operations. Default: false. */
  readonly observed?: boolean;
}

/** Options of `exactlyOnce`. At least one of `reads` and `deliveries` is required. */
export interface ExactlyOnceOptions extends FinalReadOptions {
  /** The guarantee's name. Default: `exactly-once`, or `at-least-once` if `atLeastOnce` is set. */
  readonly name?: string;
  /** Operations that request an effect. Operations with the same id are retries of one request. */
  readonly requests: EffectSource & {
    /** Selects the sender from the invocation's value, for `per-sender` order. Default: the process. */
    readonly sender?: Accessor;
    /** Errors that settle a request, such as a declined card. No attempt with the same value may take effect. */
    readonly finalErrors?: readonly string[];
  };
  /** Operations that list the effects so far, such as `listCharges`. */
  readonly reads?: SightingSource & {
    /**
     * Which reads must include everything acknowledged or listed before they began: the `last` read in each scope,
     * `every` read, or reads whose result entry satisfies a predicate. The default, `final`, selects reads marked
     * `final?`. If there are none, a loss that only the last read shows is `unknown`.
     */
    readonly complete?: 'final' | 'last' | 'every' | ((entry: Operation) => boolean);
  };
  /** Operations that each report new effects, such as `dequeue` or the calls that a payment provider received. */
  readonly deliveries?: SightingSource & {
    /**
     * The delivery deadline of an acknowledged request: the `end` of the history (default), `immediately` (before its
     * acknowledgement), or once a later delivery satisfies a predicate which indicates that nothing is left.
     */
    readonly due?: 'end' | 'immediately' | ((entry: Operation) => boolean);
    /** The number of effects that a delivery of unknown outcome may have consumed. Default: 1; 0 with `atLeastOnce`. */
    readonly maxInDoubt?: number;
    /** Selects a delivery's id from its value, if it may be recorded more than once. Only the first record counts. */
    readonly distinctBy?: Accessor;
  };
  /** Whether the `content` of an effect is what its request asked for. Default: they are equal. */
  readonly matches?: (requested: unknown, found: unknown) => boolean;
  /** The order in which effects must occur. Default: any order. */
  readonly order?: Effects['order'] | undefined;
  /** Counts duplicates instead of reporting them as anomalies. Default: false. */
  readonly atLeastOnce?: boolean;
  /**
   * Makes the verdict vacuous unless some request was repeated: by a second operation, or as an observation named
   * `repeated-request` says, whose value is the request. Default: true if requests have an `id` under which
   * `reads` or servers report their effects, unless `atLeastOnce` is set.
   */
  readonly requireRepeat?: boolean;
  /** Words to use in anomaly messages instead of `item` and `delivered`. */
  readonly words?: Effects['words'];
}

export const NAMES: OptionRule = is.required(is.either(is.string, is.strings));
export const ACCESSOR: OptionRule = is.either(is.string, is.function);
const SOURCE: Schema<EffectSource> = { f: NAMES, items: ACCESSOR, id: ACCESSOR, content: ACCESSOR, scope: ACCESSOR };

export const EXACTLY_ONCE_OPTIONS: Schema<ExactlyOnceOptions> = {
  name: is.string,
  requests: is.required(is.fields({ ...SOURCE, sender: ACCESSOR, finalErrors: is.strings })),
  reads: is.fields({
    ...SOURCE,
    observed: is.boolean,
    complete: is.either(is.oneOf(['final', 'last', 'every']), is.function),
  }),
  deliveries: is.fields({
    ...SOURCE,
    observed: is.boolean,
    due: is.either(is.oneOf(['end', 'immediately']), is.function),
    maxInDoubt: is.nonNegative,
    distinctBy: ACCESSOR,
  }),
  matches: is.function,
  order: is.oneOf(['real-time', 'per-sender']),
  atLeastOnce: is.boolean,
  requireRepeat: is.boolean,
  ...FINAL_READ_RULES,
  words: is.fields({ noun: is.object, verb: is.object, content: is.object }),
};

/**
 * Selects part of a value: the name of a field, or a function. Annotate the function's first parameter with your own
 * type; the second is the history entry that the value is from.
 */
export type Accessor = string | ((value: never, entry: Operation) => unknown);

/**
 * Applies an accessor; without one, returns the value.
 *
 * @param option the option that the accessor is from, for the error
 * @throws HistoryError if it selects nothing: a misspelled field must not make all requests look alike
 */
export function access(accessor: Accessor | undefined, value: unknown, entry: Operation, option: string): unknown {
  if (accessor === undefined) return value ?? null;
  const field = typeof accessor === 'string' ? accessor : undefined;
  const selected =
    typeof accessor === 'string' ? (isFields(value) ? value[accessor] : undefined) : accessor(value as never, entry);
  if (selected !== undefined) return selected;
  const problem = field === undefined ? 'returned undefined for' : `is "${field}", which is not a field of`;
  throw valueError(entry, `${option} ${problem} ${show(value)} in "${entry.f}"`);
}
