// An operation that threw before sending anything may still have an unknown outcome: its function may have other
// effects, and some libraries send queued requests later. One crash causes hundreds of these operations, and each can
// mask a lost queue item or an excess in a counter.
import { History } from '../../../history/history.ts';
import type { Guarantee } from '../guarantee.ts';
import type { Verdict } from '../verdict.ts';

/** Marks operations that sent nothing as failed. Returns undefined if that leaves the history unchanged. */
function withUnsentFailed({ operations, invocations, hasRealTime }: History): History | undefined {
  const unsent = new Set(
    invocations.flatMap(({ invoke, completion, outcome }) =>
      outcome === 'info' && invoke['final?'] !== true && completion?.['sent'] === false ? [completion] : [],
    ),
  );
  if (unsent.size === 0) return undefined;
  const entries = operations.map((entry) => (unsent.has(entry) ? { ...entry, type: 'fail' as const } : entry));
  return new History(entries, { hasRealTime, approximateTime: true });
}

/**
 * Wraps a guarantee so that its verdict is `unknown` if it can only hold by assuming that operations which sent nothing
 * still took effect.
 * @param singleRequests the test option of the same name. `false` declares that these operations can take effect, so
 *   the guarantee is returned unchanged.
 */
export function withoutUnsentEffects(guarantee: Guarantee, singleRequests: boolean | undefined): Guarantee {
  if (singleRequests === false) return guarantee;
  const advice =
    singleRequests === true
      ? 'rethrow the connection error, or set it as the cause of your own error. If requests are queued, set singleRequests to false'
      : 'set singleRequests to true if each client function sends only one request and never sends it after throwing. Otherwise, set it to false';
  return {
    ...guarantee,
    check(history): Verdict {
      const verdict = history.view(guarantee.check);
      const strict = verdict.verdict === 'holds' ? history.view(withUnsentFailed) : undefined;
      const strictVerdict = strict && guarantee.check(strict);
      if (strictVerdict?.verdict !== 'violated') return verdict;
      const reason = `violated (${strictVerdict.anomalies[0].kind}), unless operations took effect although they had sent nothing; ${advice}`;
      return { verdict: 'unknown', exercised: verdict.exercised, reason };
    },
  };
}
