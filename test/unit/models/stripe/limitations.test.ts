import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/checkers/core/cluster/cluster.ts';
import { DEAF_LOCK_HOLDER } from '../../../../src/models/stripe/limitations.ts';
import { Recording } from '../../../helpers/recording.ts';

const SERVERS = [
  { name: 'db', votes: true },
  { name: 'api', votes: false, role: 'api' },
];

test.each([
  ['charge', { api: ['db'] }, true],
  ['read', { api: ['db'] }, false],
  ['charge', { db: ['api'] }, false],
  ['charge', { api: ['db'], db: ['api'] }, false],
])('a %s is excused under the partition %j: %s', (f, grudge, isExcused) => {
  const history = new Recording(['db', 'api'], ['api'], SERVERS)
    .start('partition', 1, { grudge })
    .perform(0, f, 1)
    .history();
  const request = history.invocations[0]!;
  const state = Cluster.of(history)!.statesDuring(request)[0]!;
  expect(DEAF_LOCK_HOLDER.covers(request, { history, state })).toBe(isExcused);
});
