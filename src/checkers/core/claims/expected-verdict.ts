import type { VerdictKind } from '../verdict.ts';

/** The verdict that a test declares in `expect`. */
export type ExpectedVerdict = 'holds' | 'violated';

/** Returns a message if the verdict contradicts the test's `expect`. `unknown` and `vacuous` never do. */
export function describeUnexpected(
  expected: ExpectedVerdict | null | undefined,
  verdict: VerdictKind,
  subject = 'the test',
): string | undefined {
  if (!expected || verdict === expected || verdict === 'unknown' || verdict === 'vacuous') return undefined;
  const advice = verdict === 'holds' ? '; more seeds or a longer run may find the violation' : '';
  return `unexpected: ${subject} expects "${expected}", but the verdict is "${verdict}"${advice}`;
}
