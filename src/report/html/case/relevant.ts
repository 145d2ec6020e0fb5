import type { FaultInterval } from '../../../history/fault-intervals.ts';
import type { Invocation } from '../../../history/history.ts';
import { scalarsOf } from '../../../history/mentions.ts';
import type { Part } from '../../../history/text/part.ts';
import { isSweep } from '../../../nemesis/faults/catalogue.ts';
import { overlaps, type ShownWindow } from '../timeline/layout.ts';
import { type CaseView, isNeeded } from './case-view.ts';

/** Runs up to this size, such as most shrunk ones, are described in full. */
const FEW_OPERATIONS = 6;
const MAX_RELATED = 8;

/**
 * Returns the related operations if the anomaly cites only reads and observations. Those show the symptom, so the
 * reader also needs to see what caused it.
 */
export function uncitedCauses(view: CaseView): readonly Invocation[] {
  const showsOnlyEffect = view.citations.cited.every(
    ({ first, invocation }) => invocation === undefined || view.claim?.operations?.[first.f]?.access === 'read',
  );
  return view.witness !== undefined && showsOnlyEffect ? relatedOperations(view) : [];
}

/** End of the last cited entry. Later events cannot have caused the violation. */
export function violationEnd({ citations }: CaseView): number {
  return Math.max(...citations.cited.map(({ first, invocation }) => invocation?.completion?.time ?? first.time));
}

/**
 * Operations that explain the violation but are not cited. In order of preference: operations shown to be necessary,
 * all operations of a small run, operations in the opening sentences, or (if only one entry or only servers are cited)
 * the last operations on the keys that the checker mentions.
 */
export function relatedOperations(view: CaseView): readonly Invocation[] {
  const { history, citations, failure } = view;
  const tried = failure?.explanation?.operations;
  const isMinimal = failure?.shrunk?.end === 'minimal';
  // Normally, ignore operations after the violation. Keep them if the run was minimised or explained, since they may be
  // needed as evidence (a later read can reveal the order of writes).
  const end = isMinimal || Array.isArray(tried) ? Infinity : violationEnd(view);
  const others = history.invocations.filter(({ invoke }) => citations.of(invoke) === undefined && invoke.time < end);
  const needed = new Set(tried?.flatMap(({ line, isNecessary }) => (isNecessary ? [line] : [])));
  const isSmall = history.invocations.length <= FEW_OPERATIONS || isMinimal;
  const names = namedIn(view);
  const named = others.filter(({ invoke }) => names.has(invoke.index));
  const isExplained = citations.cited.length > 1 && citations.cited.some(({ invocation }) => invocation !== undefined);
  const related = isSmall ? others : named.length > 0 ? named : isExplained ? [] : lastRelated(view, others);
  return tried === undefined || tried === null ? related : others.filter(({ invoke }) => needed.has(invoke.index));
}

/** The related operations whose part in the violation is not evident, since they use none of the keys that it names. */
export function unrelatedOperations(view: CaseView): readonly Invocation[] {
  return relatedOperations(view).filter((invocation) => !view.wording.keys(invocation).some(view.isCited));
}

/**
 * The related operations that share nothing with the cited ones. Shrinking keeps them only because they shift the
 * timing, or the count of messages that a fault waits for.
 */
export function operationsApart(view: CaseView): readonly Invocation[] {
  const { citations, claim, wording } = view;
  const cited = citations.cited.flatMap(({ invocation }) => invocation ?? []);
  // A violation that cites writes and their effects is about single requests, and not about all those on an account.
  const isAboutRequests =
    cited.length < citations.cited.length &&
    cited.every(({ invoke }) => claim?.operations?.[invoke.f]?.access === 'write');
  const subjectsOf = (invocation: Invocation): readonly string[] => {
    const keys = wording.keys(invocation);
    if (!isAboutRequests) return keys;
    return scalarsOf(invocation.invoke.value).flatMap(({ text }) => (keys.includes(text) ? [] : text));
  };
  const subjects = new Set(cited.flatMap(subjectsOf));
  if (subjects.size === 0) return [];
  const named = namedIn(view);
  return relatedOperations(view).filter((invocation) => {
    const own = subjectsOf(invocation);
    const isShared = own.some((subject) => subjects.has(subject) || view.isCited(subject));
    return own.length > 0 && !isShared && !named.has(invocation.invoke.index);
  });
}

/** The required faults that are not active during any operation of the story. */
export function unrelatedFaults(view: CaseView): readonly FaultInterval[] {
  const intervals = [...view.citations.cited, ...relatedOperations(view).map(intervalOf)];
  return requiredFaults(view).filter((fault) => !intervals.some((interval) => overlaps(fault, interval)));
}

function intervalOf({ invoke, completion = invoke }: Invocation): ShownWindow {
  return { fromNanos: invoke.time, toNanos: completion.time };
}

function lastRelated(view: CaseView, others: readonly Invocation[]): readonly Invocation[] {
  const { wording, isCited } = view;
  return others
    .filter((invocation) => invocation.outcome !== 'fail' && wording.keys(invocation).some(isCited))
    .slice(-MAX_RELATED);
}

/** Indices of the operations in a sentence, by default the one below the headline. */
export function namedIn(
  { witness, citations }: CaseView,
  parts: readonly Part[] = witness?.anomaly.parts ?? [],
): ReadonlySet<number | undefined> {
  return new Set(
    parts.flatMap((part) =>
      part.kind === 'operation' || part.kind === 'transaction' ? [citations.firstIndexOf(part.index)] : [],
    ),
  );
}

/** Returns the faults that are needed to reproduce the violation and that began before it ended. */
export function requiredFaults(view: CaseView): readonly FaultInterval[] {
  const end = violationEnd(view);
  return oneOfEach(view).filter((fault) => fault.fromNanos < end && isNeeded(view, fault));
}

/**
 * Returns one interval per fault. A fault may record several (a restart loop also records each crash), so prefer the
 * interval whose kind matches the plan.
 */
export function oneOfEach({ faults, failure }: CaseView): readonly FaultInterval[] {
  const planned = new Map(failure?.run.plan.faults.map(({ id, kind }) => [id, kind]));
  const chosen = new Map<number | undefined, FaultInterval>();
  for (const fault of faults) {
    const known = chosen.get(fault.id);
    const kind = planned.get(fault.id ?? -1);
    if (known === undefined || (known.kind !== kind && fault.kind === kind)) chosen.set(fault.id, fault);
  }
  return faults.filter((fault) => fault.id === undefined || isSweep(fault.kind) || chosen.get(fault.id) === fault);
}
