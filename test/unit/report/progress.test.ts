import { expect, test } from 'vitest';
import { startProgress } from '../../../src/report/progress.ts';

const counts = (finished: number) => ({ finished, failed: 0, vacuous: 0 });

function startLines(total: number, before = 0) {
  const clock = { millis: 1000 };
  const printed: string[] = [];
  const terminal = { err: (text: string) => printed.push(text), isInteractive: false };
  const lines = startProgress(terminal, total, before, () => clock.millis);
  return { clock, printed, lines };
}

test('reports the first runs without an estimate, then the rate since those runs every ten seconds', () => {
  const { clock, printed, lines } = startLines(400);
  // Two slow runs to begin with: at their pace the rest would take more than half an hour.
  clock.millis += 10_000;
  lines.update(counts(2));
  for (let run = 0; run < 38; run++) {
    clock.millis += 500;
    lines.update({ finished: run + 3, failed: 1, vacuous: 4 });
  }
  expect(printed).toEqual([
    '2 of 400 runs, 0 failed\n',
    '22 of 400 runs, 1 failed, 4 vacuous, 2.0 runs/s, 3 min left\n',
  ]);
});

test('resumed runs do not affect the rate', () => {
  const { clock, printed, lines } = startLines(1000, 900);
  lines.update(counts(5));
  clock.millis += 10_000;
  lines.update(counts(10));
  expect(printed.at(-1)).toBe('910 of 1000 runs, 0 failed, 0.5 runs/s, 3 min left\n');
});

test('days of work', () => {
  const { clock, printed, lines } = startLines(72_021);
  lines.update(counts(20));
  clock.millis += 10_000;
  lines.update(counts(21));
  expect(printed.at(-1)).toBe('21 of 72021 runs, 0 failed, 0.1 runs/s, 200.0 h left\n');
});
