// A malformed result can mean a bug in the store, or just that the user chose the wrong workload or format. If another
// result of the same kind is well formed, the format must be right, so we report an anomaly. Otherwise we report
// invalid input.
import { History, type Invocation } from '../../../history/history.ts';
import { HistoryError } from '../../../history/history-error.ts';
import { cite, sentence, sentenceOf } from '../../../history/text/sentence.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { ifViolated, type IncrementalCheck, overriding } from '../online/incremental-check.ts';
import { type Verdict, type Violated, withHints } from '../verdict.ts';
import { isEmpty, type ResultPart } from './signatures.ts';

type PartsOf = (call: Invocation) => readonly ResultPart[];

export const MALFORMED_RESULTS = { 'malformed-result': 'An operation succeeded with a malformed result.' };
const HINT = 'to check the other operations, record each operation that has a malformed result as info';

/**
 * Wraps a guarantee so that it reports a malformed result as a violation instead of throwing a `HistoryError`. This
 * requires a well-formed result of the same kind elsewhere in the history (earlier in it, for an online check).
 *
 * @param partsOf splits a successful operation's result into the parts to validate
 * @param validate throws for any other invalid input
 */
export function reportingMalformedResults(
  guarantee: Guarantee,
  partsOf: PartsOf,
  validate: (history: History) => unknown = guarantee.check,
): Guarantee {
  const { checkFile, online } = guarantee;
  const check = (history: History): Verdict => {
    try {
      return guarantee.check(history);
    } catch (error) {
      if (!(error instanceof HistoryError)) throw error;
      const results = new Results(partsOf);
      for (const call of history.invocations) results.learn(call);
      const malformed = history.invocations.filter((call) => results.report(call));
      if (malformed.length === 0) throw error;
      const rest = withFailed(history, malformed);
      if (malformed.flatMap(partsOf).every(({ isRead }) => isRead === true))
        return results.verdict(guarantee.check(rest));
      // Validate the remaining operations, but ignore their verdict: without the malformed writes, correct reads could
      // look wrong.
      validate(rest);
      return withHints(results.verdict(), [HINT]);
    }
  };
  const checkStreamed: Guarantee['checkFile'] = async (file) => {
    try {
      // Stream only regular files, since a pipe can't be read a second time.
      if (file.isRegular) return await checkFile!(file);
    } catch (error) {
      if (!(error instanceof HistoryError) || error.place.field !== 'value') throw error;
    }
    return check(await file.history());
  };
  return {
    ...guarantee,
    anomalies: { ...guarantee.anomalies, ...MALFORMED_RESULTS },
    check,
    ...(checkFile && { checkFile: checkStreamed }),
    ...(online && { online: { ...online, start: () => reporting(online.start(), new Results(partsOf)) } }),
  };
}

function withFailed({ operations, hasRealTime }: History, calls: readonly Invocation[]): History {
  const failed = new Set(calls.map(({ completion }) => completion));
  const entries = operations.map((entry) =>
    failed.has(entry) ? { ...entry, type: 'fail' as const, value: null } : entry,
  );
  return new History(entries, { hasRealTime, approximateTime: true });
}

function reporting(check: IncrementalCheck, results: Results): IncrementalCheck {
  let verdict: Violated | undefined;
  return overriding(check, {
    invoke(call) {
      const complete = check.invoke(call);
      return () => {
        results.learn(call);
        if (results.report(call)) verdict = results.verdict();
        else complete?.();
      };
    },
    violation: (isThorough) => verdict ?? check.violation(isThorough),
    end: (hasFinalMarks) => verdict ?? check.end(hasFinalMarks),
  });
}

class Results {
  readonly #partsOf: PartsOf;
  readonly #wellFormed = new Set<string>();
  readonly #findings = new Findings();

  constructor(partsOf: PartsOf) {
    this.#partsOf = (call) => (call.outcome === 'ok' ? partsOf(call) : []);
  }

  /**
   * Records which kinds of result have appeared well formed. Empty results don't count: a client might return 0 for a
   * missing counter, but strings for all other counters.
   */
  learn(call: Invocation): void {
    for (const { kind, value, shape } of this.#partsOf(call))
      if (!this.#wellFormed.has(kind) && !isEmpty(value) && shape.fits(value)) this.#wellFormed.add(kind);
  }

  /** Records an anomaly if the call's result is malformed, and returns whether it was. */
  report(call: Invocation): boolean {
    const part = this.#partsOf(call).find(({ kind, value, shape }) => this.#wellFormed.has(kind) && !shape.fits(value));
    if (part === undefined) return false;
    const operation = cite.operation(call.completion!, call.invoke.f);
    const expected = sentenceOf([{ kind: 'text', text: part.shape.expected }]);
    this.#findings.add(
      'malformed-result',
      () => sentence`${operation} returned ${cite.literal(part.value)} instead of ${expected}.`,
    );
    return true;
  }

  /** @param rest the verdict on the other operations */
  verdict(rest?: Verdict): Violated {
    const other = rest && ifViolated(rest);
    const [first, ...more] = [...this.#findings.all(), ...(other?.anomalies ?? [])];
    return { ...other, verdict: 'violated', exercised: rest?.exercised ?? {}, anomalies: [first!, ...more] };
  }
}
