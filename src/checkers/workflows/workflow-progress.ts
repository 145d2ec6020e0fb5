import type { History } from '../../history/history.ts';
import { readCore } from '../cluster/core.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { commandsOf, endsRun, readTimedWorkflows, runsOf, type WorkflowEvent } from './workflow-history.ts';

export const WORKFLOW_PROGRESS: Guarantee = {
  name: 'workflow-progress',
  promise:
    'Once the system has recovered, a workflow waits only for signals and timers: its activities end, and its code sees what has happened.',
  anomalies: {
    'stuck-activity': 'A workflow still waited for an activity, long after the recovery.',
    'stuck-decision': 'The code of a workflow had not been run for an event, long after the recovery.',
    'stalled-workflow':
      'A workflow whose every wait has a time limit was open, although all its activities and timers had ended.',
  },
  check: checkWorkflowProgress,
};

/** Workflow types whose code sets a timer whenever it waits for a signal. Other code may rightly wait for ever. */
const TYPES_WITH_TIME_LIMITS: ReadonlySet<unknown> = new Set(['trip', 'pass']);

/**
 * Looks for work that is more than a minute old in the last run of each workflow, unless that has ended. A core that
 * healed alone may lack a worker or the service that an activity calls, so nothing is promised there. O(events).
 */
export function checkWorkflowProgress(history: History): Verdict {
  const findings = new Findings();
  const readings = readCore(history) === undefined ? readTimedWorkflows(history) : [];
  let activities = 0;
  for (const { read, events, readAt, isOverdue } of readings) {
    activities += events.flatMap(commandsOf).filter(({ type }) => type === 'schedule-activity').length;
    const run = runsOf(events).at(-1) ?? [];
    if (run.some(endsRun)) continue;
    const report = (kind: string, found: string): void =>
      findings.add(kind, () => ({
        message: `${describeInvocation(read)} found ${found}, more than a minute after the recovery.`,
        operations: indicesOf(read),
      }));
    const completed = new Set(run.filter(({ type }) => type === 'activity-completed').map(({ number }) => number));
    for (const event of run)
      for (const { type, number, activity } of commandsOf(event))
        if (type === 'schedule-activity' && !completed.has(number) && isOverdue(event.at, readAt))
          report('stuck-activity', `that the activity ${activity ?? number} had no result`);
    const seen = run.reduce((most, event) => Math.max(most, Number(event['seen'] ?? 0)), 0);
    const unseen = run.slice(seen).find(({ type }) => type !== 'decision-completed');
    if (unseen !== undefined && isOverdue(unseen.at, readAt))
      report('stuck-decision', `that no decision had followed ${unseen.type}`);
    if (unseen === undefined && isStalled(run) && isOverdue(run.at(-1)!.at, readAt))
      report('stalled-workflow', 'that the workflow was open with no activity or timer left to wait for');
  }
  const exercised = { workflows: readings.length, activities };
  return verdictOf(
    findings.all(),
    exercised,
    activities === 0 ? 'no activity was looked up after a recovery of all servers' : undefined,
  );
}

/** Whether an open run must wait for an activity or a timer, and has none. Its code has then missed the end of one. */
function isStalled(run: readonly WorkflowEvent[]): boolean {
  if (!TYPES_WITH_TIME_LIMITS.has(run[0]?.['workflowType'])) return false;
  const ends = run.filter(({ type }) => type === 'activity-completed' || type === 'timer-fired');
  const ended = new Set(ends.map(({ number }) => number));
  return run.flatMap(commandsOf).every(({ number }) => ended.has(number));
}
