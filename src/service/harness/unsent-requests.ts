// An operation whose connection was refused has an unknown outcome, since its function may have sent other requests
// before. One crash causes hundreds of them, and each can excuse a lost item of a queue or a surplus in a counter.
import type { Guarantee } from '../../checkers/guarantee.ts';
import type { Verdict } from '../../checkers/verdict.ts';
import { History } from '../../history/history.ts';
import { isUnsent } from '../../live/client-errors.ts';

/** The history as `singleRequests` would have recorded it; undefined if that makes no difference. */
function withUnsentFailed({ operations, invocations, hasRealTime }: History): History | undefined {
  const unsent = new Set(
    invocations.flatMap(({ invoke, completion, outcome }) =>
      outcome === 'info' && invoke['final?'] !== true && isUnsent(completion?.error) ? [completion] : [],
    ),
  );
  if (unsent.size === 0) return undefined;
  const entries = operations.map((entry) => (unsent.has(entry) ? { ...entry, type: 'fail' as const } : entry));
  return new History(entries, { hasRealTime, approximateTime: true });
}

/** The same guarantee, but `unknown` if it holds only because operations that could not connect took effect. */
export function withoutUnsentEffects(guarantee: Guarantee): Guarantee {
  return {
    ...guarantee,
    check(history): Verdict {
      const verdict = history.view(guarantee.check);
      const strict = verdict.verdict === 'holds' ? history.view(withUnsentFailed) : undefined;
      const strictVerdict = strict && guarantee.check(strict);
      if (strictVerdict?.verdict !== 'violated') return verdict;
      const reason =
        `violated (${strictVerdict.anomalies[0].kind}), unless operations took effect although they could not connect; ` +
        'set singleRequests to true if each client function sends only one request, otherwise to false';
      return { verdict: 'unknown', exercised: verdict.exercised, reason };
    },
  };
}
