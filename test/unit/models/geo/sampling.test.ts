import { expect, test } from 'vitest';
import { sampledPositions } from '../../../../src/models/geo/checks/sampled-positions.ts';
import { Sampler } from '../../../../src/models/geo/clients/sampler.ts';
import { summaryOf } from '../../../helpers/anomalies.ts';
import { clusterWithTask } from '../../../helpers/cluster.ts';
import { Recording } from '../../../helpers/recording.ts';

test.each([
  [[false, false, false], { 0: 0, 4_000: 2 }],
  [[false, false, true], { 0: 0, 500: 2 }],
  [[false, true, false], { 0: 0, 500: 2 }],
])('of fixes 100 ms apart that are on a trip %j, an app reports by millisecond %j', (trips, expected) => {
  const reported: Record<number, number> = {};
  clusterWithTask(function* (host) {
    const start = host.now();
    const sampler = new Sampler(host, function* ({ version }) {
      reported[Math.round((host.now() - start) / 1_000)] = version;
      yield* host.sleep(1_000);
    });
    for (const [version, isOnTrip] of trips.entries()) {
      sampler.record({ driver: 'car', version, at: null, cell: null, isOnTrip });
      yield* host.sleep(100_000);
    }
  }).kernel.runUntil(9_000_000);
  expect(reported).toEqual(expected);
});

test.each([
  [true, 1_100, 1, 'holds'],
  [true, 1_100, null, 'violated stale-beyond-bound'],
  [false, 1_100, null, 'vacuous'],
  [false, 5_100, null, 'violated stale-beyond-bound'],
])('on a trip: %s; after %d ms a rider sees position %s: %s', (isOnTrip, millis, version, expected) => {
  const recording = new Recording().perform(0, 'drive', { driver: 'car', version: 1, isOnTrip }).wait(millis);
  recording.perform(1, 'track', { driver: 'car' }, { driver: 'car', version });
  const { check } = sampledPositions({ onTripMicros: 1_000_000, idleMicros: 5_000_000 });
  expect(summaryOf(check(recording.history()))).toBe(expected);
});

test.each([
  [900, false, 'vacuous'],
  [1_100, true, 'vacuous'],
  [1_100, false, 'violated stale-beyond-bound'],
])('a position is missing %d ms after a fault (degraded: %s): %s', (millis, isDegraded, expected) => {
  const recording = new Recording().perform(0, 'drive', { driver: 'car', version: 1, isOnTrip: true });
  recording
    .start('pause', 1, { targets: ['s3'] })
    .wait(2_000)
    .stop('pause', 1)
    .wait(millis);
  recording.perform(1, 'track', { driver: 'car' }, { driver: 'car', version: null }, { isDegraded });
  const { check } = sampledPositions({ onTripMicros: 1_000_000, idleMicros: 5_000_000 });
  expect(summaryOf(check(recording.history()))).toBe(expected);
});
