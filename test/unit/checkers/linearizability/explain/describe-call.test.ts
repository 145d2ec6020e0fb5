import { expect, test } from 'vitest';
import { citeStates, describeCall } from '../../../../../src/checkers/linearizability/explain/cite-call.ts';
import type { Call } from '../../../../../src/checkers/linearizability/spec.ts';
import { type SpecName, specOf } from '../../../../../src/checkers/linearizability/specs/catalogue.ts';

const REGISTER = specOf('register');

const called = (f: string, argument: unknown, result: unknown, known = true): Call => ({ f, argument, result, known });

test.each<[string, SpecName, Call]>([
  ['read → 3', 'register', called('read', null, 3)],
  ['read → null', 'register', called('read', null, null)],
  ['read → 3', 'register', called('read', 3, 3)],
  ['write 5', 'register', called('write', 5, null)],
  ['write 5 of unknown outcome', 'register', called('write', 5, undefined, false)],
  ['dequeue → 1', 'fifo-queue', called('dequeue', null, 1)],
  ['dequeue → null', 'fifo-queue', called('dequeue', null, null)],
  ['dequeue of unknown outcome', 'fifo-queue', called('dequeue', null, undefined, false)],
  ['enqueue 1', 'fifo-queue', called('enqueue', 1, 1)],
])('%s', (text, spec, call) => {
  expect(describeCall(specOf(spec), call)).toBe(text);
});

test('states are listed, up to five of them', () => {
  expect(citeStates(REGISTER, []).message).toBe('none');
  expect(citeStates(REGISTER, [1]).message).toBe('1');
  expect(citeStates(REGISTER, [1, 2]).message).toBe('1 or 2');
  expect(citeStates(REGISTER, [1, 2, 3, 4, 5]).message).toBe('1, 2, 3, 4 or 5');
  expect(citeStates(REGISTER, [1, 2, 3, 4, 5, 6, 7]).message).toBe('1, 2, 3, 4, 5 or one of 2 more');
});

test('both ends of a long string are shown', () => {
  const text = (length: number): string => `${'a'.repeat(length - 1)}z`;
  expect(citeStates(REGISTER, [text(50)]).message).toContain('a'.repeat(49));
  expect(citeStates(REGISTER, [text(57)]).message).toBe(`"${'a'.repeat(28)}…${'a'.repeat(27)}z"`);
});

test('a spec can describe its calls and states itself', () => {
  const spec = {
    ...REGISTER,
    describeCall: ({ f }: Call) => `${f} of x`,
    describeState: (state: unknown) => `x = ${String(state)}`,
  };
  expect(describeCall(spec, called('read', null, 3))).toBe('read of x');
  expect(describeCall(spec, called('write', 5, undefined, false))).toBe('write of x of unknown outcome');
  expect(citeStates(spec, [1, 2]).message).toBe('x = 1 or x = 2');
});
