import {
  cite,
  Findings,
  type Guarantee,
  type History,
  readCore,
  type Sentence,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/checkers';
import {
  commandsOf,
  endsRun,
  type Grace,
  readTimedWorkflows,
  runsOf,
  seenIn,
  type WorkflowEvent,
} from './workflow-history.ts';

export function workflowProgress(grace: Grace): Guarantee {
  return {
    name: 'workflow-progress',
    promise:
      'Once the system has recovered, a workflow waits only for signals and timers: its activities complete, and its code handles every event.',
    evidence: 'black-box',
    parameters: grace,
    anomalies: {
      'stuck-activity': 'A workflow was still waiting for an activity long after the recovery.',
      'stuck-decision': 'Workflow code had not handled an event long after the recovery.',
      'stalled-workflow':
        'A workflow whose waits all have timeouts was still open after all its activities and timers had ended.',
    },
    check: (history) => checkWorkflowProgress(history, grace),
  };
}

/** Workflow types whose code sets a timer whenever it waits for a signal. Other code may legitimately wait forever. */
const TYPES_WITH_TIME_LIMITS: ReadonlySet<unknown> = new Set(['trip', 'pass']);

/**
 * Looks for work older than the grace period in the last run of each workflow, unless that has ended. If only a core
 * healed, it may lack a worker or the service that an activity calls, so nothing is required. O(events).
 */
function checkWorkflowProgress(history: History, grace: Grace): Verdict {
  const findings = new Findings();
  const readings = readCore(history) === undefined ? readTimedWorkflows(history, grace) : [];
  let activities = 0;
  for (const { read, events, readAt, isOverdue } of readings) {
    activities += events.flatMap(commandsOf).filter(({ type }) => type === 'schedule-activity').length;
    const run = runsOf(events).at(-1) ?? [];
    if (run.some(endsRun)) continue;
    const report = (kind: string, found: Sentence): void =>
      findings.add(
        kind,
        () => sentence`${read} found ${found}, more than ${cite.duration(grace.graceMicros)} after the recovery.`,
      );
    const completed = new Set(run.filter(({ type }) => type === 'activity-completed').map(({ number }) => number));
    for (const event of run)
      for (const { type, number, activity } of commandsOf(event))
        if (type === 'schedule-activity' && !completed.has(number) && isOverdue(event.at, readAt))
          report('stuck-activity', sentence`that activity ${cite.value(activity ?? number)} had no result`);
    const unseen = run.slice(seenIn(run)).find(({ type }) => type !== 'decision-completed');
    if (unseen !== undefined && isOverdue(unseen.at, readAt))
      report('stuck-decision', sentence`that no decision had followed ${unseen.type}`);
    if (unseen === undefined && isStalled(run) && isOverdue(run.at(-1)!.at, readAt))
      report('stalled-workflow', sentence`the workflow open with no activity or timer left to wait for`);
  }
  const exercised = { workflows: readings.length, activities };
  return verdictOf(
    findings.all(),
    exercised,
    activities === 0 ? 'no workflow with an activity was read after a recovery of all servers' : undefined,
  );
}

/** Whether an open run must wait for an activity or a timer, and has none. Its code has then missed the end of one. */
function isStalled(run: readonly WorkflowEvent[]): boolean {
  if (!TYPES_WITH_TIME_LIMITS.has(run[0]?.['workflowType'])) return false;
  const ends = run.filter(({ type }) => type === 'activity-completed' || type === 'timer-fired');
  const ended = new Set(ends.map(({ number }) => number));
  return run.flatMap(commandsOf).every(({ number }) => ended.has(number));
}
