import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { DEFINITE_FAILURES } from '../../../src/live/client-errors.ts';
import { LIVE_FAULTS } from '../../../src/live/faults.ts';
import { STORES } from '../../../src/live/stores/catalogue.ts';

/** The page's tables, one row per line, without column padding. */
const ROWS = readFileSync(new URL('../../../docs/how-to/live.md', import.meta.url), 'utf8').replaceAll(/ +/g, ' ');

const SETTINGS = STORES.flatMap(({ name, settings = {} }) =>
  Object.entries(settings).map(([setting, { expect: verdict }], i) => {
    const command = i === 0 ? `live ${name}` : `live ${name} --setting ${setting}`;
    return [command, verdict] as const;
  }),
);

test.each(SETTINGS)('the page on real stores lists the verdict of %s: %s', (command, verdict) => {
  expect(ROWS).toContain(`| \`${command}\` | ${verdict} |`);
});

test.each(LIVE_FAULTS.map(({ kind }) => kind))('it describes the fault %s', (kind) => {
  expect(ROWS).toContain(`| \`${kind}\` |`);
});

test.each(DEFINITE_FAILURES)('it has the error of $library: $error', ({ library, error }) => {
  expect(ROWS).toContain(`| ${library} | ${error} |`);
});
