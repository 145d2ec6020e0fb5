import type { CallTable, ValueNumbers } from '../call-table.ts';
import { Decision } from '../engine/decision.ts';
import { MemoizedModel } from '../engine/memoized-model.ts';
import { Search } from '../engine/search.ts';
import { cutAt, problemOf, subhistoryOf } from '../explain/subhistory.ts';
import type { Call, Spec } from '../spec.ts';
import { HintError, isReadOnly, isSameState, keyed } from '../states.ts';
import { withoutHints } from './without-hints.ts';

const PROBE = 'probe of ';
/**
 * The budget per call for `holdInAllStates`, in units of `MemoizedModel.work`. About ten steps of a spec with a small
 * state.
 */
const PROOF_WORK_PER_CALL = 2_000;

/**
 * Builds a search whose violations are real even if the spec's hints are wrong. It covers an object's calls up to the
 * history position `end`.
 *
 * Without the `readOnly` and `overwriting` hints, the search would be exponential in the number of clients, so we still
 * use them but verify them as we go. Each hinted call gets a probe: an optional update with the same interval, which
 * the search tries in every state where the call could take effect. The probe runs the call and throws a HintError if
 * the outcome contradicts the hint. It never succeeds, so it adds no configurations to the search.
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
  // Don't use `cutAt` here. It would treat pending calls as crashed, and the search would then try them even in states
  // from before they began.
  const prefix = probed
    .filter(({ call, ret, klass }) => call < end && (ret <= end || !model.readOnly[klass]))
    .map((one) => (one.ret > end ? { ...one, skippable: true } : one));
  return new Search(problemOf({ ...whole, calls: prefix }));
}

/**
 * Tries every call and probe in every reachable state. If this finishes within `maxWork`, the hints are proven, and a
 * `Decision` can safely rely on them for its approximations.
 */
function holdInAllStates(model: MemoizedModel, maxWork: number): boolean {
  try {
    for (let state = 0; state < model.states.length; state++) {
      if (model.work > maxWork) return false;
      for (const klass of model.calls.keys()) model.step(state, klass);
    }
    return true;
  } catch {
    // Ignore the error, since the history may never reach this combination of call and state. If it does, the search
    // will throw the error again.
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
