import { describe, expect, test } from 'vitest';
import type { Fault, FaultOf } from '../../../../src/nemesis/faults/catalogue.ts';
import type { Clock } from '../../../../src/simulation/clock.ts';
import { fieldUnder } from '../../../helpers/nemesis.ts';

const SECOND = 1_000_000;

function clockFault(
  kind: FaultOf<'clock-offset' | 'clock-drift' | 'clock-jump' | 'clock-uncertainty'>['kind'],
  amount: number,
  interval: Partial<Fault> = {},
): FaultOf<'clock-offset' | 'clock-drift' | 'clock-jump' | 'clock-uncertainty'> {
  return { id: 1, atMicros: SECOND, durationMicros: SECOND, targets: ['s1'], amount, ...interval, kind } as FaultOf<
    'clock-offset' | 'clock-drift' | 'clock-jump' | 'clock-uncertainty'
  >;
}

/** How far the clock of a server is ahead of the one of s5, which no fault hits, at some times. */
function ahead(faults: readonly Fault[], times: readonly number[], server = 's1'): number[] {
  const { simulation } = fieldUnder(faults);
  return times.map((micros) => {
    simulation.kernel.runUntil(micros);
    return simulation.nodeNamed(server).clock.read(micros) - simulation.nodeNamed('s5').clock.read(micros);
  });
}

describe('clock faults', () => {
  test('an offset lasts as long as the fault', () => {
    expect(ahead([clockFault('clock-offset', -300)], [SECOND - 1, SECOND, 2 * SECOND - 1, 2 * SECOND])).toEqual([
      0, -300, -300, 0,
    ]);
  });

  test('a drift grows as long as the fault lasts, and what it grew to stays', () => {
    const times = [SECOND, 1.5 * SECOND, 2 * SECOND, 5 * SECOND];
    expect(ahead([clockFault('clock-drift', 200)], times)).toEqual([0, 100, 200, 200]);
  });

  test('a jump stays', () => {
    expect(ahead([clockFault('clock-jump', 700)], [SECOND - 1, SECOND, 5 * SECOND])).toEqual([0, 700, 700]);
  });

  test('understated uncertainty: the clock under-reports its error by the sum of all such faults', () => {
    const faults = [
      clockFault('clock-uncertainty', 250_000),
      clockFault('clock-uncertainty', 1_000_000, { id: 2, atMicros: 1.5 * SECOND }),
    ];
    const { simulation } = fieldUnder(faults);
    const { clock } = simulation.nodeNamed('s1');
    const reported = [SECOND - 1, SECOND, 1.5 * SECOND, 2 * SECOND, 2.5 * SECOND].map((micros) => {
      simulation.kernel.runUntil(micros);
      return clock.reportedUncertainty(1_000);
    });
    expect(reported).toEqual([1_000, 750, 0, 0, 1_000]);
    expect(ahead(faults, [1.7 * SECOND])).toEqual([0]);
    expect(simulation.nodeNamed('s2').clock.reportedUncertainty(1_000)).toBe(1_000);
  });

  test('other servers keep their time', () => {
    expect(ahead([clockFault('clock-jump', 700)], [5 * SECOND], 's2')).toEqual([0]);
  });

  test('overlapping ones add up, and each undoes only its own effect', () => {
    const faults = [
      clockFault('clock-offset', 100),
      clockFault('clock-offset', 20, { id: 2, atMicros: 1.5 * SECOND }),
      clockFault('clock-jump', 3, { id: 3, atMicros: 1.7 * SECOND }),
    ];
    expect(ahead(faults, [1.2 * SECOND, 1.8 * SECOND, 2.2 * SECOND, 3 * SECOND])).toEqual([100, 123, 23, 3]);
  });

  test('describe themselves', () => {
    const { simulation, faultLines } = fieldUnder([clockFault('clock-offset', -300)]);
    simulation.kernel.runUntil(3 * SECOND);
    expect(faultLines()).toEqual([
      [SECOND, 'start-clock-offset', { fault: 1, targets: ['s1'], amount: -300 }],
      [2 * SECOND, 'stop-clock-offset', { fault: 1, targets: ['s1'], amount: -300 }],
    ]);
  });
});

describe('a leap second', () => {
  const leap: FaultOf<'leap-second'> = {
    kind: 'leap-second',
    id: 1,
    atMicros: SECOND,
    durationMicros: 2 * SECOND,
    targets: ['s1', 's2', 's3'],
    spreadMicros: 4 * SECOND,
  };

  /** Offsets of s1, s2 and s3 against s5, which no fault hits, at some times. */
  function offsets(leapSecond: 'step' | 'smear', times: readonly number[]): number[][] {
    const { simulation } = fieldUnder([leap]);
    const clockOf = (name: string): Clock => simulation.nodeNamed(name).clock;
    for (const { clock } of simulation.nodes) clock.leapSecond = leapSecond;
    return times.map((micros) => {
      simulation.kernel.runUntil(micros);
      return leap.targets.map((name) => clockOf(name).read(micros) - clockOf('s5').read(micros));
    });
  }

  test('is applied by stepping clocks one at a time, and by all of them when it ends', () => {
    expect(offsets('step', [SECOND - 1, SECOND, 2 * SECOND, 3 * SECOND, 9 * SECOND])).toEqual([
      [0, 0, 0],
      [-SECOND, 0, 0],
      [-SECOND, 0, 0],
      [-SECOND, -SECOND, -SECOND],
      [-SECOND, -SECOND, -SECOND],
    ]);
  });

  test('is spread by clocks that smear: twelve millionths slow, and never a step', () => {
    expect(offsets('smear', [SECOND, 2 * SECOND, 3 * SECOND, 9 * SECOND])).toEqual([
      [0, 0, 0],
      [-12, -12, -12],
      [-24, -24, -24],
      [-24, -24, -24],
    ]);
  });

  test('records which clocks stepped', () => {
    const { simulation, faultLines } = fieldUnder([leap]);
    simulation.nodeNamed('s2').clock.leapSecond = 'step';
    simulation.kernel.runUntil(2 * SECOND);
    expect(faultLines()).toEqual([
      [SECOND, 'start-leap-second', { fault: 1, targets: ['s1', 's2', 's3'], stepped: ['s2'] }],
    ]);
  });
});

/** How far the clocks of the first three servers are ahead of the true time at each of these times. */
function errorsUnder(fault: Fault, micros: readonly number[]): readonly (readonly number[])[] {
  const { simulation } = fieldUnder([fault]);
  const clocks = ['s1', 's2', 's3'].map((name) => simulation.nodeNamed(name).clock);
  const start = clocks[0]?.read(0) ?? 0;
  return micros.map((now) => {
    simulation.kernel.runUntil(now);
    return clocks.map((clock) => clock.read(now) - start - now);
  });
}

const AT = { id: 1, atMicros: 1_000_000, durationMicros: 1_000_000 } as const;

test('clock-freeze: the reading stops, and is correct again afterwards', () => {
  const freeze: Fault = { kind: 'clock-freeze', ...AT, targets: ['s1'], amount: -1_000_000 };
  expect(errorsUnder(freeze, [999_999, 1_000_000, 1_400_000, 2_000_000])).toEqual([
    [0, 0, 0],
    [0, 0, 0],
    [-400_000, 0, 0],
    [0, 0, 0],
  ]);
});

test('clock-rates: all clocks run at different rates, and the accumulated error stays', () => {
  const rates: Fault = { kind: 'clock-rates', ...AT, targets: ['s1', 's2', 's3'], amount: 2_000 };
  expect(errorsUnder(rates, [1_000_000, 1_500_000, 2_000_000, 3_000_000])).toEqual([
    [0, 0, 0],
    [1_000, 0, -1_000],
    [2_000, 0, -2_000],
    [2_000, 0, -2_000],
  ]);
});

test('clock-strobe: clocks jump back and forth, and end at their original offset', () => {
  const strobe: Fault = { kind: 'clock-strobe', ...AT, targets: ['s2'], amount: -700, periodMicros: 300_000 };
  expect(errorsUnder(strobe, [1_100_000, 1_400_000, 1_700_000, 1_950_000, 2_000_000, 3_000_000])).toEqual(
    [-700, 0, -700, 0, 0, 0].map((error) => [0, error, 0]),
  );
});

test('clock-strobe restores the offset if it ends mid-cycle', () => {
  const strobe: Fault = { kind: 'clock-strobe', ...AT, targets: ['s2'], amount: 900, periodMicros: 600_000 };
  const longer = { ...strobe, durationMicros: 1_500_000 };
  expect(errorsUnder(longer, [2_400_000, 2_500_000])).toEqual([
    [0, 900, 0],
    [0, 0, 0],
  ]);
});
