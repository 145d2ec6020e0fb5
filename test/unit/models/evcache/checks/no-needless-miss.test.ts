import { expect, test } from 'vitest';
import { noNeedlessMiss } from '../../../../../src/models/evcache/checks/no-needless-miss.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const checkNoNeedlessMiss = noNeedlessMiss({ clockErrorMicros: 100_000, aftermathMicros: 1_000_000 }).check;

const SERVERS = ['s1', 's2', 's3'];

/** Three zones in which k is 1 for ten seconds; s2 has served it, which was a due hit. */
function cache(capacity = 10): Recording {
  return new Recording(
    SERVERS,
    SERVERS,
    SERVERS.map((name) => ({ name, votes: true, zone: name, region: 'east' })),
  )
    .planned({ lifeMicros: 10_000_000, capacity })
    .perform(0, 'put', ['k', 1])
    .perform(1, 'get', ['k', null], ['k', [1]], { node: 's2' })
    .wait(200);
}

const restarted = (...targets: string[]): Recording => cache().start('crash', 1, { targets }).stop('crash', 1);

test.each([
  ['while the own zone is down', 'violated needless-miss', cache().start('crash', 1, { targets: ['s1'] })],
  ['after the server with the entry and another one have restarted', 'holds', restarted('s2', 's3')],
  ['while the answers of both are cut off', 'holds', cache().start('partition', 1, { grudge: { s1: ['s2', 's3'] } })],
  ['while messages are late', 'holds', cache().start('delay', 1, { targets: ['s2'] })],
  ['after the entry has expired', 'holds', cache().wait(10_000)],
  ['concurrent with a deletion', 'holds', cache().invoke(2, 'delete', ['k', null])],
  ['in a full cache', 'vacuous', cache(1).perform(2, 'put', ['other', 2])],
])('a miss %s: %s', (_, summary, recording) => {
  expect(summaryOf(checkNoNeedlessMiss(recording.perform(0, 'get', ['k', null], ['k', []]).history()))).toBe(summary);
});

/** Three zones in the east, and one in the west with client 3's local server. Nothing has been read. */
function unread(): Recording {
  const names = [...SERVERS, 's4'];
  const described = names.map((name) => ({ name, votes: true, zone: name, region: name === 's4' ? 'west' : 'east' }));
  return new Recording(names, names, described).planned({ lifeMicros: 10_000_000, capacity: 10 });
}

const written = (recording = unread()): Recording => recording.perform(1, 'put', ['k', 1]).wait(200);
const briefly = (recording: Recording, kind: string, ...targets: string[]): Recording =>
  recording.start(kind, 1, { targets }).stop(kind, 1);

test.each([
  ['without a fault', 'violated needless-miss', written()],
  ['after one zone has restarted', 'violated needless-miss', briefly(written(), 'crash', 's2')],
  [
    'after faults long before it',
    'violated needless-miss',
    written(briefly(unread(), 'crash', 's1', 's2').wait(1_100)),
  ],
  ['after a restart just before it', 'vacuous', written(briefly(unread(), 'crash', 's1').wait(900))],
  ['900 ms after messages were late', 'vacuous', briefly(written(), 'delay', 's2').wait(900)],
  ['1,100 ms after messages were late', 'violated needless-miss', briefly(written(), 'delay', 's2').wait(1_100)],
  [
    'if one zone has restarted and another is cut off',
    'vacuous',
    briefly(written(), 'crash', 's2').start('partition', 2, { grudge: { s1: ['s3'] } }),
  ],
  ['that is in progress', 'vacuous', unread().invoke(1, 'put', ['k', 1])],
  ['with an unknown outcome', 'vacuous', unread().invoke(1, 'put', ['k', 1]).complete(1, 'info')],
])('a miss of the first read after a write %s is %s', (_, summary, recording) => {
  expect(summaryOf(checkNoNeedlessMiss(recording.perform(0, 'get', ['k', null], ['k', []]).history()))).toBe(summary);
});

test('an acknowledged write is due in its own region only', () => {
  const hit = written().perform(0, 'get', ['k', null], ['k', [1]], { node: 's1' });
  expect(summaryOf(checkNoNeedlessMiss(hit.history()))).toBe('holds');
  const abroad = written().perform(3, 'get', ['k', null], ['k', []]);
  expect(summaryOf(checkNoNeedlessMiss(abroad.history()))).toBe('vacuous');
});

test.each([
  ['has its entry back', 'holds', restarted('s1'), { k: { value: 1 } }],
  ['stays empty', 'violated cold-zone', restarted('s1'), {}],
  ['stays empty after another one restarted, too', 'holds', restarted('s1', 's2'), {}],
])('a restarted zone that %s: %s', (_, summary, recording, entries) => {
  const history = recording.heal().final().observe('s1', 'cached', { entries }).history();
  expect(summaryOf(checkNoNeedlessMiss(history))).toBe(summary);
});

test.each([
  [['s2'], 'holds'],
  [['s2', 's3'], 'violated single-copy'],
])('a write that is acknowledged while %j are down: %s', (targets, summary) => {
  const history = cache().start('crash', 1, { targets }).perform(0, 'put', ['k', 2]).history();
  expect(summaryOf(checkNoNeedlessMiss(history))).toBe(summary);
});

test.each([
  [['s2'], 'stalled-disk', 'holds'],
  [['s2', 's3'], 'stalled-disk', 'violated single-copy'],
  [['s2'], 'hot-key', 'violated needless-refusal'],
])('a write that is acknowledged although %j of three zones refused it under %s: %s', (refusedBy, fault, summary) => {
  const history = cache()
    .start(fault, 1, { targets: refusedBy })
    .perform(0, 'put', ['k', 2], ['k', 2], { refusedBy })
    .history();
  expect(summaryOf(checkNoNeedlessMiss(history))).toBe(summary);
});

test.each([
  ['stalled-disk', 's3'],
  ['loss', 's2'],
])('%s on %s does not excuse a refusal by s2', (kind, target) => {
  const recording = cache().start(kind, 1, { targets: [target] });
  recording.perform(0, 'put', ['k', 2], ['k', 2], { refusedBy: ['s2'] });
  expect(summaryOf(checkNoNeedlessMiss(recording.history()))).toBe('violated needless-refusal');
});

test.each([
  ['s3', 'vacuous'],
  ['far', 'violated needless-miss'],
])('a miss while %s loses messages: %s', (target, expected) => {
  const names = ['s1', 's2', 's3', 'far'];
  const servers = names.map((name) => ({ name, votes: true, zone: name, region: name === 'far' ? 'west' : 'east' }));
  const recording = new Recording(names, names, servers).planned({ lifeMicros: 9e6, capacity: 10 });
  recording
    .start('loss', 1, { targets: [target] })
    .perform(0, 'put', ['k', 1])
    .perform(0, 'get', ['k', null], ['k', []]);
  expect(summaryOf(checkNoNeedlessMiss(recording.history()))).toBe(expected);
});

test.each([
  [900, 'holds'],
  [1_100, 'violated needless-refusal'],
])('a server refuses a write %d ms after its disk stalled: %s', (millis, expected) => {
  const recording = briefly(cache(), 'stalled-disk', 's2').wait(millis);
  recording.perform(0, 'put', ['k', 2], ['k', 2], { refusedBy: ['s2'] });
  expect(summaryOf(checkNoNeedlessMiss(recording.history()))).toBe(expected);
});

test('a zone may stay empty if only a core healed', () => {
  const recording = restarted('s1').heal(['s1', 's2']).final().observe('s1', 'cached', { entries: {} });
  expect(summaryOf(checkNoNeedlessMiss(recording.history()))).toBe('holds');
});

test('writes are checked although entries may have been evicted', () => {
  const history = cache(0)
    .perform(0, 'put', ['k', 2], ['k', 2], { refusedBy: ['s2'] })
    .history();
  expect(summaryOf(checkNoNeedlessMiss(history))).toBe('violated needless-refusal');
});
