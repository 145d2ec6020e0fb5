import { expect, test } from 'vitest';
import { checkContent, linesOf } from '../../helpers/check-content.ts';

/** The writer of 1, 2 and 3 reads 1, three lines after the end of the second write. */
const UNTIMED = linesOf(
  ...[1, 2, 3].flatMap((value) => [`0 invoke write ${value}`, `0 ok write ${value}`]),
  '0 invoke read',
  '0 ok read 1',
);
/** With a second between two lines. */
const TIMED = UNTIMED.split('\n')
  .map((line, nth) => line.replace('{', `{"time":${nth * 1e9},`))
  .join('\n');

test.each([
  ['1', 1, 'at least 2 versions behind'],
  ['2', 0, 'holds'],
  ['3', 2, 'vacuous'],
  ['2.5s', 1, 'had replaced 3000 ms before'],
  ['3s', 0, 'holds'],
  ['soon', 254, 'not a length of time'],
])('--max-staleness %s exits with %i', async (bound, expected, words) => {
  const { code, out, err } = await checkContent('lag.jsonl', TIMED, '--max-staleness', bound);
  expect(out + err).toContain(words);
  expect(code).toBe(expected);
});

test('a bound in time needs times', async () => {
  expect((await checkContent('lag.jsonl', UNTIMED, '--max-staleness', '1s')).err).toContain('has no times');
});

test('--sessions names the guarantee that is broken', async () => {
  expect((await checkContent('lag.jsonl', UNTIMED, '--sessions')).out).toContain('read-your-writes: violated');
});
