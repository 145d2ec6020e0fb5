import { expect, test } from 'vitest';
import { rateText } from '../../../../../src/checkers/core/claims/claim-result.ts';
import { detectorAccuracy } from '../../../../../src/models/ringpop/checks/detector-accuracy.ts';
import {
  DETECTION_TIME,
  FALSE_DEATH_RATE,
  FALSE_DEATHS,
} from '../../../../../src/models/ringpop/checks/detector-quality.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const checkDetectorAccuracy = detectorAccuracy({ toleratedMicros: 100_000, lookBackTolerances: 8 }).check;

const DEAD = { member: 's2', status: 'faulty', incarnation: 1 };

/** Without a suspicion timeout, only the faults matter. */
const cluster = (): Recording => new Recording().planned({ suspicionMicros: 0 });

/** Pauses s2 for the first number of milliseconds; s1 declares it dead the second number later. */
function paused(forMillis: number, thenMillis: number): Recording {
  return cluster()
    .start('pause', 1, { targets: ['s2'] })
    .wait(forMillis)
    .stop('pause', 1)
    .wait(thenMillis)
    .observe('s1', 'member', DEAD);
}

test('a long fault justifies a declaration, a short one does not', () => {
  expect(summaryOf(checkDetectorAccuracy(paused(100, 10).history()))).toBe('holds');
  expect(summaryOf(checkDetectorAccuracy(paused(99, 10).history()))).toBe('violated hasty-death');
  const verdict = checkDetectorAccuracy(paused(49, 10).history());
  expect(summaryOf(verdict)).toBe('violated hasty-death');
  expect(messageOf(verdict)).toBe(
    's1 declared s2 dead (observation 3) after 50 ms of faults in the last 800 ms; its configured tolerance is 100 ms.',
  );
});

test('faults add up, count while they last, and are eventually forgotten', () => {
  expect(summaryOf(checkDetectorAccuracy(paused(150, 900).history()))).toBe('violated hasty-death');
  const twice = cluster();
  for (const fault of [1, 2])
    twice
      .start('loss', fault, { targets: ['s1'] })
      .wait(60)
      .stop('loss', fault)
      .wait(60);
  expect(summaryOf(checkDetectorAccuracy(twice.observe('s1', 'member', DEAD).history()))).toBe('holds');
  const lasting = cluster()
    .start('loss', 1, { targets: ['s1'] })
    .wait(150);
  expect(summaryOf(checkDetectorAccuracy(lasting.observe('s1', 'member', DEAD).history()))).toBe('holds');
});

test('without a fault nothing is shown by silence', () => {
  expect(summaryOf(checkDetectorAccuracy(cluster().history()))).toBe('vacuous');
});

test('a declaration without any fault is the hastiest of all', () => {
  const history = cluster().observe('s1', 'member', DEAD).history();
  expect(summaryOf(checkDetectorAccuracy(history))).toBe('violated hasty-death');
});

test.each([
  [1, 100, 'holds'],
  [1, 90, 'violated premature-death'],
  [0, 100, 'violated premature-death'],
])(
  'incarnation 1 is declared dead after a suspicion of incarnation %i for %i ms: %s',
  (incarnation, millis, expected) => {
    const recording = new Recording()
      .planned({ suspicionMicros: 100_000 })
      .start('pause', 1, { targets: ['s2'] })
      .wait(200);
    recording.observe('s3', 'member', { member: 's2', status: 'suspect', incarnation }).wait(millis);
    expect(summaryOf(checkDetectorAccuracy(recording.observe('s1', 'member', DEAD).history()))).toBe(expected);
  },
);

test('who was declared dead while it ran is counted', () => {
  const recording = cluster()
    .start('crash', 1, { targets: ['s2'] })
    .observe('s1', 'member', DEAD)
    .stop('crash', 1)
    .observe('s3', 'member', DEAD);
  expect(FALSE_DEATHS.measure(recording.history())).toEqual({
    observed: 1,
    of: 2,
    example: expect.objectContaining({ message: 's3 declared s2 dead while it was running (observation 4)' }),
  });
});

test('a failure is detected once, by the first declaration; false ones count by the hour', () => {
  const history = cluster()
    .start('crash', 1, { targets: ['s2'] })
    .wait(2_499)
    .observe('s1', 'member', DEAD)
    .wait(500)
    .observe('s3', 'member', DEAD)
    .stop('crash', 1)
    .observe('s3', 'member', DEAD)
    .wait(57_000)
    .heal()
    .history();
  const texts = [DETECTION_TIME, FALSE_DEATH_RATE].map(({ name, rate, measure }) =>
    rateText({ name, rate: rate!, ...measure(history) }),
  );
  expect(texts).toEqual(['2,500 ms on average', '60 per hour']);
});

test.each(['stalled-disk', 'clock-drift', 'hot-key'])('%s delays no probe, so it justifies no declaration', (kind) => {
  const recording = cluster()
    .start(kind, 1, { targets: ['s2'] })
    .wait(500);
  expect(summaryOf(checkDetectorAccuracy(recording.observe('s1', 'member', DEAD).history()))).toBe(
    'violated hasty-death',
  );
});
