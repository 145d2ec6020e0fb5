import { canonicalText, isPlainObject, sameValue } from '../../../history/canonical.ts';
import type { Shape } from '../../core/operations/signatures.ts';
import type { Call, SeparateValues, Spec } from '../spec.ts';

type Registers = Readonly<Record<string, unknown>>;
type Access = readonly [action: string, key: string | number | bigint, value: unknown];

const accesses: Shape = {
  expected: 'a list of ["r", register, value] and ["w", register, value]',
  fits: (value) => Array.isArray(value) && value.every(isAccess),
};

/**
 * Lets minimisation remove a single value of a single register. A transaction that accessed the value keeps its other
 * accesses.
 */
const registerValues: SeparateValues = {
  fromAnyState: true,
  of: (call) =>
    accessesOf(call)
      .filter(([action]) => call.known || !isRead(action))
      .map(valueOf),
  without(call, value) {
    const left = accessesOf(call).filter((access) => !sameValue(valueOf(access), value));
    if (left.every(([action]) => !call.known && isRead(action))) return undefined;
    const requested = left.map((access) => (isRead(access[0]) ? [access[0], access[1], null] : access));
    return { ...call, argument: requested, result: call.known ? left : undefined };
  },
};

/**
 * Several registers behind transactions: `txn [["r", key, value], ["w", key, value], …]`, also spelled `read` and
 * `write`. The whole list takes effect at once. A register that was never written reads `null`.
 */
export const multiRegisterSpec: Spec<Registers> = {
  name: 'multi-register',
  operations: ['txn'],
  shapes: { txn: { argument: accesses, result: accesses, repeats: hasSameAccesses } },
  initial: {},
  // The order in which registers were first written does not matter.
  key(state) {
    const names = Object.keys(state).sort();
    return canonicalText([names, names.map((name) => state[name])]);
  },
  initialStates: {
    expected: 'an object that maps registers to values',
    from: (given) => (isPlainObject(given) ? given : undefined),
  },
  changesNothing: (call) => accessesOf(call).every(([action]) => isRead(action)),
  minCallsToFail: (call) => (accessesOf(call).some(([action]) => isRead(action)) ? 1 : Infinity),
  footprint: (call) => accessesOf(call).map(nameOf),
  values: registerValues,
  step(state: Registers, call: Call): readonly Registers[] {
    let after = state;
    for (const access of accessesOf(call)) {
      const [action, , value] = access;
      const key = nameOf(access);
      // Use `Object.hasOwn`, because a register may have a name like `toString`.
      if (!isRead(action)) after = { ...after, [key]: value };
      else if (call.known && !sameValue(Object.hasOwn(after, key) ? after[key] : null, value)) return [];
    }
    return [after];
  },
};

/** Whether a result has the accesses that were requested, apart from the values of reads. An empty request allows any. */
function hasSameAccesses(argument: unknown, result: unknown): boolean {
  const requested = argument as readonly Access[];
  const done = result as readonly Access[];
  if (requested.length === 0) return true;
  return requested.length === done.length && requested.every((access, i) => isSameAccess(access, done[i]!));
}

function isSameAccess(requested: Access, done: Access): boolean {
  if (nameOf(requested) !== nameOf(done) || isRead(requested[0]) !== isRead(done[0])) return false;
  return isRead(requested[0]) || sameValue(requested[2], done[2]);
}

function accessesOf({ argument, result, known }: Call): readonly Access[] {
  return (known ? result : argument) as readonly Access[];
}

/** The register and value of an access. */
function valueOf(access: Access): unknown {
  return [nameOf(access), access[2] ?? null];
}

/** The name of the accessed register; 1 and "1" are the same register. */
function nameOf(access: Access): string {
  return String(access[1]);
}

function isRead(action: string): boolean {
  return action === 'r' || action === 'read';
}

function isAccess(value: unknown): boolean {
  if (!Array.isArray(value) || value.length < 2 || value.length > 3) return false;
  const [action, key] = value as readonly unknown[];
  return ['r', 'read', 'w', 'write'].includes(action as string) && ['string', 'number', 'bigint'].includes(typeof key);
}
