import { expect, it } from 'vitest';
import { checkIsolation } from '../../src/checkers/isolation/check-isolation.ts';
import { isolationLevels } from '../../src/checkers/isolation/level.ts';
import { History } from '../../src/history/history.ts';
import type { Operation } from '../../src/history/operation.generated.ts';
import { findFalseClaim, textsOf } from '../helpers/isolation/fact-check.ts';
import { microsOf } from '../helpers/isolation/cited.ts';
import { randomKeyValues } from '../helpers/isolation/random-key-values.ts';
import { randomStoreHistory } from '../helpers/isolation/random-stores.ts';
import { shorthand } from '../helpers/isolation/shorthand.ts';
import { scaled } from '../helpers/scale.ts';

const SEEDS = scaled(6_000);

function withZeroForNull(operation: Operation): Operation {
  if (operation.type !== 'ok') return operation;
  return { ...operation, value: microsOf(operation).map(([f, key, value]) => [f, key, value ?? 0]) };
}

it.each([
  ['lists', 'list-append', (seed: number) => randomStoreHistory('list-append', seed), null],
  ['registers', 'rw-register', (seed: number) => randomStoreHistory('rw-register', seed), null],
  [
    'registers that start as 0',
    'rw-register',
    (seed: number) => randomStoreHistory('rw-register', seed).map(withZeroForNull),
    0,
  ],
  ['key-value steps', 'key-value', (seed: number) => randomKeyValues(seed).operations, null],
] as const)('every fact in the anomalies of %s is in the history', (_, workload, generate, initial) => {
  let checked = 0;
  for (let seed = 0; seed < SEEDS; seed++) {
    // Indices differ from positions, and every third history has no times.
    const operations = generate(seed).map((operation, position) => {
      const index = 2 * position + 100;
      return { ...operation, index, time: seed % 3 === 0 ? index : position * 7_000 };
    });
    const history = new History(operations);
    const level = seed % 5 < 2 ? 'strict-serializable' : isolationLevels[seed % isolationLevels.length]!;
    const verdict = checkIsolation(history, {
      level,
      workload,
      ...(initial !== null && { initial: () => initial }),
    });
    for (const { text, anomaly } of textsOf(verdict)) {
      expect(findFalseClaim(history, text, anomaly), `seed ${seed}: ${text}`).toBeUndefined();
      checked++;
    }
  }
  expect(checked).toBeGreaterThan(SEEDS / 4);
});

it.each([
  'T3 (client 100) read key x as empty',
  'T3 read key x as [2]',
  "T3 missed T1's append of 2 to key x",
  "T3 missed T1's append of 1 to key y",
  'T1 completed 5 ms before T3 began',
  'T3 completed before T1 began',
  'T3 waited for 7 others',
])('the fact check rejects "%s"', (text) => {
  const history = shorthand('ax1ay1 | rxry1', 'sequence');
  expect(
    findFalseClaim(history, "T3 (client 101) read key x as empty and missed T1's append of 1 to key x"),
  ).toBeUndefined();
  expect(findFalseClaim(history, text)).toBeDefined();
});
