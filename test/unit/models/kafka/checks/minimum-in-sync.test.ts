import { describe, expect, test } from 'vitest';
import { checkMinimumInSync } from '../../../../../src/models/kafka/checks/minimum-in-sync.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const ASKED = [['send', 'p', 7]];
const SENT = [['send', 'p', [0, 7]]];

const planned = (): Recording => new Recording().planned({ minInsyncReplicas: 2 });

function state(recording: Recording, server: string, ...inSync: string[]): Recording {
  return recording.observe(server, 'in-sync-replicas', { partition: 'p', inSync });
}

function send(recording: Recording, acknowledgedBy: string): Recording {
  return recording.perform(0, 'send', ASKED, SENT, { acknowledgedBy });
}

test('acknowledged by a leader that was alone all the time', () => {
  const verdict = checkMinimumInSync(send(state(planned(), 's1', 's1'), 's1').history());
  expect(summaryOf(verdict)).toBe('violated acknowledged-below-minimum');
  expect(messageOf(verdict)).toMatch(
    /acknowledged by s1, which had 1 in-sync replica of p when the send began .* stayed below the minimum of 2 throughout\.$/,
  );
});

test('acknowledged by a broker that never led', () => {
  const verdict = checkMinimumInSync(send(state(planned(), 's2', 's1', 's2'), 's1').history());
  expect(summaryOf(verdict)).toBe('violated acknowledged-by-follower');
});

test('enough at some moment of the send, or by another leader, is enough', () => {
  const alone = state(planned(), 's1', 's1');
  expect(summaryOf(checkMinimumInSync(send(state(alone, 's1', 's1', 's2'), 's1').history()))).toBe('holds');
  const during = state(planned(), 's1', 's1').invoke(0, 'send', ASKED);
  const grown = state(during, 's1', 's1', 's2').complete(0, 'ok', SENT, { acknowledgedBy: 's1' });
  expect(summaryOf(checkMinimumInSync(grown.history()))).toBe('holds');
  const shrunk = state(state(planned(), 's1', 's1', 's2').invoke(0, 'send', ASKED), 's1', 's1');
  expect(summaryOf(checkMinimumInSync(shrunk.complete(0, 'ok', SENT, { acknowledgedBy: 's1' }).history()))).toBe(
    'holds',
  );
  expect(
    summaryOf(checkMinimumInSync(send(state(state(planned(), 's2', 's2'), 's1', 's1', 's3'), 's1').history())),
  ).toBe('holds');
});

test('a refusal is correct; vacuous if there were never too few in-sync replicas', () => {
  const refused = state(send(state(planned(), 's1', 's1', 's2'), 's1'), 's1', 's1')
    .invoke(1, 'send', ASKED)
    .complete(1, 'fail');
  expect(checkMinimumInSync(refused.history())).toEqual({
    verdict: 'holds',
    exercised: { acknowledged: 1, timesBelow: 1, refused: 1, replicas: 0 },
  });
  expect(checkMinimumInSync(send(state(planned(), 's1', 's1', 's2'), 's1').history()).verdict).toBe('vacuous');
});

describe('a replica that counts as complete', () => {
  const reported = (recording: Recording, server: string, epoch: number, inSync: string[], ends = {}): Recording =>
    recording.observe(server, 'in-sync-replicas', { partition: 'p', inSync, epoch, ends });
  const sentAt = (recording: Recording, offset: number, acknowledgedBy: string): Recording =>
    state(recording, acknowledgedBy, 's1', 's2').perform(0, 'send', ASKED, [['send', 'p', [offset, 7]]], {
      acknowledgedBy,
    });
  const verdictOf = (recording: Recording): string => summaryOf(checkMinimumInSync(recording.history()));

  test('lacks a record that was acknowledged before the leader’s epoch', () => {
    const led = (): Recording => reported(sentAt(planned(), 4, 's1'), 's2', 2, ['s2']);
    const verdict = checkMinimumInSync(reported(led(), 's2', 2, ['s2', 's3'], { s3: 4 }).history());
    expect(summaryOf(verdict)).toBe('violated incomplete-replica');
    expect(messageOf(verdict)).toMatch(
      /s2 counted s3 among the in-sync .* ended at offset 4, although client 0's send of 7 to p .* offset 4\.$/,
    );
    expect(verdictOf(reported(led(), 's2', 2, ['s2', 's3'], { s3: 5 }))).not.toMatch('violated');
  });

  test('lacks a record that this leader acknowledged', () => {
    const led = reported(planned(), 's2', 2, ['s2', 's1']);
    const grown = reported(sentAt(led, 4, 's2'), 's2', 2, ['s2', 's1', 's3'], { s3: 4 });
    expect(verdictOf(grown)).toBe('violated incomplete-replica');
  });

  test('is not checked against records that another leader acknowledged since', () => {
    const led = sentAt(reported(planned(), 's2', 2, ['s2', 's1']), 4, 's1');
    expect(verdictOf(reported(led, 's2', 2, ['s2', 's1', 's3'], { s3: 4 }))).not.toMatch('violated');
  });

  test('has restarted without the end of its log, and still counts as complete', () => {
    const restarted = (isComplete: boolean, end: number): string => {
      const value = { partition: 'p', isComplete, end };
      return verdictOf(sentAt(planned(), 4, 's1').observe('s1', 'restarted-replica', value));
    };
    expect(restarted(true, 4)).toBe('violated incomplete-replica');
    expect([restarted(true, 5), restarted(false, 4)]).toEqual(['vacuous', 'vacuous']);
  });

  test('is checked against records acknowledged before its restart, however late it learns of its registration', () => {
    const restart = (recording: Recording): Recording =>
      recording.start('power-loss', 1, { targets: ['s2'] }).stop('power-loss', 1);
    const checked = (recording: Recording): string =>
      verdictOf(recording.observe('s2', 'restarted-replica', { partition: 'p', isComplete: true, end: 0 }));
    expect(checked(restart(sentAt(planned(), 4, 's1')))).toBe('violated incomplete-replica');
    expect(checked(sentAt(restart(planned()), 4, 's1'))).toBe('vacuous');
  });

  test('is not checked when a new leader counts it from the start', () => {
    const led = reported(sentAt(planned(), 4, 's1'), 's1', 1, ['s1']);
    expect(verdictOf(reported(led, 's1', 3, ['s1', 's3'], { s3: 0 }))).not.toMatch('violated');
  });
});

describe('two statements of a leader', () => {
  const kindsOf = (first: object, second: object): readonly string[] => {
    const common = { partition: 'p', epoch: 1, epochStart: 5, highWatermark: 3, ends: { s2: 5 } };
    const recording = planned()
      .observe('s1', 'in-sync-replicas', { ...common, inSync: ['s1'], ...first })
      .observe('s1', 'in-sync-replicas', { ...common, inSync: ['s1', 's2'], ...second });
    const verdict = checkMinimumInSync(recording.history());
    return verdict.verdict === 'violated' ? verdict.anomalies.map(({ kind }) => kind) : [];
  };

  test('the high watermark moves only with enough replicas, or under another leader', () => {
    expect(kindsOf({}, { highWatermark: 4 })).toEqual(['committed-below-minimum']);
    expect(kindsOf({}, {})).toEqual([]);
    expect(kindsOf({ inSync: ['s1', 's3'] }, { highWatermark: 4 })).toEqual([]);
    expect(kindsOf({}, { highWatermark: 4, epoch: 3 })).toEqual([]);
  });

  test('a replica is admitted only from the start of the epoch on; one that was in sync before may lag', () => {
    expect(kindsOf({}, { ends: { s2: 4 } })).toEqual(['early-admission']);
    expect(kindsOf({ inSync: ['s1', 's2', 's3'] }, { ends: { s2: 4 } })).toEqual([]);
  });
});
