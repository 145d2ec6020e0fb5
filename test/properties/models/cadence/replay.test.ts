import * as fc from 'fast-check';
import { test } from 'vitest';
import { checkDeterministicReplay } from '../../../../src/models/cadence/checks/deterministic-replay.ts';
import type { History } from '../../../../src/history/history.ts';
import type { WorkflowEvent } from '../../../../src/models/cadence/servers/messages.ts';
import { replay, type WorkflowCode } from '../../../../src/models/cadence/servers/replay.ts';
import { expectAgreement } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';
import { commandsAfter, isReplayedOtherwise, type Step } from '../../../helpers/models/cadence/slow-replay.ts';

/** Workflow code that takes the steps of its input, each after the end of the one before. */
const follow: WorkflowCode = function* (context, input) {
  for (const step of input as readonly Step[])
    if (step === 'signal') yield [context.signal('go')];
    else yield [step === 'timer' ? context.timer(50) : context.activity(step, null)];
  return undefined;
};

const steps: fc.Arbitrary<readonly Step[]> = fc.array(fc.constantFrom<Step>('timer', 'charge', 'signal', 'refund'), {
  minLength: 1,
  maxLength: 4,
});

/** Random events for a workflow. Code decides on all events or, with a lag, without the last one. */
const happenings = fc.array(fc.constantFrom('end-step', 'end-step', 'signal', 'decide', 'decide', 'decide-late'), {
  minLength: 2,
  maxLength: 12,
});

/** The events of a workflow whose decisions were made by code with the steps `before`; its input has the steps `now`. */
function eventsOf(before: readonly Step[], now: readonly Step[], drawn: readonly string[]): readonly WorkflowEvent[] {
  const events: WorkflowEvent[] = [
    { type: 'workflow-started', workflowType: 'follow', input: now, request: 'r', at: 0 },
  ];
  let seen = 0;
  for (const [i, what] of drawn.entries()) {
    const at = i + 1;
    const issued = commandsAfter(before, events.slice(0, seen));
    const pending = issued.at(-1);
    if (what === 'signal') events.push({ type: 'signaled', signal: 'go', request: `s${i}`, at });
    else if (what !== 'end-step') {
      const sees = Math.max(seen, 1, events.length - (what === 'decide' ? 0 : 1));
      const commands = commandsAfter(before, events.slice(0, sees)).slice(issued.length);
      events.push({ type: 'decision-completed', seen: (seen = sees), commands, at });
    } else if (pending?.type === 'start-timer') events.push({ type: 'timer-fired', number: pending.number, at });
    else if (pending?.type === 'schedule-activity')
      events.push({ type: 'activity-completed', number: pending.number, result: null, at });
  }
  return events;
}

/** A worker replays a workflow whose code may have changed since, and reports its commands. */
const histories: fc.Arbitrary<History> = fc
  .record({ before: steps, now: fc.option(steps), drawn: happenings })
  .map(({ before, now, drawn }) => {
    const events = eventsOf(before, now ?? before, drawn);
    const recording = new Recording();
    const { decisions } = replay(follow, events);
    recording.observe('w1', 'replayed', { workflow: 'trip', run: 1, decisions });
    const workflow = { workflow: 'trip' };
    return recording
      .heal()
      .final()
      .perform(0, 'read-history', workflow, { ...workflow, events })
      .history();
  });

test('code is replayed otherwise where some decision differs from that of code that starts again', async () => {
  await expectAgreement(histories, checkDeterministicReplay, isReplayedOtherwise, 2_000);
});
