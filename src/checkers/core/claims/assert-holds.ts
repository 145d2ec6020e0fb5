import type { Verdict } from '../verdict.ts';

/** Thrown if a verdict is not `holds`. The message contains the verdict. */
export class ViolationError extends Error {
  readonly verdict: Verdict;

  constructor(verdict: Verdict) {
    super(describeVerdict(verdict));
    this.name = 'ViolationError';
    this.verdict = verdict;
  }
}

/**
 * @throws ViolationError for any verdict except `holds`: a check that exercised nothing or exhausted its budget does
 *   not pass
 */
export function assertHolds(verdict: Verdict): void {
  if (verdict.verdict !== 'holds') throw new ViolationError(verdict);
}

/** Formats a verdict: one anomaly per line, or the reason why it is unknown or vacuous. */
export function describeVerdict(verdict: Verdict): string {
  if (verdict.verdict === 'holds') return 'holds';
  if (verdict.verdict !== 'violated') return `${verdict.verdict}: ${verdict.reason}`;
  const lines = verdict.anomalies.map(({ kind, message }) => `${kind}: ${message}`);
  return `violated\n  ${lines.join('\n  ')}`;
}
