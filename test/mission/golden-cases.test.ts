// The cases in histories/. After an intended change of a model, `npm run cases` records them again.
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { isClearPrice } from '../../scripts/cases/prices.ts';
import { halvesOf } from '../../src/checkers/core/claims/halves.ts';
import { priceOfChoice } from '../../src/checkers/core/claims/prices.ts';
import { withoutPrice } from '../../src/definition/systems/designs.ts';
import { variantNamed } from '../../src/definition/systems/look-up.ts';
import type { CheckedRun } from '../../src/search/plans/check-run.ts';
import { findAnomaly } from '../../src/search/shrink/signature.ts';
import { packageFile } from '../../src/support/package-files.ts';
import { readCase, simulatePlan, systemNamed, SYSTEMS } from '../helpers/bundled.ts';
import { expectRun } from '../helpers/expect-run.ts';

const FOLDER = fileURLToPath(packageFile('histories/'));
const SUFFIX = '.case.json';
const DIGESTS = JSON.parse(readFileSync(`${FOLDER}digests.json`, 'utf8')) as Record<string, string>;

const CASES = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith(SUFFIX))
  .map((path) => ({ name: path.slice(0, -SUFFIX.length), content: readCase(FOLDER + path) }));
const FAILING = CASES.filter(({ content }) => content.plan.variant !== null);

function violatedIn({ result }: CheckedRun): readonly string[] {
  return result.claimResult.guarantees.filter(({ verdict }) => verdict.verdict === 'violated').map(({ name }) => name);
}

function describeChange(system: string): string {
  return `The run differs from its recording. If that is intended, run \`npm run cases -- ${system}\`. Digest`;
}

test('every variant has a case, and every case a digest', () => {
  const variants = SYSTEMS.flatMap((system) => system.variants.map(({ name }) => [system.name, name]));
  const found = new Map(CASES.map(({ name, content: { plan } }) => [name, [plan.system, plan.variant]]));
  expect(variants.map((variant) => found.get(variant.join('/')))).toEqual(variants);
  expect(Object.keys(DIGESTS).sort()).toEqual([...found.keys()].sort());
});

test('no case holds results of a run, which would go stale', () => {
  const fields = new Set(CASES.flatMap(({ content }) => Object.keys(content)));
  expect([...fields].sort()).toEqual(['expected', 'format', 'plan', 'shrunk']);
});

test.each(FAILING)('$name shows its anomaly, in the recorded run', ({ name, content: { plan, expected } }) => {
  expect(expected?.guarantee).toBe(variantNamed(systemNamed(plan.system), plan.variant!).guarantee);
  expectRun(plan, ({ run, result }) => {
    expect(findAnomaly(result.claimResult, expected!), `the anomaly ${expected!.kind}`).toBeDefined();
    expect(run.digest, describeChange(plan.system)).toBe(DIGESTS[name]);
  });
});

test.each(FAILING.filter(({ name }) => !name.startsWith('incidents/')))(
  'the correct system passes the plan of $name',
  ({ content: { plan } }) => {
    expectRun({ ...plan, variant: null }, (checked) => expect(violatedIn(checked)).toEqual([]));
  },
);

const PRICES = CASES.filter(({ name }) => name.startsWith('prices/'));

test('every system has a case of the price of each choice', () => {
  const expected = SYSTEMS.flatMap(({ name, claim }) =>
    halvesOf(claim).map((cap) => `${name}+${priceOfChoice(claim, cap)}`),
  );
  expect(PRICES.map(({ content }) => content.plan.system).sort()).toEqual(expected.sort());
});

test.each(PRICES)('$name is caused by its partition, and violates no guarantee', ({ name, content }) => {
  const { plan, expected } = content;
  const { run, result } = simulatePlan(plan);
  expect(findAnomaly(result.claimResult, expected!), describeChange('prices')).toBeDefined();
  expect(run.digest, describeChange('prices')).toBe(DIGESTS[name]);
  expect(isClearPrice(content)).toBe(true);
  expect(violatedIn(simulatePlan({ ...plan, system: withoutPrice(plan.system) }))).toEqual([]);
});

test('a saved price that names an unserved request matches one that definitely failed', () => {
  const { plan, expected } = PRICES.find(({ name }) => name === 'prices/kafka')!.content;
  const saved = { ...expected!, kind: 'unserved-write-in-partition' };
  expect(findAnomaly(simulatePlan(plan).result.claimResult, saved)?.kind).toBe('failed-write-in-partition');
});

test.each(CASES.filter((one) => one.content.plan.variant === null && !PRICES.includes(one)))(
  '$name violates nothing, under the plan of the incident',
  ({ name, content: { plan } }) => {
    const incident = FAILING.find((failing) => name.startsWith(`${failing.name}-with-`));
    expect({ ...incident?.content.plan, variant: null }).toEqual(plan);
    expectRun(plan, (checked) => {
      expect(violatedIn(checked)).toEqual([]);
      expect(checked.run.digest, describeChange(plan.system)).toBe(DIGESTS[name]);
    });
  },
);
