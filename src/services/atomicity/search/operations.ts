// Learns what each operation does alone, and which jobs and polls follow from it.
import { type Actor, inOrder, isJob, type Job, type RequestActor } from '../checker/experiment.ts';
import { isTime } from '../checker/masks.ts';
import { isNow } from '../checker/times.ts';
import { hasChangedData, isGet, repliesOf } from '../checker/trial.ts';
import { shareData } from '../experiments/conflicts.ts';
import type { DataCall } from '../experiments/data-call.ts';
import type { Experimenter } from '../experiments/experimenter.ts';
import type { PhaseStep } from '../experiments/progress.ts';
import { TICK_MILLIS } from '../experiments/timing.ts';
import type { TrialResult } from '../scheduler/trial-run.ts';
import { sequenceOf, workersAmong } from './race-pairs.ts';

/** A poller that always finds work gets this many rounds after a request. */
const MAX_ROUNDS = 3;
/** With fewer operations, a write that they all share may be their real purpose rather than usage tracking. */
const MIN_OPERATIONS_FOR_USAGE = 3;

export interface ObservedOperation {
  readonly name: string;
  /** A serial run of the operation's request, its jobs, and the pollers that share data with them. */
  readonly alone: TrialResult;
  /** The calls of the request and of all the work that follows from it. */
  readonly calls: readonly DataCall[];
  /** Whether the first run made calls that later runs don't, for example to fill a cache. */
  readonly warmsUp: boolean;
}

export function requestActorOf(operation: string, caller: number): RequestActor {
  return { operation, caller, instance: caller };
}

/** A request, followed by the jobs and polls that do its work. */
export function actorsOf({ name, alone }: ObservedOperation, caller: number): readonly Actor[] {
  return workersAmong(sequenceOf(alone)).map((actor) =>
    isJob(actor) ? { ...actor, caller } : requestActorOf(name, caller),
  );
}

/** Returns one round of each poller that shares data with every given list of calls. */
export function pollsSharing(
  { scheduler }: Experimenter,
  caller: number,
  ...lists: (readonly DataCall[])[]
): readonly Job[] {
  return [...scheduler.actorTable.pollers.values()].flatMap(({ job, calls, isRare }): Job[] =>
    !isRare && lists.every((list) => shareData(calls, list)) ? [{ job, caller, isPoller: true }] : [],
  );
}

/** Runs each operation alone, and returns the operations whose outcome is repeatable. */
export async function observeOperations(
  experimenter: Experimenter,
  names: readonly string[],
): Promise<readonly ObservedOperation[]> {
  const firstRuns = new Map<string, readonly TrialResult[]>();
  const operations: ObservedOperation[] = [];
  const start = async (name: string): Promise<void> => {
    const run = (caller: number): Promise<TrialResult> => experimenter.runOrder(inOrder(requestActorOf(name, caller)));
    firstRuns.set(name, [await run(0), await run(1)]);
  };
  const repeat = async (name: string): Promise<void> => {
    const operation = await repeatOperation(experimenter, name, firstRuns.get(name)!);
    if (operation !== undefined) operations.push(operation);
  };
  const tasksOf = (run: typeof start): readonly PhaseStep[] =>
    names.map((name) => ({ name, size: 2, run: () => run(name) }));
  await experimenter.progress.perform('running each operation alone', tasksOf(start));
  await experimenter.progress.perform('learning which values vary', tasksOf(repeat));
  return operations;
}

/** Repeats each caller's first run. Returns undefined if the outcomes are not repeatable. */
async function repeatOperation(
  experimenter: Experimenter,
  name: string,
  runs: readonly TrialResult[],
): Promise<ObservedOperation | undefined> {
  // We can only see that a request doesn't wait for a branch if that branch runs last, so try both orders.
  if (runs[1]!.runs[0]!.hasBranches)
    await experimenter.runOrder({ ...runs[0]!.trial.experiment, branches: 'reversed' });
  let isStable = true;
  for (const { trial } of runs) {
    // Wait, so that even timestamps in whole seconds differ between the two runs.
    await experimenter.service.waiter.sleep(trial.startMillis + TICK_MILLIS - Date.now());
    await experimenter.runOrder(trial.experiment);
    isStable = (await experimenter.stabilize(trial.experiment)) && isStable;
  }
  if (!isStable) return undefined;
  const alone = await withPolls(experimenter, await experimenter.observe(runs[0]!.trial.experiment));
  const calls = alone.runs.flatMap((run) =>
    isJob(run.actor) && run.actor.isPoller && !run.actor.hasWritten ? [] : run.calls,
  );
  const warmsUp = runs[0]!.runs[0]!.calls.some((call) => !calls.some((one) => one.name === call.name));
  return { name, alone, calls, warmsUp };
}

/**
 * If an operation fails or changes nothing on its own, tries it after each other operation until it works. For example,
 * a refund works only after a payment. That may have to be a payment by the same caller, which no race of a pair tries.
 */
export async function findPrerequisite(
  experimenter: Experimenter,
  { name, alone }: ObservedOperation,
  all: readonly ObservedOperation[],
): Promise<void> {
  const works = ({ trial }: TrialResult): boolean => {
    const reply = repliesOf(trial).at(-1)!;
    return reply.outcome === 'ok' && (hasChangedData(trial, reply) || isGet(reply));
  };
  const { service } = experimenter;
  if (works(alone) || service.test.workload.atomic!.readers.includes(name)) return;
  for (const [first, second] of [[0, 1], [1, 0], ...(service.usesCaller(name) ? [[0, 2]] : [])] as const)
    for (const other of all)
      if (works(await experimenter.observe(inOrder(...actorsOf(other, first), requestActorOf(name, second))))) return;
}

/** Adds poller rounds to a run until they find no more work. Idle rounds are kept, since a race may give them work. */
async function withPolls(experimenter: Experimenter, start: TrialResult): Promise<TrialResult> {
  const { pollers } = experimenter.scheduler.actorTable;
  let result = start;
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const workers = workersAmong(sequenceOf(result));
    const polls = pollsSharing(
      experimenter,
      0,
      result.runs.flatMap(({ calls }) => calls),
    ).filter(({ job }) => pollers.get(job)!.tablesChangedWhileIdle.length === 0 || round < 2);
    if (polls.length === 0) break;
    result = await experimenter.observe(inOrder(...workers, ...polls));
    if (workersAmong(sequenceOf(result)).length <= workers.length) break;
  }
  if (result.runs.slice(1).some(({ actor }) => actor.hasWritten)) await experimenter.stabilize(result.trial.experiment);
  return result;
}

/**
 * Finds statements that every operation sends just to record the current time, such as a token's "last used" time. They
 * would make all calls conflict, so the reduction ignores them.
 */
export function timestampWritesOf(
  { specification }: Experimenter,
  operations: readonly ObservedOperation[],
): ReadonlySet<string> {
  if (operations.length < MIN_OPERATIONS_FOR_USAGE) return new Set();
  const [names, ...others] = operations.map(({ alone }) => {
    const { rows } = specification.outcomeOf(alone.trial);
    const isSetToNow = (tables: readonly string[], column: string): boolean => {
      const cells = rows.flatMap(
        (row) => (tables.includes(row.change.table.toLowerCase()) && row.cells?.get(column)) || [],
      );
      return cells.length > 0 && cells.every((cell) => isTime(cell) && isNow(cell.measures[0]!));
    };
    const isUsage = ({ assigns, writes, transaction, runsCode, isCompound, inserts }: DataCall): boolean =>
      transaction === undefined &&
      !runsCode &&
      !isCompound &&
      !inserts &&
      (assigns?.every((one) => isSetToNow(writes, one)) ?? false);
    return alone.runs[0]!.calls.filter(isUsage).map(({ name }) => name);
  });
  return new Set(names!.filter((name) => others.every((own) => own.includes(name))));
}
