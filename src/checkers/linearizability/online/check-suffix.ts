import { History } from '../../../history/history.ts';
import { HistoryError } from '../../../history/history-error.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { cite, type Sentence, sentence } from '../../../history/text/sentence.ts';
import type { Anomaly, Verdict, Violated } from '../../core/verdict.ts';
import type { Core } from '../certificate.ts';
import { checkLinearizability } from '../check-linearizability.ts';
import { citeStates, describeCall, onKey } from '../explain/cite-call.ts';
import type { RejectionCondition, Spec } from '../spec.ts';
import type { ObjectRules, OnlineOptions } from './object-rules.ts';
import type { Cut, TrackedCall } from './tracked-call.ts';

const HINT_ON_SUFFIX =
  'older operations were no longer in memory. For an explanation that includes them, save the history and check the file';

/**
 * Checks one object's calls after a cut with the offline checker. If the calls before the cut are linearizable, the
 * verdict applies to the object's whole history.
 *
 * @throws HistoryError with the index of an operation that does not fit the spec
 */
export function checkSuffix(
  rules: ObjectRules,
  key: unknown,
  cut: Cut,
  calls: readonly TrackedCall[],
  stepBudget: number,
): Verdict {
  const entries = calls
    .filter(({ until }) => until > cut.index)
    .flatMap(({ invocation: { invoke, completion } }) => (completion === undefined ? [invoke] : [invoke, completion]))
    .sort((a, b) => a.index - b.index);
  const options = { ...(cut.index < 0 ? rules.options : optionsFrom(cut, rules)), stepBudget, ignoreResults: true };
  const verdict = checkEntries(entries, options);
  if (verdict.verdict !== 'violated') return verdict;
  const [core] = verdict.certificate?.cores ?? [];
  const certified: Violated = {
    ...verdict,
    ...(core && { certificate: { kind: 'core', cores: [inWholeHistory(core, entries, cut, rules)] } }),
  };
  if (cut.index < 0) return certified;
  const anomaly = afterCut(verdict.anomalies[0], key, cut, calls, rules.spec);
  return { ...certified, anomalies: [anomaly], hints: [HINT_ON_SUFFIX] };
}

function checkEntries(entries: readonly Operation[], options: OnlineOptions): Verdict {
  try {
    return checkLinearizability(new History(entries, { approximateTime: true }), options);
  } catch (error) {
    if (!(error instanceof HistoryError) || error.place.operation === undefined) throw error;
    throw new HistoryError(error.problem, { ...error.place, operation: entries[error.place.operation]!.index });
  }
}

/** Starts the object in the state of the cut. The conditions of rejections still refer to the real initial state. */
function optionsFrom({ state }: Cut, { options, spec, initial, rejections, trustsHints }: ObjectRules): OnlineOptions {
  const conditions = Object.entries(spec.conditions ?? {}).map(([name, condition]): [string, RejectionCondition] => [
    name,
    { ...condition, holds: (at, argument, _, f) => condition.holds(at, argument, initial, f) },
  ]);
  const resumed: Spec = {
    ...spec,
    initialStates: { expected: 'any state', from: (given) => given, when: 'after the earlier operations,' },
    conditions: Object.fromEntries(conditions),
  };
  const errors = options.rejections === false ? false : rejections.conditions;
  return {
    ...options,
    spec: resumed,
    initial: state,
    rejections: errors,
    maelstromErrors: false,
    trustHints: trustsHints,
  };
}

/** Converts a counterexample's positions, which are relative to `entries`, to indices in the whole history. */
function inWholeHistory(core: Core, entries: readonly Operation[], cut: Cut, { rejections }: ObjectRules): Core {
  return {
    ...core,
    begin: entries[core.begin]?.index ?? cut.index,
    operations: core.operations.map((operation) => ({
      ...operation,
      call: operation.index,
      ret: operation.ret === undefined ? undefined : entries[operation.ret]!.index,
    })),
    ...(core.rejections && { rejections }),
  };
}

/**
 * Rewords a thin-air anomaly. We can't claim that the value was never written, since the operations before the cut have
 * been discarded.
 */
function afterCut(anomaly: Anomaly, key: unknown, cut: Cut, calls: readonly TrackedCall[], spec: Spec): Anomaly {
  const { kind, occurrences = [] } = anomaly;
  const failing = calls.find(({ invocation }) => invocation.completion?.index === occurrences[0]);
  if (!kind.startsWith('thin-air') || failing === undefined) return anomaly;
  const text = sentence`${citeCall(failing, spec)} saw a value that is stale or was never written: the earlier operations left the state ${citeStates(spec, [cut.state])}, and no operation since has written that value`;
  return { kind: 'non-linearizable', ...onKey(key, text), occurrences };
}

/** Reports a call whose return can't be linearized, when there isn't enough budget for a counterexample. */
export function unexplainedViolation(key: unknown, call: TrackedCall, spec: Spec): Violated {
  const text = sentence`the operations that were invoked before ${citeCall(call, spec)} returned have no valid order`;
  const occurrences = [call.invocation.completion!.index];
  return {
    verdict: 'violated',
    exercised: {},
    anomalies: [{ kind: 'non-linearizable', ...onKey(key, text), occurrences }],
    hints: ['the search for a minimal counterexample exceeded its budget; raise it with --steps (`stepBudget`)'],
  };
}

function citeCall(call: TrackedCall, spec: Spec): Sentence {
  return cite.operation(call.invocation.invoke, describeCall(spec, call));
}
