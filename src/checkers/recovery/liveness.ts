import { classOf, isExempt } from '../../history/declarations.ts';
import type { History, Invocation } from '../../history/history.ts';
import { isStuckEvent, type Stuck, type TaskWait, type WaitingTask } from '../../history/observations.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { cite, sentence, type Sentence } from '../../history/text/sentence.ts';
import { checkOptions, type NoOptions } from '../../support/options.ts';
import { Cluster } from '../core/cluster/cluster.ts';
import { isOfCore, readCore } from '../core/cluster/core.ts';
import { readFaultSpans } from '../core/cluster/fault-spans.ts';
import { finalPhaseDelay, finalPhaseStart } from '../core/cluster/phases.ts';
import { demandOf, suffices } from '../core/cluster/quorums.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { fieldsOf, invalidValue } from '../core/operations/values.ts';
import { type Anomaly, type Verdict, verdictOf } from '../core/verdict.ts';

/** The servers that healed; undefined if all did. */
type Core = ReadonlySet<string> | undefined;

const SHAPE = '{ tasks: [{ task, node, name, operation, waitsFor, sinceMicros, untilMicros, nodes, need, next }] }';

const SHOWN_SERVER_WAITS = 8;

/** A wait-for graph: the waiting tasks of all nodes at one moment, by task number. */
interface WaitGraph {
  readonly tasks: ReadonlyMap<number, WaitingTask>;
  /** The tasks that perform client operations, by the index of the invocation. */
  readonly byOperation: ReadonlyMap<number, WaitingTask>;
}

/**
 * Checks that nothing waits forever: every operation completes before the history ends, and every final operation
 * succeeds. O(operations + recorded tasks).
 *
 * If only part of the cluster (the core) healed, as in TigerBeetle's liveness mode, only the core's clients are
 * checked, and their earlier operations must complete within the recovery time. There are three exceptions:
 * - An operation may be stuck or refused if the core is not enough for what it `needs`, or if it requires `all-servers`.
 * - An operation that requires an unnamed `dependency` may be stuck if it is ultimately waiting for a server outside the core.
 * - If the last copy of some durable data may be outside the core, operations that require more than `any-server` may
 *   be stuck or refused.
 */
export const LIVENESS: Guarantee = {
  name: 'liveness',
  promise: 'Every operation completes, and every operation succeeds once the system has had time to recover.',
  evidence: 'black-box',
  anomalies: {
    stuck: 'A request never got an answer, not even an error.',
    'not-recovered': 'Requests still failed after all faults had ended and the recovery time had passed.',
  },
  check: checkLiveness,
};

/**
 * The guarantee that every operation completes, and that every operation succeeds once the system has had its time to
 * recover. It is `vacuous` without final operations.
 *
 * @example
 * ```ts
 * import { linearizableRegisters, liveness } from 'capcheck';
 *
 * const guarantees = [linearizableRegisters(), liveness()];
 * ```
 */
export function liveness(options: NoOptions = {}): Guarantee {
  checkOptions('liveness()', options, {});
  return LIVENESS;
}

/** A claim that doesn't list `liveness` is still held to it in a run that had to be stopped because it was stuck. */
export const IMPLICIT_LIVENESS: Guarantee = {
  ...LIVENESS,
  check: (history) =>
    history.nemesis().some(isStuckEvent)
      ? checkLiveness(history)
      : { verdict: 'vacuous', exercised: {}, reason: 'the run was not stuck' },
};

export function checkLiveness(history: History): Verdict {
  const core = readCore(history);
  const recovered = finalPhaseDelay(history)?.plannedIndex ?? finalPhaseStart(history) ?? Infinity;
  const deadline = core === undefined ? Infinity : recovered;
  const stuck = history.nemesis().find(isStuckEvent)?.value as Stuck | undefined;
  // In a run that was stopped, the other operations may not have had their time yet.
  const expected = history.invocations
    .filter(isOfCore(history))
    .filter(({ invoke }) => stuck?.overdue.includes(invoke.index) !== false);
  const final = expected.filter(({ invoke }) => invoke.index >= recovered);
  const overdue = expected.filter(
    ({ invoke, completion }) => completion === undefined || (invoke.index < deadline && completion.index >= deadline),
  );
  const failed = final.filter(({ completion, outcome }) => completion !== undefined && outcome !== 'ok');
  const graphs = readWaitGraphs(history);
  const lacksData = core !== undefined && hasCopyOutside(history, core);
  const isOwed = (invocation: Invocation): boolean =>
    core === undefined || (isEnough(history, invocation, core) && !(lacksData && needsData(history, invocation)));
  const anomalies = [
    ...overdue
      .filter(isOwed)
      .flatMap((invocation) => reportStuck(history, invocation, graphs, core, stuck !== undefined)),
    ...failed.filter(isOwed).map((invocation) => reportFailure(invocation, core)),
  ].map((anomaly) => (stuck === undefined ? anomaly : withServerWaits(anomaly, stuck, core)));
  const counts = { operations: expected.length, finalOperations: final.length };
  if (core === undefined)
    return verdictOf(
      anomalies,
      counts,
      final.length === 0 ? 'no operation was invoked after the recovery time' : undefined,
    );
  const remainingFaults = history.view(readFaultSpans).filter(({ stop }) => stop === undefined).length;
  const exercised = { ...counts, remainingFaults, excused: overdue.length + failed.length - anomalies.length };
  if (final.every(({ outcome }) => outcome !== 'ok'))
    return verdictOf(anomalies, exercised, 'no request succeeded after the core had healed');
  return verdictOf(
    anomalies,
    exercised,
    remainingFaults === 0 ? 'no fault continued after the core had healed' : undefined,
  );
}

/** The nemesis picks a core that is enough for an operation with the default needs. */
function isEnough(history: History, invocation: Invocation, core: ReadonlySet<string>): boolean {
  const cluster = Cluster.of(history);
  const demand = demandOf(history, invocation);
  if (cluster === undefined || demand.needs === undefined) return demand.needsAll !== true;
  const servers = cluster.topology.servers.flatMap(({ name }, server) => (core.has(name) ? server : []));
  return suffices(
    servers,
    cluster.quorumSystemOf(cluster.clientOf(invocation), cluster.statesDuring(invocation), demand),
  );
}

function needsData(history: History, invocation: Invocation): boolean {
  const { access, requires } = classOf(history, invocation);
  return access !== 'local' && requires !== 'any-server';
}

/** Reports an overdue operation with its chain of waiting tasks, unless all of its recorded waits are justified. */
function reportStuck(
  history: History,
  invocation: Invocation,
  graphs: readonly WaitGraph[],
  core: Core,
  isStopped: boolean,
): readonly Anomaly[] {
  const waits = graphs.flatMap((graph) => {
    const task = graph.byOperation.get(invocation.invoke.index);
    return task === undefined ? [] : [explainWait(graph, task, core)];
  });
  // A dead server justifies waiting, but not retrying until the run has to be stopped.
  const unjustified = waits.find(({ isLegitimate, hasTimeout }) => !isLegitimate || (isStopped && hasTimeout));
  // Only exempt operations may wait for a dead server. The core is enough for any other, so it should have failed over.
  if (waits.length > 0 && unjustified === undefined && isExempt(classOf(history, invocation))) return [];
  const shown = unjustified ?? waits[0];
  const when =
    core === undefined
      ? sentence`when the run ended`
      : sentence`by the end of the recovery time, although ${cite.list([...core].map(cite.node))} had healed and it depends on no other server`;
  const text = sentence`${invocation} had not completed ${when}.`;
  return [{ kind: 'stuck', ...text, ...(shown && { steps: shown.chain }) }];
}

/** Adds what the servers are waiting for, since clients that have given up leave no chain of tasks to follow. */
function withServerWaits(anomaly: Anomaly, { servers }: Stuck, core: Core): Anomaly {
  const isLost = (node: string): boolean => core?.has(node) === false;
  const urgency = ({ nodes }: TaskWait): number => Number(nodes.some(isLost)) + Number(nodes.length > 0);
  const waits = servers.filter(({ node }) => !isLost(node)).sort((a, b) => urgency(b) - urgency(a));
  const distinct = new Map(waits.map((wait) => [JSON.stringify([wait.node, wait.name, wait.nodes]), wait]));
  const shown = [...distinct.values()].slice(0, SHOWN_SERVER_WAITS).map((wait) => describeTask(wait, false, core));
  return { ...anomaly, steps: [...(anomaly.steps ?? []), ...shown] };
}

function reportFailure(invocation: Invocation, core: Core): Anomaly {
  const healed =
    core === undefined ? sentence`all faults had ended` : sentence`its local server and a quorum had healed`;
  return {
    kind: 'not-recovered',
    ...sentence`${invocation} ${cite.outcome(invocation)}, although ${healed} and the recovery time had passed.`,
  };
}

/**
 * Whether the core servers report that the last copy of some durable data may be outside the core. If so, a system that
 * refuses to lose data has no choice but to wait.
 *
 * @throws HistoryError if a report is not a list of server names
 */
function hasCopyOutside(history: History, core: ReadonlySet<string>): boolean {
  const reports = history.nemesis().filter(({ f }) => f === 'last-copies');
  return reports.some((report) => {
    const { servers }: { servers?: unknown } = report.value ?? {};
    if (Array.isArray(servers) && servers.every((name) => typeof name === 'string'))
      return servers.some((name) => !core.has(name));
    throw invalidValue(report, '{ servers: [name, …] }');
  });
}

/** The wait-for graphs of a history, in order. */
function readWaitGraphs(history: History): readonly WaitGraph[] {
  return history
    .nemesis()
    .filter(({ f }) => f === 'wait-for')
    .map((recorded) => {
      const tasks = tasksOf(recorded);
      const performing = tasks.flatMap((task) => (task.operation === null ? [] : [[task.operation, task] as const]));
      return { tasks: new Map(tasks.map((task) => [task.task, task])), byOperation: new Map(performing) };
    });
}

function tasksOf(recorded: Operation): readonly WaitingTask[] {
  const { tasks } = fieldsOf(recorded, SHAPE);
  const isTask = (task: unknown): task is WaitingTask => {
    const { node, waitsFor, nodes, next } = (task ?? {}) as Partial<WaitingTask>;
    return typeof node === 'string' && typeof waitsFor === 'string' && Array.isArray(nodes) && Array.isArray(next);
  };
  if (Array.isArray(tasks) && tasks.every(isTask)) return tasks;
  throw invalidValue(recorded, SHAPE);
}

/** The explanation of a blocked task. */
interface Explained {
  /** Whether the wait is justified, because the servers that healed cannot end it on their own. */
  readonly isLegitimate: boolean;
  readonly hasTimeout: boolean;
  /** The chain of waiting tasks, one sentence for each, starting at the operation. */
  readonly chain: readonly Sentence[];
}

/**
 * Follows the wait-for graph from one task. A wait is justified if it ends outside the core: either the task runs on a
 * non-core server, or too few core servers can answer it. Waiting for itself, or for something that no task is working
 * on, is never justified. O(tasks + edges).
 *
 * @param core the servers that healed. Undefined if all did, in which case no wait is justified.
 */
function explainWait(graph: WaitGraph, start: WaitingTask, core: Core): Explained {
  const chain: Sentence[] = [];
  const verdicts = new Map<number, boolean>();
  const left = new Set<number>();
  const open = [start];
  for (let task = open.at(-1); task !== undefined; task = open.at(-1)) {
    const next = task.next.flatMap((number) => graph.tasks.get(number) ?? []);
    if (!verdicts.has(task.task)) {
      // Assume unjustified while visiting, so that a cycle comes out as a deadlock.
      verdicts.set(task.task, false);
      chain.push(describeTask(task, next.length === 0, core));
      open.push(...next.filter((other) => !verdicts.has(other.task)).toReversed());
      continue;
    }
    open.pop();
    if (left.has(task.task)) continue;
    left.add(task.task);
    verdicts.set(task.task, isExcused(task, next, verdicts, core));
  }
  const hasTimeout = [...verdicts.keys()].some((number) => graph.tasks.get(number)?.untilMicros !== null);
  return { isLegitimate: verdicts.get(start.task) === true, hasTimeout, chain };
}

function isExcused(
  task: WaitingTask,
  next: readonly WaitingTask[],
  verdicts: ReadonlyMap<number, boolean>,
  core: Core,
): boolean {
  if (core === undefined) return false;
  const isExcusedTask = ({ task: number }: WaitingTask): boolean => verdicts.get(number) === true;
  if (task.nodes.length === 0) return next.length > 0 && next.every(isExcusedTask);
  const canAnswer = task.nodes.filter((node) => {
    const working = next.filter((other) => other.node === node);
    return core.has(node) && (working.length === 0 || !working.every(isExcusedTask));
  });
  return canAnswer.length < task.need;
}

function describeTask(
  { node, name, waitsFor, sinceMicros, untilMicros, nodes }: TaskWait,
  isAbandoned: boolean,
  core: Core,
): Sentence {
  const deadline =
    untilMicros === null ? sentence`no timeout` : sentence`a deadline at ${cite.time(untilMicros * 1000)}`;
  const waiting = sentence`${cite.node(node)} (${name}) has been waiting for ${waitsFor} since ${cite.time(sinceMicros * 1000)}, with ${deadline}`;
  const outside = core === undefined ? [] : nodes.filter((other) => !core.has(other));
  if (outside.length > 0) return sentence`${waiting}; ${cite.list(outside.map(cite.node))} did not heal`;
  return isAbandoned ? sentence`${waiting}; no task is working on it` : waiting;
}
