import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { anomalySentence } from '../../../src/claims/guarantees.ts';
import { ALL_SYSTEMS } from '../../helpers/bundled.ts';
import { GUARANTEES, guaranteesNamed, TRADEOFFS } from '../../helpers/bundled-guarantees.ts';

/** The page's tables, without column padding. */
const page = readFileSync(new URL('../../../docs/reference/guarantees.md', import.meta.url), 'utf8').replace(
  / +/g,
  ' ',
);

test('every guarantee and trade-off has its line in the documentation', () => {
  for (const { name } of [...GUARANTEES, ...TRADEOFFS]) expect(page).toContain(`| \`${name}\` |`);
});

test.each(ALL_SYSTEMS)('the documentation labels each guarantee of $name with its evidence', ({ claim }) => {
  for (const { name, evidence } of claim.guarantees) expect(page).toContain(`| \`${name}\` | ${evidence} |`);
});

test.each(GUARANTEES.map((guarantee) => [guarantee.name, guarantee] as const))(
  '%s has a description, and a sentence for each of its anomalies',
  (_, { promise, anomalies }) => {
    const sentences = Object.values(anomalies);
    expect(sentences.length).toBeGreaterThan(0);
    for (const sentence of [promise, ...sentences]) expect(sentence).toMatch(/^[A-Z].*\.$/);
  },
);

test.each(ALL_SYSTEMS.map((system) => [system.name, system] as const))(
  'the claim of %s, its variants and its pastContract faults name existing guarantees',
  (_, { claim, variants }) => {
    const names = claim.guarantees.map(({ name }) => name);
    for (const { guarantee } of variants) expect(names).toContain(guarantee);
    for (const { breaks } of claim.pastContract) expect(names).toContain(breaks);
  },
);

test('a cycle that depends on session order or real time mentions it', () => {
  expect(
    anomalySentence('strict-serializability', 'G-single-realtime', {
      guarantees: guaranteesNamed('strict-serializability'),
    }),
  ).toMatch(/missed a write.*real-time order/);
});

test.each(['', '-process', 'constructor', 'no-such-anomaly'])('the anomaly %j has no sentence', (kind) => {
  expect(
    anomalySentence('strict-serializability', kind, { guarantees: guaranteesNamed('strict-serializability') }),
  ).toBeUndefined();
  expect(anomalySentence('no-such-guarantee', kind, undefined)).toBeUndefined();
});
