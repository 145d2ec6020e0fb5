// The one rule for what a check has proven, given what it took for granted.
import type { Guessed } from '../../history/assumption.ts';
import type { Anomaly, Assumption, Unknown, Verdict, VerdictKind, Violated } from './verdict.ts';

/**
 * Adds assumptions to a verdict, and returns what is proven without them.
 *
 * - A declaration, or what the workload implies, changes nothing, and is printed with the verdict.
 * - A guess makes the verdict `unknown`, unless it is the same under the other reading.
 * - An unconfirmed write turns `holds` into `vacuous`.
 *
 * @example
 * ```ts
 * import { assume, verdictOf, withAssumptions } from 'capcheck';
 *
 * const inCents = assume.guessed('amounts are in cents', 'Record the unit of each amount', 'violated');
 * console.log(withAssumptions(verdictOf([], { charges: 3 }), [inCents]).verdict); // unknown
 * ```
 */
export function withAssumptions(verdict: Verdict, added: readonly Assumption[]): Verdict {
  if (verdict.verdict === 'unknown') return verdict;
  const assumed = [...(verdict.assumed ?? []), ...added];
  if (assumed.length === 0) return verdict;
  const { exercised } = verdict;

  const guesses = assumed.filter((one) => one.kind === 'guessed');
  const decisive = guesses.find(({ otherwise }) => otherwise !== verdict.verdict);
  if (decisive !== undefined) return doubted(verdict, decisive);

  // A witness is a witness, whatever else went unread.
  if (verdict.verdict === 'violated') return violatedAssuming(verdict, assumed);
  const unconfirmed = assumed.filter((one) => one.kind === 'unconfirmed');
  if (verdict.verdict === 'vacuous') return unconfirmed.length === 0 ? verdict : { ...verdict, assumed: unconfirmed };
  const [first] = unconfirmed;
  if (first === undefined) return { ...verdict, assumed };
  const reason = `${first.text}. ${first.advice}`;
  return {
    verdict: 'vacuous',
    exercised,
    reason,
    assumed: unconfirmed,
    ...(verdict.reads && { reads: verdict.reads }),
  };
}

function violatedAssuming({ assumed: _, ...verdict }: Violated, all: readonly Assumption[]): Violated {
  const assumed = all.filter(({ kind }) => kind !== 'unconfirmed');
  return assumed.length === 0 ? verdict : { ...verdict, assumed };
}

const OUTCOMES: Readonly<Record<VerdictKind, string>> = {
  holds: 'it holds',
  violated: 'it is violated',
  vacuous: 'it was not tested',
  unknown: 'it is undecided',
};

function doubted(verdict: Verdict, { text, advice, otherwise }: Guessed<VerdictKind>): Unknown {
  const { exercised } = verdict;
  if (verdict.verdict !== 'violated') {
    const reason = `${OUTCOMES[verdict.verdict]} if ${text}, but otherwise ${OUTCOMES[otherwise]}. ${advice}`;
    return { verdict: 'unknown', exercised, reason };
  }
  const [suspected] = verdict.anomalies;
  const stop = suspected.message.endsWith('.') ? '' : '.';
  const reason = `it is violated only if ${text}. Under that guess: ${suspected.message}${stop} ${advice}`;
  return { verdict: 'unknown', exercised, reason, suspected };
}

/** Rewords the anomaly that a guess would prove, also where the reason quotes it. */
export function withSuspected(verdict: Unknown, reword: (suspected: Anomaly) => Anomaly): Unknown {
  if (verdict.suspected === undefined) return verdict;
  const suspected = reword(verdict.suspected);
  return { ...verdict, suspected, reason: verdict.reason.replace(verdict.suspected.message, () => suspected.message) };
}
