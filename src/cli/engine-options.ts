import { availableParallelism } from 'node:os';
import { type Engine, inPlaceEngine, threadEngine, tuneV8 } from '../search/engine/engine.ts';
import { parseRedisUrl } from '../search/engine/bullmq/redis.ts';
import { type OptionEntry, parseCount } from './arguments.ts';
import { keepRuns } from '../search/run-batch.ts';
import { isRealTime } from '../system/look-up.ts';
import type { Catalog } from '../search/catalog.ts';

const MAX_WORKERS = 256;

export const WORKERS_OPTION: OptionEntry = {
  flags: '--workers <n>',
  help: 'threads',
  byDefault: String(availableParallelism()),
};

export const ENGINE_OPTION: OptionEntry = {
  flags: '--engine <url>',
  help: 'where runs execute: local, or redis://HOST:PORT to queue them for remote workers (default: $CAPCHECK_ENGINE, or local)',
};

/**
 * The address of the Redis engine; undefined for `local`. The default is an environment variable, since other users of
 * the machine can see a password on the command line.
 *
 * @throws EngineError for an invalid address
 */
export function parseEngine(given: string | undefined): URL | undefined {
  const engine = given ?? process.env['CAPCHECK_ENGINE'] ?? 'local';
  return engine === 'local' ? undefined : parseRedisUrl(engine);
}

/** @throws UsageError for an invalid number */
export function parseWorkers(given: string): number {
  return parseCount('--workers', given, MAX_WORKERS);
}

/** An engine on threads of this process or, for one thread, one run or real time, in the calling thread. */
export function localEngine({ systems, modules }: Catalog, workers: number, runs: number): Engine {
  tuneV8();
  const realTime = systems.filter(isRealTime);
  realTime.forEach(keepRuns);
  const threads = realTime.length > 0 ? 1 : Math.min(workers, runs);
  return threads > 1 ? threadEngine(modules, threads) : inPlaceEngine(systems);
}
