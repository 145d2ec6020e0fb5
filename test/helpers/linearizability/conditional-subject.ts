import type { Subject } from './random-history.ts';

/** The version is 0 while the key does not exist. The revision, that of the latest update, is by default the version. */
type Stored = readonly [version: number, value: unknown, revision?: number];

/** A key with conditional writes and deletes. `nameOf` gives the version that clients see for a revision. */
export function conditionalSubject(nameOf: (revision: number) => unknown): Subject<Stored> {
  const shown = (version: number): unknown => (version === 0 ? 0 : nameOf(version));
  return {
    initial: [0, null],
    request(random, unique) {
      const f = random.pick(['read', 'read', 'write', 'write', 'write', 'delete']);
      const expected = random.chance(40) ? null : shown(random.below(4) + (f === 'delete' ? 1 : 0));
      return { f, argument: f === 'read' ? null : f === 'write' ? [expected, unique + 1] : expected };
    },
    answer(state, { f, argument }, random) {
      const [version, held, revision = version] = state;
      if (f === 'read') return { state, result: [shown(version), held] };
      const [expected, value] = f === 'write' ? (argument as [unknown, unknown]) : [argument, null];
      // Sometimes the store ignores the condition.
      if (expected !== null && expected !== shown(version) && random.chance(90))
        return { state, result: null, failed: true };
      const next = revision + 1 + random.below(2);
      return f === 'write'
        ? { state: [next, value, next], result: [shown(next), value] }
        : { state: [0, null, next], result: null };
    },
    wrong(random, { f }, result) {
      if (f === 'delete') return result;
      const version = shown(1 + random.below(4));
      if (f === 'write') return [version, (result as [unknown, unknown])[1]];
      return random.chance(30) ? [0, null] : [version, 1 + random.below(4)];
    },
  };
}
