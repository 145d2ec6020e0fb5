import { describe, expect, test } from 'vitest';
import type { FaultOf } from '../../../../src/nemesis/faults/catalogue.ts';
import type { Message } from '../../../../src/simulation/request.ts';
import { fieldUnder } from '../../../helpers/nemesis.ts';

const BEGIN_MICROS = 1_000;
const END_MICROS = 10_000;

function fault(kind: 'clog' | 'reset'): FaultOf<'clog' | 'reset'> {
  const amounts = { perMillion: 1_000_000, micros: 0 };
  return { kind, id: 4, atMicros: BEGIN_MICROS, durationMicros: 9_000, targets: ['s1'], ...amounts };
}

/** When messages that c2 sends to s1 at these times arrive there. */
function arrivalsOf(what: FaultOf<'clog' | 'reset'>, sentMicros: readonly number[]): readonly number[] {
  const arrived: number[] = [];
  const { simulation } = fieldUnder([what]);
  const [from, to] = [simulation.nodeNamed('c2'), simulation.nodeNamed('s1')];
  const { program } = to;
  if (program !== undefined) program.receive = () => void arrived.push(simulation.kernel.nowMicros);
  for (const micros of sentMicros) {
    simulation.kernel.runUntil(micros);
    simulation.kernel.network.send(from, to, { kind: 'note' } satisfies Message);
  }
  simulation.kernel.runUntil(1_000_000);
  return arrived;
}

describe('clog', () => {
  test('messages sent during it are delivered when it ends', () => {
    const [early = Infinity, ...burst] = arrivalsOf(fault('clog'), [100, 2_000, 5_000, 8_000]);
    expect(early).toBeLessThan(END_MICROS);
    expect(burst).toHaveLength(3);
    // A message in a region takes 0.5 ms and at most 6.2 or, one in 200, 62 times 0.3 ms.
    for (const micros of burst) expect(micros).toBeGreaterThanOrEqual(END_MICROS + 150);
    expect(Math.min(...burst)).toBeLessThan(END_MICROS + 3_000);
  });

  test('overlapping clogs release a link when the last one ends', () => {
    const first = fault('clog');
    const { simulation, isAnswered } = fieldUnder([first, { ...first, id: 5, durationMicros: 300_000 }]);
    simulation.kernel.runUntil(20_000);
    expect(isAnswered('c2', 's1')).toBe(false);
    simulation.kernel.runUntil(400_000);
    expect(isAnswered('c2', 's1')).toBe(true);
  });
});

test('reset: messages in flight are lost, and later ones arrive', () => {
  const [only = 0, ...others] = arrivalsOf(fault('reset'), [BEGIN_MICROS - 1, BEGIN_MICROS + 1]);
  expect(others).toEqual([]);
  expect(only).toBeGreaterThan(BEGIN_MICROS + 1);
});
