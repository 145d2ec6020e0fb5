import { expect, test } from 'vitest';
import { kindOf } from '../../../../../src/services/atomicity/checker/experiment.ts';
import { candidatesOf } from '../../../../../src/services/atomicity/checker/orders.ts';
import type { Trial } from '../../../../../src/services/atomicity/checker/trial.ts';
import { checkTrials, serialRuns, times, updated } from '../../../../helpers/made-up-trials.ts';
import { A, B, HELD, JOB, read, scripted, write } from '../../../../helpers/scripted-trials.ts';

const C = { operation: 'c', caller: 2, instance: 0 };
const ordersOf = (trial: Trial) =>
  candidatesOf(trial)
    .map(({ order }) => order.actors.map(kindOf).join(' '))
    .sort();

test.for([
  ['overlapping requests have both orders', [A, B], [0, 1, 0], ['a b', 'b a']],
  ['a request that has ended comes first', [A, B], [1, 1, 0], ['b a']],
  ['two requests during a third one keep their order', [A, B, C], [0, 1, 2, 0], ['a b c', 'b a c', 'b c a']],
  ['overlap is not transitive', [A, B, C], [0, 1, 0, 2, 1, 2], ['a b c', 'a c b', 'b a c']],
  ['a job never precedes its request', [A, JOB], [0, 1, 0], ['a work']],
  ['a late job may follow its request at once', [A, B, JOB], [0, 1, 2], ['a b work', 'a work b']],
  ['a job that has ended precedes a later request', [A, JOB, B], [0, 1, 2], ['a work b']],
  ['a job that never appeared is left out', [A, JOB, B], [0, 2], ['a b']],
] as const)('%s', ([, actors, senders, expected]) => {
  const calls = senders.map((actor) => write(actor, 't'));
  expect(ordersOf(scripted(actors, calls))).toEqual(expected);
});

test.for([
  ['overlap', 'holds', [read(0, 't'), write(1, 't'), write(0, 't', HELD)]],
  ['do not overlap', 'violated', [read(0, 't'), write(0, 't', HELD), write(1, 't')]],
] as const)('the write of the earlier request wins, and the requests %s: %s', ([, verdict, calls]) => {
  const writtenBy = (caller: number) => [updated('t', { n: caller + 1 })];
  const runs = serialRuns('a0 b1', (callers) => writtenBy(callers.at(-1)!));
  expect(checkTrials([...runs, ...times(3, () => scripted([A, B], calls, writtenBy(0)))]).verdict).toBe(verdict);
});
