// A declaration that a spec lacks can make a search exponential. The states that the search has met suggest which.
import { canonicalText } from '../../../history/canonical.ts';
import { IMPOSSIBLE, type MemoizedModel } from './memoized-model.ts';

const SAMPLE_SIZE = 30;
/** States that differ only in their order are found one after another. */
const RECENT_STATES = 1_000;

/** Sentences that suggest declarations. A sample cannot prove one, so each states its condition. */
export function suggestDeclarations(model: MemoizedModel): readonly string[] {
  const { spec } = model;
  const states = sampleOf(model.states.length);
  const suggestions: string[] = [];
  const suggest = (
    field: 'readOnly' | 'overwriting',
    condition: string,
    fits: (next: readonly number[]) => boolean,
  ): void => {
    const names = spec.operations.filter((f) => {
      const classes = model.calls.flatMap((call, klass) => (call.f === f && !model[field][klass] ? [klass] : []));
      const outcomes = sampleOf(classes.length).map((i) => states.map((state) => model.step(state, classes[i]!)));
      return outcomes.flat().some((next) => next !== IMPOSSIBLE) && outcomes.every(fits);
    });
    // An empty list declares that the spec has no such operation.
    if (names.length === 0 || spec[field]?.length === 0) return;
    const list = [...(spec[field] ?? []), ...names].map((name) => `'${name}'`).join(', ');
    suggestions.push(`If every ${names.join(' and ')} ${condition}, declare \`${field}: [${list}]\` in the spec.`);
  };
  if (states.length > 1) {
    suggest('readOnly', 'leaves the state unchanged', (next) =>
      next.every((one, i) => one === IMPOSSIBLE || one === states[i]),
    );
    suggest('overwriting', 'replaces the whole state', (next) => next.every((one) => one >= 0 && one === next[0]));
  }
  if (spec.key === undefined && hasReorderedStates(model.states.slice(-RECENT_STATES)))
    suggestions.push(
      'Some states differ only in the order of their entries. If step ignores that order, give the spec a `key` that sorts ' +
        'them, such as `key: (map) => [...map].sort()`.',
    );
  return suggestions;
}

/** Evenly spaced numbers below `count`. */
function sampleOf(count: number): readonly number[] {
  const length = Math.min(count, SAMPLE_SIZE);
  return Array.from({ length }, (_, i) => Math.floor((i * count) / length));
}

function hasReorderedStates(states: readonly unknown[]): boolean {
  try {
    return new Set(states.map((state) => canonicalText(state))).size < states.length;
  } catch {
    // A state may contain a symbol, which has no canonical text.
    return false;
  }
}
