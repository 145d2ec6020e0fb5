import { fileURLToPath } from 'node:url';
import { entryFile, PROGRAMS } from '../../support/package-files.ts';
import type { LoggedEvent } from '../../simulation/digest.ts';
import type { PlanRequest } from '../../system/plan.ts';
import { type Divergence, findDivergence } from '../replay.ts';
import { runProcess } from '../run-process.ts';
import { SECOND_ENVIRONMENT, FIRST_ENVIRONMENT, type Job, type JobResult, type ProcessEnvironment } from './run-job.ts';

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
  readonly first: FirstDifference | null;
}

/** The systems to check, and the processes to compare. */
export interface ProofOptions extends Pick<Job, 'modules'> {
  /** Path of the Node executable for each process. */
  readonly nodes: readonly [string, string];
  /** Node flags for both processes. */
  readonly nodeFlags: readonly string[];
}

/** Number of differing plans for which the first different event is determined. */
const MAX_LOCATED = 3;

/**
 * Runs each plan in two new processes, with different environments and in opposite order, and compares the digests.
 * Returns the plans that differ.
 */
export async function proveDeterminism(
  requests: readonly PlanRequest[],
  options: ProofOptions,
): Promise<readonly Nondeterminism[]> {
  const [ones, others] = await runTwice(requests, options, []);
  const found = requests.flatMap((request, i) => compare(i, request, ones[i], others[i]) ?? []);
  return found.length === 0 ? [] : locateDifferences(found, requests, options);
}

/**
 * Runs all plans again, since a difference may depend on earlier runs, and compares the event logs of the first few
 * that differ.
 */
async function locateDifferences(
  found: readonly Found[],
  requests: readonly PlanRequest[],
  options: ProofOptions,
): Promise<readonly Nondeterminism[]> {
  const logged = found.slice(0, MAX_LOCATED).map(({ index }) => index);
  const [ones, others] = await runTwice(requests, options, logged);
  return found.map(({ index, ...problem }) => {
    const [one, other] = [ones[index], others[index]];
    return { ...problem, first: (one && other && compareLogs(one, other)) ?? null };
  });
}

function compareLogs({ log: one, failedIn }: JobResult, { log: other }: JobResult): FirstDifference | undefined {
  if (one === null || other === null) return undefined;
  return findFirstDifference(one, other) ?? (failedIn === null ? undefined : contextOf(failedIn, one, other));
}

function runTwice(
  requests: readonly PlanRequest[],
  { modules, nodes, nodeFlags }: ProofOptions,
  logged: readonly number[],
): Promise<[readonly JobResult[], readonly JobResult[]]> {
  const job: Omit<Job, 'isBackwards'> = { modules, requests, logged };
  return Promise.all([
    spawnJob(job, FIRST_ENVIRONMENT, nodes[0], nodeFlags),
    spawnJob(job, SECOND_ENVIRONMENT, nodes[1], nodeFlags),
  ]);
}

interface Found extends Omit<Nondeterminism, 'first'> {
  readonly index: number;
}

function compare(
  index: number,
  request: PlanRequest,
  one: JobResult | undefined,
  other: JobResult | undefined,
): Found | undefined {
  if (one === undefined || other === undefined) throw new Error('a child process skipped one of its plans');
  const isBroken = one.error !== null || other.error !== null;
  const divergence = one.trail && other.trail ? findDivergence(one.trail, other.trail) : undefined;
  if (!isBroken && divergence === undefined) return undefined;
  return { index, request, errors: [one.error, other.error], divergence: divergence ?? null };
}

/** The first difference between two event logs, or an error at the same event in both, with the events around it. */
export interface FirstDifference {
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
): FirstDifference | undefined {
  let at = 0;
  while (at < one.length && isSame(one[at], other[at])) at++;
  if (at === one.length && at === other.length) return undefined;
  return around(at, one, other);
}

/** The events around a given one, in two logs that are equal up to it; undefined if the logs end earlier. */
export function contextOf(
  event: number,
  one: readonly LoggedEvent[],
  other: readonly LoggedEvent[],
): FirstDifference | undefined {
  const at = one.findIndex((entry) => entry.event >= event);
  return at < 0 ? undefined : around(at, one, other);
}

function around(at: number, one: readonly LoggedEvent[], other: readonly LoggedEvent[]): FirstDifference {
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

const ENTRY: string = fileURLToPath(entryFile(PROGRAMS.determinismJob));

/**
 * Runs a job in a new process. Returns the results in the order of its requests.
 *
 * @throws Error when the process fails, with its standard error
 */
async function spawnJob(
  job: Omit<Job, 'isBackwards'>,
  { environment, flags, isBackwards }: ProcessEnvironment,
  node: string,
  nodeFlags: readonly string[],
): Promise<readonly JobResult[]> {
  const { code, out, err } = await runProcess(node, [...nodeFlags, ...flags, '--enable-source-maps', ENTRY], {
    environment,
    input: JSON.stringify({ ...job, isBackwards } satisfies Job),
  });
  if (code !== 0) throw new Error(`a child process exited with ${code}: ${err}`);
  return parseLines(out);
}

function parseLines(text: string): readonly JobResult[] {
  const lines = text.split('\n').filter((line) => line !== '');
  return lines.map((line) => JSON.parse(line) as JobResult).sort((a, b) => a.index - b.index);
}
