import type { GuaranteeResult } from '../../../checkers/core/claims/claim-result.ts';
import type { Anomaly, Violated } from '../../../checkers/core/verdict.ts';
import { type FaultInterval, faultIntervals } from '../../../history/fault-intervals.ts';
import { History } from '../../../history/history.ts';
import { instantText } from '../../../history/text/plain-text.ts';
import type { IsCited } from '../../../history/text/vocabulary.ts';
import { Wording } from '../../../history/text/wording.ts';
import type { RunResult } from '../../../search/plans/run-result.ts';
import type { NeededCondition } from '../../../search/shrink/conditions.ts';
import type { Topology } from '../../../simulation/topology.ts';
import type { TracedRun } from '../../../simulation/trace.ts';
import { healOf } from '../faults.ts';
import type { CheckedHistory, FailureCase, SystemFacts } from '../report-view.ts';
import { Citations, type Cited, citedBy, sentenceText } from './citations.ts';

/** The data shared by all sections of a run report. */
export interface CaseView extends Pick<CheckedHistory, 'history' | 'guarantees' | 'claim' | 'spec'> {
  /** The run. Undefined for an external history. */
  readonly failure: FailureCase | undefined;
  readonly system: SystemFacts | undefined;
  readonly trace: TracedRun | undefined;
  readonly topology: Topology | undefined;
  /** Number of clients, each with one process at a time. */
  readonly clients: number;
  readonly wording: Wording;
  /** Whether the system's timestamps count from the simulated epoch. */
  readonly isSimulated: boolean;
  /** Whether the report's main anomaly cites a key, name or value. */
  readonly isCited: IsCited;
  readonly faults: readonly FaultInterval[];
  /** The end of all faults; undefined if there were none. */
  readonly healNanos: number | undefined;
  readonly endNanos: number;
  /** False for a history without times, in which each entry is shown as one millisecond. */
  readonly isTimed: boolean;
  readonly witness: Witness | undefined;
  readonly citations: Citations;
  /** Ids of the faults that the failure needs; undefined if this was not tested. */
  readonly needed: ReadonlySet<number> | undefined;
}

export function caseViewOf(checked: FailureCase | CheckedHistory, system: SystemFacts | undefined): CaseView {
  const failure = 'run' in checked ? checked : undefined;
  const { history, isTimed } =
    'run' in checked ? { history: checked.run.history, isTimed: true } : withTimesToDraw(checked.history);
  const { guarantees } = 'run' in checked ? checked.result.claimResult : checked;
  const claim = 'run' in checked ? system?.claim : checked.claim;
  const witness = failure === undefined ? witnessesIn(guarantees)[0] : witnessOf(failure, system);
  const topology = topologyOf(history);
  const isSimulated = failure?.run.isSimulated === true;
  const wording = new Wording(history.operations, claim, isSimulated);
  const citations = new Citations(history, witness?.anomaly.operations ?? []);
  const faults = faultIntervals(history);
  const citedKeys = citations.cited.flatMap(({ invocation }) => (invocation ? wording.keys(invocation) : []));
  return {
    failure,
    system,
    trace: failure?.run.trace,
    history,
    guarantees,
    ...(claim === undefined ? {} : { claim }),
    ...('run' in checked || checked.spec === undefined ? {} : { spec: checked.spec }),
    topology,
    clients: topology === undefined || topology.clients.length === 0 ? clientCount(history) : topology.clients.length,
    wording,
    isSimulated,
    isCited: citedBy(witness?.anomaly, citedKeys),
    faults,
    healNanos: faults.length === 0 ? undefined : healOf(history)?.time,
    endNanos: history.operations.reduce((latest, { time }) => Math.max(latest, time), 0),
    isTimed,
    witness,
    citations,
    needed: failure === undefined ? undefined : neededFaults(failure),
  };
}

/** The distance at which the entries of a history without times are drawn. */
export const NANOS_PER_LINE = 1_000_000;
const NANOS_PER_DAY = 86_400_000_000_000;

/**
 * Prepares the times of a history from elsewhere, so that it can be drawn. Without times (readers then use line
 * numbers), each entry lasts a millisecond. Times of day are shifted to begin at 0.
 */
function withTimesToDraw(history: History): Pick<CaseView, 'history' | 'isTimed'> {
  const { operations } = history;
  const isTimed = history.hasTimes;
  const begin = operations.reduce((min, { time }) => Math.min(min, time), Infinity);
  if (isTimed && begin < NANOS_PER_DAY) return { history, isTimed };
  const timed = operations.map((operation) => {
    return { ...operation, time: isTimed ? operation.time - begin : operation.index * NANOS_PER_LINE };
  });
  return { history: new History(timed, { approximateTime: true }), isTimed };
}

/** A time in the run, such as `3.205 s`. In a history without times, the entry's index, such as `#12`. */
export function momentText({ isTimed }: Pick<CaseView, 'isTimed'>, nanos: number): string {
  return isTimed ? instantText(nanos) : `#${Math.round(nanos / NANOS_PER_LINE)}`;
}

const MAX_SMALL_OPERATIONS = 12;

/** Whether a run has so few operations that the timeline makes room for all of them. Most shrunk runs do. */
export function isSmallRun({ history }: Pick<CaseView, 'history'>): boolean {
  return history.invocations.length <= MAX_SMALL_OPERATIONS;
}

/**
 * The cited entries that show how the violation arose. In service tests, final reads only reveal it, often much later.
 */
export function causesOf({ citations: { cited }, history, failure }: CaseView): readonly Cited[] {
  if (failure?.run.plan.durationMicros === undefined) return cited;
  const finalIndex = history.nemesis().find(({ f }) => f === 'final')?.index ?? Infinity;
  const earlier = cited.filter(({ first }) => first.index < finalIndex);
  return earlier.length > 0 ? earlier : cited;
}

/** The report's main anomaly as plain text. Empty if there is no violation. */
export function witnessText({ witness, isSimulated }: CaseView): string {
  return witness === undefined ? '' : sentenceText(witness.anomaly.parts, isSimulated);
}

/** A failing run with its known causes: the part of a case that its headline needs. */
export interface ReportedFailure extends Pick<FailureCase, 'result' | 'shrunk' | 'explanation'> {
  readonly run: Pick<FailureCase['run'], 'plan' | 'isSimulated'> & Partial<Pick<FailureCase['run'], 'history'>>;
}

/** The violation that the page describes. */
export interface Witness {
  readonly guarantee: GuaranteeResult['name'];
  readonly verdict: Violated;
  readonly anomaly: Anomaly;
}

/**
 * Chooses the violation that was explained or preserved by shrinking; otherwise the expected one (of the variant, or of
 * the fault outside the fault model); otherwise the first one in the claim. Undefined if there is none.
 */
export function witnessOf(
  { result, explanation, shrunk }: Omit<ReportedFailure, 'run'>,
  system: SystemFacts | undefined,
): Witness | undefined {
  const signature = explanation?.signature ?? shrunk?.signature;
  const expected = signature?.guarantee ?? expectedGuarantee(result, system);
  const witnesses = witnessesIn(result.claimResult.guarantees);
  const witness = witnesses.find(({ guarantee }) => guarantee === expected) ?? witnesses[0];
  const kept = witness?.verdict.anomalies.find(({ kind }) => kind === signature?.kind);
  return witness === undefined || kept === undefined ? witness : { ...witness, anomaly: kept };
}

/** The first anomaly of each violated guarantee. */
export function witnessesIn(guarantees: readonly GuaranteeResult[]): readonly Witness[] {
  return guarantees.flatMap(({ name, verdict }) =>
    verdict.verdict === 'violated' ? [{ guarantee: name, verdict, anomaly: verdict.anomalies[0] }] : [],
  );
}

/** The guarantee that the run must violate; undefined for the correct system within its fault model. */
function expectedGuarantee(
  { variant, outsideFaultModel }: Pick<RunResult, 'variant' | 'outsideFaultModel'>,
  system: SystemFacts | undefined,
): GuaranteeResult['name'] | undefined {
  if (variant !== null) return system?.variants.find(({ name }) => name === variant)?.guarantee;
  if (outsideFaultModel !== null)
    return system?.claim.outsideFaultModel.find(({ name }) => name === outsideFaultModel)?.breaks;
  return undefined;
}

/** Ids of the faults that the failure needs, from `explain` or shrinking; undefined unless all faults were tested. */
export function neededFaults({ run: { plan }, explanation, shrunk }: ReportedFailure): ReadonlySet<number> | undefined {
  if (explanation !== undefined) {
    const needed = explanation.faults.filter(({ isNecessary }) => isNecessary).map(({ fault }) => fault.id);
    return new Set([...needed, ...explanation.enoughFaults]);
  }
  const ids = plan.faults.map(({ id }) => id);
  if (shrunk === undefined) return undefined;
  return shrunk.end === 'minimal' || ids.every((id) => shrunk.needed?.includes(id)) ? new Set(ids) : undefined;
}

/** The conditions other than faults that the failure is known to need. */
export function neededConditions({ explanation, shrunk }: ReportedFailure): readonly NeededCondition[] {
  return explanation?.conditions.filter(({ isNecessary }) => isNecessary) ?? shrunk?.conditions ?? [];
}

/** Whether the failure is known to need a fault. */
export function isNeeded({ needed, failure }: CaseView, { id = -1 }: FaultInterval): boolean {
  return needed?.has(id) ?? failure?.shrunk?.needed?.includes(id) ?? false;
}

/** The topology recorded in the history. Undefined for an external history. */
function topologyOf(history: History): Topology | undefined {
  const value = history.nemesis().find((op) => op.f === 'topology')?.value;
  return isTopology(value) ? value : undefined;
}

function isTopology(value: unknown): value is Topology {
  if (typeof value !== 'object' || value === null) return false;
  const { servers, clients } = value as Partial<Record<string, unknown>>;
  return isNamed(servers) && isNamed(clients);
}

function isNamed(items: unknown): boolean {
  return (
    Array.isArray(items) && items.every((item: unknown) => typeof item === 'object' && item !== null && 'name' in item)
  );
}

/** The largest count that `clientCount` tries before treating each process as a separate client. */
const MAX_TRIED = 1000;

interface TimeRange {
  readonly process: number;
  readonly first: number;
  last: number;
  isRetired: boolean;
}

/**
 * Infers the number of clients in a history without a topology. In Jepsen's numbering, after an unknown outcome a
 * client continues as process `p + clientCount`. Returns the smallest count consistent with that rule. If there is
 * none, returns the highest process number plus 1, making each process its own client.
 */
export function clientCount(history: History): number {
  const spans = spansOf(history);
  const above = spans.reduce((max, { process }) => Math.max(max, process + 1), 1);
  for (let count = 1; count <= Math.min(spans.length, MAX_TRIED); count++) if (fits(spans, count)) return count;
  return above;
}

/** Sorted by process number. */
function spansOf({ invocations }: History): readonly TimeRange[] {
  const spans = new Map<number, TimeRange>();
  for (const { invoke, completion, outcome } of invocations) {
    const process = Number(invoke.process);
    const last = completion?.index ?? Infinity;
    const isRetired = outcome === 'info';
    const known = spans.get(process);
    if (known === undefined) spans.set(process, { process, first: invoke.index, last, isRetired });
    else {
      known.last = last;
      known.isRetired = isRetired;
    }
  }
  return [...spans.values()].sort((a, b) => a.process - b.process);
}

/**
 * Whether `count` clients could have produced these processes: each client's next process must start after its previous
 * process has retired.
 */
function fits(spans: readonly TimeRange[], count: number): boolean {
  const latest = new Map<number, TimeRange>();
  const areInTurn = spans.every((span) => {
    const before = latest.get(span.process % count);
    latest.set(span.process % count, span);
    return before === undefined || (before.isRetired && before.last < span.first);
  });
  return areInTurn && latest.size < spans.length;
}
