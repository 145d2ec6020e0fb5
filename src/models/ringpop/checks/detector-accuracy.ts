import {
  cite,
  type Guarantee,
  type History,
  partitionPoint,
  readFaultIntervals,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/checkers';
import { readDeclarations } from './declarations.ts';

type LookBack = {
  /** How far back faults count, as a multiple of the tolerated time. News of a fault takes time to spread. */
  readonly lookBackTolerances: number;
};

export function detectorAccuracy(lookBack: LookBack): Guarantee {
  return {
    name: 'detector-accuracy',
    promise: 'A node that was only briefly unreachable is not declared dead.',
    evidence: 'white-box',
    parameters: lookBack,
    anomalies: {
      'hasty-death': "A node was declared dead although the faults had not exceeded the failure detector's tolerance.",
    },
    check: (history) => checkDetectorAccuracy(history, lookBack),
  };
}

const NANOS_PER_MICRO = 1000;

/**
 * Checks eventual accuracy of failure detectors (Chandra and Toueg, "Unreliable failure detectors", JACM 1996) in a
 * quantified form: a member may be declared dead only after faults that lasted, in total, longer than the time that the
 * detector tolerates. Sound but incomplete: every fault counts, whichever node it affected. O(n log n).
 */
function checkDetectorAccuracy(history: History, lookBack: LookBack): Verdict {
  const faultIntervals = readFaultIntervals(history);
  const declarations = readDeclarations(history);
  /** The total length of each prefix of the intervals, which do not overlap. */
  const sums = [0];
  for (const { from, until } of faultIntervals) sums.push(sums.at(-1)! + until - from);
  const faultNanosBefore = (nanos: number): number => {
    const over = partitionPoint(0, faultIntervals.length, (i) => faultIntervals[i]!.until <= nanos);
    return sums[over]! + Math.max(0, nanos - (faultIntervals[over]?.from ?? Infinity));
  };
  const anomalies = declarations.flatMap(({ by, member, toleratedMicros, report }) => {
    const windowMicros = lookBack.lookBackTolerances * toleratedMicros;
    const nanos = faultNanosBefore(report.time) - faultNanosBefore(report.time - windowMicros * NANOS_PER_MICRO);
    if (nanos > toleratedMicros * NANOS_PER_MICRO) return [];
    return {
      kind: 'hasty-death',
      ...sentence`${cite.node(by)} declared ${cite.node(member)} dead${cite.entries(report)} after ${cite.duration(nanos / NANOS_PER_MICRO)} of faults in the last ${cite.duration(windowMicros)}; its configured tolerance is ${cite.duration(toleratedMicros)}.`,
    };
  });
  const exercised = { faultIntervals: faultIntervals.length, declarations: declarations.length };
  return verdictOf(anomalies, exercised, faultIntervals.length === 0 ? 'there was no fault' : undefined);
}
