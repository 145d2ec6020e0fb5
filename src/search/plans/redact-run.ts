import type { ClaimResult } from '../../checkers/core/claims/claim-result.ts';
import type { Run } from '../../definition/run.ts';
import { Redactor } from '../../definition/secrets/redactor.ts';
import type { Secrets } from '../../definition/secrets/secrets.ts';
import { History } from '../../history/history.ts';
import { groupBy } from '../../support/group-by.ts';

export interface RedactedRun {
  readonly run: Run;
  readonly claimResult: ClaimResult;
}

/**
 * Checks a run and redacts its secrets. Verdicts come from the real history, but reports and later commands check the
 * redacted history, so the two must agree. If a placeholder would change a verdict, the secret is kept and a note says
 * so.
 */
export function checkAndRedact(run: Run, secrets: Secrets, check: (history: History) => ClaimResult): RedactedRun {
  // Leave the plan, engines and environment unredacted, because a replay needs their real values.
  const { plan: _, engines: __, environment: ___, history, stacks, ...rest } = run;
  const content = { rest, operations: history.operations, stacks: [...(stacks ?? [])] };
  const redactorFor = (spared?: ReadonlySet<string>): Redactor =>
    new Redactor(secrets, spared).learn(content).learnAcrossLines(run.output ?? []);
  const complete = redactorFor();
  let real: ClaimResult;
  try {
    real = check(history);
  } catch (error) {
    throw complete.redactError(error);
  }

  const attempt = (redactor: Redactor): RedactedRun | undefined => {
    const hidden = redactor.redact(content);
    const others = { ...run, ...hidden.rest, ...(stacks && { stacks: new Map(hidden.stacks) }) };
    if (hidden.operations === history.operations) return { run: others, claimResult: real };
    try {
      const redacted = new History(hidden.operations, { hasRealTime: history.hasRealTime });
      const claimResult = check(redacted);
      return outline(claimResult) === outline(real)
        ? { run: { ...others, history: redacted }, claimResult }
        : undefined;
    } catch {
      // A check that parses a value may reject its placeholder.
      return undefined;
    }
  };
  const whole = attempt(complete);
  if (whole !== undefined) return whole;

  // Start with nothing redacted, and then redact the secrets one name at a time.
  const values = new Set([...complete.found.keys(), ...(secrets.values ?? [])]);
  const spared = new Map(groupBy([...values], (value) => complete.found.get(value) ?? { value }));
  let best: RedactedRun = { run, claimResult: real };
  for (const group of spared.keys()) {
    const others = [...spared].flatMap(([other, own]) => (other === group ? [] : own));
    const better = attempt(redactorFor(new Set(others)));
    if (better === undefined) continue;
    best = better;
    spared.delete(group);
  }
  const names = new Set(
    [...spared.keys()].map((group) => (typeof group === 'string' ? `"${group}"` : 'a configured secret')),
  );
  const note = `Not redacted, since a verdict depends on the exact values: ${[...names].join(', ')}.`;
  return { ...best, claimResult: { ...best.claimResult, caveats: [...(best.claimResult.caveats ?? []), note] } };
}

/** The verdict on each guarantee, with the kinds of its anomalies. */
function outline({ guarantees }: ClaimResult): string {
  return JSON.stringify(
    guarantees.map(({ verdict }) =>
      verdict.verdict === 'violated' ? verdict.anomalies.map(({ kind }) => kind).sort() : verdict.verdict,
    ),
  );
}
