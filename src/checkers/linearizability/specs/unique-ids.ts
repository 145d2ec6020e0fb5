import { canonicalText } from '../../../history/canonical.ts';
import { fromEmpty } from '../fast/fast-checker.ts';
import { checkUniqueIds } from '../fast/unique-ids.ts';
import { type Call, needsSecondCall, something, type Spec } from '../spec.ts';
import { replayIds } from './replays.ts';

/**
 * A source of identifiers: `generate` returns one that it never returned before. The state is the sorted list of their
 * texts.
 */
export const uniqueIdsSpec: Spec<readonly string[]> = {
  name: 'unique-ids',
  operations: ['generate'],
  omittable: ['generate'],
  takesNothing: ['generate'],
  minCallsToFail: needsSecondCall('generate'),
  initial: [],
  shapes: { generate: { result: something('the issued identifier') } },
  initialStates: {
    expected: 'a list of previously issued identifiers',
    from: (given) => (Array.isArray(given) ? given.map((id) => canonicalText(id)).sort() : undefined),
  },
  fast: fromEmpty(checkUniqueIds),
  replay: replayIds,
  values: {
    fromAnyState: true,
    of: ({ result, known }: Call) => (known ? [result] : []),
    without: () => undefined,
  },
  step(given: readonly string[], { result, known }: Call): readonly (readonly string[])[] {
    if (!known) return [given];
    const id = canonicalText(result);
    return given.includes(id) ? [] : [[...given, id].sort()];
  },
};
