import { expect, test } from 'vitest';
import { checkRingAgreement } from '../../../../../src/models/ringpop/checks/ring-agreement.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const ring = (members: readonly string[], owner = 's1'): object => ({ members, owners: { airport: owner } });
const ALL = ['s1', 's2', 's3'];

test('one ring with one owner of each key', () => {
  const recording = new Recording();
  for (const server of ALL) recording.observe(server, 'ring', ring(ALL));
  const verdict = checkRingAgreement(recording.history());
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toEqual({ nodes: 3, keys: 1, deadNodes: 0 });
});

test('two rings that hold each other for dead', () => {
  const recording = new Recording()
    .observe('s1', 'ring', ring(['s1']))
    .observe('s2', 'ring', ring(['s2', 's3']))
    .observe('s3', 'ring', ring(['s2', 's3']));
  const verdict = checkRingAgreement(recording.history());
  expect(summaryOf(verdict)).toBe('violated still-dead still-dead still-dead');
  expect(messageOf(verdict)).toBe(
    'After recovery, the ring of s1 (observation 1) still lacked s2 and s3, although they were running.',
  );
});

test('the same members and another owner', () => {
  const recording = new Recording()
    .observe('s1', 'ring', ring(['s1', 's2']))
    .observe('s2', 'ring', ring(['s1', 's2'], 's2'));
  const verdict = checkRingAgreement(recording.history());
  expect(summaryOf(verdict)).toBe('violated disputed-owner');
  expect(messageOf(verdict)).toBe(
    's1 (observation 1) assigns airport to s1, but s2 (observation 2), whose ring has the same members, assigns it to s2.',
  );
});

test('the same ring from different member lists', () => {
  const reported = (recording: Recording): string => {
    recording.observe('s1', 'ring', { ...ring(ALL), checksum: 1 }).observe('s2', 'ring', { ...ring(ALL), checksum: 2 });
    return summaryOf(checkRingAgreement(recording.history()));
  };
  expect(reported(new Recording().heal())).toBe('violated diverged-checksum');
  expect(reported(new Recording().heal(['s1', 's2']))).toBe('holds');
});

test('nothing is promised to or by those that never healed', () => {
  const recording = new Recording()
    .heal(['s1', 's2'])
    .observe('s1', 'ring', ring(['s1', 's2']))
    .observe('s2', 'ring', ring(['s1', 's2']))
    .observe('s3', 'ring', ring(['s3'], 's3'));
  expect(summaryOf(checkRingAgreement(recording.history()))).toBe('holds');
});

test('a node that never came back must leave the ring, one that did need not', () => {
  const crashed = (): Recording =>
    new Recording()
      .start('crash', 1, { targets: ['s3'] })
      .heal(['s1', 's2'])
      .observe('s1', 'ring', ring(ALL));
  const verdict = checkRingAgreement(
    crashed()
      .observe('s2', 'ring', ring(['s1', 's2']))
      .history(),
  );
  expect(summaryOf(verdict)).toBe('violated kept-though-dead');
  expect(messageOf(verdict)).toBe(
    'After recovery, the ring of s1 (observation 3) still contained s3, which had been down since the heal.',
  );
  const restarted = crashed().stop('crash', 1).observe('s2', 'ring', ring(ALL));
  expect(summaryOf(checkRingAgreement(restarted.history()))).toBe('holds');
});

test('a node alone shows nothing', () => {
  expect(summaryOf(checkRingAgreement(new Recording().observe('s1', 'ring', ring(['s1'])).history()))).toBe('vacuous');
});

test('a malformed ring report is rejected', () => {
  const history = new Recording().observe('s1', 'ring', { members: ['s1'], owners: { airport: 1 } }).history();
  expect(() => checkRingAgreement(history)).toThrow(/operation 1, field "value".*expected \{ members/);
});
