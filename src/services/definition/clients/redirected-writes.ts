// A write that is redirected to a page may have succeeded, or may have been sent to a login form.
import type { Guarantee } from '../../../checkers/core/guarantee.ts';
import type { Verdict } from '../../../checkers/core/verdict.ts';
import { History, type Invocation } from '../../../history/history.ts';

const MAX_PAGES = 4;

function redirectedIn({ invocations }: History): readonly Invocation[] {
  return invocations.filter(({ outcome, completion }) => outcome === 'ok' && completion!['redirect'] !== undefined);
}

/** The pages to which writes were redirected, up to any id in their paths. */
function pagesIn(history: History): readonly string[] {
  const paths = redirectedIn(history).map(({ completion }) => String(completion!['redirect']));
  return [...new Set(paths.map((path) => path.replace(/(?<=.)\/[^/]*\d.*/, '')))].sort().slice(0, MAX_PAGES);
}

/** Gives each redirected write an unknown outcome, and so a process of its own. */
function withRedirectedUnknown(history: History): History {
  const entries = [...history.operations];
  let process = entries.reduce(
    (max, entry) => (typeof entry.process === 'number' ? Math.max(max, entry.process) : max),
    0,
  );
  for (const { invoke, completion } of redirectedIn(history)) {
    process++;
    entries[invoke.index] = { ...invoke, process };
    entries[completion!.index] = { ...completion!, process, type: 'info', value: invoke.value };
  }
  return new History(entries, { hasRealTime: history.hasRealTime, approximateTime: true });
}

/** Wraps a guarantee so that its verdict is `unknown` if it is violated only if redirected writes have succeeded. */
export function doubtingRedirects(guarantee: Guarantee): Guarantee {
  return {
    ...guarantee,
    check(history): Verdict {
      const verdict = history.view(guarantee.check);
      if (verdict.verdict !== 'violated' || redirectedIn(history).length === 0) return verdict;
      const lenient = guarantee.check(history.view(withRedirectedUnknown));
      if (lenient.verdict === 'violated') return lenient;
      const reason =
        `violated (${verdict.anomalies[0].kind}) if the writes that were redirected to ${pagesIn(history).join(' and ')} have succeeded; ` +
        `list each page in the request's options, as in successes: ['/orders'] or refusals: { '/login': 'not logged in' }`;
      return { verdict: 'unknown', exercised: verdict.exercised, reason };
    },
  };
}
