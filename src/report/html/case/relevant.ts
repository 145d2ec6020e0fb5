import type { FaultInterval } from '../../../history/fault-intervals.ts';
import type { Invocation } from '../../../history/history.ts';
import { isCallFault } from '../../../nemesis/faults/catalogue.ts';
import type { Window } from '../timeline/layout.ts';
import { type CaseView, isNeeded } from './case-view.ts';

/** Runs up to this size, such as most shrunk ones, are described in full. */
const FEW_OPERATIONS = 6;
const MAX_RELATED = 8;

/** A timeline opens on the cited entries, the operations that explain them, and the start of each required fault. */
export function relevantIntervals(view: CaseView, cited: readonly Window[]): readonly Window[] {
  if (cited.length === 0) return [];
  return [
    ...cited,
    ...uncitedCauses(view).map(({ invoke, completion = invoke }) => ({
      fromNanos: invoke.time,
      toNanos: completion.time,
    })),
    ...requiredFaults(view).map(({ fromNanos }) => ({ fromNanos, toNanos: fromNanos })),
  ];
}

/** The related operations, if the anomaly cites only reads and observations, which show an effect but not its cause. */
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
  // A later operation cannot cause the violation, but it may be needed to show it: a read that reveals the order of
  // writes.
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

function lastRelated(view: CaseView, others: readonly Invocation[]): readonly Invocation[] {
  const { wording, isCited } = view;
  return others
    .filter((invocation) => invocation.outcome !== 'fail' && wording.keys(invocation).some(isCited))
    .slice(-MAX_RELATED);
}

/** Indices of the operations in the sentence below the headline. */
function namedIn({ witness, citations }: CaseView): ReadonlySet<number | undefined> {
  const parts = witness?.anomaly.parts ?? [];
  return new Set(
    parts.flatMap((part) =>
      part.kind === 'operation' || part.kind === 'transaction' ? [citations.firstIndexOf(part.index)] : [],
    ),
  );
}

/** The faults that are known to be needed, and began before the end of the violation. */
export function requiredFaults(view: CaseView): readonly FaultInterval[] {
  const end = violationEnd(view);
  return oneOfEach(view).filter((fault) => fault.fromNanos < end && isNeeded(view, fault));
}

/** One interval per fault, preferably of the planned kind. A restart loop also has an interval for each crash. */
export function oneOfEach({ faults, failure }: CaseView): readonly FaultInterval[] {
  const planned = new Map(failure?.run.plan.faults.map(({ id, kind }) => [id, kind]));
  const chosen = new Map<number | undefined, FaultInterval>();
  for (const fault of faults) {
    const known = chosen.get(fault.id);
    const kind = planned.get(fault.id ?? -1);
    if (known === undefined || (known.kind !== kind && fault.kind === kind)) chosen.set(fault.id, fault);
  }
  return faults.filter((fault) => fault.id === undefined || isCallFault(fault.kind) || chosen.get(fault.id) === fault);
}
