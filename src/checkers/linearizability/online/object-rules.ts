import { sameValue } from '../../../history/canonical.ts';
import { initialOf, type LinearizabilityOptions } from '../check-linearizability.ts';
import type { Rejections } from '../certificate.ts';
import { rejectionsOf, withRejectedCalls } from '../rejections.ts';
import type { SeparateValues, Spec } from '../spec.ts';
import { withOrderedEntries } from '../spec-hints/ordered-entries.ts';
import { trustsHints, withoutHints } from '../spec-hints/without-hints.ts';
import { isBuiltInSpec, specOf } from '../specs/catalogue.ts';
import type { TrackedCall } from './tracked-call.ts';

export type OnlineOptions = LinearizabilityOptions & { readonly independent?: boolean };

/** The settings that all objects of a history share. */
export interface ObjectRules {
  readonly options: OnlineOptions;
  readonly spec: Spec;
  /** If false, no call counts as overwriting, and the frontier verifies that reads change nothing. */
  readonly trustsHints: boolean;
  /** The spec that the monitor uses: rejected calls are added as reads, and untrusted hints are removed. */
  readonly observingSpec: Spec;
  readonly initial: unknown;
  readonly rejections: Rejections;
  /** Defined for registers (see `CrashedCalls`). */
  readonly registerValues: SeparateValues | undefined;
  /** Whether the offline checker can start from this state and still work as well as it does from the initial state. */
  canStartIn(state: unknown): boolean;
  /**
   * Whether it is safe to treat a pending call as having an unknown outcome. It isn't if the call's result could reveal
   * an effect that the spec would otherwise rule out.
   */
  isPredictable(call: TrackedCall): boolean;
  /** Whether the call's argument is valid. If not, the call can only fail, so it is ignored while it is open. */
  isWellFormed(call: TrackedCall): boolean;
}

/** @throws HistoryError for an invalid initial state; UnknownNameError for an unknown condition */
export function objectRules(options: OnlineOptions): ObjectRules {
  const spec = typeof options.spec === 'string' ? specOf(options.spec) : options.spec;
  const initial = initialOf(spec, options.initial);
  const rejections = rejectionsOf(spec, initial, options);
  // `fenced-lease` assumes that nobody uses the token from an acquire with an unknown outcome, so pending acquires are
  // unpredictable. Custom specs may make similar assumptions.
  const isLease = spec === specOf('fenced-lease');
  // `object-store` is unpredictable too: a condition can only match a version that some result has already returned.
  const coversAllResults = !isLease && spec !== specOf('object-store') && isBuiltInSpec(spec);
  // The polynomial checkers for collections assume that the collection starts empty.
  const needsInitial = isLease || (spec.fast !== undefined && Array.isArray(spec.initial));
  const isTrusted = trustsHints(options);
  const usable = isTrusted ? spec : withoutHints(withOrderedEntries(spec, initial), initial);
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
