import { sameValue } from '../../history/canonical.ts';
import type { History } from '../../history/history.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { resultOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { commandsOf, endsRun, readWorkflows, runsOf, type WorkflowReading } from './workflow-history.ts';

export const SINGLE_HISTORY: Guarantee = {
  name: 'single-history',
  promise: 'A workflow has one history: it only grows, each step is in it once, and nothing comes after its end.',
  anomalies: {
    'forked-history': 'Two readings of one workflow told different stories.',
    'shrunk-history': 'A history was shorter than it had been before.',
    'repeated-step': 'A step of a workflow ended more than once.',
    'event-after-end': 'Something happened to a workflow that was over.',
    'unasked-run': 'A workflow began anew, though it had not asked for another run.',
    'missing-run': 'A workflow was to go on in a new run, and that never began.',
  },
  check: checkSingleHistory,
};

/**
 * Compares each read of a workflow's history with earlier reads. It must extend the longest one or be a prefix of it,
 * and contain every read that completed before it began. O(events + reads × log reads).
 */
export function checkSingleHistory(history: History): Verdict {
  const findings = new Findings();
  const readings = readWorkflows(history);
  const byEnd = readings.toSorted((a, b) => resultOf(a.read).index - resultOf(b.read).index);
  /**
   * By workflow: the longest of the readings that began earlier, and of those that completed before the current one
   * began.
   */
  const longest = new Map<string, WorkflowReading>();
  const settled = new Map<string, WorkflowReading>();
  let compared = 0;
  let next = 0;
  for (const reading of readings) {
    const { workflow, events, read } = reading;
    for (
      let over = byEnd[next];
      over !== undefined && resultOf(over.read).index < read.invoke.index;
      over = byEnd[++next]
    )
      keepLonger(settled, over);
    const known = longest.get(workflow);
    const before = settled.get(workflow);
    const at = events.findIndex(
      (event, nth) => known && nth < known.events.length && !sameValue(event, known.events[nth]),
    );
    if (known !== undefined) compared++;
    if (known !== undefined && at >= 0)
      findings.add('forked-history', () => ({
        message: `${describeInvocation(known.read)} and ${describeInvocation(read)} found different events at place ${at}.`,
        operations: indicesOf(known.read, read),
      }));
    else if (before !== undefined && events.length < before.events.length)
      findings.add('shrunk-history', () => ({
        message: `${describeInvocation(before.read)} found ${before.events.length} events, and ${describeInvocation(read)} later ${events.length}.`,
        operations: indicesOf(before.read, read),
      }));
    keepLonger(longest, reading);
  }
  for (const reading of longest.values()) checkSteps(reading, findings);
  const exercised = { workflows: longest.size, readAgain: compared };
  return verdictOf(findings.all(), exercised, longest.size === 0 ? 'no history was read' : undefined);
}

function keepLonger(longest: Map<string, WorkflowReading>, reading: WorkflowReading): void {
  if (reading.events.length > (longest.get(reading.workflow)?.events.length ?? -1))
    longest.set(reading.workflow, reading);
}

/**
 * Checks that each step of a run ends at most once, that no event follows the end of a run, and that a new run begins
 * exactly where one was requested.
 */
function checkSteps({ read, events }: WorkflowReading, findings: Findings): void {
  const report = (kind: string, found: string): void =>
    findings.add(kind, () => ({ message: `${describeInvocation(read)} found ${found}.`, operations: indicesOf(read) }));
  const runs = runsOf(events);
  for (const [nth, run] of runs.entries()) {
    const ended = new Set<unknown>();
    let isOver = false;
    for (const event of run) {
      const { type, number } = event;
      if (isOver) report('event-after-end', `${type} after the end of the workflow`);
      isOver ||= endsRun(event);
      if (type !== 'activity-completed' && type !== 'timer-fired') continue;
      if (ended.has(number)) report('repeated-step', `two ends of step ${String(number)}`);
      ended.add(number);
    }
    const isContinued = run.some((event) => commandsOf(event).some(({ type }) => type === 'continue-as-new'));
    const hasNext = nth + 1 < runs.length;
    if (hasNext && !isContinued)
      report('unasked-run', `a new run after event ${run.length} of one that had not asked for it`);
    if (isContinued && !hasNext) report('missing-run', 'a run that was to go on in a new one, and no new one');
  }
}
