import { expect, test } from 'vitest';
import { CURRENT_MAPS } from '../../../../../src/models/geo/checks/current-maps.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

/** A server's name stands for a search there; `app` for a booking. */
type Use = readonly [user: string, version: number | null];

function check(before: readonly Use[], final: readonly Use[]): string {
  const recording = new Recording();
  for (const [version, streets] of [
    [1, ['Elm']],
    [2, 'Elm'],
    [3, ['Oak']],
  ])
    recording.perform(0, 'publish-map', { version, streets }, null, { node: 's1' });
  const use = ([node, map]: Use): unknown =>
    node === 'app'
      ? recording.perform(1, 'ride', {}, {}, { map })
      : recording.perform(1, 'nearby', {}, { drivers: [] }, { node, map });
  before.forEach(use);
  recording.heal().final();
  final.forEach(use);
  return summaryOf(CURRENT_MAPS.check(recording.history()));
}

test.each<[readonly Use[], readonly Use[], string]>([
  [
    [
      ['s2', 2],
      ['s3', 0],
      ['app', 1],
    ],
    [
      ['s2', 3],
      ['app', 3],
    ],
    'holds',
  ],
  [[['s1', 2]], [], 'violated older-map'],
  [
    [
      ['s2', 2],
      ['s2', 1],
    ],
    [],
    'violated older-map',
  ],
  [
    [
      ['app', 3],
      ['app', 1],
    ],
    [],
    'violated older-map',
  ],
  [[['s1', null]], [['s2', 3]], 'holds'],
  [[], [['s2', null]], 'violated outdated-map'],
  [[['app', 2]], [], 'violated malformed-map'],
  [[], [['s2', 2]], 'violated outdated-map'],
  [
    [],
    [
      ['s2', 3],
      ['app', 1],
    ],
    'violated outdated-map',
  ],
])('%j, and after the recovery %j: %s', (before, final, expected) => {
  expect(check(before, final)).toBe(expected);
});
