import type { History } from '../../history/history.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { commandsOf, endsRun, readTimedWorkflows, type WorkflowReading } from './workflow-history.ts';
import { durationText } from '../../text/plain-text.ts';

export const PUNCTUAL_TIMERS: Guarantee = {
  name: 'punctual-timers',
  promise:
    'A timer of a workflow never fires early, and it does fire, whatever crashed meanwhile: within a minute, once the system has recovered.',
  anomalies: {
    'early-timer': 'A timer fired before its time.',
    'unasked-timer': 'A timer fired for which its workflow did not wait.',
    'late-timer': 'A timer fired more than a minute after both its time and the recovery.',
    'lost-timer': 'The time of a timer was long over, and it had not fired.',
  },
  check: checkPunctualTimers,
};

/**
 * Compares the firing time of each timer with its due time, and the due time of unfired ones with the time of the last
 * read. A timer that came due during the faults is late from the recovery on. O(events).
 */
export function checkPunctualTimers(history: History): Verdict {
  const findings = new Findings();
  const counts = { fired: 0, waiting: 0 };
  for (const reading of readTimedWorkflows(history)) {
    const { read, readAt, isOverdue } = reading;
    const report = (kind: string, found: string): void =>
      findings.add(kind, () => ({
        message: `${describeInvocation(read)} found ${found}.`,
        operations: indicesOf(read),
      }));
    const { fired, waiting } = timersOf(reading);
    for (const { due, at } of fired) {
      if (due === undefined) report('unasked-timer', 'a timer that fired although nothing waited for it');
      else if (at < due) report('early-timer', `a timer that fired ${durationText(due - at)} early`);
      else if (isOverdue(due, at)) report('late-timer', `a timer that fired ${durationText(at - due)} late`);
    }
    for (const due of waiting)
      if (isOverdue(due, readAt))
        report('lost-timer', 'a timer that had not fired, though its time had long been over');
    counts.fired += fired.length;
    counts.waiting += waiting.length;
  }
  if (counts.fired === 0 && findings.all().length === 0)
    return { verdict: 'vacuous', exercised: counts, reason: 'no timer fired' };
  return verdictOf(findings.all(), counts);
}

interface FiredTimer {
  /** Undefined if the workflow did not wait for the timer. */
  readonly due: number | undefined;
  readonly at: number;
}

/** Fired timers, and the due times of those that the workflow still waits for. */
function timersOf({ events }: WorkflowReading): {
  readonly fired: readonly FiredTimer[];
  readonly waiting: readonly number[];
} {
  const fired: FiredTimer[] = [];
  const waiting = new Map<unknown, number>();
  for (const event of events) {
    const { type, number, at } = event;
    for (const command of commandsOf(event))
      if (command.type === 'start-timer') waiting.set(command.number, at + (command.micros ?? 0));
    // The end of a run cancels its timers.
    if (endsRun(event)) waiting.clear();
    if (type !== 'timer-fired') continue;
    fired.push({ due: waiting.get(number), at });
    waiting.delete(number);
  }
  return { fired, waiting: [...waiting.values()] };
}
