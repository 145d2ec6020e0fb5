// Concurrent insertions can leave a Map's entries in many orders, and treating each as a separate state takes
// exponential time. Most models ignore the order, so these states are merged unless the model turns out to depend on
// it.
import type { Verdict } from '../../../checkers/core/verdict.ts';
import type { LinearizabilityOptions } from '../../../checkers/linearizability/check-linearizability.ts';
import { linearizable } from '../../../checkers/linearizability/linearizable.ts';
import type { Spec } from '../../../checkers/linearizability/spec.ts';
import { areEqual } from '../../../checkers/linearizability/state-equality.ts';
import { SpecError } from '../../../checkers/linearizability/states.ts';
import { canonicalText } from '../../../history/canonical.ts';
import type { History } from '../../../history/history.ts';
import { resolve } from './placeholders.ts';

/** Step budget for confirming a violation without merging states. */
const CONFIRMATION_STEPS = 200_000;

/** Checks a history against the spec of a model, whose states keep their order of insertion. */
export function checkModel(history: History, spec: Spec, explain = true): Verdict {
  // Trusting hints is safe here. Models can't declare hints, and can't compare objects by identity because each step
  // gets a cloned state.
  const check = (options: LinearizabilityOptions): Verdict =>
    linearizable({ ...options, trustHints: true }).check(history);
  let verdict: Verdict;
  try {
    verdict = check({ spec: ignoringOrder(spec), explain });
  } catch (error) {
    if (!(error instanceof SpecError)) throw error;
    return check({ spec, explain });
  }
  // A passing verdict is safe: its linearization was replayed with the entries in their true order.
  if (verdict.verdict !== 'violated') return verdict;
  const exact = check({ spec, explain: false, stepBudget: CONFIRMATION_STEPS });
  return exact.verdict === 'holds' || exact.verdict === 'vacuous' ? exact : verdict;
}

/**
 * Wraps a spec so that states which differ only in entry order are merged. As a safeguard, each step also runs with the
 * entries reversed, and throws a SpecError if the outcome differs.
 */
function ignoringOrder(spec: Spec): Spec {
  return {
    ...spec,
    key: sorted,
    step(state, call) {
      const next = spec.step(state, call);
      const reversed = resolve(state, undefined, (entries) => entries.reverse());
      if (areEqual(sorted(new Set(next)), sorted(new Set(spec.step(reversed, call))))) return next;
      throw new SpecError(spec, 'its outcomes depend on the order of insertion.');
    },
  };
}

function sorted(state: unknown): unknown {
  return resolve(state, undefined, (entries) =>
    entries
      .map((entry) => ({ entry, text: canonicalText(entry) }))
      .sort((a, b) => (a.text < b.text ? -1 : 1))
      .map(({ entry }) => entry),
  );
}
