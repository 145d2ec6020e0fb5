// Decides whether clients noticed a live run's faults. A busy machine also causes timeouts and slow responses, so one
// error during a fault proves nothing. Instead, we compare the time during faults with the time between them. Samples
// are time slices rather than operations, since a single machine stall hits all clients at once.
import { isAnswered } from '../../checkers/availability/answers.ts';
import { type ErrorCount, type FaultEffect, mergeErrors } from '../../checkers/core/claims/claim-result.ts';
import { finalPhaseStart } from '../../checkers/core/cluster/phases.ts';
import type { RunOutput } from '../../definition/run.ts';
import { type FaultInterval, faultIntervals, recordedMiss } from '../../history/fault-intervals.ts';
import type { History, Invocation } from '../../history/history.ts';
import { patternOf } from '../../history/text/plain-text.ts';
import { plainValue } from '../../history/text/values.ts';
import { findFault } from '../../nemesis/faults/catalogue.ts';
import { isCustomKind } from '../../nemesis/faults/custom.ts';
import { NANOS_PER_MILLI } from '../../support/units.ts';

const SLICE_NANOS = 100 * NANOS_PER_MILLI;
/** The significance level. It is low because a run makes dozens of comparisons. */
const SIGNIFICANCE = 0.001;
/** A symptom must be this many times as frequent during faults as between them. */
const MIN_RATIO = 2;
/** A slice is slow if an operation took this many times as long as usual in it, and at least `MIN_SLOW_NANOS`. */
const SLOW_FACTOR = 4;
const MIN_SLOW_NANOS = 50 * NANOS_PER_MILLI;
/** How many error kinds are compared separately, so that a steady one, such as a conflict, doesn't hide the rest. */
const MAX_ERROR_GROUPS = 8;
/** Errors that a busy machine does not cause. */
const DISCONNECTED = /ECONNRESET|ECONNREFUSED|connection (?:reset|refused|terminated unexpectedly)/i;

type Span = Pick<FaultInterval, 'fromNanos' | 'toNanos'>;

const MAX_ERRORS = 5;

/** Adds what clients saw of a run: their most frequent errors, and the effect of each kind of fault. */
export function withClientView(output: RunOutput, mustBeNoticed = true): RunOutput {
  const { history } = output;
  const faultEffects = measureFaultEffects(history);
  // Clients of a correct system can't notice a wrong clock, and custom faults report their own effect. If the run has
  // any other faults, clients must have noticed something.
  const isNoticed =
    faultEffects.some(({ effect }) => effect !== 'none') ||
    faultEffects.every(({ kind }) => findFault(kind)?.group === 'clock' || isCustomKind(kind));
  return {
    ...output,
    faultEffects,
    clientErrors: countErrors(history).slice(0, MAX_ERRORS),
    ...(mustBeNoticed &&
      !isNoticed && {
        whyUntested: 'clients noticed no fault: errors and latency were the same during faults as between them',
      }),
  };
}

/** The effect of each kind of fault, in the order of their first occurrence. */
export function measureFaultEffects(history: History): readonly FaultEffect[] {
  const faults = faultIntervals(history);
  const final = finalPhaseStart(history) ?? Infinity;
  const load = history.invocations.filter(({ invoke, completion }) => invoke.index < final && completion !== undefined);
  const slices = new Slices(load.map(spanOf));
  const errors = groupErrors(history, load);
  const symptoms = {
    errors: [errors.flat(), ...errors.slice(0, MAX_ERROR_GROUPS)].map((group) => slices.touchedBy(group.map(spanOf))),
    latency: [slowSlices(slices, load.map(spanOf), faults)],
  };
  const disconnects = errors.flat().filter((one) => DISCONNECTED.test(messageOf(one)));
  // Crashes caused by a custom fault count as part of that fault.
  const defined = faults.filter(({ kind }) => isCustomKind(kind)).map(({ id }) => id);
  const counted = faults.filter(
    (one) => recordedMiss(one) === undefined && (isCustomKind(one.kind) || !defined.includes(one.id)),
  );
  return [...Map.groupBy(counted, ({ kind }) => kind)].map(([kind, own]) => {
    if (explainsDisconnects(slices, own, disconnects)) return { kind, count: own.length, effect: 'errors' };
    const isCaused = (symptom: readonly boolean[]): boolean => {
      const during = slices.during(own, symptom);
      const faulty = slices.during(faults, symptom);
      return isMoreFrequent(
        symptom.filter((_, i) => slices.isActive[i] && during[i]),
        symptom.filter((_, i) => slices.isActive[i] && !faulty[i]),
      );
    };
    const effect = (['errors', 'latency'] as const).find((name) => symptoms[name].some(isCaused)) ?? 'none';
    return { kind, count: own.length, effect };
  });
}

/**
 * Whether several clients lost their connections, and only during these faults. This catches failovers that are too
 * brief for the statistical test.
 */
function explainsDisconnects(slices: Slices, faults: readonly Span[], disconnects: readonly Invocation[]): boolean {
  const symptom = slices.touchedBy(disconnects.map(spanOf).map(({ toNanos }) => ({ fromNanos: toNanos, toNanos })));
  const during = slices.during(faults, symptom);
  return (
    new Set(disconnects.map(({ invoke }) => invoke.process)).size > 1 &&
    symptom.every((isHit, i) => !isHit || during[i])
  );
}

function spanOf({ invoke, completion }: Invocation): Span {
  return { fromNanos: invoke.time, toNanos: completion!.time };
}

function slowSlices(slices: Slices, operations: readonly Span[], faults: readonly Span[]): readonly boolean[] {
  const longest = slices.longestOf(operations);
  const faulty = slices.touchedBy(faults);
  const quiet = longest.filter((_, i) => slices.isActive[i] && !faulty[i]).sort((a, b) => a - b);
  // Use the lower quartile as the normal latency, since recovery can take up most of the time between faults.
  const usual = quiet[quiet.length >> 2] ?? Infinity;
  return longest.map((nanos) => nanos > Math.max(MIN_SLOW_NANOS, SLOW_FACTOR * usual));
}

/** The time from the first operation to the last, in equal slices. */
class Slices {
  /** Whether any operation was in progress in each slice. Other slices prove nothing: the driver paused the clients. */
  readonly isActive: readonly boolean[];
  readonly #fromNanos: number;
  readonly #count: number;

  constructor(operations: readonly Span[]) {
    this.#fromNanos = operations[0]?.fromNanos ?? 0;
    this.#count = operations.reduce((count, { toNanos }) => Math.max(count, this.#indexOf(toNanos) + 1), 0);
    this.isActive = this.touchedBy(operations);
  }

  /** For each slice, the length of the longest span that overlaps it; -1 if there is none. */
  longestOf(spans: readonly Span[]): readonly number[] {
    const longest = Array.from({ length: this.#count }, () => -1);
    for (const { fromNanos, toNanos } of spans) {
      const last = Math.min(this.#indexOf(toNanos), this.#count - 1);
      for (let i = Math.max(0, this.#indexOf(fromNanos)); i <= last; i++)
        longest[i] = Math.max(longest[i]!, toNanos - fromNanos);
    }
    return longest;
  }

  touchedBy(spans: readonly Span[]): readonly boolean[] {
    return this.longestOf(spans).map((nanos) => nanos >= 0);
  }

  /** The slices covered by these faults and their recovery, which lasts as long as the symptom does. */
  during(faults: readonly Span[], symptom: readonly boolean[]): readonly boolean[] {
    const during = [...this.touchedBy(faults)];
    for (let i = 1; i < during.length; i++) during[i] ||= during[i - 1]! && (symptom[i]! || !this.isActive[i]);
    return during;
  }

  #indexOf(nanos: number): number {
    return Math.floor((nanos - this.#fromNanos) / SLICE_NANOS);
  }
}

/** Whether a symptom is clearly more frequent in a sample than in its control, by Fisher's exact test, one-sided. */
function isMoreFrequent(sample: readonly boolean[], control: readonly boolean[]): boolean {
  const hits = sample.filter(Boolean).length;
  const controlHits = control.filter(Boolean).length;
  if (hits * control.length < MIN_RATIO * controlHits * sample.length) return false;
  const logFactorials = [0];
  const size = sample.length + control.length;
  const allHits = hits + controlHits;
  for (let n = 1; n <= size; n++) logFactorials.push(logFactorials[n - 1]! + Math.log(n));
  const logChoose = (n: number, k: number): number => logFactorials[n]! - logFactorials[k]! - logFactorials[n - k]!;
  let chance = 0;
  for (let k = hits; k <= Math.min(sample.length, allHits); k++)
    chance += Math.exp(logChoose(sample.length, k) + logChoose(control.length, allHits - k) - logChoose(size, allHits));
  return chance < SIGNIFICANCE;
}

/**
 * The operations that ended with an error, grouped by message, most frequent first. A rejection that the workload
 * declares, such as `card declined`, is an answer and not an error.
 */
function groupErrors(history: History, invocations: readonly Invocation[]): readonly (readonly Invocation[])[] {
  const failed = invocations.filter((one) => one.completion?.error !== undefined && !isAnswered(history, one));
  const groups = Map.groupBy(failed, (one) => patternOf(messageOf(one)));
  return [...groups.values()].sort((a, b) => b.length - a.length);
}

/** The errors of all clients, most frequent first. */
export function countErrors(history: History): readonly ErrorCount[] {
  const failed = groupErrors(history, history.invocations).flat();
  return mergeErrors(failed.map((one) => ({ error: messageOf(one), count: 1 })));
}

function messageOf({ completion }: Invocation): string {
  const error = completion?.error;
  return typeof error === 'string' ? error : plainValue(error);
}
