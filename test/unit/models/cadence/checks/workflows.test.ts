import { expect, test } from 'vitest';
import { checkDeterministicReplay } from '../../../../../src/models/cadence/checks/deterministic-replay.ts';
import { checkPayments } from '../../../../../src/models/cadence/checks/exactly-once-payment.ts';
import { punctualTimers } from '../../../../../src/models/cadence/checks/punctual-timers.ts';
import { checkSignalDelivery } from '../../../../../src/models/cadence/checks/signal-delivery.ts';
import { checkSingleHistory } from '../../../../../src/models/cadence/checks/single-history.ts';
import { workflowProgress } from '../../../../../src/models/cadence/checks/workflow-progress.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const checkPunctualTimers = punctualTimers({ graceMicros: 60_000_000 }).check;
const checkWorkflowProgress = workflowProgress({ graceMicros: 60_000_000 }).check;

const TRIP = { workflow: 'trip' };
const STARTED = { type: 'workflow-started', at: 0 };
const TIMER = { type: 'start-timer', number: 0, micros: 50 };
const END = { type: 'complete-workflow' };
const AGAIN = { type: 'continue-as-new', input: null };
const decided = (seen: number, ...commands: object[]): object => ({
  type: 'decision-completed',
  seen,
  commands,
  at: 10,
});
const signaled = (request: string): object => ({ type: 'signaled', request, at: 5 });
const fired = (at: number): object => ({ type: 'timer-fired', number: 0, at });

const begun = (): Recording => new Recording().perform(0, 'start-workflow', TRIP);
const read = (recording: Recording, ...events: object[]): Recording =>
  recording.perform(1, 'read-history', TRIP, { ...TRIP, events });
/** A run whose last reading, after the recovery, found these events. */
const ended = (recording: Recording, ...events: object[]): ReturnType<Recording['history']> =>
  read(recording.heal().final(), ...events).history();

/** The same, read more than a minute after the recovery. */
const endedLater = (...events: object[]): ReturnType<Recording['history']> =>
  read(begun().heal().final().wait(70_000), ...events).history();

test('a history only grows', () => {
  const known = (): Recording => read(begun(), STARTED, signaled('a'));
  expect(summaryOf(checkSingleHistory(read(known(), STARTED, signaled('a'), signaled('b')).history()))).toBe('holds');
  expect(summaryOf(checkSingleHistory(read(known(), STARTED, signaled('b')).history()))).toBe(
    'violated forked-history',
  );
  expect(summaryOf(checkSingleHistory(read(known(), STARTED).history()))).toBe('violated shrunk-history');
  expect(summaryOf(checkSingleHistory(begun().history()))).toBe('vacuous');
});

test('each step ends once, and nothing comes after the end', () => {
  const twice = read(begun(), STARTED, decided(1, TIMER), fired(60), fired(60));
  expect(summaryOf(checkSingleHistory(twice.history()))).toBe('violated repeated-step');
  const after = read(begun(), STARTED, decided(1, END), signaled('a'));
  expect(summaryOf(checkSingleHistory(after.history()))).toBe('violated event-after-end');
});

test('a workflow continues as a new run when it requests one, and step numbers restart', () => {
  const asked = [STARTED, decided(1, TIMER), fired(60), decided(3, AGAIN)];
  const steps = (...events: object[]): string => summaryOf(checkSingleHistory(read(begun(), ...events).history()));
  expect(steps(...asked, STARTED, decided(1, TIMER), fired(60))).toBe('holds');
  expect(steps(...asked)).toBe('violated missing-run');
  expect(steps(...asked.slice(0, 3), STARTED)).toBe('violated unasked-run');
});

test('an accepted signal arrives once, and is looked at', () => {
  const signal = { ...TRIP, signal: 'go', request: 'a' };
  const reported = (): Recording => begun().perform(2, 'signal-workflow', signal).perform(2, 'signal-workflow', signal);
  expect(summaryOf(checkSignalDelivery(ended(reported(), STARTED, signaled('a'), decided(2))))).toBe('holds');
  expect(summaryOf(checkSignalDelivery(ended(reported(), STARTED, decided(1))))).toBe('violated lost');
  expect(summaryOf(checkSignalDelivery(ended(reported(), STARTED, signaled('a'), decided(1))))).toBe(
    'violated unseen-signal',
  );
  const twice = ended(reported(), STARTED, signaled('a'), signaled('a'), decided(3));
  expect(summaryOf(checkSignalDelivery(twice))).toBe('violated duplicate');
  const next = ended(reported(), STARTED, decided(1, AGAIN), STARTED, signaled('a'), decided(1));
  expect(summaryOf(checkSignalDelivery(next))).toBe('violated unseen-signal');
  const cancelled = begun().perform(2, 'cancel-workflow', { ...TRIP, request: 'a' });
  expect(summaryOf(checkSignalDelivery(ended(cancelled, STARTED, decided(1))))).toBe('violated lost');
  expect(summaryOf(checkSignalDelivery(ended(begun(), STARTED)))).toBe('vacuous');
});

test('a timer fires, and not before its time', () => {
  expect(summaryOf(checkPunctualTimers(ended(begun(), STARTED, decided(1, TIMER), fired(60))))).toBe('holds');
  const early = checkPunctualTimers(ended(begun(), STARTED, decided(1, TIMER), fired(59)));
  expect(summaryOf(early)).toBe('violated early-timer');
  expect(messageOf(early)).toContain('fired 1 µs early');
  const waiting = endedLater(STARTED, decided(1, TIMER));
  expect(summaryOf(checkPunctualTimers(waiting))).toBe('violated lost-timer');
  expect(summaryOf(checkPunctualTimers(ended(begun(), STARTED, decided(1, TIMER))))).toBe('vacuous');
  const again = [STARTED, decided(1, TIMER), decided(2, AGAIN), STARTED, decided(1, TIMER)];
  expect(summaryOf(checkPunctualTimers(ended(begun(), ...again, fired(60))))).toBe('holds');
  const later = { ...TIMER, micros: 50_000 };
  const after = (at: number): string =>
    summaryOf(checkPunctualTimers(ended(begun(), STARTED, decided(1, later), fired(at))));
  expect(after(60_050_010)).toBe('holds');
  expect(after(60_050_011)).toBe('violated late-timer');
});

test('a timer that came due during the faults has a minute from the recovery on', () => {
  const firedAfter = (seconds: number): string =>
    summaryOf(checkPunctualTimers(ended(begun().wait(100_000), STARTED, decided(1, TIMER), fired(seconds * 1e6))));
  expect(firedAfter(100 + 59)).toBe('holds');
  expect(firedAfter(100 + 61)).toBe('violated late-timer');
});

test('an activity ends, and the code hears of it', () => {
  const charging = [STARTED, decided(1, { type: 'schedule-activity', number: 0, activity: 'charge' })];
  const done = { type: 'activity-completed', number: 0, at: 20 };
  const stuck = checkWorkflowProgress(endedLater(...charging));
  expect(summaryOf(stuck)).toBe('violated stuck-activity');
  expect(messageOf(stuck)).toContain('activity charge had no result');
  expect(summaryOf(checkWorkflowProgress(endedLater(...charging, done)))).toBe('violated stuck-decision');
  expect(summaryOf(checkWorkflowProgress(endedLater(...charging, done, decided(3))))).toBe('holds');
  expect(summaryOf(checkWorkflowProgress(endedLater(...charging, decided(2, END))))).toBe('holds');
  expect(summaryOf(checkWorkflowProgress(ended(begun(), ...charging)))).toBe('holds');
  const inCore = read(begun().heal(['s1', 's2']).final().wait(70_000), ...charging);
  expect(summaryOf(checkWorkflowProgress(inCore.history()))).toBe('vacuous');
});

test('an activity completes within the grace period, also in a run that has ended', () => {
  const charging = [STARTED, decided(1, { type: 'schedule-activity', number: 0, activity: 'charge' })];
  const after = (at: number): string =>
    summaryOf(
      checkWorkflowProgress(endedLater(...charging, { type: 'activity-completed', number: 0, at }, decided(3, END))),
    );
  expect(after(59_000_000)).toBe('holds');
  expect(after(61_000_000)).toBe('violated late-activity');
});

test('a trip is paid once, and the provider knows of it', () => {
  const charging = [STARTED, decided(1, { type: 'schedule-activity', number: 0, activity: 'charge' })];
  const paid = { type: 'activity-completed', number: 0, result: 'paid', at: 5 };
  const pay = (recording: Recording, entry: number): Recording =>
    recording.observe('payments', 'payment', { entry, token: `t${entry}`, ...TRIP });
  const retried = pay(pay(begun(), 0), 0).observe('payments', 'repeated-request', { token: 't0', ...TRIP });
  expect(summaryOf(checkPayments(ended(retried, ...charging, paid)))).toBe('holds');
  expect(summaryOf(checkPayments(ended(pay(begun(), 0), ...charging, paid)))).toBe('vacuous');
  expect(summaryOf(checkPayments(ended(pay(pay(begun(), 0), 1), ...charging, paid)))).toBe('violated double-payment');
  expect(summaryOf(checkPayments(ended(begun(), ...charging, paid)))).toBe('violated missing-payment');
  const denied = ended(pay(begun(), 0), ...charging, { ...paid, result: 'no funds' });
  expect(summaryOf(checkPayments(denied))).toBe('violated denied-payment');
  const undecided = ended(begun(), ...charging, { ...paid, result: 'charge was closed' });
  expect(summaryOf(checkPayments(undecided))).toBe('violated undecided-payment');
  expect(summaryOf(checkPayments(ended(begun(), STARTED)))).toBe('vacuous');
});

test('code that issues different commands on replay', () => {
  const replayed = (commands: object[], at = 10): ReturnType<typeof checkDeterministicReplay> => {
    const replay = { ...TRIP, run: 1, decisions: [{ position: 1, at, commands }] };
    return checkDeterministicReplay(ended(begun().observe('worker-1', 'replayed', replay), STARTED, decided(1, TIMER)));
  };
  expect(summaryOf(replayed([TIMER]))).toBe('holds');
  expect(messageOf(replayed([{ ...TIMER, micros: 60 }]))).toMatch(
    /the code of trip issued start-timer 0 \(observation 3\), but .* shows start-timer 0 with different arguments in event 1/,
  );
  expect(messageOf(replayed([]))).toContain('issued nothing');
  expect(messageOf(replayed([TIMER, END]))).toContain('shows nothing in event 1');
  // A decision of another time belongs to a history that was overwritten.
  expect(summaryOf(replayed([END], 11))).toBe('vacuous');
  expect(summaryOf(checkDeterministicReplay(ended(begun(), STARTED, decided(1), decided(2))))).toBe('vacuous');
  const malformed = begun().observe('worker-1', 'replayed', { ...TRIP, run: 1, decisions: [null] });
  expect(() => checkDeterministicReplay(malformed.history())).toThrow(/field "decisions"/);
});
