import { createHash } from 'node:crypto';
import { constants, deflateSync, inflateSync } from 'node:zlib';
import type { VerdictKind } from '../../checkers/core/verdict.ts';
import type { Module } from '../../definition/catalogue.ts';
import type { PlanRequest } from '../../definition/plan.ts';
import { systemNamed } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { EventLog, type LoggedEvent, type Trail } from '../../simulation/digest.ts';
import { NondeterminismError } from '../../simulation/guards.ts';
import { checkRun } from '../plans/check-run.ts';
import { drawPlan } from '../plans/draw-plan.ts';
import { execute } from '../plans/run-plan.ts';
import { withSkippedFaults } from '../plans/skipped-faults.ts';

/** The job of a process. Plain data. */
export interface DeterminismJob {
  /** The modules that export the systems. */
  readonly modules: readonly Module[];
  readonly requests: readonly PlanRequest[];
  /** Whether to run the requests in another order. This reveals state that leaks between runs. */
  readonly isSecond: boolean;
  /** See `Capabilities.mayDiverge`. If set, runs are checked, and the second process's runs are interrupted. */
  readonly mayDiverge: boolean;
  /** Indices of the requests whose events must be logged. */
  readonly logged: readonly number[];
}

/** The result of one request: its digests, or the error. */
export interface JobResult {
  /** Index of the request. */
  readonly index: number;
  readonly trail: Trail | null;
  readonly verdict: VerdictKind | null;
  readonly error: string | null;
  /** The event in which the run failed; null if it succeeded, or if the event is unknown. */
  readonly failedIn: number | null;
  /** The log of its events; empty unless it was requested. */
  readonly log: PackedLog;
}

/** An event log in compressed blocks, since logs of supervised processes can have a million entries. */
type PackedLog = readonly { readonly hash: string; readonly base64: string }[];

const WARM_UP_SEEDS_AWAY = 1_000_003;

const BLOCK_ENTRIES = 4096;

/** Runs the plans of a job in its order, and emits each result. */
export async function runJob(
  systems: readonly System[],
  job: DeterminismJob,
  emit: (ran: JobResult) => Promise<unknown>,
): Promise<void> {
  const order = [...job.requests.entries()];
  const last = job.requests.at(-1);
  // Swap neighbouring plans instead of reversing the list. Each plan still follows a different plan than in the first
  // process, but both processes finish it at about the same time.
  if (job.isSecond && job.mayDiverge) order.sort(([a], [b]) => (a ^ 1) - (b ^ 1));
  else if (job.isSecond && last !== undefined) {
    order.reverse();
    await runOne(systems, job, { ...last, seed: last.seed + WARM_UP_SEEDS_AWAY }, false);
  }
  for (const [index, request] of order)
    await emit({ index, ...(await runOne(systems, job, request, job.logged.includes(index))) });
}

async function runOne(
  systems: readonly System[],
  { isSecond, mayDiverge }: DeterminismJob,
  request: PlanRequest,
  isLogged: boolean,
): Promise<Omit<JobResult, 'index'>> {
  const log = new EventLog();
  try {
    const system = systemNamed(systems, request.system);
    const options = { ...(isLogged && { log }), ...(mayDiverge && isSecond && { interrupt: true }) };
    const run = await execute(system, drawPlan(system, request), options);
    const { digest, checkpoints, events } = run;
    const verdict = mayDiverge ? withSkippedFaults(system, checkRun(system, run)).result.claimResult.verdict : null;
    return { trail: { digest, checkpoints, events }, verdict, error: null, failedIn: null, log: packLog(log.entries) };
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    const failedIn = isLogged ? (eventOf(error) ?? log.entries.at(-1)?.event ?? null) : null;
    return { trail: null, verdict: null, error: message, failedIn, log: packLog(log.entries) };
  }
}

function eventOf(error: unknown): number | undefined {
  const cause = error instanceof Error ? error.cause : undefined;
  return cause instanceof NondeterminismError ? cause.event : undefined;
}

function packLog(entries: readonly LoggedEvent[]): PackedLog {
  return Array.from({ length: Math.ceil(entries.length / BLOCK_ENTRIES) }, (_, i) => {
    const bytes = Buffer.from(JSON.stringify(entries.slice(i * BLOCK_ENTRIES, (i + 1) * BLOCK_ENTRIES)));
    return {
      hash: createHash('sha256').update(bytes).digest('base64'),
      base64: deflateSync(bytes, { level: constants.Z_BEST_SPEED }).toString('base64'),
    };
  });
}

export function unpackLog(log: PackedLog): readonly LoggedEvent[] {
  return log.flatMap(
    ({ base64 }) => JSON.parse(inflateSync(Buffer.from(base64, 'base64')).toString()) as LoggedEvent[],
  );
}

/** The same part of two logs, around their first difference; undefined if they are equal. */
export function unpackDifference(
  one: PackedLog,
  other: PackedLog,
): readonly [readonly LoggedEvent[], readonly LoggedEvent[]] | undefined {
  const at = (one.length > other.length ? one : other).findIndex((_, i) => one[i]?.hash !== other[i]?.hash);
  const around = (log: PackedLog): readonly LoggedEvent[] => unpackLog(log.slice(Math.max(0, at - 1), at + 2));
  return at < 0 ? undefined : [around(one), around(other)];
}
