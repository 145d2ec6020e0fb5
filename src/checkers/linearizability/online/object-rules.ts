import { sameValue } from '../../../history/canonical.ts';
import { initialOf, type LinearizabilityOptions } from '../check-linearizability.ts';
import type { Rejections } from '../certificate.ts';
import { rejectionsOf, withRejectedCalls } from '../rejections.ts';
import type { SeparateValues, Spec } from '../spec.ts';
import { trustsHints, withoutHints } from '../spec-hints/without-hints.ts';
import { isBuiltIn, specOf } from '../specs/catalog.ts';
import type { TrackedCall } from './tracked-call.ts';

export type OnlineOptions = LinearizabilityOptions & { readonly independent?: boolean };

/** The settings that all objects of a history share. */
export interface ObjectRules {
  readonly options: OnlineOptions;
  readonly spec: Spec;
  /** If false, no call counts as overwriting, and the frontier verifies that reads change nothing. */
  readonly trustsHints: boolean;
  /** The spec with the rejections as reads, and without the hints that are not trusted. */
  readonly observingSpec: Spec;
  readonly initial: unknown;
  readonly rejections: Rejections;
  /** Defined for registers (see `CrashedCalls`). */
  readonly registerValues: SeparateValues | undefined;
  /** Whether the offline checker is as strong from this state as from the initial one. */
  canStartIn(state: unknown): boolean;
  /** Whether every effect that an open call can still have is also possible for a call of unknown outcome. */
  isPredictable(call: TrackedCall): boolean;
  /** Whether the call's argument is valid. If not, the call can only fail, so it is ignored while it is open. */
  isWellFormed(call: TrackedCall): boolean;
}

/** @throws HistoryError for an invalid initial state; UnknownNameError for an unknown condition */
export function objectRules(options: OnlineOptions): ObjectRules {
  const spec = typeof options.spec === 'string' ? specOf(options.spec) : options.spec;
  const initial = initialOf(spec, options.initial);
  const rejections = rejectionsOf(spec, initial, options);
  // This spec assumes that nobody uses the token of an acquire that timed out. A custom spec may do likewise.
  const isLease = spec === specOf('fenced-lease');
  // In an object store, a condition matches only a version that a result has shown.
  const coversAllResults = !isLease && spec !== specOf('object-store') && isBuiltIn(spec);
  // The polynomial checkers of collections begin with an empty one.
  const needsInitial = isLease || (spec.fast !== undefined && Array.isArray(spec.initial));
  const isTrusted = trustsHints(options);
  const usable = isTrusted ? spec : withoutHints(spec, initial);
  return {
    options,
    trustsHints: isTrusted,
    spec,
    observingSpec: Object.keys(rejections.conditions).length === 0 ? usable : withRejectedCalls(usable, rejections),
    initial,
    rejections,
    registerValues: spec === specOf('register') || spec === specOf('cas-register') ? spec.values : undefined,
    canStartIn: (state) => !needsInitial || sameValue(state, initial),
    isWellFormed: ({ f, argument }) => spec.shapes?.[f]?.argument?.fits(argument) !== false,
    isPredictable: ({ f, isRead }) =>
      isTrusted && (coversAllResults || isRead || spec.returnsNothing?.includes(f) === true),
  };
}
