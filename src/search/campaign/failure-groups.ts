import { isDeepStrictEqual } from 'node:util';
import { formatWitness } from '../../history/text/part.ts';
import type { FaultKind } from '../../nemesis/faults/catalogue.ts';
import type { SeedResult } from '../executors/run-batch.ts';
import { type RunResult, type Violation, violationsOf } from '../plans/run-result.ts';

/** Failing runs with the same signature. */
export interface FailureGroup {
  readonly signature: GroupSignature;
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
 * Groups failing runs by their likely cause, and keeps one result for each set of fault kinds.
 *
 * Finding out which faults a failure needs would mean removing each fault in turn. However, all runs that fail for the
 * same reason must contain the faults that it needs. Runs that share fault kinds are therefore grouped, and the shared
 * kinds go in the group's signature. Runs that share none either have different causes or need no fault at all.
 */
export class FailureGroups {
  readonly #clusters = new Map<string, Map<string, Cluster>>();

  /** Adds a run. Add runs in campaign order, because the earliest run wins a tie for the shortest. */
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
 * Merges each cluster into the group with which it shares the most fault kinds, starting with the clusters that have
 * the fewest kinds. If a run failed without any fault, the failure needs none, so all clusters join that run's group.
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
export interface GroupSignature extends Pick<RunResult, 'system' | 'variant' | 'outsideFaultModel'> {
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
