import type { History, Invocation } from '../../../src/history/history.ts';

/** A nondeterministic model. States are JSON data, and are never changed. */
export interface Model<State> {
  readonly initial: State;
  /** The state after an entry was recorded, for models in which it matters what clients know. */
  recorded?(state: State, call: Invocation, entry: 'invocation' | 'completion'): State;
  /** The parts of an operation that is not atomic. Each takes effect by itself, in any order. */
  partsOf?(call: Invocation): readonly unknown[];
  /** The states in which the operation, or a part of it, can leave the system, if it returns what was recorded. */
  apply(state: State, call: Invocation, part: unknown): readonly State[];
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
  const steps = invocations
    .filter((call) => call.outcome !== 'fail' || isAnswer(call))
    .flatMap((call) => (model.partsOf?.(call) ?? [undefined]).map((part) => ({ call, part })));
  const visited = new Set<string>();
  /** @param pending the indices of the steps that have not taken effect */
  const explore = (position: number, pending: readonly number[], state: State): boolean => {
    const key = JSON.stringify([position, pending, state]);
    if (visited.has(key)) return false;
    visited.add(key);
    const entry = operations[position];
    if (entry === undefined) {
      if (model.accepts?.(state) ?? true) return true;
    } else {
      const call = invocations.find(({ invoke, completion }) => invoke === entry || completion === entry)!;
      const kind = entry.type === 'invoke' ? 'invocation' : 'completion';
      const mustBeDone = kind === 'completion' && (call.outcome === 'ok' || isAnswer(call));
      const mayRecord = !mustBeDone || pending.every((i) => steps[i]!.call !== call);
      if (mayRecord && explore(position + 1, pending, model.recorded?.(state, call, kind) ?? state)) return true;
    }
    return pending.some((i, at) => {
      const { call, part } = steps[i]!;
      if (call.invoke.index >= position) return false;
      return model.apply(state, call, part).some((next) => explore(position, pending.toSpliced(at, 1), next));
    });
  };
  return explore(0, [...steps.keys()], model.initial);
}

export function isMarked({ invoke, completion }: Invocation): boolean {
  return (completion?.['final?'] ?? invoke['final?']) === true;
}

export function hasMarks(calls: readonly Invocation[]): boolean {
  return calls.some(({ invoke, completion }) => (completion?.['final?'] ?? invoke['final?']) !== undefined);
}
