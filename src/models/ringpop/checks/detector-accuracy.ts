import {
  type Anomaly,
  cite,
  type Guarantee,
  type History,
  partitionPoint,
  plannedSetting,
  readFaultIntervals,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';
import { readDeaths, readMemberChanges } from './member-changes.ts';

type Tolerances = {
  /** A member that is unreachable for at most this time can refute its suspicion before it is declared dead. */
  readonly toleratedMicros: number;
  /** How far back faults count, as a multiple of the tolerated time. News of a fault takes time to spread. */
  readonly lookBackTolerances: number;
};

export function detectorAccuracy(tolerances: Tolerances): Guarantee {
  return {
    name: 'detector-accuracy',
    promise:
      'A node that was only briefly unreachable is not declared dead, and a suspect has the whole timeout to refute.',
    evidence: 'white-box',
    parameters: tolerances,
    anomalies: {
      'hasty-death': "A node was declared dead although the faults had not exceeded the failure detector's tolerance.",
      'premature-death': 'A node was declared dead before the suspicion of that incarnation had timed out.',
    },
    check: (history) => checkDetectorAccuracy(history, tolerances),
  };
}

const NANOS_PER_MICRO = 1000;
/** A timer may run fast by far less than this share. */
const MAX_DRIFT = 0.001;

/**
 * Checks eventual accuracy of failure detectors (Chandra and Toueg, "Unreliable failure detectors", JACM 1996) in a
 * quantified form: a member may be declared dead only after faults that lasted, in total, longer than the time that the
 * detector tolerates. Sound but incomplete: every fault counts, whichever node it affected. O(n log n).
 */
function checkDetectorAccuracy(history: History, tolerances: Tolerances): Verdict {
  const faultIntervals = readFaultIntervals(history);
  const declarations = readDeaths(history);
  const { toleratedMicros, lookBackTolerances } = tolerances;
  /** The total length of each prefix of the intervals, which do not overlap. */
  const sums = [0];
  for (const { from, until } of faultIntervals) sums.push(sums.at(-1)! + until - from);
  const faultNanosBefore = (nanos: number): number => {
    const over = partitionPoint(0, faultIntervals.length, (i) => faultIntervals[i]!.until <= nanos);
    return sums[over]! + Math.max(0, nanos - (faultIntervals[over]?.from ?? Infinity));
  };
  const anomalies = declarations.flatMap(({ by, member, report }) => {
    const windowMicros = lookBackTolerances * toleratedMicros;
    const nanos = faultNanosBefore(report.time) - faultNanosBefore(report.time - windowMicros * NANOS_PER_MICRO);
    if (nanos > toleratedMicros * NANOS_PER_MICRO) return [];
    return {
      kind: 'hasty-death',
      ...sentence`${cite.node(by)} declared ${cite.node(member)} dead${cite.entries(report)} after ${cite.duration(nanos / NANOS_PER_MICRO)} of faults in the last ${cite.duration(windowMicros)}; its configured tolerance is ${cite.duration(toleratedMicros)}.`,
    };
  });
  const exercised = { faultIntervals: faultIntervals.length, declarations: declarations.length };
  const whyVacuous = faultIntervals.length === 0 ? 'there was no fault' : undefined;
  return verdictOf([...anomalies, ...findPrematureDeaths(history)], exercised, whyVacuous);
}

/** The plan's `suspicionMicros` must pass between the first suspicion of an incarnation, on any node, and its death. */
function findPrematureDeaths(history: History): readonly Anomaly[] {
  const micros = plannedSetting(history, 'suspicionMicros');
  const suspectedAt = new Map<string, number>();
  return history.view(readMemberChanges).flatMap(({ by, member, status, incarnation, report }) => {
    const key = `${member} ${incarnation}`;
    const since = suspectedAt.get(key) ?? report.time;
    if (status === 'suspect') suspectedAt.set(key, since);
    const elapsed = (report.time - since) / NANOS_PER_MICRO;
    if (status !== 'faulty' || elapsed >= micros * (1 - MAX_DRIFT)) return [];
    return {
      kind: 'premature-death',
      ...sentence`${cite.node(by)} declared ${cite.node(member)} dead${cite.entries(report)} after ${cite.duration(elapsed)} of suspicion; the timeout is ${cite.duration(micros)}.`,
    };
  });
}
