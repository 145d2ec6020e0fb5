import { type Fields } from '../../text/values.ts';
import type { Guarantee } from '../guarantee.ts';
import { groupBy } from '../../group-by.ts';
import { canonicalText } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import { describeInvocation, indicesOf, showValue } from '../describe.ts';
import { Findings } from '../findings.ts';
import { fieldsOf, resultOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { readRequests } from './requests.ts';

export const IDEMPOTENT_REPLIES: Guarantee = {
  name: 'idempotent-replies',
  promise:
    'Repeating a request under its idempotency key returns the same answer, and a different request under the same key is refused.',
  anomalies: {
    'differing-replies': 'Two successes under one idempotency key have different answers.',
    'refused-and-accepted': 'One request was both refused for good and carried out.',
    'mismatch-accepted': 'A second, different request under a key that was already used was not refused.',
    'answer-unlike-request': 'An answer names something else than was asked for.',
  },
  check: checkIdempotentReplies,
};

/**
 * Checks idempotency keys. All successes under one key return the same answer and had the same parameters; requests
 * with other parameters are refused. Each answer repeats the parameters of its request. A request that got a
 * final refusal never succeeds. O(attempts).
 */
export function checkIdempotentReplies(history: History): Verdict {
  const findings = new Findings();
  let repeated = 0;
  let compared = 0;
  let refused = 0;
  for (const attempts of readRequests(history)) {
    const successes = attempts.filter(({ outcome }) => outcome === 'ok');
    if (attempts.length > 1) repeated++;
    compared += Math.max(0, successes.length - 1);
    refused += countRefusedMismatches(attempts);
    compareSuccesses(successes, findings);
    compareRefusals(attempts, successes, findings);
    for (const success of successes) compareAnswer(success, findings);
  }
  const exercised = { repeatedKeys: repeated, repliesCompared: compared, mismatchesRefused: refused };
  return verdictOf(
    findings.all(),
    exercised,
    compared + refused === 0 ? 'no key was used twice with two answers to compare' : undefined,
  );
}

/** Compares the fields that a request and its answer have in common. */
function compareAnswer(success: Invocation, findings: Findings): void {
  const asked = fieldsOf(success.invoke, '{ … }');
  const answered = fieldsOf(resultOf(success), '{ … }');
  const other = Object.keys(asked).find(
    (name) => name in answered && canonicalText(asked[name]) !== canonicalText(answered[name]),
  );
  if (other === undefined) return;
  findings.add('answer-unlike-request', () => ({
    message: `${describeInvocation(success)} was answered with ${other} ${showValue(answered[other])}.`,
    operations: indicesOf(success),
  }));
}

function compareSuccesses([first, ...others]: readonly Invocation[], findings: Findings): void {
  if (first === undefined) return;
  for (const other of others) {
    if (parametersOf(other) !== parametersOf(first))
      findings.add('mismatch-accepted', () => ({
        message: `${describeInvocation(first)} and ${describeInvocation(other)} both succeeded, although they ask for different things under one key.`,
        operations: indicesOf(first, other),
      }));
    else if (canonicalText(resultOf(first).value) !== canonicalText(resultOf(other).value))
      findings.add('differing-replies', () => ({
        message: `${describeInvocation(first)} was answered with ${differenceOf(first, other)}, and ${describeInvocation(other)} with ${differenceOf(other, first)}.`,
        operations: indicesOf(first, other),
      }));
  }
}

/** Refusals that are the result of a request, unlike those that invite a retry. */
const FINAL_REFUSALS: ReadonlySet<unknown> = new Set([
  'sold out',
  'card declined',
  'withdrawn before it came',
  'no such reservation',
  'its time is over',
]);

function compareRefusals(attempts: readonly Invocation[], successes: readonly Invocation[], findings: Findings): void {
  let accepted: ReadonlyMap<string, readonly Invocation[]> | undefined;
  for (const attempt of attempts) {
    const error = attempt.completion?.error;
    if (attempt.outcome !== 'fail' || !FINAL_REFUSALS.has(error)) continue;
    accepted ??= groupBy(successes, parametersOf);
    const success = accepted.get(parametersOf(attempt))?.[0];
    if (success === undefined) continue;
    findings.add('refused-and-accepted', () => ({
      message: `${describeInvocation(attempt)} was refused (${showValue(error)}), but ${describeInvocation(success)}, the same request, succeeded.`,
      operations: indicesOf(attempt, success),
    }));
  }
}

/** The fields of an answer that another answer doesn't have like this. */
function differenceOf(success: Invocation, other: Invocation): string {
  const [answered, compared] = [success, other].map((one) => fieldsOf(resultOf(one), '{ … }')) as [Fields, Fields];
  const differing = Object.entries(answered).filter(
    ([name, value]) => canonicalText(value) !== canonicalText(compared[name]),
  );
  return showValue(Object.fromEntries(differing));
}

/** Number of refused requests whose parameters differ from those of a successful one. */
function countRefusedMismatches(attempts: readonly Invocation[]): number {
  const success = attempts.find(({ outcome }) => outcome === 'ok');
  if (success === undefined) return 0;
  const differs = (attempt: Invocation): boolean => parametersOf(attempt) !== parametersOf(success);
  return attempts.filter((attempt) => attempt.outcome === 'fail' && differs(attempt)).length;
}

function parametersOf({ invoke }: Invocation): string {
  return canonicalText(invoke.value);
}
