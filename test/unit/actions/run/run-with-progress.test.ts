import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { runWithProgress } from '../../../../src/actions/run/run-with-progress.ts';
import type { PlanRequest } from '../../../../src/definition/plan.ts';
import type { Terminal } from '../../../../src/report/terminal.ts';
import { MemoryResults } from '../../../../src/search/campaign/memory-results.ts';
import type { Executor } from '../../../../src/search/executors/executor.ts';
import type { RunOutcome } from '../../../../src/search/executors/run-batch.ts';
import { headOf, sampleSeedResult, SPANNER, violatedResult } from '../../../helpers/campaign/sample-outcomes.ts';

const OUTCOMES = {
  holds: (request: PlanRequest): RunOutcome => ({ result: sampleSeedResult(request) }),
  violated: (request: PlanRequest): RunOutcome => ({ result: violatedResult(request) }),
  broken: (request: PlanRequest): RunOutcome => ({ broken: { request, message: 'boom' } }),
  stuck: (request: PlanRequest): RunOutcome => ({ broken: { request, message: 'timeout', isStuck: true } }),
};

type Kind = keyof typeof OUTCOMES;

/** What decides the exit code of a search in which later runs finish first: an error, or else a violation. */
async function worstOf(kinds: readonly Kind[], bail: number, width: number): Promise<string> {
  const results = new MemoryResults(headOf({ settings: [SPANNER], seeds: { first: 1, last: 3 }, canary: null }));
  const executor: Executor = {
    width,
    batchRuns: 1,
    async perform([request]) {
      for (let turn = request!.seed; turn <= kinds.length; turn++) await setImmediate();
      return [OUTCOMES[kinds[request!.seed - 1]!](request!)];
    },
    close: () => Promise.resolve(),
  };
  const terminal = { err() {}, signal: new AbortController().signal } as unknown as Terminal;
  await runWithProgress(results, executor, { bail }, terminal);
  const verdicts = [...results.outcomes()].map((one) => ('broken' in one ? 'broken' : one.result.claimResult.verdict));
  return (['broken', 'violated'] as const).find((verdict) => verdicts.includes(verdict)) ?? 'holds';
}

test.each([1, 2, Infinity])('with --bail %d, the result does not depend on the number of workers', async (bail) => {
  const kinds = Object.keys(OUTCOMES) as Kind[];
  for (const runs of kinds.flatMap((a) => kinds.flatMap((b) => kinds.map((c) => [a, b, c])))) {
    const alone = await worstOf(runs, bail, 1);
    expect([await worstOf(runs, bail, 2), await worstOf(runs, bail, 3)], runs.join()).toEqual([alone, alone]);
  }
});

test('progress counts vacuous runs, and names the first failure before the next run starts', async () => {
  const results = new MemoryResults(headOf({ settings: [SPANNER], seeds: { first: 1, last: 9 }, canary: null }));
  const lines: string[] = [];
  const linesAtStart = new Map<number, string>();
  const executor: Executor = {
    width: 1,
    batchRuns: 1,
    async perform([request]) {
      await setImmediate();
      linesAtStart.set(request!.seed, lines.join(''));
      if (request!.seed > 1) return [OUTCOMES.violated(request!)];
      const result = sampleSeedResult(request);
      return [{ result: { ...result, claimResult: { ...result.claimResult, verdict: 'vacuous' } } }];
    },
    close: () => Promise.resolve(),
  };
  const terminal = { err: (line: string) => lines.push(line), signal: new AbortController().signal };
  await runWithProgress(results, executor, {}, terminal as unknown as Terminal);
  expect(lines[0]).toBe('1 of 9 runs, 0 failed, 1 vacuous\n');
  expect(linesAtStart.get(5)).toMatch(/^spanner under everything, seed 2: [\w-]+ violated, [\w-]+: ./m);
  expect(lines.filter((line) => line.includes('violated'))).toHaveLength(1);
});
