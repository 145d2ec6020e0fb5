import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { checkLinearizability } from '../../src/checkers/linearizability/check-linearizability.ts';
import type { Spec } from '../../src/checkers/linearizability/spec.ts';
import { type SpecName, specOf } from '../../src/checkers/linearizability/specs/catalogue.ts';
import { readHistory } from '../../src/history/read.ts';
import { findCorpus } from '../helpers/corpora.ts';
import { expectedVerdict } from '../helpers/linearizability/labelled-histories.ts';
import { faultOfProof } from '../helpers/linearizability/validate-certificate.ts';
import { withLargeIntegers } from '../helpers/linearizability/with-large-integers.ts';

const { path, missing } = findCorpus('knossos');

interface Labelled {
  readonly file: string;
  readonly spec: SpecName;
  readonly linearizable: boolean;
}

const labelled: readonly Labelled[] =
  missing === undefined
    ? (JSON.parse(readFileSync(`${path}/manifest.json`, 'utf8')) as { histories: Labelled[] }).histories
    : [];

describe.skipIf(missing !== undefined)(`Knossos's histories ${missing ?? ''}`, () => {
  test('are all there', () => expect(labelled).toHaveLength(64));

  test.each(labelled)('$file', async ({ file, spec: name, linearizable }) => {
    const history = await readHistory(`${path}/${file}`);
    const initial = name === 'multi-register' ? { x: 0, y: 0 } : specOf(name).initial;
    const spec: Spec = { ...specOf(name), initial };
    const verdict = checkLinearizability(history, { spec, trustHints: true });
    expect(verdict.verdict).toBe(expectedVerdict(history, linearizable));
    expect(faultOfProof(history, spec, verdict)).toBeUndefined();
  });

  test.each(labelled.filter(({ spec }) => spec === 'cas-register'))(
    '$file with integers beyond 2^53',
    async ({ file, spec, linearizable }) => {
      const history = withLargeIntegers(await readHistory(`${path}/${file}`));
      expect(checkLinearizability(history, { spec }).verdict).toBe(expectedVerdict(history, linearizable));
    },
  );
});
