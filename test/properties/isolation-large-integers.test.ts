import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Verdict } from '../../src/checkers/core/verdict.ts';
import { checkIsolation } from '../../src/checkers/isolation/check-isolation.ts';
import { isolationLevels } from '../../src/checkers/isolation/level.ts';
import type { TransactionKind } from '../../src/checkers/isolation/transactions.ts';
import { History } from '../../src/history/history.ts';
import { randomStoreHistory } from '../helpers/isolation/random-stores.ts';
import { scaled } from '../helpers/scale.ts';

const OFFSET = 2n ** 60n;

/** Adds 2^60 to every integer of a value, as hashes and generated identifiers have it. */
function enlarge(value: unknown): unknown {
  if (typeof value === 'number') return BigInt(value) + OFFSET;
  return Array.isArray(value) ? value.map(enlarge) : value;
}

/** Everything that a verdict says, with the digits of large integers as those of small ones. */
function textOf(verdict: Verdict): string {
  const text = JSON.stringify(verdict, (_, value: unknown) => (typeof value === 'bigint' ? String(value) : value));
  return text.replaceAll(/"\d{19}"|\d{19}/g, (digits) => String(BigInt(digits.replaceAll('"', '')) - OFFSET));
}

it.each<TransactionKind>(['list-append', 'rw-register'])(
  '%s histories with integers beyond 2^53 have the verdicts, anomalies and messages of those with small ones',
  async (workload) => {
    await fc.assert(
      fc.property(fc.nat(), fc.constantFrom(...isolationLevels), (seed, level) => {
        const history = new History(randomStoreHistory(workload, seed));
        const operations = history.operations.map((operation) => ({ ...operation, value: enlarge(operation.value) }));
        const large = checkIsolation(new History(operations), { level, workload });
        expect(textOf(large)).toBe(textOf(checkIsolation(history, { level, workload })));
      }),
      { numRuns: scaled(300) },
    );
  },
);
