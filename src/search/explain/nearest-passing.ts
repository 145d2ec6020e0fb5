import type { Plan } from '../../definition/plan.ts';
import type { Run } from '../../definition/run.ts';
import type { System } from '../../definition/systems/system.ts';
import { Wording } from '../../history/text/wording.ts';
import type { TracedMessage } from '../../simulation/trace.ts';
import { MICROS_PER_SECOND } from '../../support/units.ts';
import { checkRun } from '../plans/check-run.ts';
import { simulate } from '../plans/run-plan.ts';
import type { NearestPassing } from './explanation.ts';

/** A passing plan that differs from the failing one by one change. */
export interface PassingPlan {
  readonly plan: Plan;
  readonly change: NearestPassing['change'];
}

/** The passing run that stays identical to the failing run for longest, or null if there is none. */
export function findNearestPassing(
  system: System,
  failing: Run,
  passing: readonly PassingPlan[],
): NearestPassing | null {
  let nearest: NearestPassing | null = null;
  for (const { plan, change } of passing) {
    const run = simulate(system, plan, { trace: true });
    // The failing run's secrets are redacted, so use `checkRun` to redact this run too before comparing them.
    const found = compare(failing, system.secrets === undefined ? run : checkRun(system, run).run, change);
    if (nearest === null || found.sharedMessages > nearest.sharedMessages) nearest = found;
  }
  return nearest;
}

function compare(failing: Run, passing: Run, change: NearestPassing['change']): NearestPassing {
  const ours = (failing.trace?.messages ?? []).map(messageText);
  const theirs = (passing.trace?.messages ?? []).map(messageText);
  const sharedMessages = firstDifference(ours, theirs);
  const answers = answersOf(failing);
  const otherAnswers = answersOf(passing);
  const line = firstDifference(answers, otherAnswers);
  return {
    change,
    sharedMessages,
    firstMessage: { failing: ours[sharedMessages] ?? null, passing: theirs[sharedMessages] ?? null },
    firstAnswer: { failing: answers[line] ?? null, passing: otherAnswers[line] ?? null },
  };
}

/** Index of the first difference, or the length of the shorter list. */
function firstDifference(ours: readonly string[], theirs: readonly string[]): number {
  const end = Math.min(ours.length, theirs.length);
  for (let at = 0; at < end; at++) if (ours[at] !== theirs[at]) return at;
  return end;
}

function messageText({ sentMicros, from, to, kind, text = kind, arrivals }: TracedMessage): string {
  const arrived = arrivals.find(({ isLost }) => !isLost);
  const fate = arrived === undefined ? 'lost' : `arrives at ${arrived.micros / MICROS_PER_SECOND} s`;
  return `${text} from ${from} to ${to}, sent at ${sentMicros / MICROS_PER_SECOND} s, ${fate}`;
}

/** The responses to all clients in order, without times. The default wording is used because it shows every field. */
function answersOf({ history }: Run): readonly string[] {
  const wording = new Wording(history.operations);
  return history.invocations
    .filter(({ completion }) => completion !== undefined)
    .toSorted((a, b) => a.completion!.index - b.completion!.index)
    .map((invocation) => `${wording.client(invocation.invoke.process)}: ${wording.operation(invocation)}`);
}
