import { sameValue } from '../../../history/canonical.ts';
import { checkRegister } from '../fast/register.ts';
import { asPair, type Call, exceptFor, existence, type SeparateValues, type Spec } from '../spec.ts';

/**
 * Defines how minimisation removes a register value. Removing `old` turns a `cas [old, new]` into a plain write, and
 * removing `new` drops the `cas`.
 */
const registerValues: SeparateValues = {
  fromAnyState: true,
  of({ f, argument, result, known }: Call): readonly unknown[] {
    if (f === 'cas') return argument as readonly [unknown, unknown];
    if (f === 'write') return [argument];
    return known ? [result] : [];
  },
  without(call: Call, value: unknown): Call | undefined {
    if (call.f !== 'cas') return undefined;
    const [, replacement] = call.argument as readonly [unknown, unknown];
    return sameValue(replacement, value) ? undefined : { ...call, f: 'write', argument: replacement };
  },
};

/** One value: `read` returns it, `write` replaces it. */
export const registerSpec: Spec = {
  name: 'register',
  operations: ['read', 'write'],
  conditions: existence((value) => value === null, true),
  readOnly: ['read'],
  overwriting: ['write'],
  takesNothing: ['read'],
  returnsNothing: ['write', 'cas'],
  minCallsToFail: exceptFor('write'),
  initial: null,
  fast: (calls, values, initial) => checkRegister(calls, values, initial),
  values: registerValues,
  step: stepRegister,
};

/** A register with `cas [old, new]`, which replaces the value if it is `old`, and fails otherwise. */
export const casRegisterSpec: Spec = {
  ...registerSpec,
  name: 'cas-register',
  operations: ['read', 'write', 'cas'],
  conditions: {
    ...registerSpec.conditions,
    mismatch: {
      meaning: 'the key did not hold the expected value',
      appliesTo: (f) => f === 'cas',
      holds: (state, argument) => !sameValue(state, (argument as readonly unknown[])[0]),
    },
    'absent-or-mismatch': {
      meaning: 'the key did not exist or did not hold the expected value',
      appliesTo: (f) => f === 'cas',
      holds: (state, argument) => state === null || !sameValue(state, (argument as readonly unknown[])[0]),
    },
  },
  shapes: { cas: { argument: asPair('a pair [old, new]') } },
  stateAfter: ({ f, argument }) => (f === 'cas' ? (argument as readonly unknown[])[1] : undefined),
};

function stepRegister(state: unknown, { f, argument, result }: Call): readonly unknown[] {
  if (f === 'write') return [argument];
  if (f === 'cas') {
    const [old, replacement] = argument as readonly [unknown, unknown];
    return sameValue(state, old) ? [replacement] : [];
  }
  return sameValue(state, result) ? [state] : [];
}
