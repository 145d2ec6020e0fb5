import { describe, expect, test } from 'vitest';
import type { PlanRequest } from '../../../../src/definition/plan.ts';
import { takeResult } from '../../../../src/search/executors/bullmq/bullmq-executor.ts';
import { LostBatchError } from '../../../../src/search/executors/executor.ts';
import { runBatch } from '../../../../src/search/executors/run-batch.ts';
import { ALL_SYSTEMS } from '../../../helpers/bundled.ts';

const REQUESTS = [1, 2].map((seed): PlanRequest => {
  return { system: 'dynamo', variant: null, seed, preset: 'none', outsideFaultModel: null, operations: 10 };
});

describe('a result from a Redis worker', async () => {
  const outcomes = await runBatch(ALL_SYSTEMS, REQUESTS);

  test('is accepted if it has an outcome for each run, in any order', () => {
    const answer: unknown = JSON.parse(JSON.stringify(outcomes.toReversed()));
    expect(takeResult(answer, REQUESTS)).toEqual(answer);
  });

  test.each([
    ['nothing', null],
    ['a text', 'hello'],
    ['no outcome', []],
    ['outcomes of nothing', [null, null]],
    ['requests in the place of results', REQUESTS.map((request) => ({ result: request }))],
    ['a run twice', [outcomes[0], outcomes[0]]],
    [
      'other runs',
      await runBatch(
        ALL_SYSTEMS,
        REQUESTS.map((request) => ({ ...request, seed: request.seed + 5 })),
      ),
    ],
  ])('loses only its batch if it is %s', (_, answer) => {
    expect(() => takeResult(answer, REQUESTS)).toThrow(LostBatchError);
  });
});
