import { EventLog, type LoggedEvent } from '../../simulation/digest.ts';
import { NondeterminismError } from '../../simulation/guards.ts';
import { systemNamed } from '../../system/look-up.ts';
import type { PlanRequest } from '../../system/plan.ts';
import type { System } from '../../system/system.ts';
import type { Module } from '../catalog.ts';
import { drawPlan } from '../draw-plan.ts';
import type { Trail } from '../replay.ts';
import { execute } from '../run-plan.ts';

/** The job of a process. Plain data. */
export interface Job {
  /** The modules that export the systems. */
  readonly modules: readonly Module[];
  readonly requests: readonly PlanRequest[];
  /**
   * Whether to run the requests in reverse order, after an additional run. This reveals state that leaks between runs.
   */
  readonly isBackwards: boolean;
  /** Indices of the requests whose events must be logged. */
  readonly logged: readonly number[];
}

/** The result of one request: its digests, or the error. */
export interface JobResult {
  /** Index of the request. */
  readonly index: number;
  readonly trail: Trail | null;
  readonly error: string | null;
  /** The event in which the run failed; null if it succeeded, or if the event is unknown. */
  readonly failedIn: number | null;
  /** The log of its events, if requested. */
  readonly log: readonly LoggedEvent[] | null;
}

const WARM_UP_SEEDS_AWAY = 1_000_003;

/** Runs the plans of a job in its order, and emits each result. */
export async function runJob(systems: readonly System[], job: Job, emit: (ran: JobResult) => void): Promise<void> {
  const order = [...job.requests.entries()];
  if (job.isBackwards) order.reverse();
  const [[, first] = []] = order;
  if (job.isBackwards && first !== undefined)
    await runOne(systems, { ...first, seed: first.seed + WARM_UP_SEEDS_AWAY }, false);
  for (const [index, request] of order)
    emit({ index, ...(await runOne(systems, request, job.logged.includes(index))) });
}

async function runOne(
  systems: readonly System[],
  request: PlanRequest,
  isLogged: boolean,
): Promise<Omit<JobResult, 'index'>> {
  const log = new EventLog();
  const kept = isLogged ? log.entries : null;
  try {
    const system = systemNamed(systems, request.system);
    const run = await execute(system, drawPlan(system, request), isLogged ? { log } : {});
    const { digest, checkpoints, events } = run;
    return { trail: { digest, checkpoints, events }, error: null, failedIn: null, log: kept };
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    const failedIn = eventOf(error) ?? kept?.at(-1)?.event ?? null;
    return { trail: null, error: message, failedIn, log: kept };
  }
}

function eventOf(error: unknown): number | undefined {
  const cause = error instanceof Error ? error.cause : undefined;
  return cause instanceof NondeterminismError ? cause.event : undefined;
}

/** The environment of a process, which must not influence its runs. */
export interface ProcessEnvironment {
  readonly environment: Readonly<Record<string, string>>;
  /** Flags for Node. */
  readonly flags: readonly string[];
  /** See `Job.isBackwards`. */
  readonly isBackwards: boolean;
}

export const FIRST_ENVIRONMENT: ProcessEnvironment = {
  environment: { TZ: 'UTC', LANG: 'C', LC_ALL: 'C' },
  flags: ['--hash-seed=1', '--random-seed=1'],
  isBackwards: false,
};

/** A time zone with a fractional offset, a locale in which `I` lowercases differently, and different V8 seeds. */
export const SECOND_ENVIRONMENT: ProcessEnvironment = {
  environment: { TZ: 'Pacific/Chatham', LANG: 'tr_TR.UTF-8', LC_ALL: 'tr_TR.UTF-8', NODE_ENV: 'production' },
  flags: ['--hash-seed=271828', '--random-seed=314159'],
  isBackwards: true,
};
