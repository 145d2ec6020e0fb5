import { expect, test } from 'vitest';
import { replicaAgreement } from '../../../../../src/models/parts/checks/replica-states.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const checkReplicaAgreement = replicaAgreement('replica-state').check;

test('the same owners, each with the key, at the same version', () => {
  const recording = new Recording().state('s1', { x: [['s1', 's2'], [1]] }).state('s2', { x: [['s2', 's1'], [1]] });
  const verdict = checkReplicaAgreement(recording.state('s3', {}).history());
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toEqual({ keys: 1, comparedReplicas: 1 });
});

test('servers that name different owners', () => {
  const recording = new Recording().state('s1', { x: [['s1', 's2'], [1]] }).state('s3', { x: [['s3', 's2'], [1]] });
  const verdict = checkReplicaAgreement(recording.history());
  expect(summaryOf(verdict)).toBe('violated ownership-dispute missing-replica');
  expect(messageOf(verdict)).toBe(
    's1 (observation 1) assigns key x to s1 and s2, but s3 (observation 2) assigns it to s2 and s3.',
  );
});

test('an owner that does not hold the key', () => {
  const verdict = checkReplicaAgreement(new Recording().state('s1', { x: [['s1', 's2', 's3'], [1]] }).history());
  expect(summaryOf(verdict)).toBe('violated missing-replica');
  expect(messageOf(verdict)).toBe('s1 (observation 1) assigns key x to s1, s2 and s3, but s2 does not have it.');
});

test('owners at different versions, even where the values are the same', () => {
  const owners = ['s1', 's2'];
  const recording = new Recording().state('s1', { x: [owners, [1], 'a1'] }).state('s2', { x: [owners, [1], 'a1 b1'] });
  const verdict = checkReplicaAgreement(recording.history());
  expect(summaryOf(verdict)).toBe('violated version-dispute');
  expect(messageOf(verdict)).toBe(
    's1 (observation 1) has key x at version a1, but s2 (observation 2) has version a1 b1.',
  );
});

test('without statements nothing is shown', () => {
  expect(summaryOf(checkReplicaAgreement(new Recording().history()))).toBe('vacuous');
});
