import { setImmediate } from 'node:timers/promises';
import { type Plan, requestOf } from '../../definition/plan.ts';
import { isExact } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { formatWitness } from '../../history/text/part.ts';
import type { FaultKind } from '../../nemesis/faults/catalogue.ts';
import { capabilitiesOf } from '../../runners/runner-of.ts';
import { groupBy } from '../../support/group-by.ts';
import type { SeedResult } from '../engine/run-batch.ts';
import { drawPlan } from '../plans/draw-plan.ts';
import { type RunResult, type Violation, violationsOf } from '../plans/run-result.ts';
import { probe } from '../shrink/probe.ts';

/** Failing runs with the same signature. */
export interface FailureGroup {
  readonly signature: Signature;
  readonly runs: number;
  /** The failing run with the fewest events, if possible among those that can be replayed. */
  readonly fastest: SeedResult;
  readonly message: string;
}

/** Failing runs with the same violation and the same fault kinds. */
interface Cluster {
  readonly violation: Violation;
  runs: number;
  fastest: SeedResult;
  message: string;
}

/**
 * Groups failing runs by signature, and keeps one result for each set of fault kinds.
 *
 * The faults that a failure needs are unknown until each has been removed in turn. But every run that fails for one
 * cause has the faults which this cause needs. So runs with common fault kinds form one group, whose signature has
 * these common kinds. Runs without common kinds have different causes, or need no fault at all.
 */
export class FailureGroups {
  readonly #clusters = new Map<string, Map<string, Cluster>>();

  /** Adds a run. Runs must come in the order of the campaign, since the first of several equally short runs is kept. */
  add(result: SeedResult): void {
    for (const violation of violationsOf(result)) {
      const { system, variant, outsideFaultModel } = result;
      const { kind, cause = kind } = violation.anomaly;
      const key = JSON.stringify([system, variant, outsideFaultModel, violation.guarantee, cause]);
      let alike = this.#clusters.get(key);
      if (alike === undefined) this.#clusters.set(key, (alike = new Map()));
      addTo(alike, violation, result);
    }
  }

  /** All groups, sorted by system and guarantee in the order of their first failure. */
  list(): readonly FailureGroup[] {
    return [...this.#clusters.values()].flatMap((alike) => mergeByCommonFaults([...alike.values()]));
  }
}

function addTo(alike: Map<string, Cluster>, violation: Violation, result: SeedResult): void {
  const faults = result.faults.join();
  const cluster = alike.get(faults);
  if (cluster === undefined) {
    alike.set(faults, { violation, runs: 1, fastest: result, message: formatWitness(violation.anomaly) });
    return;
  }
  cluster.runs++;
  if (!isBetter(result, cluster.fastest)) return;
  cluster.fastest = result;
  cluster.message = formatWitness(violation.anomaly);
}

function isBetter(one: SeedResult, other: SeedResult): boolean {
  const rank = ({ original }: SeedResult): number => Number(original?.isReplayable === false);
  return (rank(one) - rank(other) || one.events - other.events) < 0;
}

/** A mutable group. */
interface Draft {
  readonly first: Cluster;
  common: readonly FaultKind[];
  runs: number;
  fastest: SeedResult;
  message: string;
}

/**
 * Adds each cluster to the group with the most common fault kinds, beginning with the smallest set of kinds. A failure
 * without faults absorbs all others, since it needs no fault.
 */
function mergeByCommonFaults(clusters: readonly Cluster[]): readonly FailureGroup[] {
  const faultsOf = (cluster: Cluster): readonly FaultKind[] => cluster.fastest.faults;
  const smallestFirst = [...clusters].sort((a, b) => faultsOf(a).length - faultsOf(b).length);
  const drafts: Draft[] = [];
  for (const cluster of smallestFirst) {
    const [nearest] = drafts
      .map((draft) => ({ draft, common: draft.common.filter((kind) => faultsOf(cluster).includes(kind)) }))
      .filter(({ draft, common }) => common.length > 0 || draft.common.length === 0)
      .sort((a, b) => b.common.length - a.common.length);
    if (nearest === undefined) drafts.push({ ...cluster, first: cluster, common: faultsOf(cluster) });
    else join(nearest.draft, nearest.common, cluster);
  }
  return drafts.map(({ first, common, runs, fastest, message }) => {
    const { system, variant, outsideFaultModel } = fastest;
    const { guarantee, anomaly } = first.violation;
    const signature = { system, variant, outsideFaultModel, guarantee, anomaly: anomaly.kind, faults: common };
    const { cause } = anomaly;
    return { signature: { ...signature, ...(cause !== undefined && { cause }) }, runs, fastest, message };
  });
}

function join(draft: Draft, common: readonly FaultKind[], { runs, fastest, message }: Cluster): void {
  draft.common = common;
  draft.runs += runs;
  if (!isBetter(fastest, draft.fastest)) return;
  draft.fastest = fastest;
  draft.message = message;
}

/** The common properties of failures with one cause. */
export interface Signature extends Pick<RunResult, 'system' | 'variant' | 'outsideFaultModel'> {
  readonly guarantee: string;
  /** Kind of the anomaly. */
  readonly anomaly: string;
  /** See `Anomaly.cause`. */
  readonly cause?: string;
  /** The kinds of faults that all these failures had, sorted. */
  readonly faults: readonly FaultKind[];
}

/** A group whose necessary faults were determined. */
export interface DiagnosedGroup extends FailureGroup {
  /** Kinds of faults that its fastest run needs to fail, sorted; null if they were not determined. */
  readonly necessary: readonly FaultKind[] | null;
}

/** Maximum number of diagnosed groups. Each takes several runs per fault kind. */
const MAX_GROUPS = 20;

/**
 * Determines the necessary faults of the first groups, and merges groups that need the same ones, since their other
 * faults are irrelevant. An abort stops the diagnosis; the remaining groups stay as they are.
 */
export async function diagnoseGroups(
  groups: readonly FailureGroup[],
  necessaryOf: (group: FailureGroup) => Promise<readonly FaultKind[] | null>,
  signal: AbortSignal,
): Promise<readonly DiagnosedGroup[]> {
  const diagnosed: DiagnosedGroup[] = [];
  for (const [i, group] of groups.entries()) {
    // Gives signal handlers a chance to run.
    await setImmediate();
    const isDiagnosed = i < MAX_GROUPS && !signal.aborted;
    diagnosed.push({ ...group, necessary: isDiagnosed ? await necessaryOf(group) : null });
  }
  return [...groupBy(diagnosed, keyOf).values()].map((alike) => alike.reduce(merge));
}

/** Groups without a diagnosis keep their own keys, since their signatures differ. */
function keyOf({ signature, necessary }: DiagnosedGroup): string {
  const { faults, system, variant, outsideFaultModel, guarantee, anomaly, cause } = signature;
  return JSON.stringify([system, variant, outsideFaultModel, guarantee, anomaly, cause, necessary ?? { faults }]);
}

function merge(one: DiagnosedGroup, other: DiagnosedGroup): DiagnosedGroup {
  const faults = one.signature.faults.filter((kind) => other.signature.faults.includes(kind));
  const { fastest, message, necessary } = isBetter(other.fastest, one.fastest) ? other : one;
  return { signature: { ...one.signature, faults }, runs: one.runs + other.runs, fastest, message, necessary };
}

/**
 * The kinds of faults that the fastest run of a group needs for this failure, sorted. Removes kinds from its plan one
 * at a time until none can be removed. Each removal can enable others, since faults can hide each other's effects.
 * Null once `isOver`, and if runs cannot be repeated or take so long that this is left to `shrink`.
 *
 * @param onRun called before each run
 */
export async function necessaryFaults(
  system: System,
  { signature, fastest }: FailureGroup,
  isOver?: () => boolean,
  onRun?: () => void,
): Promise<readonly FaultKind[] | null> {
  if (!isExact(system) || capabilitiesOf(system).isSlow) return null;
  const { guarantee, anomaly: kind } = signature;
  let enough = drawPlan(system, requestOf(fastest));
  for (let before: Plan | undefined; before !== enough;) {
    before = enough;
    for (const spared of kindsOf(before)) {
      onRun?.();
      // Gives signal handlers a chance to run.
      await setImmediate();
      if (isOver?.() === true) return null;
      const plan = withoutKind(enough, spared);
      const { evidence } = await probe(system, { plan, signature: { guarantee, kind }, isControlled: false });
      if (evidence !== undefined) enough = plan;
    }
  }
  return kindsOf(enough);
}

function kindsOf({ faults }: Plan): readonly FaultKind[] {
  return [...new Set(faults.map(({ kind }) => kind))].sort();
}

function withoutKind(plan: Plan, kind: FaultKind): Plan {
  return { ...plan, faults: plan.faults.filter((fault) => fault.kind !== kind) };
}
