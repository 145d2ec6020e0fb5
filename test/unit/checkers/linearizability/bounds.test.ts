import { describe, expect, test } from 'vitest';
import { checkLinearizability } from '../../../../src/checkers/linearizability/check-linearizability.ts';
import type { Spec } from '../../../../src/checkers/linearizability/spec.ts';
import type { History } from '../../../../src/history/history.ts';
import { messageOf } from '../../../helpers/anomalies.ts';
import { historyOf } from '../../../helpers/linearizability/history-of.ts';
import { linesOf } from '../../../helpers/linearizability/lines-of.ts';

const sequence = (...calls: readonly string[]): History => historyOf(...linesOf(...calls));

/** No search can try every subset of so many calls. */
const TIMEOUTS = 60;

function timeouts(f: string, argumentOf: (number: number) => unknown): string[] {
  return Array.from({ length: TIMEOUTS }, (_, i) => `${i + 1} invoke ${f} ${JSON.stringify(argumentOf(i + 1))}`);
}

describe('a result that is out of bounds after many timeouts needs no search', () => {
  test.each([
    ['bag', 'add'],
    ['priority-queue', 'insert'],
    ['fifo-queue', 'enqueue'],
    ['stack', 'push'],
  ] as const)('the size of a %s', (spec, insert) => {
    const history = sequence(...timeouts(insert, (item) => item), 'size null → 61');
    const verdict = checkLinearizability(history, { spec });
    expect(verdict).toMatchObject({ verdict: 'violated', exercised: { searchSteps: 0 } });
    expect(messageOf(verdict)).toContain(
      'the size must be at most 60, because it was 0 initially and can have risen by at most 60 since then',
    );
  });

  test('a sum, whose proof leaves out the calls before the last read', () => {
    const falls = timeouts('decrement', (amount) => amount);
    const history = sequence('add 5 → 5', 'read null → 5', ...falls, 'add 2 → 2', 'read null → -1824');
    const verdict = checkLinearizability(history, { spec: 'counter' });
    // The decrements add up to 60 × 61 / 2 = 1830.
    expect(messageOf(verdict)).toMatch(/the sum must be at least -1823, because it was 5 after .* at most 1828 since/);
    const cited = verdict.verdict === 'violated' ? verdict.anomalies[0].operations : [];
    expect(cited).toEqual([2, ...falls.map((_, i) => 4 + i), 64, 66]);
  });

  test('a version', () => {
    const writes = timeouts('write', (value) => [value, value]);
    const history = sequence(...writes, 'write [null,"a"] → [70,"a"]', 'read null → [69,3]');
    expect(messageOf(checkLinearizability(history, { spec: 'versioned-register' }))).toMatch(
      /the version must be at least 70, because it was 70 after .* and can't have fallen since then$/,
    );
  });
});

test('each key has its own bounds, which start from the initial state', () => {
  const calls = ['add ["x",2] → ["x",2]', 'add ["y",3] → ["y",3]', 'read ["x",null] → ["x",12]'];
  const options = { spec: 'counter', independent: true, initial: 10 } as const;
  expect(checkLinearizability(sequence(...calls, 'read ["y",null] → ["y",13]'), options).verdict).toBe('holds');
  expect(messageOf(checkLinearizability(sequence(...calls, 'read ["y",null] → ["y",12]'), options))).toMatch(
    /^key y: .* at least 13, because it was 10 initially and must have risen by at least 3 since then$/,
  );
});

test('bounds are exact beyond 2^53', () => {
  const initial = 2n ** 60n;
  const history = sequence('add 2 → 2', 'read null → 0');
  expect(messageOf(checkLinearizability(history, { spec: 'counter', initial }))).toContain(`at least ${initial + 2n},`);
});

describe('a custom spec', () => {
  const maxRegister = (change: readonly [number, number]): Spec<number> => ({
    name: 'max-register',
    operations: ['read', 'write'],
    readOnly: ['read'],
    initial: 0,
    step: (max, { f, argument, result }) =>
      f === 'write' ? [Math.max(max, Number(argument))] : result === max ? [max] : [],
    quantities: {
      maximum: { of: (max) => max, change: () => change, shown: ({ f, result }) => (f === 'read' ? result : null) },
    },
  });

  test('names its quantity in a violation', () => {
    const history = sequence('write 1 → 1', 'write 4 → 4', 'read null → 4', 'read null → 1');
    const verdict = checkLinearizability(history, { spec: maxRegister([0, Infinity]) });
    expect(messageOf(verdict)).toContain('the maximum must be at least 4');
  });

  test('gets a warning and the right verdict if its bounds are false', () => {
    const verdict = checkLinearizability(sequence('write 4 → 4', 'read null → 4'), { spec: maxRegister([0, 1]) });
    expect(verdict).toMatchObject({
      verdict: 'holds',
      warnings: [{ message: expect.stringContaining('`quantities`') }],
    });
  });
});
