import { canonicalText, isShallowCopy, sameValue, ValueTable } from '../../history/canonical.ts';
import { isErrorAmong } from '../../history/error-names.ts';
import type { Invocation } from '../../history/history.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { isFields } from '../../history/text/values.ts';
import { checkOptions, is } from '../../support/options.ts';
import { type Few, withMember } from '../core/few.ts';
import { Findings } from '../core/findings.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { checkedOnline, ifViolated, type IncrementalCheck } from '../core/online/incremental-check.ts';
import { endOf, startOf } from '../core/operations/precedence.ts';
import { resultOf } from '../core/operations/values.ts';
import type { Verdict } from '../core/verdict.ts';
import { access, ACCESSOR, type Accessor, NAMES } from './options.ts';

/** Options of {@link idempotentReplies}. */
export interface IdempotencyOptions {
  /** The names of the operations that carry an idempotency key. */
  readonly f: string | readonly string[];
  /** Selects the idempotency key from the invocation's value. */
  readonly key: Accessor;
  /** Errors that are the final result of a request, such as a declined card, as opposed to retryable errors. */
  readonly finalErrors?: readonly string[];
  /** Whether a field of a reply is what its request asked for. Default: they are equal. */
  readonly matches?: (requested: unknown, found: unknown) => boolean;
  /**
   * Whether the claim also compares replies with the stored result. The answered retry of a request whose reply was lost
   * then tests this guarantee too. Default: false.
   */
  readonly isResultListed?: boolean;
}

/**
 * Guarantees that idempotency keys work from the client's point of view. All successes with the same key have the same
 * parameters and reply, a reply matches its request in the fields that they share, and a request that got a final error
 * never succeeds. Vacuous unless some key succeeded twice, or refused a different request after its success. Takes
 * O(attempts) time.
 *
 * @example
 * ```ts
 * import { idempotentReplies } from 'capcheck';
 *
 * const guarantees = [idempotentReplies({ f: 'charge', key: 'idempotencyKey', finalErrors: ['card declined'] })];
 * ```
 */
export function idempotentReplies(options: IdempotencyOptions): Guarantee {
  checkOptions('idempotentReplies()', options, {
    f: NAMES,
    key: is.required(ACCESSOR),
    finalErrors: is.strings,
    matches: is.function,
    isResultListed: is.boolean,
  });
  return {
    name: 'idempotent-replies',
    promise:
      'Repeating a request under its idempotency key returns the same reply, and a different request under the same key is rejected.',
    evidence: 'black-box',
    mentions: [options.f].flat(),
    anomalies: {
      'differing-replies': 'Two successful requests with the same idempotency key got different replies.',
      'refused-and-accepted': 'The same request was both rejected with a final error and carried out.',
      'mismatch-accepted': 'A request was accepted although a different request had already used its key.',
      'answer-unlike-request': 'A reply contradicts the parameters of its request.',
    },
    ...checkedOnline('every request with its reply, since a key can be repeated at any time', () =>
      startCheck(options),
    ),
  };
}

function startCheck(options: IdempotencyOptions): IncrementalCheck {
  const { f, key } = options;
  const names = [f].flat();
  const keys = new ValueTable();
  const byKey: Few<Invocation>[] = [];
  /** The keys with a completion since the last call of `violation`. A complete history is checked without any. */
  let changed: Set<number> | undefined;
  const end = (): Verdict => compareAttempts(byKey, options);
  return {
    invoke(call) {
      if (!names.includes(call.invoke.f)) return undefined;
      const id = keys.idOf(access(key, call.invoke.value, call.invoke, 'key'));
      byKey[id] = withMember(byKey[id], call);
      return () => void changed?.add(id);
    },
    violation() {
      if (changed?.size === 0) return undefined;
      const suspects = changed === undefined ? byKey : [...changed].map((id) => byKey[id]!);
      changed = new Set();
      const isViolated = compareAttempts(suspects, options).verdict === 'violated';
      return isViolated ? ifViolated(end()) : undefined;
    },
    end,
  };
}

/**
 * Compares the attempts that share an idempotency key. Later history entries cannot undo an anomaly found here, so this
 * is safe to call on an incomplete history.
 * @param keys the attempts, grouped by key
 */
function compareAttempts(keys: readonly Few<Invocation>[], options: IdempotencyOptions): Verdict {
  const { finalErrors = [], matches = sameValue, isResultListed = false } = options;
  const findings = new Findings();
  let hasAnsweredRetry = false;
  const exercised = { repeatedKeys: 0, repliesCompared: 0, mismatchesRefused: 0 };
  for (const attempts of keys) {
    if (!Array.isArray(attempts)) {
      if (attempts.outcome === 'ok') compareReply(attempts, matches, findings);
      continue;
    }
    exercised.repeatedKeys++;
    const successes = attempts.filter(({ outcome }) => outcome === 'ok');
    const [first, ...others] = successes;
    if (first === undefined) continue;
    exercised.repliesCompared += others.length;
    hasAnsweredRetry ||= attempts.slice(0, attempts.indexOf(first)).some(({ outcome }) => outcome === 'info');
    for (const other of others) compareSuccesses(first, other, findings);
    const failures = attempts.filter(({ outcome }) => outcome === 'fail');
    const accepted = failures.length === 0 ? undefined : Map.groupBy(successes, parametersOf);
    const usedSince = successes.reduce((earliest, success) => Math.min(earliest, endOf(success)), Infinity);
    for (const failure of failures) {
      const isFinal = isErrorAmong(failure.completion?.error, finalErrors);
      const success = accepted?.get(parametersOf(failure))?.[0];
      // Only a used key can be the reason for a refusal. A final error has a reason of its own.
      if (success === undefined && !isFinal && startOf(failure) > usedSince) exercised.mismatchesRefused++;
      if (success !== undefined && isFinal)
        findings.add('refused-and-accepted', () => {
          return sentence`${failure} ${cite.outcome(failure)}, but ${success}, the same request, succeeded.`;
        });
    }
    for (const success of successes) compareReply(success, matches, findings);
  }
  const isTested = exercised.repliesCompared + exercised.mismatchesRefused > 0 || (isResultListed && hasAnsweredRetry);
  return findings.verdict(exercised, isTested ? undefined : 'no key had two replies to compare');
}

function compareSuccesses(first: Invocation, other: Invocation, findings: Findings): void {
  if (!isShallowCopy(other.invoke.value, first.invoke.value) && parametersOf(other) !== parametersOf(first))
    findings.add('mismatch-accepted', () => {
      return sentence`${first} and ${other} both succeeded, although they are different requests with the same key.`;
    });
  else if (!sameValue(resultOf(first).value, resultOf(other).value))
    findings.add('differing-replies', () => {
      return sentence`${first} returned ${difference(first, other)}, but ${other}, under the same key, returned ${difference(other, first)}.`;
    });
}

function compareReply(
  success: Invocation,
  matches: (requested: unknown, found: unknown) => boolean,
  findings: Findings,
): void {
  const request = success.invoke.value;
  const reply = resultOf(success).value;
  if (!isFields(request) || !isFields(reply)) return;
  const field = Object.keys(request).find((name) => name in reply && !matches(request[name], reply[name]));
  if (field === undefined) return;
  findings.add('answer-unlike-request', () => {
    return sentence`${success} specified ${field} ${cite.value(request[field])}, but its reply has ${cite.value(reply[field])}.`;
  });
}

/** Cites the fields of `success`'s reply that differ from `other`'s reply, or the whole reply if there are none. */
function difference(success: Invocation, other: Invocation): Sentence {
  const reply = resultOf(success).value;
  const compared = resultOf(other).value;
  if (!isFields(reply) || !isFields(compared)) return cite.value(reply);
  const differing = Object.entries(reply).filter(([name, value]) => !sameValue(value, compared[name]));
  return cite.value(differing.length === 0 ? reply : Object.fromEntries(differing));
}

function parametersOf({ invoke }: Invocation): string {
  return canonicalText(invoke.value);
}
