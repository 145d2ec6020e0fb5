import { expect, test } from 'vitest';
import type { OperationRecord } from '../../src/history/read.ts';
import { jsonLinesOf } from './calls.ts';
import { checkContent } from './check-content.ts';

export const HOLDS = 0;
export const VIOLATED = 1;
export const VACUOUS = 2;
export const UNKNOWN = 2;
export const REFUSED = 254;

/** A run of `capcheck check`, with its exit code and a part of its output. */
export type Case = readonly [
  name: string,
  flags: string,
  history: readonly OperationRecord[],
  code: number,
  text: string | RegExp,
];

export function testCases(cases: readonly Case[]): void {
  test.each(cases)('%s', async (_, flags, history, code, text) => {
    const { out, err, ...result } = await checkContent('h.jsonl', jsonLinesOf(history), ...flags.split(' '));
    expect(out + err).toMatch(text);
    expect(result.code).toBe(code);
  });
}
