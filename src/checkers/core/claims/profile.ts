// What each kind of operation pays in each situation: CAP during a partition, and latency or staleness without one
// (Abadi's PACELC, IEEE Computer, 2012). A sum over operations or situations would hide both.
import { classOf } from '../../../history/declarations.ts';
import type { History, Invocation } from '../../../history/history.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import { isAnswered, isServedWell, requestsOf } from '../../availability/answers.ts';
import { MinoritySide } from '../../availability/minority-refuses.ts';
import { Cluster } from '../cluster/cluster.ts';
import { readFaultSpans } from '../cluster/fault-spans.ts';
import { finalPhaseStart } from '../cluster/phases.ts';
import { addCounts } from '../counts.ts';
import type { Measure } from '../guarantee.ts';
import { type Latencies, latenciesOf } from './latencies.ts';

/**
 * - `healthy`: the request ended before the first fault of its run. After a fault, a system may still be recovering.
 * - `majority`: a partition lasted throughout the request, and its client was on the side with a quorum.
 * - `cut-off`: the same on a side without one, where the client could still reach a server.
 * - `faulty`: any other request, during or after a fault.
 */
export type RequestSituation = (typeof SITUATIONS)[number];
export const SITUATIONS = ['healthy', 'majority', 'cut-off', 'faulty'] as const;

/** The requests of one kind in one situation. */
export interface ProfileEntry {
  readonly f: string;
  readonly situation: RequestSituation;
  readonly counts: {
    readonly requests: number;
    /** With a result, a fallback or a declared rejection. */
    readonly answered: number;
    readonly fallbacks: number;
    /** The answers that were examined for staleness, and those that missed an acknowledged update. */
    readonly examined: number;
    readonly stale: number;
  };
  /** Of the answered requests. */
  readonly latencies: Latencies;
}

export type Profile = readonly ProfileEntry[];

/** Final operations are left out, since a workload draws them differently. So is the start of the cluster. */
export function computeProfile(history: History, reads: Measure['reads'] = new Map()): Profile {
  const finalIndex = finalPhaseStart(history) ?? Infinity;
  const situationOf = situationsIn(history);
  const all = requestsOf(history).filter(({ invoke }) => invoke.index < finalIndex && invoke['final?'] !== true);
  // Until a write has succeeded, requests may be waiting for the first election, which is no cost of normal operation.
  const first = all.find((one) => one.outcome === 'ok' && classOf(history, one).access === 'write');
  const startedIndex = first !== undefined && situationOf(first) === 'healthy' ? first.completion!.index : -1;
  const requests = all.filter(({ invoke }) => invoke.index > startedIndex);
  const entryOf = (f: string, situation: RequestSituation, own: readonly Invocation[]): ProfileEntry => {
    const answers = own.filter((request) => isAnswered(history, request));
    const counts = {
      requests: own.length,
      answered: answers.length,
      fallbacks: answers.filter((answer) => !isServedWell(history, answer)).length,
      examined: answers.filter((answer) => reads.has(answer)).length,
      stale: answers.filter((answer) => reads.get(answer) === true).length,
    };
    const micros = answers.map(({ invoke, completion }) => (completion!.time - invoke.time) / NANOS_PER_MICRO);
    return { f, situation, counts, latencies: history.hasTimes ? latenciesOf(micros) : {} };
  };
  return [...Map.groupBy(requests, ({ invoke }) => invoke.f)].flatMap(([f, ofKind]) =>
    [...Map.groupBy(ofKind, situationOf)].map(([situation, own]) => entryOf(f, situation, own)),
  );
}

function situationsIn(history: History): (request: Invocation) => RequestSituation {
  // A fault without targets is still waiting for its trigger.
  const firstFault = history.view(readFaultSpans).find(({ targets }) => targets?.length !== 0)?.start.index ?? Infinity;
  const sideOf = sidesIn(history);
  return (request) => {
    const { invoke, completion = history.operations.at(-1) ?? invoke } = request;
    return completion.index < firstFault ? 'healthy' : (sideOf(request) ?? 'faulty');
  };
}

function sidesIn(history: History): (request: Invocation) => RequestSituation | undefined {
  const cluster = Cluster.of(history);
  if (cluster === undefined) return () => undefined;
  const minority = new MinoritySide(history, cluster);
  const hasVoters = cluster.topology.servers.some(({ votes }) => votes);
  return (request) => {
    const [client, states] = [cluster.clientOf(request), cluster.statesDuring(request)];
    if (states.some(({ partitions }) => partitions === 0) || !cluster.canReachAnyone(request)) return undefined;
    if (hasVoters ? minority.has(request, 0) : cluster.isOutnumbered(client, states)) return 'cut-off';
    const isAlone = states.some((state) =>
      hasVoters ? cluster.isCutOff(client, [state]) : cluster.isOutnumbered(client, [state]),
    );
    return isAlone ? undefined : 'majority';
  };
}

/** Adds up the entries of the same operation and situation. */
export function addProfiles(...profiles: readonly Profile[]): Profile {
  const alike = Map.groupBy(profiles.flat(), ({ f, situation }) => `${situation} ${f}`);
  return [...alike.values()].map((same) => ({
    ...same[0]!,
    counts: addCounts(same.map(({ counts }) => counts)),
    latencies: addCounts(same.map(({ latencies }) => latencies)),
  }));
}

/** The total of some operations in one situation, or in all. The operations should make the same choice. */
export function countsIn(
  profile: Profile,
  operations: readonly string[],
  situation?: RequestSituation,
): ProfileEntry['counts'] {
  const entries = profile.filter((one) => operations.includes(one.f) && one.situation === (situation ?? one.situation));
  return addCounts([NO_REQUESTS, ...entries.map(({ counts }) => counts)]);
}

const NO_REQUESTS: ProfileEntry['counts'] = { requests: 0, answered: 0, fallbacks: 0, examined: 0, stale: 0 };

/** The profile of a run that was disturbed from its start, in a way that its history doesn't record. */
export function neverHealthy(profile: Profile): Profile {
  return addProfiles(profile.map((one) => (one.situation === 'healthy' ? { ...one, situation: 'faulty' } : one)));
}

/** What the results of capcheck 1.2 to 1.5 have instead of a profile: sums over all operations. */
interface PooledCost {
  readonly minorityOperations: number;
  readonly minorityAnswered: number;
  readonly majority?: { readonly observed: number; readonly of: number };
  readonly partitionLatencies?: Latencies;
  readonly healthyLatencies?: Latencies;
}

/** The profile of a stored result that has none. */
export function pooledProfile(cost: PooledCost): Profile {
  const entryOf = (
    f: string,
    situation: RequestSituation,
    answered = 0,
    requests = 0,
    latencies = {},
  ): ProfileEntry => {
    return { f, situation, counts: { requests, answered, fallbacks: 0, examined: 0, stale: 0 }, latencies };
  };
  const entries = [
    entryOf('all operations', 'healthy', 0, 0, cost.healthyLatencies),
    entryOf('all operations', 'majority', cost.majority?.observed, cost.majority?.of),
    entryOf('all operations', 'cut-off', cost.minorityAnswered, cost.minorityOperations),
    entryOf('all operations in a partition', 'faulty', 0, 0, cost.partitionLatencies),
  ];
  return entries.filter(({ counts, latencies }) => counts.requests + Object.keys(latencies).length > 0);
}
