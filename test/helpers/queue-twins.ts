// The service of test/fixtures/services/queues. Its environment selects the job queue.
import { expect, type TestContext } from 'vitest';
import { runVariant, serverOf } from './run-variant.ts';
import { simulateVariant } from './simulate-variant.ts';

type Command = 'run' | 'live';

/** These are installed together with the program `celery`. */
const IN_PYTHON = new Set(['celery', 'rq', 'dramatiq', 'huey']);

export function runOnQueue(
  context: TestContext,
  variant: string,
  env: NodeJS.ProcessEnv,
  command: Command = 'run',
): Promise<string> {
  const needs = [serverOf('postgres'), serverOf('redis'), ...(IN_PYTHON.has(env['QUEUE']!) ? ['celery'] : [])];
  const file = 'test/fixtures/services/queues/twins.ts';
  if (command === 'run') return simulateVariant(context, file, variant, { needs, env });
  return runVariant(context, file, variant, { command, needs, env });
}

export async function expectQueueTwins(context: TestContext, env: NodeJS.ProcessEnv, command?: Command): Promise<void> {
  expect(await runOnQueue(context, 'correct', env, command)).toMatch(/racing background work.*exit 0$/s);
  const buggy = await runOnQueue(context, 'buggy', env, command);
  expect(buggy).toMatch(/lost update in subscription.*exit 1$/s);
  expect(buggy).not.toContain('looks like a job queue');
}
