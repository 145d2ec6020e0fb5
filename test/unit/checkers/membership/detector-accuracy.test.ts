import { expect, test } from 'vitest';
import { checkDetectorAccuracy } from '../../../../src/checkers/membership/detector-accuracy.ts';
import {
  DETECTION_TIME,
  FALSE_DEATH_RATE,
  FALSE_DEATHS,
} from '../../../../src/checkers/membership/detector-quality.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { Recording } from '../../../helpers/recording.ts';
import { rateText } from '../../../../src/claims/guarantees.ts';

const DEAD = { member: 's2', toleratedMicros: 100_000 };

/** A pause of s2 for so many milliseconds, after which s1 declares it dead so many later. */
function paused(forMillis: number, thenMillis: number): Recording {
  return new Recording()
    .start('pause', 1, { targets: ['s2'] })
    .wait(forMillis)
    .stop('pause', 1)
    .wait(thenMillis)
    .observe('s1', 'declared-dead', DEAD);
}

test('long trouble justifies a declaration, short trouble does not', () => {
  expect(summaryOf(checkDetectorAccuracy(paused(150, 10).history()))).toBe('holds');
  const verdict = checkDetectorAccuracy(paused(49, 10).history());
  expect(summaryOf(verdict)).toBe('violated hasty-death');
  expect(messageOf(verdict)).toBe(
    's1 declared s2 dead after 50 ms of faults in the last 800 ms; it says to tolerate 100 ms.',
  );
});

test('trouble is forgotten after a while, adds up, and counts while it lasts', () => {
  expect(summaryOf(checkDetectorAccuracy(paused(150, 900).history()))).toBe('violated hasty-death');
  const twice = new Recording();
  for (const fault of [1, 2])
    twice
      .start('loss', fault, { targets: ['s1'] })
      .wait(60)
      .stop('loss', fault)
      .wait(60);
  expect(summaryOf(checkDetectorAccuracy(twice.observe('s1', 'declared-dead', DEAD).history()))).toBe('holds');
  const lasting = new Recording().start('loss', 1, { targets: ['s1'] }).wait(150);
  expect(summaryOf(checkDetectorAccuracy(lasting.observe('s1', 'declared-dead', DEAD).history()))).toBe('holds');
});

test('without a fault nothing is shown by silence', () => {
  expect(summaryOf(checkDetectorAccuracy(new Recording().history()))).toBe('vacuous');
});

test('a declaration without any fault is the hastiest of all', () => {
  const history = new Recording().observe('s1', 'declared-dead', DEAD).history();
  expect(summaryOf(checkDetectorAccuracy(history))).toBe('violated hasty-death');
});

test('who was declared dead while it ran is counted', () => {
  const recording = new Recording()
    .start('crash', 1, { targets: ['s2'] })
    .observe('s1', 'declared-dead', DEAD)
    .stop('crash', 1)
    .observe('s3', 'declared-dead', DEAD);
  expect(FALSE_DEATHS.measure(recording.history())).toEqual({
    observed: 1,
    of: 2,
    example: 's3 declared s2 dead while it ran (operation 4)',
  });
});

test('a failure is detected once, by the first declaration; false ones count by the hour', () => {
  const history = new Recording()
    .start('crash', 1, { targets: ['s2'] })
    .wait(2_499)
    .observe('s1', 'declared-dead', DEAD)
    .wait(500)
    .observe('s3', 'declared-dead', DEAD)
    .stop('crash', 1)
    .observe('s3', 'declared-dead', DEAD)
    .wait(57_000)
    .heal()
    .history();
  const texts = [DETECTION_TIME, FALSE_DEATH_RATE].map(({ name, measure }) => rateText({ name, ...measure(history) }));
  expect(texts).toEqual(['2.5 s on average', '60 an hour']);
});
