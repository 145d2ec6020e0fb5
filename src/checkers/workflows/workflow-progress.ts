import type { History } from '../../history/history.ts';
import { readCore } from '../cluster/core.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { commandsOf, endsRun, readTimedWorkflows, runsOf } from './workflow-history.ts';

export const WORKFLOW_PROGRESS: Guarantee = {
  name: 'workflow-progress',
  promise:
    'Once the system has recovered, a workflow waits only for signals and timers: its activities end, and its code sees what has happened.',
  anomalies: {
    'stuck-activity': 'A workflow still waited for an activity, long after the recovery.',
    'stuck-decision': 'The code of a workflow had not been run for an event, long after the recovery.',
  },
  check: checkWorkflowProgress,
};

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
  }
  const exercised = { workflows: readings.length, activities };
  return verdictOf(
    findings.all(),
    exercised,
    activities === 0 ? 'no activity was looked up after a recovery of all servers' : undefined,
  );
}
