import { codeVersion } from '../../search/cases/code-version.ts';
import { describeRedisUrl } from '../../search/executors/bullmq/redis-url.ts';
import { serve } from '../../search/executors/bullmq/serve.ts';
import { chooseQueue, chooseWorkers } from '../../search/executors/choose-executor.ts';
import { threadExecutor } from '../../search/executors/executor.ts';
import { UsageError } from '../../support/errors.ts';
import type { CommandDefinition, CommandInput } from '../command.ts';
import { TEST_NAMES } from '../options/table.ts';
import { AS_IN_THE_CAMPAIGN } from '../options/unlisted.ts';

export const WORKER: CommandDefinition = {
  description:
    'Processes jobs from campaigns started with the same --queue, until stopped with Ctrl-C. A worker takes only jobs ' +
    'that match its own code version.',
  options: ['queue', 'workers', ...TEST_NAMES],
  unlisted: [AS_IN_THE_CAMPAIGN],
  help: {
    queue: 'redis://HOST:PORT, as given to the campaign (default: $CAPCHECK_QUEUE)',
    workers: 'maximum number of threads (default: one per core)',
  },
  examples: ['capcheck worker --queue redis://127.0.0.1:6379'],
  run: work,
};

async function work({ flags, load, terminal }: CommandInput): Promise<number> {
  const url = chooseQueue(flags);
  if (url === undefined) throw new UsageError('missing job queue, such as --queue redis://localhost:6379.');
  if (flags.live === true) throw new UsageError('live runs cannot be queued.');
  const catalogue = await load();
  const version = codeVersion(catalogue);
  const executor = threadExecutor(catalogue.modules, chooseWorkers(flags));
  const where = `${describeRedisUrl(url)}, code version ${version}`;
  try {
    const runs = await serve({
      url,
      codeVersion: version,
      executor,
      signal: terminal.signal,
      onReady: () => terminal.err(`waiting for jobs from ${where}\n`),
      onProblem: (text) => terminal.err(`capcheck: ${text}\n`),
    });
    terminal.err(`stopped after ${runs} runs\n`);
    return 0;
  } finally {
    await executor.close();
  }
}
