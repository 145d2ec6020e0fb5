import { expect, test } from 'vitest';
import { ignoringMisses, REGISTER_OPERATIONS } from '../../../../src/checkers/core/operations/accesses.ts';
import { sessionAnomalies } from '../../../../src/checkers/sessions/check-session-guarantees.ts';
import {
  checkSessionGuarantees,
  SESSION_GUARANTEES,
} from '../../../../src/checkers/sessions/check-session-guarantees.ts';
import { historyOf } from '../../../helpers/linearizability/history-of.ts';
import { Recording } from '../../../helpers/recording.ts';

const SESSION_ANOMALIES = sessionAnomalies();

const write = (process: number, value: number | string): string[] => [
  `${process} invoke write ${value}`,
  `${process} ok write ${value}`,
];
const read = (process: number, value: string): string[] => [`${process} invoke read`, `${process} ok read ${value}`];

test.each<readonly [what: string, broken: readonly string[], lines: readonly string[]]>([
  ['a client misses its own write', ['read-your-writes'], [...write(1, 1), ...read(1, 'null')]],
  ['a client sees its own write', [], [...write(1, 1), ...read(1, '1')]],
  ['another client may be behind', [], [...write(1, 1), ...write(1, 2), ...read(2, '1'), ...read(2, '2')]],
  [
    'a client goes back, behind two writers',
    ['monotonic-reads'],
    [...write(1, 1), ...write(2, 2), ...read(3, '2'), ...read(3, '1')],
  ],
  [
    'a client goes back, behind one writer',
    ['monotonic-reads', 'monotonic-writes'],
    [...write(1, 1), ...write(1, 2), ...read(3, '2'), ...read(3, '1')],
  ],
  [
    'an answer is seen without what it answers',
    ['monotonic-reads', 'writes-follow-reads'],
    [...write(1, 1), ...read(2, '1'), ...write(2, 2), ...read(3, '2'), ...read(3, '1')],
  ],
  [
    'the second of two writes is seen without the first, in another register',
    ['monotonic-writes'],
    [...write(1, '["photo",1]'), ...write(1, '["album",2]'), ...read(2, '["album",2]'), ...read(2, '["photo",null]')],
  ],
  [
    'a reply is seen without the post, in another register',
    ['writes-follow-reads'],
    [
      ...write(1, '["post",1]'),
      ...read(2, '["post",1]'),
      ...write(2, '["reply",2]'),
      ...read(3, '["reply",2]'),
      ...read(3, '["post",null]'),
    ],
  ],
  [
    'the first of two writes may be seen without the second',
    [],
    [...write(1, '["photo",1]'), ...write(1, '["album",2]'), ...read(2, '["photo",1]'), ...read(2, '["album",null]')],
  ],
  [
    'writes that overlap have no order',
    [],
    ['1 invoke write 1', '2 invoke write 2', '1 ok write 1', '2 ok write 2', ...read(3, '2'), ...read(3, '1')],
  ],
])('%s: %j', (_, broken, lines) => {
  const verdicts = checkSessionGuarantees(historyOf(...lines));
  expect(SESSION_GUARANTEES.filter((name) => verdicts[name].verdict === 'violated')).toEqual(broken);
});

test('is vacuous if no client reads a register again', () => {
  const verdicts = checkSessionGuarantees(historyOf(...write(1, 1), ...read(2, '1')));
  expect(SESSION_GUARANTEES.map((name) => verdicts[name].verdict)).toEqual(Array(4).fill('vacuous'));
});

const written = (): Recording => new Recording().perform(0, 'put', ['x', 1]);
const get = (recording: Recording, ...values: number[]): Recording =>
  recording.perform(0, 'get', ['x', null], ['x', values]);

test.each([
  ['an own put is absent', 1, 1, get(written())],
  ['another client may have deleted it', 0, 1, get(written().invoke(1, 'delete', ['x', null]))],
  ['an own delete is undone', 1, 1, get(written().perform(0, 'delete', ['x', null]), 1)],
  ['an own cas is missed', 1, 2, get(written().perform(0, 'cas', ['x', [1, 2]]), 1)],
  [
    'a failed cas is missed',
    0,
    1,
    get(
      written()
        .invoke(0, 'cas', ['x', [3, 2]])
        .complete(0, 'fail'),
      1,
    ),
  ],
  ['a deleted value comes back', 1, 3, get(get(get(written().perform(1, 'delete', ['x', null]), 1)), 1)],
])('%s: %d anomalies in %d reads', (_, observed, of, recording) => {
  expect(SESSION_ANOMALIES.measure(recording.history())).toMatchObject({ observed, of });
});

test("a cache may have dropped the client's own put", () => {
  const { measure } = sessionAnomalies(ignoringMisses(REGISTER_OPERATIONS));
  expect(measure(get(written()).history())).toMatchObject({ observed: 0, of: 0 });
});
