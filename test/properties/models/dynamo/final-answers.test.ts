// Refusals and deletions are permanently: both checks against their definitions, written out.
import * as fc from 'fast-check';
import { test } from 'vitest';
import { idempotentReplies } from '../../../../src/checkers/exactly-once/idempotent-replies.ts';
import { checkBoundedSiblings } from '../../../../src/models/dynamo/checks/bounded-siblings.ts';
import { expectSameAnomaly } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';

const checkIdempotentReplies = idempotentReplies({
  f: 'reserve',
  key: 'request',
  finalErrors: ['sold out', 'reservation timed out'],
}).check;

const outcomes = fc.constantFrom('ok', 'ok', 'fail', 'fail', 'info');

test('refused-and-accepted: of two equal requests, one succeeds and one is refused permanently', async () => {
  const attempt = fc.record({
    request: fc.constantFrom('r1', 'r2'),
    units: fc.constantFrom(1, 2),
    outcome: outcomes,
    error: fc.constantFrom('sold out', 'reservation timed out', 'busy'),
  });
  await expectSameAnomaly(
    'refused-and-accepted',
    fc.array(attempt, { minLength: 2, maxLength: 8 }),
    (attempts) => {
      const recording = new Recording();
      attempts.forEach(({ request, units, outcome, error }, i) =>
        recording
          .invoke(i, 'reserve', { request, units })
          .complete(i, outcome, undefined, outcome === 'ok' ? {} : { error }),
      );
      return checkIdempotentReplies(recording.history());
    },
    (attempts) =>
      attempts
        .filter(({ outcome, error }) => outcome === 'fail' && error !== 'busy')
        .some((a) => attempts.some((b) => b.outcome === 'ok' && a.request === b.request && a.units === b.units)),
  );
});

test('resurrected-value: a final read returns a value that a successful update had replaced', async () => {
  // The value of a put is its position.
  const values = fc.subarray([0, 1, 2, 3]);
  const step = fc.record({
    client: fc.constantFrom(0, 1),
    key: fc.constantFrom('x', 'x', 'x', 'y'),
    f: fc.constantFrom('put', 'delete', 'get'),
    outcome: fc.oneof(fc.constant('ok'), outcomes),
    read: values,
  });
  await expectSameAnomaly(
    'resurrected-value',
    fc.tuple(fc.array(step, { minLength: 4, maxLength: 10 }), values),
    ([steps, left]) => {
      const recording = new Recording();
      const processes: [number, number] = [0, 1];
      steps.forEach(({ client, key, f, outcome, read }, at) => {
        recording.invoke(processes[client], f, [key, f === 'put' ? at : null]);
        recording.complete(processes[client], outcome, f === 'get' ? [key, read] : undefined);
        if (outcome === 'info') processes[client] += 3;
      });
      return checkBoundedSiblings(recording.final().perform(2, 'get', ['x', null], ['x', left]).history());
    },
    ([steps, left]) => {
      const done = steps
        .map((one, at) => ({ ...one, at }))
        .filter(({ key, outcome }) => key === 'x' && outcome === 'ok');
      return done.some((update) => {
        const last = done.findLast(({ client, at }) => client === update.client && at < update.at);
        if (update.f === 'get' || last === undefined || last.f === 'delete') return false;
        return left.some((value) => (last.f === 'put' ? value === last.at : last.read.includes(value)));
      });
    },
  );
});
