import { expect, test } from 'vitest';
import { SINGLE_VERSION, timelyReleases } from '../../../../src/models/open-connect/checks/versions.ts';
import { summaryOf } from '../../../helpers/anomalies.ts';
import { Recording } from '../../../helpers/recording.ts';

function watched(version: number, contents: readonly string[], afterMillis = 0): Recording {
  return new Recording()
    .perform(0, 'publish', { title: 'roma', version: 1, content: 'recut' })
    .wait(afterMillis)
    .perform(1, 'watch', { title: 'roma' }, { title: 'roma', version, contents });
}

test.each([
  [1, ['recut', 'recut'], 'holds'],
  [1, ['recut', 'roma-0'], 'violated phantom-value'],
  [0, ['roma-0', 'recut'], 'violated phantom-value'],
  [0, ['dark-0'], 'violated phantom-value'],
])('version %d with the segments %j: %s', (version, contents, expected) => {
  expect(summaryOf(SINGLE_VERSION.check(watched(version, contents).history()))).toBe(expected);
});

test.each([
  [0, 900, 'vacuous'],
  [0, 1_100, 'violated stale-beyond-bound'],
  [1, 1_100, 'holds'],
])('version %d, %d ms after the publication of version 1: %s', (version, millis, expected) => {
  const { check } = timelyReleases({ withinMicros: 1_000_000 });
  expect(summaryOf(check(watched(version, [], millis).history()))).toBe(expected);
});

test.each([
  [900, 'vacuous'],
  [1_100, 'violated stale-beyond-bound'],
])('an old version, %d ms after a fault on another server: %s', (millis, expected) => {
  const recording = new Recording().perform(0, 'publish', { title: 'roma', version: 1 });
  recording
    .start('pause', 1, { targets: ['s3'] })
    .wait(2_000)
    .stop('pause', 1)
    .wait(millis);
  recording.perform(1, 'watch', { title: 'roma' }, { title: 'roma', version: 0 });
  expect(summaryOf(timelyReleases({ withinMicros: 1_000_000 }).check(recording.history()))).toBe(expected);
});
