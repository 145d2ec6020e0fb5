import * as fc from 'fast-check';
import { test } from 'vitest';
import { checkPayments } from '../../../../src/models/cadence/checks/exactly-once-payment.ts';
import { punctualTimers } from '../../../../src/models/cadence/checks/punctual-timers.ts';
import { checkSignalDelivery } from '../../../../src/models/cadence/checks/signal-delivery.ts';
import { checkSingleHistory } from '../../../../src/models/cadence/checks/single-history.ts';
import { workflowProgress } from '../../../../src/models/cadence/checks/workflow-progress.ts';
import type { History } from '../../../../src/history/history.ts';
import { expectAgreement } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';
import { hearsOnlyMinority, isPaidWrongly, isStuck, isTangled, isUnpunctual } from '../../../helpers/slow/workflows.ts';

const checkPunctualTimers = punctualTimers({ graceMicros: 60_000_000 }).check;
const checkWorkflowProgress = workflowProgress({ graceMicros: 60_000_000 }).check;

const MINUTE_MICROS = 60_000_000;
const TRIP = { workflow: 'trip' };

type Event = Readonly<Record<string, unknown>>;

/** One thing that happens to a workflow. A small `slip` makes it happen in a wrong way. */
const happenings = fc.array(
  fc.record({
    what: fc.constantFrom('signal', 'signal', 'decide', 'decide', 'fire', 'fire', 'again', 'end'),
    isLong: fc.boolean(),
    slip: fc.nat({ max: 30 }),
  }),
  { minLength: 2, maxLength: 10 },
);

/** The history of a workflow: signals arrive, decisions see them and start timers, timers fire, and new runs begin. */
function historyOf(drawn: typeof happenings extends fc.Arbitrary<infer T> ? T : never): readonly Event[] {
  const events: Event[] = [];
  let at = 0;
  let runFrom = 0;
  let timers = 0;
  let waiting: { readonly number: number; readonly due: number }[] = [];
  const add = (event: Event): void => void events.push({ ...event, at });
  const begin = (): void => {
    runFrom = events.length;
    timers = 0;
    waiting = [];
    add({ type: 'workflow-started' });
  };
  const decide = (slip: number, ...commands: readonly Event[]): void =>
    add({ type: 'decision-completed', seen: events.length - runFrom - (slip === 0 ? 1 : 0), commands });
  begin();
  for (const [i, { what, isLong, slip }] of drawn.entries()) {
    at += 10;
    const [timer] = waiting;
    if (what === 'signal') add({ type: 'signaled', request: `s${slip === 1 ? Math.max(0, i - 1) : i}` });
    else if (what === 'decide') {
      const micros = isLong ? 2 * MINUTE_MICROS : 20;
      waiting.push({ number: timers, due: at + micros });
      decide(slip, { type: 'start-timer', number: timers++, micros });
    } else if (what === 'fire' && timer !== undefined) {
      at = Math.max(at, timer.due) + (slip === 2 ? MINUTE_MICROS + 100 : 0) - (slip === 3 ? 15 : 0);
      add({ type: 'timer-fired', number: timer.number });
      if (slip !== 4) waiting.shift();
    } else if (what === 'again') {
      decide(slip, { type: 'continue-as-new' });
      if (slip !== 5) begin();
    } else if (what === 'end') {
      decide(slip, { type: 'complete-workflow' });
      if (slip !== 6) return events;
    }
  }
  decide(1);
  return events;
}

/** Clients send signals and read the history so far; one read may differ. Later, everything is read again. */
const histories: fc.Arbitrary<History> = fc
  .record({
    drawn: happenings,
    reads: fc.array(fc.record({ client: fc.nat({ max: 2 }), lag: fc.nat({ max: 9 }) }), { maxLength: 8 }),
    isSlow: fc.boolean(),
    isReadLate: fc.boolean(),
  })
  .map(({ drawn, reads, isSlow, isReadLate }) => {
    const events = historyOf(drawn);
    const recording = new Recording().perform(0, 'start-workflow', TRIP);
    for (const [i, { what, slip }] of drawn.entries())
      if ((what === 'signal' && slip === 7) || events.some(({ request }) => request === `s${i}`))
        recording.perform(0, 'signal-workflow', { ...TRIP, signal: 'go', request: `s${i}` });
    const reading = new Set<number>();
    const complete = (client: number, found: readonly Event[]): void => {
      reading.delete(client);
      recording.complete(client, 'ok', { ...TRIP, events: found });
    };
    for (const [i, { client, lag }] of reads.entries())
      if (!reading.has(client)) {
        reading.add(client);
        recording.invoke(client, 'read-history', TRIP);
      } else {
        const found = events.slice(0, Math.max(1, i - (lag === 0 ? 3 : 0)));
        complete(client, lag === 9 ? [...found.slice(0, -1), { ...found.at(-1), at: -1 }] : found);
      }
    for (const client of reading) complete(client, events);
    recording
      .wait(isSlow ? 70_000 : 0)
      .heal()
      .final()
      .wait(isReadLate ? 70_000 : 0);
    return recording.perform(0, 'read-history', TRIP, { ...TRIP, events }).history();
  });

test('one history: in one pass as by comparing every two readings', async () => {
  await expectAgreement(histories, checkSingleHistory, isTangled, 2_000);
});

test('signals: run by run as by looking for each', async () => {
  await expectAgreement(histories, checkSignalDelivery, hearsOnlyMinority, 2_000);
});

test('timers: in one pass as by looking for the end of each', async () => {
  await expectAgreement(histories, checkPunctualTimers, isUnpunctual, 2_000);
});

/** Activities begin and end twenty seconds apart, over several runs; the recovery and the reading come at any time. */
const labours: fc.Arbitrary<History> = fc
  .record({
    steps: fc.array(fc.constantFrom('schedule', 'schedule', 'complete', 'complete', 'decide', 'decide-late', 'again'), {
      maxLength: 8,
    }),
    isOver: fc.constantFrom(false, false, false, true),
    seconds: fc.tuple(fc.nat({ max: 90 }), fc.integer({ min: 30, max: 200 })),
  })
  .map(({ steps, isOver, seconds: [untilRecovery, untilRead] }) => {
    const events: Event[] = [{ type: 'workflow-started', at: 0 }];
    let run = { from: 0, scheduled: 0, completed: 0 };
    for (const [i, step] of [...steps, ...(isOver ? ['end'] : [])].entries()) {
      const at = (i * MINUTE_MICROS) / 3;
      const seen = events.length - run.from - (step === 'decide-late' ? 1 : 0);
      const decide = (...commands: readonly Event[]): number =>
        events.push({ type: 'decision-completed', seen, commands, at });
      if (step === 'schedule') decide({ type: 'schedule-activity', number: run.scheduled++ });
      else if (step === 'end') decide({ type: 'complete-workflow' });
      else if (step === 'again') {
        run = { from: decide({ type: 'continue-as-new' }), scheduled: 0, completed: 0 };
        events.push({ type: 'workflow-started', at });
      } else if (step === 'complete' && run.completed < run.scheduled)
        events.push({ type: 'activity-completed', number: run.completed++, at });
      else decide();
    }
    const recovered = new Recording()
      .perform(0, 'start-workflow', TRIP)
      .wait(1000 * untilRecovery)
      .heal()
      .final();
    return recovered
      .wait(1000 * untilRead)
      .perform(0, 'read-history', TRIP, { ...TRIP, events })
      .history();
  });

test('progress: from the last run as by searching an answer to each event', async () => {
  await expectAgreement(labours, checkWorkflowProgress, isStuck, 2_000);
});

/** Workflows with their histories and a number of provider entries, possibly two with the same number. */
const payments: fc.Arbitrary<History> = fc
  .array(
    fc.record({
      entries: fc.constantFrom(1, 1, 1, 1, 0, 2),
      isRepeated: fc.boolean(),
      result: fc.constantFrom('paid', 'paid', 'paid', 'paid', 'paid', 'no funds', 'no funds', 'pending'),
    }),
    {
      minLength: 1,
      maxLength: 4,
    },
  )
  .map((workflows) => {
    const recording = new Recording();
    let next = 0;
    workflows.forEach(({ entries, isRepeated }, i) => {
      for (let entry = 0; entry < entries; entry++, next++)
        for (let time = 0; time < (isRepeated ? 2 : 1); time++)
          recording.observe('payments', 'payment', { entry: next, token: `t${next}`, workflow: `w${i}` });
    });
    recording.heal().final();
    workflows.forEach(({ result }, i) => {
      const workflow = { workflow: `w${i}` };
      const commands = [{ type: 'schedule-activity', number: 0, activity: 'charge' }];
      const events = [
        { type: 'decision-completed', seen: 0, commands, at: 0 },
        { type: 'activity-completed', number: 0, result, at: 1 },
      ];
      recording.perform(0, 'read-history', workflow, { ...workflow, events });
    });
    return recording.history();
  });

test('payments: in one pass as by counting those of each workflow', async () => {
  await expectAgreement(payments, checkPayments, isPaidWrongly, 1_000);
});
