// A hint is an optional field of a spec that states a property of `step`, such as `readOnly` or `footprint`. The hints of
// the built-in specs are tested against brute force. A custom spec's hints may be false, so no verdict may rest on them.
import { describeState } from '../explain/cite-call.ts';
import type { Call, Spec } from '../spec.ts';
import { isBuiltIn, type SpecName } from '../specs/catalog.ts';
import { isReadOnly } from '../states.ts';
import { ExactKeys } from './exact-keys.ts';

const HINTS = [
  'readOnly',
  'changesNothing',
  'overwriting',
  'stateAfter',
  'monotone',
  'footprint',
  'key',
  'omittable',
  'values',
  'valuesIn',
  'fast',
  'replay',
] as const satisfies readonly (keyof Spec)[];

/** Whether the spec's hints can be relied on without verification. */
export function trustsHints({
  spec,
  trustHints,
}: {
  readonly spec: SpecName | Spec;
  readonly trustHints?: boolean;
}): boolean {
  return trustHints === true || typeof spec === 'string' || isBuiltIn(spec);
}

/** Lists a custom spec's hints for use in messages. Empty if the spec has no hints. */
export function listHints(spec: Spec): string {
  const isGiven = (hint: unknown): boolean => (Array.isArray(hint) ? hint.length > 0 : hint !== undefined);
  return HINTS.filter((name) => isGiven(spec[name]))
    .map((name) => `\`${name}\``)
    .join(', ');
}

/**
 * Returns a copy of the spec without its hints. The copy treats two states as equal only if no `step` function could
 * tell them apart.
 * @param initial the state in which searches with the new spec start
 */
export function withoutHints(spec: Spec, initial: unknown): Spec {
  const keys = new ExactKeys(initial);
  const step = (state: unknown, call: Call): readonly unknown[] => {
    try {
      return spec.step(state, call);
    } catch (error) {
      // A spec that declares its reads never expects a read with an unknown result, so it may throw. Just skip that
      // read.
      if (!call.known && isReadOnly(spec, call)) return [];
      throw error;
    }
  };
  const plain = {
    ...spec,
    step: (state: unknown, call: Call) => keys.watch(state, () => step(state, call)),
  };
  for (const hint of HINTS) Reflect.deleteProperty(plain, hint);
  if (spec.key === undefined) return { ...plain, key: (state) => keys.of(state) };
  return {
    ...plain,
    // Keep the spec's own key too. It may distinguish states by data that is stored outside the state object.
    key: (state) => [keys.of(state), spec.key!(state)],
    describeState: (state) => describeState(spec, state),
  };
}
