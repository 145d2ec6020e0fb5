import type { Command } from 'commander';
import { codeVersion } from '../../search/code-version.ts';
import { describeRedisUrl } from '../../search/engine/bullmq/redis.ts';
import { serve } from '../../search/engine/bullmq/serve.ts';
import { threadEngine, tuneV8 } from '../../search/engine/engine.ts';
import { ENGINE_OPTION, parseEngine, parseWorkers, WORKERS_OPTION } from '../engine-options.ts';
import { addOptions, UsageError } from '../arguments.ts';
import type { Terminal } from '../terminal.ts';
import type { Catalog, LoadCatalog } from '../../search/catalog.ts';

interface WorkerOptions {
  readonly engine?: string;
  readonly workers: string;
}

export function addWorker(program: Command, terminal: Terminal, exit: (code: number) => void, load: LoadCatalog): void {
  const command = program
    .command('worker')
    .summary('execute runs for campaigns on other machines')
    .description(
      'Processes jobs from campaigns started with the same --engine, until stopped with Ctrl-C. A worker takes ' +
        'only jobs of its own code version.',
    );
  addOptions(command, [ENGINE_OPTION, WORKERS_OPTION]).action(async (options: WorkerOptions) => {
    exit(await work(await load(), options, terminal));
  });
}

async function work(catalog: Catalog, options: WorkerOptions, terminal: Terminal): Promise<number> {
  const url = parseEngine(options.engine);
  if (url === undefined) throw new UsageError('missing job queue, such as --engine redis://localhost:6379.');
  tuneV8();
  const engine = threadEngine(catalog.modules, parseWorkers(options.workers));
  const where = `${describeRedisUrl(url)}, code version ${codeVersion()}`;
  try {
    const runs = await serve({
      url,
      engine,
      signal: terminal.signal,
      onReady: () => {
        terminal.err(`waiting for jobs from ${where}\n`);
      },
      onProblem: (text) => {
        terminal.err(`capcheck: ${text}\n`);
      },
    });
    terminal.err(`stopped after ${runs} runs\n`);
    return 0;
  } finally {
    await engine.close();
  }
}
