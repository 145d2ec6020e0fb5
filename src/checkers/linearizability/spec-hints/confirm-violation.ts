import type { CallTable, ValueNumbers } from '../call-table.ts';
import { Decision } from '../engine/decision.ts';
import { MemoizedModel } from '../engine/memoized-model.ts';
import { Search } from '../engine/search.ts';
import { cutAt, problemOf, subhistoryOf } from '../explain/subhistory.ts';
import type { Call, Spec } from '../spec.ts';
import { HintError, isReadOnly, isSameState, keyed } from '../states.ts';
import { withoutHints } from './without-hints.ts';

const PROBE = 'probe of ';
/** In the units of `MemoizedModel.work`: about ten steps of a spec with a small state. */
const PROOF_WORK_PER_CALL = 2_000;

/**
 * A search whose `violation` depends on no hint. It covers all calls on an object up to the history position `end`.
 *
 * Without knowing which calls read and which overwrite, a search is exponential in the number of clients. So this one
 * still uses those hints, but verifies them. Each such call gets a probe: an optional update with the same interval,
 * which the search therefore tries in every state where the call could have taken effect. A probe never succeeds, and
 * so adds no configurations. It runs the call, and throws a HintError if the outcome contradicts the hint.
 */
export function confirmingSearch(
  spec: Spec,
  initial: unknown,
  values: ValueNumbers,
  calls: CallTable,
  end: number,
): Search | Decision {
  const model = new MemoizedModel(withProbes(spec, initial), values, initial);
  const whole = subhistoryOf(model, calls);
  const probed = whole.calls.flatMap((one) => {
    if (!model.readOnly[one.klass] && !model.overwriting[one.klass]) return [one];
    const call = model.calls[one.klass]!;
    return [{ ...one, klass: model.classOf({ ...call, f: PROBE + call.f }), skippable: true }, one];
  });
  if (holdInAllStates(model, PROOF_WORK_PER_CALL * calls.length)) return new Decision(problemOf(cutAt(whole, end)));
  // `cutAt` would turn the pending calls into crashed ones, which the search considers in every state from the start.
  const prefix = probed
    .filter(({ call, ret, klass }) => call < end && (ret <= end || !model.readOnly[klass]))
    .map((one) => (one.ret > end ? { ...one, skippable: true } : one));
  return new Search(problemOf({ ...whole, calls: prefix }));
}

/**
 * Tries every call and probe in every state that the calls can reach. For an object with few states, that proves the hints
 * outright, so the approximations of a `Decision` may use them too.
 */
function holdInAllStates(model: MemoizedModel, maxWork: number): boolean {
  try {
    for (let state = 0; state < model.states.length; state++) {
      if (model.work > maxWork) return false;
      for (const klass of model.calls.keys()) model.step(state, klass);
    }
    return true;
  } catch {
    // The history may never make this call in this state. If it does, the search meets the same error.
    return false;
  }
}

function withProbes(spec: Spec, initial: unknown): Spec {
  const plain = withoutHints(spec, initial);
  const isProbe = ({ f }: Call): boolean => !spec.operations.includes(f);
  const isSame = (a: unknown, b: unknown): boolean => Object.is(a, b) || isSameState(keyed(plain, a), keyed(plain, b));
  const verify = (state: unknown, call: Call): void => {
    const next = plain.step(state, call);
    if (isReadOnly(spec, call) && next.some((one) => !isSame(one, state))) throw HintError.notReadOnly(spec, call);
    if (spec.overwriting?.includes(call.f) !== true) return;
    const expected = plain.step(initial, call);
    if (next.length !== 1 || expected.length !== 1 || !isSame(next[0], expected[0]))
      throw new HintError(spec, `${call.f} is declared \`overwriting\`, but does not always lead to the same state.`);
  };
  return {
    ...plain,
    operations: [...spec.operations, ...spec.operations.map((f) => PROBE + f)],
    changesNothing: (call) => !isProbe(call) && isReadOnly(spec, call),
    readOnly: spec.readOnly ?? [],
    overwriting: spec.overwriting ?? [],
    step(state, call) {
      if (!isProbe(call)) return plain.step(state, call);
      verify(state, { ...call, f: call.f.slice(PROBE.length) });
      return [];
    },
  };
}
