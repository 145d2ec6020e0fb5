import { expect, test } from 'vitest';
import { currentDrivers } from '../../../../../src/models/ringpop/checks/current-drivers.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const { check } = currentDrivers({ marginMicros: 1_000_000 });

/** After the recovery, d1 reports from the airport, and a search follows. */
function searched(millis: number, cell: string, drivers: readonly string[], core?: readonly string[]): Recording {
  const recording = new Recording().planned({ forgetMicros: 5_000_000 }).heal(core).final();
  return recording
    .perform(0, 'locate', { driver: 'd1', cell: 'airport' })
    .wait(millis)
    .perform(1, 'nearby', { cell }, { cell, drivers });
}

test.each([
  ['a recent driver is listed', 'holds', searched(3_900, 'airport', ['d1'])],
  ['a recent driver is missing', 'violated missing-driver', searched(3_900, 'airport', [])],
  ['a driver may be forgotten within the margin', 'vacuous', searched(4_100, 'airport', [])],
  ['a driver may be listed within the margin', 'holds', searched(5_900, 'airport', ['d1'])],
  ['a silent driver is listed', 'violated expired-driver', searched(6_100, 'airport', ['d1'])],
  ['a recent driver is missing in a core', 'vacuous', searched(3_900, 'airport', [], ['s1', 's2'])],
  ['a silent driver is listed in a core', 'holds', searched(6_100, 'airport', ['d1'], ['s1', 's2'])],
  ['a driver is listed elsewhere', 'violated phantom-driver', searched(0, 'harbour', ['d1'])],
  ['a driver is listed twice', 'violated phantom-driver', searched(0, 'airport', ['d1', 'd1'])],
])('%s: %s', (_, expected, recording) => {
  expect(summaryOf(check(recording.history()))).toBe(expected);
});
