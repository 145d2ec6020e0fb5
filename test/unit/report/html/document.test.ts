import * as fc from 'fast-check';
import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { contentSecurityPolicy } from '../../../../src/report/html/page-html.ts';
import { casePageName, systemPageName } from '../../../../src/report/html/page-names.ts';
import { sampleResult } from '../../../helpers/report/sample-results.ts';

test('nothing is allowed but the one stylesheet and the one script', () => {
  // The digest of no bytes at all is well known (FIPS 180-4).
  const empty = "'sha256-47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU='";
  expect(contentSecurityPolicy('', '')).toBe(
    `default-src 'none'; style-src ${empty}; script-src ${empty}; base-uri 'none'; form-action 'none'`,
  );
});

test('the hashes are those of the bytes in UTF-8', () => {
  const [style, script] = ['p::after { content: "→" }', '"→"'];
  const hashOf = (text: string): string => createHash('sha256').update(Buffer.from(text)).digest('base64');
  const policy = contentSecurityPolicy(style, script);
  expect(policy).toContain(`style-src 'sha256-${hashOf(style)}'`);
  expect(policy).toContain(`script-src 'sha256-${hashOf(script)}'`);
});

test('names are plain where the names of the run are', () => {
  expect(systemPageName('dynamo')).toBe('system-dynamo.html');
  expect(casePageName(sampleResult({ variant: 'no-commit-wait', seed: 17 }))).toBe(
    'case-spanner-no-commit-wait-everything-17.html',
  );
  expect(casePageName(sampleResult({ seed: -3 }))).toBe('case-spanner-everything--3.html');
});

test('a run outside the fault model gets a different page from the same seed within it', () => {
  expect(casePageName(sampleResult({ outsideFaultModel: 'two-disks', seed: 1 }))).toBe(
    'case-spanner-outside-two-disks-1.html',
  );
});

test('a hostile name cannot escape the directory or use non-portable characters', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary', maxLength: 90 }), (name) => {
      const page = systemPageName(name);
      expect(page).toMatch(/^system-[a-z0-9][a-z0-9-]*\.html$/);
      expect(page.length).toBeLessThan(80);
    }),
  );
});

test('names that only differ in what is not allowed have different pages', () => {
  const names = ['../etc', '..-etc', 'ETC', 'etc', 'etc/', '', 'x'.repeat(100), 'x'.repeat(101)];
  expect(new Set(names.map(systemPageName)).size).toBe(names.length);
});
