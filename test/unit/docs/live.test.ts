import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { DEFINITE_FAILURES } from '../../../src/services/definition/clients/client-errors.ts';
import { LIVE_KINDS } from '../../../src/services/live/doctor.ts';

/** A page's tables, one row per line, without column padding. */
function rowsOf(page: string): string {
  return readFileSync(new URL(`../../../docs/${page}`, import.meta.url), 'utf8').replaceAll(/ +/g, ' ');
}

test.each(LIVE_KINDS)('the reference of live runs describes the fault %s', (kind) => {
  expect(rowsOf('reference/live.md')).toContain(`| \`${kind}\` |`);
});

test.each(DEFINITE_FAILURES)('the guide to the recorder has the error of $library: $error', ({ library, error }) => {
  expect(rowsOf('how-to/recorder.md')).toContain(`| ${library} | ${error} |`);
});

test.each([
  ['live-runs', 'python/charges'],
  ['any-language', 'flask/shop'],
])('the tutorial %s shows the example %s as it is', (tutorial, file) => {
  const example = rowsOf(`../examples/${file}.ts`).replaceAll(/^\/\/.*\n/gm, '');
  expect(rowsOf(`tutorials/${tutorial}.md`)).toContain(example);
});
