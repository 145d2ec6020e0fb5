import { fileURLToPath } from 'node:url';
import type { PlanRequest } from '../../definition/plan.ts';
import { type Divergence, findDivergence, type LoggedEvent } from '../../simulation/digest.ts';
import { entryFile, PROGRAMS } from '../../support/package-files.ts';
import { runProcess } from '../../support/run-process.ts';
import { type DeterminismJob, type JobResult, unpackDifference, unpackLog } from './run-job.ts';

/** A plan whose runs differ between two processes, or use a source of nondeterminism. */
export interface Nondeterminism {
  readonly request: PlanRequest;
  /** The error in each process; null for a completed run. */
  readonly errors: readonly [string | null, string | null];
  /** The events between the last equal and the first different checkpoint; null if all are equal. */
  readonly divergence: Divergence | null;
  /**
   * The first event that differs or, if both runs failed in the same way, the event in which they failed. Null if a
   * second pair of processes didn't reproduce the difference.
   */
  readonly first: LogDifference | null;
}

/** The systems to check, and the processes to compare. */
export interface ProofOptions extends Pick<DeterminismJob, 'modules'> {
  /** Path of the Node executable for each process. */
  readonly nodes: readonly [string, string];
  /** Node flags for both processes. */
  readonly nodeFlags: readonly string[];
  /** See `DeterminismJob.mayDiverge`. Full event logs are then compared too, since digests don't cover process stops. */
  readonly mayDiverge?: boolean;
  /** Called as soon as both runs of a plan have ended. */
  readonly onPair?: (pair: Pair) => void;
}

/** Two runs of one plan. */
export interface Pair {
  readonly request: PlanRequest;
  readonly isSame: boolean;
  /** Null for a run that ended in an error, or was not checked. */
  readonly verdicts: readonly JobResult['verdict'][];
}

/** The first differing event is located for at most this many nondeterministic plans. */
const MAX_LOCATED = 3;

/**
 * Runs each plan in two new processes, with different environments and in different order, and compares the digests.
 * Returns the plans that differ.
 */
export async function proveDeterminism(
  requests: readonly PlanRequest[],
  options: ProofOptions,
): Promise<readonly Nondeterminism[]> {
  const { mayDiverge = false } = options;
  const found = await runTwice(requests, options, mayDiverge ? [...requests.keys()] : []);
  if (mayDiverge || found.size === 0) return [...found.values()];
  // Logging is slow, so enable it only after a difference. Rerun everything, since earlier runs may be the cause.
  const located = await runTwice(requests, options, [...found.keys()].slice(0, MAX_LOCATED));
  return [...found].map(([index, problem]) => ({ ...problem, first: located.get(index)?.first ?? null }));
}

/**
 * Runs the plans in two processes, and returns those that differ, keyed by index. Each pair of results is compared as
 * soon as it arrives, because the logs are too large to keep.
 */
async function runTwice(
  requests: readonly PlanRequest[],
  { modules, nodes, nodeFlags, mayDiverge = false, onPair }: ProofOptions,
  logged: readonly number[],
): Promise<ReadonlyMap<number, Nondeterminism>> {
  const open = new Map(requests.map((_, index): [number, JobResult[]] => [index, []]));
  const found: [number, Nondeterminism][] = [];
  const receive = (side: number, result: JobResult): void => {
    const { index } = result;
    const pair = open.get(index)!;
    pair[side] = result;
    const [one, other] = pair;
    if (one === undefined || other === undefined) return;
    open.delete(index);
    const request = requests[index]!;
    const problem = compare(request, one, other);
    if (problem !== undefined) found.push([index, problem]);
    onPair?.({ request, isSame: problem === undefined, verdicts: [one.verdict, other.verdict] });
  };
  const job = { modules, requests, logged, mayDiverge };
  await Promise.all(
    [0, 1].map((side) => spawnJob(job, side, [nodes[side]!, ...nodeFlags], (result) => receive(side, result))),
  );
  if (open.size > 0) throw new Error('a child process skipped one of its plans');
  return new Map(found.sort(([a], [b]) => a - b));
}

function compare(request: PlanRequest, one: JobResult, other: JobResult): Nondeterminism | undefined {
  const isBroken = one.error !== null || other.error !== null;
  const divergence = (one.trail && other.trail && findDivergence(one.trail, other.trail)) ?? null;
  const first = compareLogs(one, other) ?? null;
  if (!isBroken && divergence === null && first === null) return undefined;
  return { request, errors: [one.error, other.error], divergence, first };
}

function compareLogs({ log, failedIn }: JobResult, other: JobResult): LogDifference | undefined {
  const parts = unpackDifference(log, other.log);
  if (parts !== undefined) return findFirstDifference(...parts);
  return failedIn === null ? undefined : contextOf(failedIn, unpackLog(log));
}

/** The first difference between two event logs, or an error at the same event in both, with the events around it. */
export interface LogDifference {
  /** Number of the first event that differs, or of the failed event. */
  readonly event: number;
  /** The last events that both have in common. */
  readonly before: readonly LoggedEvent[];
  readonly one: readonly LoggedEvent[];
  readonly other: readonly LoggedEvent[];
}

const CONTEXT_BEFORE = 6;
const CONTEXT_AFTER = 4;

/** The first difference between two event logs; undefined if they are equal. */
export function findFirstDifference(
  one: readonly LoggedEvent[],
  other: readonly LoggedEvent[],
): LogDifference | undefined {
  let at = 0;
  while (at < one.length && isSame(one[at], other[at])) at++;
  if (at === one.length && at === other.length) return undefined;
  return around(at, one, other);
}

/** The events around a given one, in a log that both processes have; undefined if the log ends earlier. */
export function contextOf(event: number, log: readonly LoggedEvent[]): LogDifference | undefined {
  const at = log.findIndex((entry) => entry.event >= event);
  return at < 0 ? undefined : around(at, log, log);
}

function around(at: number, one: readonly LoggedEvent[], other: readonly LoggedEvent[]): LogDifference {
  return {
    event: (one[at] ?? other[at])?.event ?? 0,
    before: one.slice(Math.max(0, at - CONTEXT_BEFORE), at),
    one: one.slice(at, at + CONTEXT_AFTER),
    other: other.slice(at, at + CONTEXT_AFTER),
  };
}

function isSame(a: LoggedEvent | undefined, b: LoggedEvent | undefined): boolean {
  return a?.event === b?.event && a?.text === b?.text && a?.digest === b?.digest;
}

/**
 * The environments of the two processes, which must not influence their runs. The second has a time zone with a
 * fractional offset, a locale in which `I` lowercases differently, and other V8 seeds.
 */
const ENVIRONMENTS = [
  { environment: { TZ: 'UTC', LANG: 'C', LC_ALL: 'C' }, flags: ['--hash-seed=1', '--random-seed=1'] },
  {
    environment: { TZ: 'Pacific/Chatham', LANG: 'tr_TR.UTF-8', LC_ALL: 'tr_TR.UTF-8', NODE_ENV: 'production' },
    flags: ['--hash-seed=271828', '--random-seed=314159'],
  },
];
const ENTRY: string = fileURLToPath(entryFile(PROGRAMS.determinismJob));

/**
 * Runs a job in a new process.
 *
 * @throws Error when the process fails, with its standard error
 */
async function spawnJob(
  job: Omit<DeterminismJob, 'isSecond'>,
  side: number,
  [node, ...nodeFlags]: readonly [string, ...string[]],
  onResult: (result: JobResult) => void,
): Promise<void> {
  const { environment, flags } = ENVIRONMENTS[side]!;
  const { code, err } = await runProcess(node, [...nodeFlags, ...flags, '--enable-source-maps', ENTRY], {
    environment,
    input: JSON.stringify({ ...job, isSecond: side === 1 } satisfies DeterminismJob),
    onLine(line) {
      // A test file may print lines of its own.
      if (line.startsWith('{"index":')) onResult(JSON.parse(line) as JobResult);
    },
  });
  if (code !== 0) throw new Error(`a child process exited with ${code}: ${err}`);
}
