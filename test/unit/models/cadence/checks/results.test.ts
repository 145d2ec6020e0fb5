import { describe, expect, test } from 'vitest';
import { checkTruthfulReplies } from '../../../../../src/models/cadence/checks/truthful-replies.ts';
import { workflowResults } from '../../../../../src/models/cadence/checks/workflow-results.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const RULES = {
  graceMicros: 60e6,
  arrivalMicros: 1e9,
  tripMicros: 2e9,
  ratingMicros: 3e9,
  passMicros: 4e9,
  ridesPerRun: 2,
};
const W = { workflow: 'w' };
const input = { rider: 'ann' };

const started = (workflowType: string): object => ({
  type: 'workflow-started',
  workflowType,
  input,
  request: 'r',
  at: 0,
});
const signaled = (signal: string, request = signal): object => ({ type: 'signaled', signal, request, at: 0 });
const completed = (number: number, result: string): object => ({ type: 'activity-completed', number, result, at: 0 });
const decided = (seen: number, ...commands: object[]): object => ({
  type: 'decision-completed',
  seen,
  commands,
  at: 0,
});
const timer = (number: number, micros: number): object => ({ type: 'start-timer', number, micros });
const end = (result: string): object => ({ type: 'complete-workflow', result });
const CANCELLED = { type: 'cancel-requested', request: 'c', at: 0 };
const START = { ...W, workflowType: 'trip', input, request: 'r' };

describe('workflow-results', () => {
  /** The verdict on a final read, 70 seconds after the recovery. */
  function summary(...events: object[]): string {
    const recording = new Recording().perform(0, 'start-workflow', START).heal().final().wait(70_000);
    return summaryOf(workflowResults(RULES).check(recording.perform(0, 'read-history', W, { ...W, events }).history()));
  }
  const search = { type: 'schedule-activity', number: 0, activity: 'find-driver', input };
  const waiting = [started('trip'), decided(1, search), completed(0, 'bo'), decided(3, timer(1, 1e9))];

  test('a trip acts on whichever event came first', () => {
    const both = [...waiting, CANCELLED, signaled('driver-arrived')];
    expect(summary(...both, decided(6, end('cancelled')))).toBe('holds');
    expect(summary(...both, decided(6, timer(2, 2e9)))).toBe('violated wrong-command');
  });

  test('code that sees a signal and keeps waiting for its timer is stalled', () => {
    const arrived = [...waiting, signaled('driver-arrived')];
    expect(summary(...waiting)).toBe('holds');
    expect(summary(...arrived, decided(5, timer(2, 2e9)))).toBe('holds');
    expect(summary(...arrived, decided(5))).toBe('violated stalled-workflow');
    expect(summary(...arrived, { ...decided(5, timer(2, 2e9)), at: 65e6 })).toBe('violated stalled-workflow');
  });

  test('a command has no deadline if only a core healed', () => {
    const events = [...waiting, signaled('driver-arrived'), decided(5)];
    const recording = new Recording().perform(0, 'start-workflow', START).heal(['s1', 's2']).final().wait(70_000);
    recording.perform(0, 'read-history', W, { ...W, events });
    expect(summaryOf(workflowResults(RULES).check(recording.history()))).toBe('holds');
  });

  test('a pass carries every ride into its next run, and does not outlive a cancellation', () => {
    const again = (rides: number): object => ({
      type: 'continue-as-new',
      input: { ...input, validMicros: 4e9, since: 0, rides },
    });
    const run = [started('pass'), decided(1, timer(0, 4e9))];
    const rides = [...run, ...['a', 'b', 'c'].map((request) => signaled('ride', request))];
    expect(summary(...rides, decided(5, again(3)), ...run)).toBe('holds');
    expect(summary(...rides, decided(5, again(2)), ...run)).toBe('violated wrong-command');
    expect(summary(...rides, CANCELLED, decided(6, again(3)), ...run)).toBe('violated wrong-command');
  });
});

describe('truthful-replies', () => {
  const GO = { ...W, signal: 'go', request: 'go' };
  /** The verdict on a read after the start and one more request. */
  function summary(f: string, value: object, error: string | null, ...events: object[]): string {
    const recording = new Recording().perform(0, 'start-workflow', START).invoke(0, f, value);
    recording.complete(0, error === null ? 'ok' : 'fail', value, error === null ? {} : { error });
    recording.perform(1, 'read-history', W, { ...W, events: [started('trip'), ...events] });
    return summaryOf(checkTruthfulReplies(recording.history()));
  }

  test('an accepted request is in every later read, as it was sent', () => {
    expect(summary('signal-workflow', GO, null, signaled('go'))).toBe('holds');
    expect(summary('signal-workflow', GO, null)).toBe('violated unrecorded-request');
    expect(summary('signal-workflow', GO, null, signaled('go'), signaled('stop'))).toBe('violated phantom-event');
    expect(summary('start-workflow', { ...START, request: 'other' }, null)).toBe('violated unrecorded-request');
  });

  test('a rejection has a reason, and never applies to an accepted request', () => {
    const over = decided(1, end('rated'));
    const error = 'workflow already completed';
    expect(summary('signal-workflow', GO, error, over)).toBe('holds');
    expect(summary('start-workflow', { ...START, request: 'other' }, 'workflow already started')).toBe('holds');
    const unfounded = [
      summary('signal-workflow', GO, error),
      summary('signal-workflow', GO, error, signaled('go'), over),
      summary('signal-workflow', GO, 'no such workflow'),
      summary('cancel-workflow', GO, 'already cancelled'),
      summary('start-workflow', START, 'workflow already started'),
    ];
    expect(new Set(unfounded)).toEqual(new Set(['violated unfounded-rejection']));
  });
});
