// Runs other projects' test suites natively and in the simulation, and compares them test by test. A name selects a
// suite or a module, such as `go` or `cpython/test_os`. `--from cpython=FOLDER` names an installation other than that on
// the PATH. Native results are cached until the tests or the kernel change, or `--fresh` is given.
// Run: npm run soak -- suites [names] [--tests REGEXP] [--from SUITE=FOLDER] [--fresh] [--verbose]
import { parseArgs } from 'node:util';
import { UnknownNameError } from '../../src/support/unknown-name-error.ts';
import { compareModule } from './suites/compare.ts';
import { cpython } from './suites/cpython.ts';
import { go } from './suites/go.ts';
import { libraries } from './suites/libraries.ts';
import type { Suite } from './suites/suite.ts';

const SUITES: readonly Suite[] = [cpython, go, libraries];

// A test that loops endlessly should not cost the five minutes that a slow boot may take.
process.env['CAPCHECK_MAX_STEP_SECONDS'] ??= '60';

const { values, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    tests: { type: 'string', default: '' },
    from: { type: 'string', multiple: true, default: [] },
    fresh: { type: 'boolean', default: false },
    verbose: { type: 'boolean', default: false },
  },
});

const suiteNames = SUITES.map(({ name }) => name);
const modules = SUITES.flatMap((suite) => suite.modules.map((name) => ({ suite, name, id: `${suite.name}/${name}` })));
const choices = [...suiteNames, ...modules.map(({ id }) => id)];
for (const name of names) if (!choices.includes(name)) throw new UnknownNameError('suite or module', name, choices);
const folders = new Map(values.from.map((text) => text.split(/=(.*)/, 2) as [string, string]));
for (const name of folders.keys())
  if (!suiteNames.includes(name)) throw new UnknownNameError('suite', name, suiteNames);

const total = { native: 0, simulated: 0, problems: 0 };
for (const { suite, name, id } of modules) {
  if (names.length > 0 && !names.includes(id) && !names.includes(suite.name)) continue;
  const options = { tests: new RegExp(values.tests), isFresh: values.fresh };
  const { compared, failures, stale } = await compareModule(id, suite.open(name, folders.get(suite.name)), options);
  console.log(`${id}: ${compared - failures.length} of ${compared}`);
  for (const { test, details, reason } of failures) {
    console.log(`  ${reason === undefined ? 'FAILED' : 'known'} ${test}: ${reason ?? details.split('\n').at(-1)}`);
    if (values.verbose) console.log(details.replace(/^/gm, '      '));
  }
  for (const test of stale) console.log(`  STALE ${test}: it passes; remove it from known-failures.ts`);
  total.native += compared;
  total.simulated += compared - failures.length;
  total.problems += stale.length + failures.filter(({ reason }) => reason === undefined).length;
}
if (total.native === 0) throw new Error('no selected test passes natively');
const percent = ((100 * total.simulated) / total.native).toFixed(2);
console.log(`Of ${total.native} tests that pass natively, ${total.simulated} pass simulated (${percent} %).`);
if (total.problems > 0) process.exitCode = 1;
