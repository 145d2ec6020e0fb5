import { expect, test } from 'vitest';
import { fieldUnder } from '../../../helpers/nemesis.ts';

const SECOND = 1_000_000;

test.each(['slow-cpu', 'slow-disk'] as const)('work that %s holds back completes in order when it ends', (kind) => {
  const field = fieldUnder([
    { kind, id: 1, atMicros: 0, durationMicros: SECOND, targets: ['s1'], micros: 60 * SECOND },
  ]);
  const host = field.hostNamed('s1');
  const done: number[] = [];
  function* work(number: number) {
    yield* host.sleep(number);
    if (kind === 'slow-disk') yield* host.sync();
    done.push(number);
  }
  for (const number of [3, 1, 2]) host.spawn('work', work(number));
  field.simulation.kernel.runUntil(SECOND - 1);
  expect(done).toEqual([]);
  field.simulation.kernel.runUntil(SECOND);
  expect(done).toEqual([1, 2, 3]);
});
