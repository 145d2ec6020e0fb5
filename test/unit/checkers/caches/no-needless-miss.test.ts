import { expect, test } from 'vitest';
import { checkNoNeedlessMiss } from '../../../../src/checkers/caches/no-needless-miss.ts';
import { summaryOf } from '../../../helpers/anomalies.ts';
import { Recording } from '../../../helpers/recording.ts';

const SERVERS = ['s1', 's2', 's3'];

/** Three zones in which k is 1 for ten seconds; s2 has served it. */
function cache(capacity = 10): Recording {
  return new Recording(
    SERVERS,
    SERVERS,
    SERVERS.map((name) => ({ name, votes: true, zone: name, region: 'east' })),
  )
    .observe('s1', 'entry-life', { micros: 10_000_000, capacity })
    .perform(0, 'put', ['k', 1])
    .perform(1, 'get', ['k', null], ['k', [1]], { node: 's2' })
    .wait(200);
}

const restarted = (...targets: string[]): Recording => cache().start('crash', 1, { targets }).stop('crash', 1);

test.each([
  ['while the own zone is down', 'violated needless-miss', cache().start('crash', 1, { targets: ['s1'] })],
  ['after the server with the entry has restarted', 'vacuous', restarted('s2')],
  ['while its answers are cut off', 'vacuous', cache().start('partition', 1, { deaf: { s1: ['s2'] } })],
  ['while messages are late', 'vacuous', cache().start('delay', 1, { targets: ['s2'] })],
  ['after the entry has expired', 'vacuous', cache().wait(10_000)],
  ['beside a deletion', 'vacuous', cache().invoke(2, 'delete', ['k', null])],
  ['in a full cache', 'vacuous', cache(1).perform(2, 'put', ['other', 2])],
])('a miss %s is %s', (_, summary, recording) => {
  expect(summaryOf(checkNoNeedlessMiss(recording.perform(0, 'get', ['k', null], ['k', []]).history()))).toBe(summary);
});

test.each([
  ['has its entry back', 'holds', restarted('s1'), { k: { value: 1 } }],
  ['stays empty', 'violated cold-zone', restarted('s1'), {}],
  ['stays empty after another one restarted, too', 'vacuous', restarted('s1', 's2'), {}],
])('a restarted zone that %s: %s', (_, summary, recording, entries) => {
  const history = recording.heal().final().observe('s1', 'cached', { entries }).history();
  expect(summaryOf(checkNoNeedlessMiss(history))).toBe(summary);
});

test.each([
  [['s2'], 'vacuous'],
  [['s2', 's3'], 'violated single-copy'],
])('a write that is acknowledged while %j are down: %s', (targets, summary) => {
  const history = cache().start('crash', 1, { targets }).perform(0, 'put', ['k', 2]).history();
  expect(summaryOf(checkNoNeedlessMiss(history))).toBe(summary);
});

test.each([
  [['s2'], 'vacuous'],
  [['s2', 's3'], 'violated single-copy'],
])('a write that is acknowledged although %j of three zones refused it: %s', (refusedBy, summary) => {
  const history = cache().perform(0, 'put', ['k', 2], ['k', 2], { refusedBy }).history();
  expect(summaryOf(checkNoNeedlessMiss(history))).toBe(summary);
});
