import { expect, test } from 'vitest';
import { checkSteadyIndex } from '../../../../../src/models/geo/checks/steady-index.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const LOOK = { cell: 'a' };
type Shown = readonly (readonly [driver: string, version: number])[];
const shown = (drivers: Shown, index = 's1/0', isStale = false): object => ({ cell: 'a', drivers, index, isStale });
const report = (version: number): object => ({ driver: 'd1', version, cell: 'a' });

function answers(...looks: readonly object[]): Recording {
  const recording = new Recording().perform(0, 'locate', report(1));
  for (const look of looks) recording.perform(1, 'nearby', LOOK, look);
  return recording;
}

test('a driver who stays is shown again, by each index', () => {
  const verdict = checkSteadyIndex(answers(shown([['d1', 1]]), shown([], 's2/0'), shown([['d1', 1]])).history());
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toEqual({ lookups: 3, driversShownBefore: 1 });
});

test('a driver who is not shown any more', () => {
  const verdict = checkSteadyIndex(answers(shown([['d1', 1]]), shown([])).history());
  expect(summaryOf(verdict)).toBe('violated vanished-driver');
  expect(messageOf(verdict)).toBe(
    "client 1's nearby with cell a (operation 5) did not return driver d1, although client 1's nearby with cell a (operation 3) had found the driver there at version 1, and no newer report was sent.",
  );
});

test('a driver may have left as soon as another report began', () => {
  const moved = answers(shown([['d1', 1]]))
    .invoke(0, 'locate', report(2))
    .perform(1, 'nearby', LOOK, shown([]));
  expect(summaryOf(checkSteadyIndex(moved.history()))).toBe('holds');
  const later = answers(shown([['d1', 1]]), shown([])).invoke(0, 'locate', report(2));
  expect(summaryOf(checkSteadyIndex(later.history()))).toBe('violated vanished-driver');
});

test('a refused report does not move a driver, and a smaller circle need not include the driver', () => {
  const refused = answers(shown([['d1', 1]]))
    .invoke(0, 'locate', report(2))
    .complete(0, 'fail')
    .perform(1, 'nearby', LOOK, shown([]));
  expect(summaryOf(checkSteadyIndex(refused.history()))).toBe('violated vanished-driver');
  const narrowed = answers({ ...shown([['d1', 1]]), radiusMeters: 700 }, { ...shown([]), radiusMeters: 500 });
  expect(summaryOf(checkSteadyIndex(narrowed.history()))).toBe('vacuous');
});

test('an older location, and a driver shown twice', () => {
  expect(summaryOf(checkSteadyIndex(answers(shown([['d1', 2]]), shown([['d1', 1]])).history()))).toBe(
    'violated older-location',
  );
  const doubled = shown([
    ['d1', 1],
    ['d1', 1],
  ]);
  expect(summaryOf(checkSteadyIndex(answers(shown([['d1', 1]]), doubled).history()))).toBe('violated doubled-driver');
});

test('repeated answers, restarted indexes and looks at one time are not compared', () => {
  expect(summaryOf(checkSteadyIndex(answers(shown([['d1', 1]]), shown([], 's1/0', true)).history()))).toBe('vacuous');
  expect(summaryOf(checkSteadyIndex(answers(shown([['d1', 1]]), shown([], 's1/1')).history()))).toBe('vacuous');
  const together = new Recording()
    .invoke(0, 'nearby', LOOK)
    .perform(1, 'nearby', LOOK, shown([['d1', 1]]))
    .complete(0, 'ok', shown([]));
  expect(summaryOf(checkSteadyIndex(together.history()))).toBe('vacuous');
});

test('an answer that shows no drivers is refused', () => {
  const odd = new Recording().perform(0, 'nearby', LOOK, { cell: 'a', drivers: ['d1'], index: 's1/0' }).history();
  expect(() => checkSteadyIndex(odd)).toThrow(/operation 2, field "value".*expected \{ cell, drivers/);
});
