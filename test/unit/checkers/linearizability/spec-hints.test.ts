import { expect, test } from 'vitest';
import { checkLinearizability, createMonitor, historyFrom, type Spec } from '../../../../src/api/index.ts';
import { calls, concurrently } from '../../../helpers/calls.ts';

/** `peek` resets the value once it is positive, so the hint is false only in a state that the search reaches later. */
const COUNTER: Spec<number> = {
  name: 'resetting counter',
  operations: ['add', 'peek', 'read'],
  readOnly: ['peek', 'read'],
  initial: 0,
  step: (sum, { f, result }) => (f === 'add' ? [sum + 1] : f === 'peek' ? [0] : result === sum ? [sum] : []),
};

test.each(['1: peek', '1: peek times out'])(
  'a read that was already possible may still change a later state: %s',
  (peek) => {
    const records = [...concurrently('add', peek), ...calls('read → 0')];
    expect(checkLinearizability(historyFrom(records), { spec: COUNTER })).toMatchObject({
      verdict: 'holds',
      warnings: [{ message: expect.stringContaining('for peek, although `readOnly`') as string }],
    });
    const monitor = createMonitor({ spec: COUNTER });
    for (const record of records) monitor.add(record);
    expect(monitor.end().verdict).toBe('holds');
  },
);

test('a violation among many timeouts is confirmed if the object has few states', () => {
  const spec: Spec = {
    name: 'register',
    operations: ['read', 'write', 'swap'],
    readOnly: ['read'],
    overwriting: ['write'],
    initial: 0,
    step(value, { f, argument, result }) {
      if (f === 'read') return result === value ? [value] : [];
      return f === 'write' ? [argument] : value === Number(argument) % 5 ? [1 + (Number(argument) % 4)] : [];
    },
  };
  // Each read can be explained by many combinations of the timed-out calls, but nothing writes 9.
  const timeouts = Array.from(
    { length: 60 },
    (_, i) => `${i + 1}: ${i < 30 ? `swap ${i}` : `write ${i % 5}`} times out`,
  );
  const rounds = Array.from({ length: 20 }, (_, i) => [`write ${i % 5}`, `read → ${(i + 1) % 5}`]).flat();
  const history = historyFrom(calls(...timeouts, ...rounds, 'write 1', 'read → 9'));
  expect(checkLinearizability(history, { spec, stepBudget: 200_000, explain: false }).verdict).toBe('violated');
});
