import { expect, test } from 'vitest';
import type { PlanRequest } from '../../../../src/definition/plan.ts';
import { runCampaign } from '../../../../src/search/campaign/run-campaign.ts';
import { type Executor, inPlaceExecutor, LostBatchError } from '../../../../src/search/executors/executor.ts';
import type { RunOutcome } from '../../../../src/search/executors/run-batch.ts';
import { ALL_SYSTEMS } from '../../../helpers/bundled.ts';
import { outcome, sampleSeedResult } from '../../../helpers/campaign/sample-outcomes.ts';
import { rejectionOf } from '../../../helpers/error-of.ts';

const NEVER = new AbortController().signal;

function requests(first: number, last: number): readonly PlanRequest[] {
  return Array.from({ length: last - first + 1 }, (_, i) => ({
    system: 'dynamo',
    variant: null,
    seed: first + i,
    preset: 'split-brain',
    outsideFaultModel: null,
    operations: 20,
  }));
}

/** An executor whose batches complete when `perform` resolves. */
function engineOf(perform: Executor['perform'], width = 2, batchRuns = 3): Executor {
  return { width, batchRuns, perform, close: () => Promise.resolve() };
}

function seedsOf(outcomes: readonly RunOutcome[]): readonly number[] {
  return outcomes.map((one) => ('result' in one ? one.result.seed : one.broken.request.seed)).sort((a, b) => a - b);
}

const pass: Executor['perform'] = (batch) => Promise.resolve(batch.map((one) => outcome(sampleSeedResult(one))));

test('in the calling thread, every run has an outcome; a broken one is reported with its request, and the others continue', async () => {
  const [first, ...rest] = requests(1, 3);
  if (first === undefined) throw new Error('no request');
  const bad = { ...first, outsideFaultModel: 'nothing' };
  const outcomes: RunOutcome[] = [];
  const onOutcome = (one: RunOutcome): number => outcomes.push(one);
  await runCampaign([bad, ...rest], { executor: inPlaceExecutor(ALL_SYSTEMS), signal: NEVER, onOutcome });
  expect(seedsOf(outcomes)).toEqual([1, 2, 3]);
  expect(outcomes.filter((one) => 'broken' in one)).toEqual([
    {
      broken: {
        isInvalidTest: true,
        request: bad,
        message: expect.stringMatching(/^unknown outsideFaultModel fault "nothing"/),
      },
    },
  ]);
});

test("fills the executor's width with batches of its size, and runs each once", async () => {
  let busy = 0;
  let busiest = 0;
  const sizes: number[] = [];
  const outcomes: RunOutcome[] = [];
  const executor = engineOf(async (batch, signal) => {
    busiest = Math.max(busiest, ++busy);
    sizes.push(batch.length);
    await new Promise(setImmediate);
    busy--;
    return pass(batch, signal);
  });
  await runCampaign(requests(1, 10), { executor, signal: NEVER, onOutcome: (one) => outcomes.push(one) });
  expect(busiest).toBe(2);
  expect(sizes).toEqual([3, 3, 3, 1]);
  expect(seedsOf(outcomes)).toEqual(requests(1, 10).map(({ seed }) => seed));
});

test('on abort, finishes running batches and starts no more', async () => {
  const controller = new AbortController();
  const outcomes: RunOutcome[] = [];
  const onOutcome = (one: RunOutcome): void => {
    outcomes.push(one);
    controller.abort();
  };
  await runCampaign(requests(1, 100), { executor: engineOf(pass), signal: controller.signal, onOutcome });
  expect(seedsOf(outcomes)).toEqual([1, 2, 3, 4, 5, 6]);
});

test('retries a batch that kills its worker run by run, and marks only the culprit as broken', async () => {
  const outcomes: RunOutcome[] = [];
  const executor = engineOf((batch, signal) => {
    if (batch.some(({ seed }) => seed === 5)) return Promise.reject(new LostBatchError('out of memory'));
    return pass(batch, signal);
  });
  await runCampaign(requests(1, 9), { executor, signal: NEVER, onOutcome: (one) => outcomes.push(one) });
  expect(seedsOf(outcomes)).toEqual(requests(1, 9).map(({ seed }) => seed));
  expect(outcomes.filter((one) => 'broken' in one)).toEqual([
    { broken: { request: requests(5, 5)[0], message: 'out of memory' } },
  ]);
});

test('an executor error ends the campaign once running batches have finished', async () => {
  let performed = 0;
  const executor = engineOf((batch, signal) => {
    if (++performed === 3) return Promise.reject(new Error('the connection is gone'));
    return pass(batch, signal);
  });
  const campaign = runCampaign(requests(1, 100), { executor, signal: NEVER, onOutcome: () => undefined });
  expect(await rejectionOf(campaign)).toBe('Error: the connection is gone');
  expect(performed).toBeLessThanOrEqual(4);
});
