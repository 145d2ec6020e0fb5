import type { VerdictKind } from '../verdict.ts';

/** The `expect` of a test. */
export type ExpectedVerdict = 'holds' | 'violated';

/** A sentence if the verdict is the opposite of a test's `expect`. `unknown` and `vacuous` contradict neither. */
export function describeUnexpected(
  expected: ExpectedVerdict | null | undefined,
  verdict: VerdictKind,
  subject = 'the test',
): string | undefined {
  if (!expected || verdict === expected || verdict === 'unknown' || verdict === 'vacuous') return undefined;
  const advice = verdict === 'holds' ? '; more seeds or a longer run may find the violation' : '';
  return `unexpected: ${subject} expects "${expected}", but the verdict is "${verdict}"${advice}`;
}
