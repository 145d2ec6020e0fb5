import type { History } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import type { WaitingTask } from '../../history/waiting-task.ts';
import { fieldsOf } from '../core/operations/values.ts';

const SHAPE = '{ tasks: [{ task, node, name, operation, waitsFor, sinceMicros, untilMicros, nodes, need, next }] }';

/** A wait-for graph: the waiting tasks of all nodes at one moment, by task number. */
export interface WaitGraph {
  readonly tasks: ReadonlyMap<number, WaitingTask>;
  /** The tasks that perform client operations, by the index of the invocation. */
  readonly byOperation: ReadonlyMap<number, WaitingTask>;
}

/** The wait-for graphs of a history, in order. */
export function readWaitGraphs(history: History): readonly WaitGraph[] {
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
  throw new HistoryError(`invalid wait-for graph ${show(recorded.value)}; expected ${SHAPE}`, {
    operation: recorded.index,
    field: 'value',
  });
}

/** The explanation of a blocked task. */
export interface Explained {
  /** Whether the wait is justified, because the servers that healed cannot end it on their own. */
  readonly isLegitimate: boolean;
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
export function explainWait(graph: WaitGraph, start: WaitingTask, core: ReadonlySet<string> | undefined): Explained {
  const chain: Sentence[] = [];
  const verdicts = new Map<number, boolean>();
  const left = new Set<number>();
  const open = [start];
  for (let task = open.at(-1); task !== undefined; task = open.at(-1)) {
    const next = task.next.flatMap((number) => graph.tasks.get(number) ?? []);
    if (!verdicts.has(task.task)) {
      // Assume unjustified while visiting, so that a cycle comes out as a deadlock.
      verdicts.set(task.task, false);
      chain.push(describeTask(task, next, core));
      open.push(...next.filter((other) => !verdicts.has(other.task)).toReversed());
      continue;
    }
    open.pop();
    if (left.has(task.task)) continue;
    left.add(task.task);
    verdicts.set(task.task, isExcused(task, next, verdicts, core));
  }
  return { isLegitimate: verdicts.get(start.task) === true, chain };
}

function isExcused(
  task: WaitingTask,
  next: readonly WaitingTask[],
  verdicts: ReadonlyMap<number, boolean>,
  core: ReadonlySet<string> | undefined,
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
  { node, name, waitsFor, sinceMicros, untilMicros, nodes }: WaitingTask,
  next: readonly WaitingTask[],
  core: ReadonlySet<string> | undefined,
): Sentence {
  const deadline =
    untilMicros === null ? sentence`no timeout` : sentence`a deadline at ${cite.time(untilMicros * 1000)}`;
  const waiting = sentence`${cite.node(node)} (${name}) has been waiting for ${waitsFor} since ${cite.time(sinceMicros * 1000)}, with ${deadline}`;
  const outside = core === undefined ? [] : nodes.filter((other) => !core.has(other));
  if (outside.length > 0) return sentence`${waiting}; ${cite.list(outside.map(cite.node))} did not heal`;
  return next.length === 0 ? sentence`${waiting}; no task is working on it` : waiting;
}
