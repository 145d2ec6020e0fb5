import type { History } from '../../history/history.ts';
import { countOf } from '../../history/text/plain-text.ts';
import type { Guarantee } from './guarantee.ts';
import { createMonitor } from './online/monitor.ts';
import type { Verdict } from './verdict.ts';

/**
 * Checks a history that ended before its final operations. The verdict can be `violated` or `unknown`, but never
 * `holds`.
 */
export function checkIncomplete(guarantee: Guarantee, history: History, cause: string): Verdict {
  const verdict = guarantee.online === undefined ? guarantee.check(history) : findLastingViolation(guarantee, history);
  if (verdict?.verdict === 'violated') {
    if (guarantee.online !== undefined || guarantee.isPrefixClosed === true) return verdict;
    const reason = `${cause}, so a suspected violation (${verdict.anomalies[0].kind}) could not be confirmed`;
    return { verdict: 'unknown', exercised: verdict.exercised, reason };
  }
  if (verdict?.verdict === 'unknown' && guarantee.isPrefixClosed === true)
    return { ...verdict, reason: `${cause}; ${verdict.reason}` };
  const reason = `${cause}; no violation in the ${countOf(history.invocations.length, 'operation')} up to that point`;
  return { verdict: 'unknown', exercised: verdict?.exercised ?? {}, reason };
}

/** Turns a checker's error into the verdict `unknown`. */
export function orUnknown(check: () => Verdict): Verdict {
  try {
    return check();
  } catch (error) {
    const reason = `the history could not be checked: ${error instanceof Error ? error.message : String(error)}`;
    return { verdict: 'unknown', exercised: {}, reason };
  }
}

/**
 * Finds a violation that no later operation could undo. This uses the online check, because the full check would report
 * messages as lost even though the final operations might have delivered them.
 */
function findLastingViolation(guarantee: Guarantee, { operations }: History): Verdict | undefined {
  const monitor = createMonitor(guarantee);
  for (const entry of operations) if (monitor.add(entry) !== undefined) break;
  return monitor.check();
}
