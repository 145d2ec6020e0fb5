import { expect, test } from 'vitest';
import { excerptOf, LastOutput } from '../../../../src/history/text/last-output.ts';

const lines = (count: number, line: (i: number) => string): string =>
  Array.from({ length: count }, (_, i) => line(i)).join('\n');
const BANNER = lines(50, (i) => `banner ${i}: mapped /error to ErrorController, logging to error.log`);
const LATER = lines(50, (i) => `request ${i}`);

test.each([
  `Traceback (most recent call last):\n${lines(30, (i) => `  File "a.py", line ${i}\n    call()`)}\nKeyError: the cause`,
  `java.lang.IllegalStateException: failed\n${lines(90, (i) => `\tat a.B.c(B.java:${i})`)}\nCaused by: the cause`,
  '\u001B[31mERROR\u001B[39m [ExceptionsHandler] the cause',
  '{"level":"error","msg":"the cause"}',
  'NoMethodError (the cause):',
  'panic: the cause',
])('an excerpt has the first error and the last line, but not the banner (%#)', (error) => {
  const excerpt = excerptOf([BANNER, error, LATER].join('\n')).join('\n');
  expect(excerpt).toMatch(/the cause.*request 49$/s);
  expect(excerpt).not.toContain('banner 0');
});

test('an error of the start-up gives way to a later one', () => {
  const output = new LastOutput();
  output.add('api', 'ERROR harmless');
  output.endStartUp();
  expect(output.of('api')).toContain('harmless');
  output.add('api', 'ERROR the cause');
  expect(output.of('api')).toMatch(/:\n +ERROR the cause$/);
});
