import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { checkLinearizability } from '../../src/checkers/linearizability/check-linearizability.ts';
import type { Spec } from '../../src/checkers/linearizability/spec.ts';
import { specOf } from '../../src/checkers/linearizability/specs/catalogue.ts';
import { expectedVerdict } from '../helpers/linearizability/labelled-histories.ts';
import { faultOfProof } from '../helpers/linearizability/validate-certificate.ts';
import { readHistory } from '../../src/history/read.ts';
import { findCorpus } from '../helpers/corpora.ts';

const { path, missing } = findCorpus('porcupine');

interface Labelled {
  readonly file: string;
  readonly spec: 'cas-register' | 'string-kv-append';
  readonly initial: unknown;
  readonly linearizable: boolean;
}

const labelled: readonly Labelled[] =
  missing === undefined
    ? (JSON.parse(readFileSync(`${path}/manifest.json`, 'utf8')) as { histories: Labelled[] }).histories
    : [];

// Anyone can get this corpus, so its absence is a failure. Otherwise the tier could pass without checking any history.
describe("Porcupine's histories", () => {
  test('are there', () => {
    expect(missing, '`.ci/run --only corpora` downloads them').toBeUndefined();
    expect(new Set(labelled.map(({ spec, linearizable }) => `${spec} ${linearizable}`)).size).toBe(4);
  });

  test.each(labelled)('$file', async ({ file, spec: name, initial, linearizable }) => {
    const history = await readHistory(`${path}/${file}`);
    const spec: Spec = { ...specOf(name === 'cas-register' ? name : 'key-value'), initial };
    const verdict = checkLinearizability(history, { spec, trustHints: true });
    expect(verdict.verdict).toBe(expectedVerdict(history, linearizable));
    expect(faultOfProof(history, spec, verdict)).toBeUndefined();
    expect(verdict.exercised['undecidedKeys']).toBeUndefined();
    if (name !== 'string-kv-append' || verdict.verdict !== 'violated') return;
    for (const { operations } of verdict.certificate?.cores ?? []) expect(operations.length).toBeLessThanOrEqual(6);
  });
});
