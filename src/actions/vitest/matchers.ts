import { withCapGuarantees } from '../../checkers/core/claims/cap-guarantees.ts';
import { describeVerdict } from '../../checkers/core/claims/assert-holds.ts';
import { type CheckedClaim, checkGuarantees } from '../../checkers/core/claims/check-claim.ts';
import type { Verdict } from '../../checkers/core/verdict.ts';
import {
  checkLinearizability,
  type LinearizabilityOptions,
} from '../../checkers/linearizability/check-linearizability.ts';
import { History } from '../../history/history.ts';
import { historyFrom, type OperationRecord } from '../../history/read.ts';

type MatcherOptions = Omit<Parameters<typeof checkLinearizability>[1], 'spec'>;

/** Matchers for histories and verdicts. */
export interface CapcheckMatchers<R> {
  /**
   * Asserts that the history is linearizable with respect to `spec`. Any verdict other than `holds` fails.
   *
   * @example
   * ```ts
   * import { readHistory } from 'capcheck';
   * import 'capcheck/vitest';
   * import { expect } from 'vitest';
   *
   * expect(await readHistory('history.jsonl')).toBeLinearizable('register', { independent: true });
   * ```
   */
  toBeLinearizable(spec: LinearizabilityOptions['spec'], options?: MatcherOptions): R;
  /**
   * Asserts that every guarantee in the claim holds for the history. A vacuous verdict fails.
   *
   * @example
   * ```ts
   * import { readHistory, workloads } from 'capcheck';
   * import 'capcheck/vitest';
   * import { expect } from 'vitest';
   *
   * expect(await readHistory('payments.jsonl')).toSatisfyClaim({ guarantees: workloads.payments().guarantees });
   * ```
   */
  toSatisfyClaim(claim: CheckedClaim): R;
  /**
   * Asserts that the verdict contains an anomaly of this kind.
   *
   * @example
   * ```ts
   * import { checkLinearizability, readHistory } from 'capcheck';
   * import 'capcheck/vitest';
   * import { expect } from 'vitest';
   *
   * expect(checkLinearizability(await readHistory('stale.jsonl'), { spec: 'register' })).toHaveAnomaly('stale-read');
   * ```
   */
  toHaveAnomaly(kind: string): R;
}

interface MatcherResult {
  readonly pass: boolean;
  readonly message: () => string;
}

type Matchers = CapcheckMatchers<unknown>;

/** The matchers, for `expect.extend`. */
export const MATCHERS: {
  readonly [Name in keyof Matchers]: (received: unknown, ...args: Parameters<Matchers[Name]>) => MatcherResult;
} = {
  toBeLinearizable(received, spec, options = {}) {
    const verdict = checkLinearizability(historyOf(received), { ...options, spec });
    return resultOf(verdict.verdict === 'holds', 'be linearizable', describeVerdict(verdict));
  },
  toSatisfyClaim(received, claim) {
    const claimed = withCapGuarantees('the claim', { operations: {}, ...claim });
    const derived = claimed.filter((one) => !claim.guarantees.includes(one)).map(({ name }) => name);
    const results = checkGuarantees(historyOf(received), { ...claim, guarantees: claimed });
    // A single history seldom tests every side of a CAP choice, so one is enough.
    const isTested = results.some(({ name, verdict }) => derived.includes(name) && verdict.verdict !== 'vacuous');
    const guarantees = results.filter(
      ({ name, verdict }) => !(isTested && derived.includes(name) && verdict.verdict === 'vacuous'),
    );
    const names = guarantees.map(({ name }) => name);
    const broken = guarantees.filter(({ verdict }) => verdict.verdict !== 'holds');
    const found = broken.map(({ name, verdict }) => `${name} ${describeVerdict(verdict)}`).join('\n');
    return resultOf(broken.length === 0, `satisfy ${names.join(', ')}`, found || 'every guarantee holds');
  },
  toHaveAnomaly(received, kind) {
    const kinds = anomalyKindsOf(received as Verdict);
    return resultOf(kinds.includes(kind), `have the anomaly ${kind}`, kinds.join(', ') || 'no anomaly');
  },
};

function anomalyKindsOf(verdict: Verdict): readonly string[] {
  return verdict.verdict === 'violated' ? verdict.anomalies.map(({ kind }) => kind) : [];
}

function historyOf(received: unknown): History {
  if (received instanceof History) return received;
  if (Array.isArray(received)) return historyFrom(received as readonly OperationRecord[]);
  throw new TypeError('expected a History (from `await readHistory(path)`) or an array of operations');
}

function resultOf(pass: boolean, expectation: string, found: string): MatcherResult {
  return { pass, message: () => `expected ${pass ? 'not ' : ''}to ${expectation}, found:\n${found}` };
}
