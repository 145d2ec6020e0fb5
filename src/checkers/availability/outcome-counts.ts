// Counts how each kind of operation fared with and without faults. One run has too few requests to show that a rejection
// stands for an outage, or that writes on a minority side only ever wait for the heal. The sum of many runs can.
import { classOf } from '../../history/declarations.ts';
import type { History, Invocation } from '../../history/history.ts';
import { countOf } from '../../history/text/plain-text.ts';
import type { Cluster } from '../core/cluster/cluster.ts';
import { type FaultState, isHealthy } from '../core/cluster/fault-states.ts';
import { finalPhaseStart } from '../core/cluster/phases.ts';
import { addCounts } from '../core/counts.ts';
import { isAnswered, isServedWell, requestsOf } from './answers.ts';

/** The requests of one kind that were in one situation and had the same outcome. A request can be in several. */
export interface OutcomeCount {
  readonly f: string;
  /**
   * - `minority`: the client could reach at most half of the servers.
   * - `faulty`: any other request during a fault.
   * - `owed`: the failover time had passed, and the client could reach the servers that the request needs.
   * - `fault-free`: the whole run was healthy.
   */
  readonly situation: 'healthy' | 'faulty' | 'minority' | 'owed' | 'fault-free';
  /** Narrows `faulty` to the requests whose client could reach all servers but this one. */
  readonly missing?: string;
  /** A `fallback` is marked `isDegraded`. A request is `outlasting` if its situation ended first, whatever it got then. */
  readonly outcome: 'ok' | 'fallback' | 'rejected' | 'unanswered' | 'outlasting';
  /** For a rejection: its error. Every failure of a `local` operation counts as a rejection. */
  readonly error?: string;
  readonly count: number;
  /** For `ok`, which is listed even with a count of 0: the number of runs in which the situation arose. */
  readonly runs?: number;
  /** How the requests compare with earlier ones of the same run, and with later ones (see `tallySituation`). */
  readonly before?: PairCounts;
  readonly after?: PairCounts;
  /** Whether a control had the outcome after the situation had arisen. */
  readonly recurs?: boolean;
}

/** How often an outcome occurred in pairs of a request during a fault and a control. */
export interface PairCounts {
  readonly inFaults: number;
  readonly inControls: number;
  /** The number of runs in which `inFaults` was the greater of the two, and in which it was the smaller. */
  readonly runsUp: number;
  readonly runsDown: number;
}

export const NO_PAIRS: PairCounts = { inFaults: 0, inControls: 0, runsUp: 0, runsDown: 0 };

type Situation = Pick<OutcomeCount, 'situation' | 'missing'>;
type Outcome = Pick<OutcomeCount, 'outcome' | 'error'>;

const OK: Outcome = { outcome: 'ok' };

interface Sample {
  readonly situations: readonly Situation[];
  readonly outcome: Outcome;
  /** False if the situation changed during the request, and for final requests, which the workload draws differently. */
  readonly isComparable: boolean;
}

/** @param owed the requests that the claim owed an answer during a fault, once it had had time to fail over */
export function tallyOutcomes(
  history: History,
  cluster: Cluster,
  owed: ReadonlySet<Invocation>,
): readonly OutcomeCount[] {
  const sent = new Set(requestsOf(history));
  const requests = history.invocations.filter((one) => sent.has(one) || classOf(history, one).access === 'local');
  const finalIndex = finalPhaseStart(history) ?? Infinity;
  const isFaultFree = cluster.states.every(isHealthy);
  const sampleOf = (request: Invocation): Sample => {
    const [client, states] = [cluster.clientOf(request), cluster.statesDuring(request)];
    const situationIn = (state: FaultState): OutcomeCount['situation'] => {
      if (isHealthy(state)) return 'healthy';
      return cluster.isOutnumbered(client, [state]) ? 'minority' : 'faulty';
    };
    const [situation = 'healthy', ...later] = states.map(situationIn);
    const [missing, ...more] = situation === 'healthy' ? [] : cluster.outOfReach(client, states);
    const situations: Situation[] = [{ situation }];
    if (missing !== undefined && more.length === 0) situations.push({ situation: 'faulty', missing });
    if (owed.has(request)) situations.push({ situation: 'owed' });
    if (isFaultFree) situations.push({ situation: 'fault-free' });
    const isSteady = later.every((other) => other === situation);
    const outcome: Outcome = isSteady ? outcomeOf(history, request) : { outcome: 'outlasting' };
    return { situations, outcome, isComparable: isSteady && request.invoke.index < finalIndex };
  };
  return [...Map.groupBy(requests, ({ invoke }) => invoke.f)].flatMap(([f, own]) => tallyKind(f, own.map(sampleOf)));
}

function outcomeOf(history: History, request: Invocation): Outcome {
  const { completion, outcome } = request;
  const isLocal = classOf(history, request).access === 'local';
  if (isLocal ? completion === undefined : !isAnswered(history, request)) return { outcome: 'unanswered' };
  if (outcome !== 'ok') return { outcome: 'rejected', error: String(completion?.error) };
  return { outcome: isServedWell(history, request) ? 'ok' : 'fallback' };
}

function tallyKind(f: string, samples: readonly Sample[]): readonly OutcomeCount[] {
  const situations = new Map(samples.flatMap((sample) => sample.situations).map((one) => [situationKey(one), one]));
  return [...situations.values()].flatMap((situation) => tallySituation(f, situation, samples));
}

/**
 * The controls are healthy requests. The later controls of a minority side may also come from the other side, since the
 * data has had the least time to change for them.
 */
function tallySituation(f: string, situation: Situation, samples: readonly Sample[]): readonly OutcomeCount[] {
  const key = situationKey(situation);
  const members = new Set(samples.filter((sample) => sample.situations.some((one) => situationKey(one) === key)));
  const isHealthyOne = (sample: Sample): boolean => sample.situations[0]!.situation === 'healthy';
  const isExposed = (sample: Sample): boolean => members.has(sample) && !isHealthyOne(sample);
  const isLaterControl = (sample: Sample): boolean =>
    situation.situation === 'minority' ? !members.has(sample) : isHealthyOne(sample);
  const comparable = samples.filter(({ isComparable }) => isComparable);
  const earlier = pairUp(comparable, isExposed, isHealthyOne);
  // Once a shop has sold out, its rejections would mask any that an earlier fault had caused.
  const lastSuccess = comparable.findLastIndex(({ outcome }) => outcome.outcome === 'ok');
  const later = pairUp(comparable.slice(0, Math.max(0, lastSuccess)).toReversed(), isExposed, isLaterControl);
  const onset = comparable.findIndex(isExposed);
  const laterControls = onset === -1 ? [] : comparable.slice(onset).filter(isLaterControl);
  const outcomes = new Map([OK, ...samples.map(({ outcome }) => outcome)].map((one) => [outcomeKey(one), one]));
  return [...outcomes].flatMap(([name, outcome]): OutcomeCount | [] => {
    const hasOutcome = (sample: Sample): boolean => outcomeKey(sample.outcome) === name;
    const counted = { f, ...situation, ...outcome, count: [...members].filter(hasOutcome).length };
    if (outcome.outcome === 'ok') return { ...counted, runs: 1 };
    const [before, after] = [compare(earlier, hasOutcome), compare(later, hasOutcome)];
    const recurs = laterControls.some(hasOutcome);
    const isCompared = recurs || [before, after].some(({ inFaults, inControls }) => inFaults + inControls > 0);
    if (isCompared) return { ...counted, before, after, recurs };
    return counted.count > 0 ? counted : [];
  });
}

/** Pairs each exposed request with the nearest control before it in the list that is still free. */
function pairUp(
  samples: readonly Sample[],
  isExposed: (sample: Sample) => boolean,
  isControl: (sample: Sample) => boolean,
): readonly [Sample, Sample][] {
  const free: Sample[] = [];
  const pairs: [Sample, Sample][] = [];
  for (const sample of samples)
    if (isControl(sample)) free.push(sample);
    else if (isExposed(sample) && free.length > 0) pairs.push([sample, free.pop()!]);
  return pairs;
}

function compare(pairs: readonly [Sample, Sample][], hasOutcome: (sample: Sample) => boolean): PairCounts {
  const inFaults = pairs.filter(([member]) => hasOutcome(member)).length;
  const inControls = pairs.filter(([, control]) => hasOutcome(control)).length;
  return { inFaults, inControls, runsUp: Number(inFaults > inControls), runsDown: Number(inFaults < inControls) };
}

/** Merges the counts that differ only in their numbers. */
export function addOutcomes(counts: readonly OutcomeCount[]): readonly OutcomeCount[] {
  const alike = Map.groupBy(counts, (one) => `${one.f} ${situationKey(one)} ${outcomeKey(one)}`);
  return [...alike.values()].map((same) =>
    same.reduce((a, b) => {
      const merged = { ...a, count: a.count + b.count };
      if (b.runs !== undefined) return { ...merged, runs: (a.runs ?? 0) + b.runs };
      if (b.before === undefined) return merged;
      const before = addCounts([a.before ?? NO_PAIRS, b.before]);
      const after = addCounts([a.after ?? NO_PAIRS, b.after ?? NO_PAIRS]);
      return { ...merged, before, after, recurs: a.recurs === true || b.recurs === true };
    }),
  );
}

/** Why the runs don't show that a minority side serves these operations before the fault ends; undefined if they do. */
export function whyNeverAlone(counts: readonly OutcomeCount[], operations: readonly string[]): string | undefined {
  const alone = counts.filter(
    ({ f, situation, count }) => situation === 'minority' && operations.includes(f) && count > 0,
  );
  const isUnserved = (some: readonly OutcomeCount[]): boolean =>
    some.every(({ outcome }) => outcome !== 'ok' && outcome !== 'rejected');
  const [subject = 'request', unserved = alone] =
    [...Map.groupBy(alone, ({ f }) => f)].find(([, own]) => isUnserved(own)) ?? [];
  if (!isUnserved(unserved)) return undefined;
  return unserved.some(({ outcome }) => outcome === 'fallback')
    ? `no ${subject} got more than a fallback on a minority side. If it needs other servers, declare it with requires: 'dependency'`
    : `no ${subject} was answered on a minority side while the fault lasted. Run more seeds, or --faults dead-node`;
}

/** Names the servers without which none of these operations succeeded, in phrases for the verdict. */
export function describeWeaknesses(counts: readonly OutcomeCount[], operations: readonly string[]): readonly string[] {
  const narrowed = counts.filter(({ f, missing }) => missing !== undefined && operations.includes(f));
  return [...Map.groupBy(narrowed, ({ missing }) => missing)]
    .filter(([, own]) => own.every(({ outcome, count }) => outcome !== 'ok' || count === 0))
    .map(([name, own]) => `nothing succeeded without ${name} (${countOf(sumOfCounts(own), 'request')})`);
}

export function situationKey({ situation, missing }: Situation): string {
  return `${situation} ${missing}`;
}

export function outcomeKey({ outcome, error }: Outcome): string {
  return `${outcome} ${error}`;
}

export function sumOfCounts(counts: readonly OutcomeCount[]): number {
  return counts.reduce((total, { count }) => total + count, 0);
}
