// Which of two writes has the higher timestamp, under last-writer-wins. A history offers two kinds of evidence:
//
//   real time  One write began well after the other had ended. That binds clocks, but not counters.
//   knowledge  A replica had the other write when it got this one. That binds counters, but not clocks that differ.
//
// A store that doesn't say which it uses passes if it respects real time, and fails if it contradicts both.
import { identityOf } from '../../history/canonical.ts';
import { type EffectName, hasEffect, hasOnlyEffects } from '../../history/fault-effects.ts';
import { faultIntervals } from '../../history/fault-intervals.ts';
import type { History, Invocation } from '../../history/history.ts';
import { HistoryError } from '../../history/history-error.ts';
import { knownClockError } from '../core/cluster/clock-error.ts';
import { clientOf, readTopology } from '../core/cluster/topology.ts';
import { nodeOf, replicaUsedBy } from '../core/operations/final-reads.ts';
import { acknowledgedAt, isAcknowledgedBefore } from '../core/operations/precedence.ts';
import { resultOf } from '../core/operations/values.ts';

export const TIMESTAMPS = ['server', 'client', 'logical', 'arbitrary'] as const;

interface WriteOrderOptions {
  readonly clockErrorMicros?: number;
  readonly timestamps?: (typeof TIMESTAMPS)[number];
}

/** Whether `later` must have a higher timestamp than `earlier`, whose value the reads `sightings` returned. */
export type Outranks = (later: Invocation, earlier: Invocation, sightings: readonly Invocation[]) => boolean;

export interface WriteOrder {
  /** The order that a history must respect to pass. */
  readonly expected: Outranks;
  /** The part of it that holds in every store that fits the options. A history that contradicts it fails. */
  readonly certain: Outranks;
  /** What to state if a history does neither. */
  readonly advice: string;
  readonly assumed: readonly string[];
}

const NEVER: Outranks = () => false;

const ADVICE_ON_COUNTERS =
  "For Lamport clocks or version counters, add --timestamps logical (`timestamps: 'logical'`). If any write may win, add --timestamps arbitrary";

/** Faults that can lose a request, but neither hold it back nor copy it. */
const LOSSES: readonly EffectName[] = ['cut', 'cut-servers', 'lossy', 'filtered', 'down'];
const OF_CLOCKS: readonly EffectName[] = ['skewed', 'drifting', 'diverging', 'frozen', 'leaping'];

/** Without faults, a copy of a request takes at most this many times as long as the slowest answered request. */
const TAIL_FACTOR = 3;

export function writeOrder(history: History, { clockErrorMicros, timestamps }: WriteOrderOptions): WriteOrder {
  if (timestamps === 'arbitrary') return { expected: NEVER, certain: NEVER, advice: '', assumed: [] };
  if (Number(clockErrorMicros) > 0 && history.invocations.length > 0 && !history.hasTimes)
    throw new HistoryError('the history has no times, so the clock error (`clockErrorMicros`) must be 0 or left out');
  const clock = history.hasTimes ? 'time' : 'index';
  const topology = readTopology(history);
  const clientIn = ({ invoke: { process } }: Invocation) => (topology ? clientOf(topology, process) : process);
  const isStampedOnce = topology === undefined || timestamps === 'server' || timestamps === 'client';
  const lastStampOf = isStampedOnce ? (write: Invocation) => resultOf(write)[clock] : lastCopies(history);
  const follows = (later: Invocation, earlier: Invocation, errorMicros = 0): boolean =>
    isAcknowledgedBefore(earlier, later) && lastStampOf(earlier) + errorMicros * 1000 <= later.invoke[clock];
  const assumed = isStampedOnce ? [] : ['a write that ran during a fault may have been applied again later'];
  if (timestamps === 'logical') {
    const hadSeen = knowledgeOf(history, replicaUsedBy);
    const outranks: Outranks = (later, earlier, reads) => follows(later, earlier) && hadSeen(later, earlier, reads);
    return { expected: outranks, certain: outranks, advice: '', assumed };
  }

  function byClocks(errorMicros: number): Outranks {
    if (timestamps !== 'client') return (later, earlier) => follows(later, earlier, errorMicros);
    return (later, earlier) =>
      earlier.invoke[clock] + (clientIn(later) === clientIn(earlier) ? 0 : errorMicros * 1000) < later.invoke[clock];
  }
  const bound = clockErrorMicros ?? knownClockError(history);
  if (bound === undefined) {
    const advice = `Only wrong clocks can explain that. State how much two of the store's clocks may differ (\`clockErrorMicros\`), as in --clock-error 100ms; a single clock has --clock-error 0. ${ADVICE_ON_COUNTERS}`;
    return { expected: byClocks(0), certain: byClocks(Infinity), advice, assumed };
  }
  const expected = byClocks(bound);
  if ((clockErrorMicros ?? timestamps) !== undefined) return { expected, certain: expected, advice: '', assumed };
  // The counter may be the replica's or the client's, so both must have seen the write.
  const hadSeen = knowledgeOf(history, (operation) => [nodeOf(operation), clientIn(operation)]);
  return {
    expected,
    certain: (later, earlier, reads) =>
      nodeOf(later) !== undefined && expected(later, earlier, reads) && hadSeen(later, earlier, reads),
    advice: `The clocks of this run can't explain that. If timestamps come from clocks, it is a bug: state their bound with --clock-error (\`clockErrorMicros\`) to have it reported. ${ADVICE_ON_COUNTERS}`,
    assumed,
  };
}

/**
 * Returns a function for the latest time at which a write can get a timestamp in one of capcheck's own runs. A client's
 * retry or the network's duplicate may reach a server after the write has been acknowledged. A fault may hold that copy
 * back for any time. One that only loses messages leaves a copy behind only if the client waited and tried again.
 */
function lastCopies(history: History): (write: Invocation) => number {
  const faults = history
    .view(faultIntervals)
    .filter((fault) => !hasEffect(fault, ...OF_CLOCKS))
    .map((fault) => ({
      onlyLoses: hasOnlyEffects(fault, ...LOSSES),
      from: hasEffect(fault, 'replayed') ? 0 : fault.fromNanos,
      to: fault.toNanos,
    }));
  const heal = history.nemesis().find(({ f }) => f === 'heal');
  if (heal !== undefined && Reflect.get(Object(heal.value), 'hadPriorities') === true)
    faults.push({ onlyLoses: false, from: 0, to: heal.time });
  const faultsDuring = ({ invoke }: Invocation, end: number) =>
    faults.filter(({ from, to }) => from <= end && invoke.time <= to);
  const nanosOf = (operation: Invocation): number => resultOf(operation).time - operation.invoke.time;
  const slowest = history.invocations
    .filter((request) => request.outcome === 'ok' && faultsDuring(request, resultOf(request).time).length === 0)
    .reduce((longest, request) => Math.max(longest, nanosOf(request)), 0);
  return (write) => {
    const usual = resultOf(write).time + TAIL_FACTOR * slowest;
    const mayBeHeld = faultsDuring(write, usual).some(({ onlyLoses }) => !onlyLoses || nanosOf(write) > slowest);
    return mayBeHeld ? Infinity : usual;
  };
}

/** A write has seen another if, before it began, that one was acknowledged or read in the same place. */
function knowledgeOf(history: History, placeOf: (operation: Invocation) => unknown): Outranks {
  const idOf = (operation: Invocation): unknown => identityOf(placeOf(operation));
  // A replica may show a value that is not on its disk yet, and forget it in a crash.
  const upsets = history.view(faultIntervals).filter((fault) => !hasEffect(fault, 'cut', 'cut-servers', 'filtered'));
  const isRemembered = (read: Invocation, write: Invocation): boolean =>
    upsets.every(({ start }) => start.index < read.invoke.index || start.index > acknowledgedAt(write));
  const byPlace = new WeakMap<object, ReadonlyMap<unknown, readonly Invocation[]>>();
  return (later, earlier, sightings) => {
    if (idOf(later) === idOf(earlier)) return true;
    if (!byPlace.has(sightings)) byPlace.set(sightings, Map.groupBy(sightings, idOf));
    const local = byPlace.get(sightings)?.get(idOf(later));
    const read = local?.findLast((one) => isAcknowledgedBefore(one, later));
    return read !== undefined && isRemembered(read, later);
  };
}
