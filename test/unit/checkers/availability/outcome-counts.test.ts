import { expect, test } from 'vitest';
import {
  tallyOutcomes,
  describeWeaknesses,
  type OutcomeCount,
  whyNeverAlone,
} from '../../../../src/checkers/availability/outcome-counts.ts';
import { Cluster } from '../../../../src/checkers/core/cluster/cluster.ts';
import { Recording } from '../../../helpers/recording.ts';

const ALONE = { grudge: { s1: ['s2', 's3'], s2: ['s1'], s3: ['s1'] } };

test('counts requests by where they began, and answers only if they came in time', () => {
  const recording = new Recording().declare({ put: { access: 'write', requires: 'any-server', rejections: ['full'] } });
  recording.perform(0, 'put', ['x', 1]).perform(1, 'put', ['x', 2]).start('partition', 1, ALONE);
  recording.perform(1, 'put', ['x', 3]).perform(0, 'write', ['x', 4]);
  recording.invoke(0, 'put', ['x', 5]).complete(0, 'fail', undefined, { error: 'full' });
  const history = recording.invoke(0, 'put', ['x', 6]).stop('partition', 1).complete(0, 'ok').history();
  const counts = tallyOutcomes(history, Cluster.of(history)!, new Set());
  expect(counts.filter(({ count }) => count > 0)).toMatchObject([
    { f: 'put', situation: 'healthy', outcome: 'ok', count: 2 },
    { f: 'put', situation: 'faulty', outcome: 'ok', count: 1 },
    { f: 'put', situation: 'faulty', missing: 's1', outcome: 'ok', count: 1 },
    { f: 'put', situation: 'minority', outcome: 'rejected', error: 'full', count: 1 },
    { f: 'put', situation: 'minority', outcome: 'outlasting', count: 1 },
    { f: 'write', situation: 'minority', outcome: 'ok', count: 1 },
  ]);
});

test('names the servers without which nothing succeeded', () => {
  const counts: readonly OutcomeCount[] = [
    { f: 'put', situation: 'faulty', missing: 's1', outcome: 'unanswered', count: 500 },
    { f: 'peek', situation: 'faulty', missing: 's1', outcome: 'ok', count: 500 },
    { f: 'put', situation: 'faulty', missing: 's2', outcome: 'unanswered', count: 500 },
    { f: 'get', situation: 'faulty', missing: 's2', outcome: 'ok', count: 1 },
  ];
  expect(describeWeaknesses(counts, ['get', 'put'])).toEqual(['nothing succeeded without s1 (500 requests)']);
});

test('each kind of operation must be answered on a minority side', () => {
  const alone = (f: string, outcome: OutcomeCount['outcome']): OutcomeCount => ({
    f,
    situation: 'minority',
    outcome,
    count: 1,
  });
  const reasonFor = (...counts: OutcomeCount[]) => whyNeverAlone(counts, ['get', 'put']);
  expect(reasonFor({ f: 'put', situation: 'faulty', outcome: 'ok', count: 10 })).toMatch(
    /^no request was answered on a minority side/,
  );
  expect(reasonFor(alone('get', 'ok'), alone('put', 'unanswered'))).toMatch(/^no put was answered/);
  expect(reasonFor(alone('get', 'fallback'), alone('put', 'ok'))).toMatch(/^no get got more than a fallback/);
  expect(reasonFor(alone('get', 'ok'), alone('put', 'unanswered'), alone('put', 'ok'))).toBeUndefined();
});
