import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Catalogue } from '../../../../../src/definition/catalogue.ts';
import { loadCatalogue } from '../../../../../src/services/load-catalogue.ts';
import { defineWorkload } from '../../../../../src/workloads/define-workload.ts';
import { serviceHistory, succeeded } from '../../../../helpers/service-history.ts';
import { temporaryFolder } from '../../../../helpers/temporary-folder.ts';

const IMPORTS = "import { defineTest, defineWorkload, invariant, linearizableModel, node } from 'capcheck';";
const USED = "[invariant('used', () => true)]";

function load(code: string, guarantees: string, name = 'test.ts'): Promise<Catalogue> {
  const folder = temporaryFolder();
  const options = "nodes: { api: node('./api.js') }, workload: defineWorkload({ add: {} }), client: () => ({})";
  writeFileSync(join(folder, 'shared.ts'), `${IMPORTS} export const shared = invariant('shared', () => true);`);
  writeFileSync(
    join(folder, name),
    `${IMPORTS}\n${code}\nexport default defineTest({ ${options}, guarantees: ${guarantees} });`,
  );
  return loadCatalogue([join(folder, name)]);
}

test.each([
  ["invariant('lost', () => true);", USED, 'test.ts:2: the guarantee lost'],
  ['const model = linearizableModel({ initial: {}, operations: {} });', USED, 'the guarantee linearizable-model'],
  ["export { shared } from './shared.ts';", USED, 'the guarantee shared'],
  ["import './shared.ts';", '[]', 'shared.ts:1: the guarantee shared'],
])('a test file with %s is refused', async (code, guarantees, subject) => {
  await expect(load(code, guarantees)).rejects.toThrow(`${subject} would never be checked`);
});

test('an imported module may have guarantees for other tests', async () => {
  expect((await load("import './shared.ts';", USED)).systems).toHaveLength(1);
});

test.each([
  ['test.ts', "import assert from 'node:assert';", 'assert(input === 1)'],
  ['test.ts', "import * as assert from 'assert';", 'assert.equal(input, 1)'],
  ['test.mjs', "import { equal } from 'node:assert/strict';", 'equal(input, 1)'],
])('in %s with %s, a check holds only if it reaches an assertion', async (name, code, assertion) => {
  const check = `({ ok }) => { for (const { input } of ok('add')) if (input > 0) ${assertion}; }`;
  const [guarantee] = (await load(code, `[invariant('it', ${check})]`, name)).systems[0]!.claim.guarantees;
  const verdictOn = (input: number): string =>
    guarantee!.check(serviceHistory(defineWorkload({ add: {} }), succeeded('add', input))).verdict;
  expect([0, 1, 2].map(verdictOn)).toEqual(['vacuous', 'holds', 'violated']);
});
