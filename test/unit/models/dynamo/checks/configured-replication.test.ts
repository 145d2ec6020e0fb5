import { expect, test } from 'vitest';
import type { Verdict } from '../../../../../src/checkers/core/verdict.ts';
import { History } from '../../../../../src/history/history.ts';
import { CONFIGURED_REPLICATION } from '../../../../../src/models/dynamo/checks/configured-replication.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const SERVERS = ['s1', 's2', 's3', 's4'];

/** Checks a history whose plan has N = R = W = 2. */
function checkConfiguredReplication({ operations }: History): Verdict {
  const settings = { replicas: 2, readQuorum: 2, writeQuorum: 2 };
  return CONFIGURED_REPLICATION.check(
    new History(operations.map((entry, i) => (i === 0 ? { ...entry, settings } : entry))),
  );
}

function stated(recording: Recording, members = SERVERS, owners = ['s1', 's2']): Recording {
  return recording
    .final()
    .observe('s1', 'replication', { members })
    .state('s1', { x: [owners, [1]] });
}

/** Servers `s1` and `s3` are in the east, the others in the west. */
function zoned(): Recording {
  const servers = SERVERS.map((name, i) => ({ name, votes: true, zone: i % 2 === 0 ? 'east' : 'west' }));
  return new Recording(SERVERS, [], servers);
}

test('an update by two servers, a key with two owners, and an order that was followed', () => {
  const recording = new Recording()
    .perform(0, 'put', ['x', 1], ['x', 1], { durableOn: ['s1', 's2'] })
    .observe('operator', 'leave', 's4');
  const verdict = checkConfiguredReplication(stated(recording, ['s1', 's2', 's3']).history());
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toEqual({
    rings: 1,
    faultFreeUpdates: 1,
    faultFreeReads: 0,
    handOffs: 0,
    keys: 1,
    orders: 1,
  });
});

test('an update on a single server is a violation without faults, but not during a fault', () => {
  const put = (recording: Recording): Recording =>
    recording.perform(0, 'put', ['x', 1], ['x', 1], { durableOn: ['s1'] });
  const verdict = checkConfiguredReplication(stated(put(new Recording())).history());
  expect(summaryOf(verdict)).toBe('violated too-few-copies');
  expect(messageOf(verdict)).toMatch(/succeeded on 1 server instead of 2, although no fault was active/);
  const during = put(new Recording().start('partition', 1, { grudge: {} }));
  expect(summaryOf(checkConfiguredReplication(stated(during).history()))).toBe('holds');
});

test('after the recovery, a read needs R answers again', () => {
  const read = (...readFrom: string[]): string => {
    const recovered = stated(new Recording().start('partition', 1, { grudge: {} }).stop('partition', 1).heal());
    return summaryOf(
      checkConfiguredReplication(recovered.perform(0, 'get', ['x', null], ['x', [1]], { readFrom }).history()),
    );
  };
  expect(read('s1', 's2')).toBe('holds');
  expect(read('s1')).toBe('violated too-few-answers');
});

test('a key with one owner, or with two in one zone', () => {
  expect(summaryOf(checkConfiguredReplication(stated(new Recording(), SERVERS, ['s1']).history()))).toBe(
    'violated too-few-owners',
  );
  const verdict = checkConfiguredReplication(stated(zoned(), SERVERS, ['s1', 's3']).history());
  expect(summaryOf(verdict)).toBe('violated owners-in-one-zone');
  expect(messageOf(verdict)).toBe('s1 assigns key x to s1 and s3 (observation 3), which span only 1 of 2 zones.');
  expect(summaryOf(checkConfiguredReplication(stated(zoned()).history()))).toBe('holds');
});

test('the last order to a server counts', () => {
  const recording = new Recording().observe('operator', 'leave', 's4').observe('operator', 'join', 's4');
  expect(summaryOf(checkConfiguredReplication(stated(recording).history()))).toBe('holds');
  const verdict = checkConfiguredReplication(stated(recording, ['s1', 's2', 's3']).history());
  expect(summaryOf(verdict)).toBe('violated order-ignored');
  expect(messageOf(verdict)).toMatch(
    /^s4 was ordered to join \(observation 2\), but the ring of s1 consists of s1, s2 and s3/,
  );
});

test('a server may stay in a ring that has none to spare', () => {
  const recording = new Recording().observe('operator', 'leave', 's2');
  expect(summaryOf(checkConfiguredReplication(stated(recording, ['s1', 's2']).history()))).toBe('holds');
});

test('if only a core heals, a joining server may wait for one outside it, and nothing is required of a leaving one there', () => {
  const ordered = (f: string, server: string, ring: string[]): string => {
    const recording = new Recording().observe('operator', f, server).heal(['s1', 's2', 's3']);
    return summaryOf(checkConfiguredReplication(stated(recording, ring).history()));
  };
  expect(ordered('join', 's2', ['s1', 's3', 's4'])).toBe('holds');
  expect(ordered('leave', 's4', SERVERS)).toBe('holds');
  expect(ordered('leave', 's2', SERVERS)).toBe('violated order-ignored');
});

test('without a ring nothing is shown', () => {
  expect(summaryOf(checkConfiguredReplication(new Recording().final().history()))).toBe('vacuous');
});

test('a server may refuse to leave a ring that had none to spare then', () => {
  const refused = (members: readonly string[]): Recording =>
    new Recording().observe('operator', 'leave', 's2').observe('s2', 'leave-refused', { members });
  expect(summaryOf(checkConfiguredReplication(stated(refused(['s1', 's2'])).history()))).toBe('holds');
  expect(summaryOf(checkConfiguredReplication(stated(refused(SERVERS)).history()))).toBe('violated order-ignored');
});
