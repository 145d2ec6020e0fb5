import type { History, Invocation } from '../../../src/history/history.ts';

/** A nondeterministic model. States are JSON data, and are never changed. */
export interface Model<State> {
  readonly initial: State;
  /** The state after an entry was recorded, for models in which it matters what clients know. */
  recorded?(state: State, call: Invocation, entry: 'invocation' | 'completion'): State;
  /** The states in which the operation can leave the system, if it returns what was recorded. */
  apply(state: State, call: Invocation): readonly State[];
  /** Whether the system may be in this state when everything is over. */
  accepts?(state: State): boolean;
}

/**
 * Tries every execution: an `ok` operation takes effect once between its entries, an `info` one at most once after its
 * invocation, and a `fail` one never.
 *
 * @param isAnswer the operations with another outcome that count as `ok`, since their completion has a result
 */
export function hasExecution<State>(
  { operations, invocations }: History,
  model: Model<State>,
  isAnswer: (call: Invocation) => boolean = () => false,
): boolean {
  const outcomes = invocations.map((call) => (isAnswer(call) ? 'ok' : call.outcome));
  const visited = new Set<string>();
  const explore = (position: number, applied: number, state: State): boolean => {
    const key = JSON.stringify([position, applied, state]);
    if (visited.has(key)) return false;
    visited.add(key);
    const entry = operations[position];
    if (entry === undefined) {
      if (model.accepts?.(state) ?? true) return true;
    } else {
      const i = invocations.findIndex(({ invoke, completion }) => invoke === entry || completion === entry);
      const kind = entry.type === 'invoke' ? 'invocation' : 'completion';
      const mayRecord = kind === 'invocation' || outcomes[i] !== 'ok' || (applied & (1 << i)) !== 0;
      if (mayRecord && explore(position + 1, applied, model.recorded?.(state, invocations[i]!, kind) ?? state))
        return true;
    }
    return invocations.some(
      (call, i) =>
        call.invoke.index < position &&
        outcomes[i] !== 'fail' &&
        (applied & (1 << i)) === 0 &&
        model.apply(state, call).some((next) => explore(position, applied | (1 << i), next)),
    );
  };
  return explore(0, 0, model.initial);
}

export function isMarked({ invoke, completion }: Invocation): boolean {
  return (completion?.['final?'] ?? invoke['final?']) === true;
}

export function hasMarks(calls: readonly Invocation[]): boolean {
  return calls.some(({ invoke, completion }) => (completion?.['final?'] ?? invoke['final?']) !== undefined);
}
