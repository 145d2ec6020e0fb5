import { variantName } from '../../../definition/export-names.ts';
import { ModuleError } from '../../../support/errors.ts';
import { isDefinedTest } from './define-test.ts';

type Exports = Readonly<Record<string, unknown>>;

/** Returns the exports that appear to be arrays of tests, except for `systems`, which is handled separately. */
export function testArraysOf(exports: Exports): readonly (readonly [exportName: string, tests: readonly unknown[]])[] {
  return Object.entries(exports).flatMap(([name, value]) => {
    if (!Array.isArray(value) || value === exports['systems']) return [];
    const isMeant = name === 'default' || value.length === 0 || value.flat(Infinity).some(isDefinedTest);
    return isMeant ? [[name, value] as const] : [];
  });
}

/**
 * Adds a `[NAME]` export for each test that is exported only in an array. Naming tests by index would attach seeds,
 * cases and baselines to the wrong test whenever the array changes.
 *
 * @throws ModuleError if an array is empty or contains non-tests, or if a name is missing or repeated
 */
export function withArrayMembers(file: string, exports: Exports): Exports {
  const all = { ...exports };
  const arrays = testArraysOf(exports);
  const taken = [...Object.keys(all).filter((name) => isDefinedTest(all[name])), ...arrays.map(([name]) => name)];
  for (const [exportName, tests] of arrays) {
    const invalid = (problem: string): Error => new ModuleError(`${file}: the export "${exportName}" ${problem}.`);
    if (tests.length === 0) throw invalid('is an empty array; add a test, or do not export it');
    for (const [i, test] of tests.entries()) {
      if (Array.isArray(test)) throw invalid(`has a nested array at index ${i}; use flatMap()`);
      if (!isDefinedTest(test)) throw invalid(`has a value at index ${i} that is not the result of defineTest()`);
      if (tests.indexOf(test) < i) throw invalid(`has the same test twice, at index ${tests.indexOf(test)} and ${i}`);
      if (Object.values(all).includes(test)) continue;
      const { name } = test.definition;
      if (typeof name !== 'string')
        throw invalid(`has a test without a "name" at index ${i}; name each test after its options`);
      if (taken.map(variantName).includes(variantName(name)))
        throw invalid(`has a second variant named "${variantName(name)}" at index ${i}; give each test its own "name"`);
      taken.push(name);
      all[`[${name}]`] = test;
    }
  }
  return all;
}
