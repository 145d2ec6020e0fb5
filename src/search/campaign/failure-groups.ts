import { isDeepStrictEqual } from 'node:util';
import { formatWitness } from '../../history/text/part.ts';
import type { FaultKind } from '../../nemesis/faults/catalogue.ts';
import type { SeedResult } from '../engine/run-batch.ts';
import { type RunResult, type Violation, violationsOf } from '../plans/run-result.ts';

/** Failing runs with the same signature. */
export interface FailureGroup {
  readonly signature: Signature;
  readonly runs: number;
  /** The failing run with the fewest events. */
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
  return one.events < other.events;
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

/** Whether another group's runs have the same violation, and include every fault that this group needs. */
export function explains({ signature }: FailureGroup, necessary: readonly FaultKind[], other: FailureGroup): boolean {
  const isAlike = isDeepStrictEqual({ ...signature, faults: [] }, { ...other.signature, faults: [] });
  return isAlike && necessary.every((kind) => other.signature.faults.includes(kind));
}

/** Returns the group with another group's runs added to its count. */
export function absorb<Group extends FailureGroup>(group: Group, other: FailureGroup): Group {
  const faults = group.signature.faults.filter((kind) => other.signature.faults.includes(kind));
  return { ...group, signature: { ...group.signature, faults }, runs: group.runs + other.runs };
}
