import { assume } from '../../../history/assumption.ts';
import type { Invocation } from '../../../history/history.ts';
import { HistoryError, show } from '../../../history/history-error.ts';
import { withAssumptions } from '../assumptions.ts';
import type { Guarantee } from '../guarantee.ts';
import { type IncrementalCheck, overriding } from '../online/incremental-check.ts';
import { type Verdict, withinHeap } from '../verdict.ts';
import { reportingMalformedResults } from './malformed-results.ts';
import {
  describeUncheckedResult,
  findInvalidValue,
  hasUncheckedResult,
  requireUniformKeys,
  resultParts,
  type Signatures,
} from './signatures.ts';
import { valueError } from './values.ts';

/** The values and keys that the operations of a workload may have. */
export interface CallRules extends Signatures {
  /** Set if the guarantee doesn't support the `key` field. Says how operations identify their objects instead. */
  readonly insteadOfKey?: string;
  /** Operations that change nothing, not even a consumer's position. Default: `read`. */
  readonly readOnly?: readonly string[];
}

/**
 * Wraps a guarantee with input validation. Its checks throw a `HistoryError` if an operation breaks the rules, or if
 * only some operations have a `key`. For results, see {@link reportingMalformedResults}.
 */
export function validated(guarantee: Guarantee, rules: CallRules): Guarantee {
  const { online } = guarantee;
  const strict: Guarantee = {
    ...guarantee,
    check(history) {
      const validator = new Validator(rules);
      for (const call of history.invocations) validator.invoke(call)();
      return validator.annotate(withinHeap(() => guarantee.check(history)));
    },
    ...(online && { online: { ...online, start: () => validating(online.start(), new Validator(rules)) } }),
  };
  if (!Object.values(rules.shapes ?? {}).some(({ result }) => result)) return strict;
  return reportingMalformedResults(strict, ({ invoke, completion }) =>
    resultParts(rules, invoke.f, invoke.value, completion!.value),
  );
}

function validating(check: IncrementalCheck, validator: Validator): IncrementalCheck {
  const invoke: IncrementalCheck['invoke'] = (call) => {
    const validate = validator.invoke(call);
    const complete = check.invoke(call);
    return () => {
      validate();
      complete?.();
    };
  };
  const end: IncrementalCheck['end'] = (hasFinalMarks) => {
    validator.end();
    return validator.annotate(check.end(hasFinalMarks));
  };
  return overriding(check, { invoke, end }, (verdict) => validator.annotate(verdict));
}

class Validator {
  readonly #rules: CallRules;
  readonly #requireUniformKeys = requireUniformKeys();
  /**
   * The pending call of each process. Completed calls are set to undefined, because deleting them makes V8 reallocate
   * the Map every few calls.
   */
  readonly #open = new Map<unknown, Invocation | undefined>();
  readonly #unchecked = new Set<string>();

  constructor(rules: CallRules) {
    this.#rules = rules;
  }

  /** Validates an invocation, and returns a callback that validates its completion. */
  invoke(call: Invocation): () => void {
    const { key, index } = call.invoke;
    const { insteadOfKey } = this.#rules;
    if (insteadOfKey !== undefined && key !== undefined) throw unexpectedKey(key, index, insteadOfKey);
    this.#requireUniformKeys(key, index);
    this.#open.set(call.invoke.process, call);
    return () => this.#complete(call);
  }

  end(): void {
    for (const call of this.#open.values()) if (call !== undefined) this.#complete(call);
  }

  annotate(verdict: Verdict): Verdict {
    return withAssumptions(verdict, [...this.#unchecked].sort().map(describeUncheckedResult).map(assume.implied));
  }

  #complete(call: Invocation): void {
    this.#open.set(call.invoke.process, undefined);
    const { invoke, completion, outcome } = call;
    // Don't validate failed calls, since the store may have rejected the request for being malformed.
    if (outcome === 'fail') return;
    const result = outcome === 'ok' ? completion!.value : undefined;
    if (hasUncheckedResult(this.#rules, invoke.f, invoke.value, result)) this.#unchecked.add(invoke.f);
    const invalid = findInvalidValue(this.#rules, invoke.f, invoke.value, result);
    if (invalid === undefined) return;
    throw valueError(invalid.part === 'argument' ? invoke : completion!, invalid.problem);
  }
}

/** Builds the error for a `key` field in a workload that identifies objects in some other way. */
export function unexpectedKey(key: unknown, operation: number, insteadOfKey: string): HistoryError {
  const advice = 'Remove the field, or check the operations of each key as a separate history';
  return new HistoryError(`unexpected key ${show(key)}; ${insteadOfKey}. ${advice}`, { operation, field: 'key' });
}
