import { expect, test } from 'vitest';
import { History } from '../../../src/history/history.ts';
import { limit } from '../../../src/workloads/catalogue/limit.ts';
import { semaphore } from '../../../src/workloads/catalogue/semaphore.ts';
import { observed, refused, serviceHistory, succeeded, timedOut } from '../../helpers/service-history.ts';

const take = (id: number, key = 'k') => succeeded('take', { key, id });
const denied = (id: number) => refused('take', { key: 'k', id }, 'limit reached');

test.each([
  ['holds', 'the third request is refused', [take(1), take(2), denied(3), take(4, 'other')]],
  ['violated', 'it succeeds', [take(1), take(2), take(3)]],
  ['holds', 'its outcome is unknown', [take(1), timedOut('take', { key: 'k', id: 2 }), take(3)]],
  ['holds', 'a request is repeated', [take(1), take(2), take(2), denied(3)]],
  ['vacuous', 'nobody asks for more', [take(1), take(2)]],
])('a limit of 2 is %s if %s', (verdict, _, steps) => {
  const workload = limit({ max: 2 });
  expect(workload.guarantees[0]!.check(serviceHistory(workload, ...steps)).verdict).toBe(verdict);
});

/** Each letter is a step of that holder, 100 ms after the previous one. */
function stepsOf(holders: string): History {
  const steps = holders.split('').map((holder) => observed('lib', 'effect:held', holder));
  return serviceHistory(semaphore(), ...steps, ...['a', 'b', 'c'].map((holder) => succeeded('hold', { holder })));
}

test.each([
  ['holds', 1, 'aaaabbbb', 'holders take turns'],
  ['violated', 1, 'ababababab', 'they work side by side'],
  ['holds', 1, 'aaaabbbbbbbbaaa', 'a paused holder stops within the tolerance'],
  ['violated', 1, 'aaaabbbbaaaa', 'it continues, even after the other has finished'],
  ['holds', 1, 'bbbbabababbbbbcccc', 'a holder was paused before its first step'],
  ['holds', 2, 'abababababcccc', 'two share two permits'],
  ['violated', 2, 'abcabcabcabcabc', 'three do'],
  ['vacuous', 1, 'aaaabbb', 'only one holder outlasts the tolerance'],
])('a semaphore is %s with %i permits for %s: %s', (verdict, permits, holders) => {
  expect(semaphore({ permits, toleranceMillis: 300 }).guarantees[0]!.check(stepsOf(holders)).verdict).toBe(verdict);
});

test('steps that arrive together do not count as running time', () => {
  const delayed = stepsOf('aaaabbbbaaaa').operations.map((entry) => ({
    ...entry,
    time: Math.min(entry.time, 800_000_000),
  }));
  expect(semaphore({ toleranceMillis: 300 }).guarantees[0]!.check(new History(delayed)).verdict).toBe('holds');
});

test('a step of a holder that no operation names is an error of the test', () => {
  expect(() => semaphore().guarantees[0]!.check(stepsOf('xxxxaaaaxxxx'))).toThrow('unknown holder "x"');
});
