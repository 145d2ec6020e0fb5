import { partitionPoint } from '../../binary-search.ts';
import type { Guarantee } from '../guarantee.ts';
import type { History } from '../../history/history.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import { type Declaration, readDeclarations } from './declarations.ts';
import { readFaultIntervals } from '../cluster/fault-states.ts';

export const DETECTOR_ACCURACY: Guarantee = {
  name: 'detector-accuracy',
  promise: 'A node that was out of reach only for a moment is not declared dead.',
  anomalies: {
    'hasty-death': 'A node was declared dead, although there had been no trouble for longer than it may last.',
  },
  check: checkDetectorAccuracy,
};

const NANOS_PER_MICRO = 1000;
/**
 * Length of the interval in which earlier faults count, as a multiple of the tolerated time. News of a fault takes time
 * to spread.
 */
const MEMORY = 8;

/**
 * Checks eventual accuracy of failure detectors (Chandra and Toueg, "Unreliable failure detectors", JACM 1996) in a
 * quantified form: a member may be declared dead only after faults that lasted, in total, longer than the time that the
 * detector tolerates. Sound but incomplete: every fault counts, whichever node it affected. O(n log n).
 */
export function checkDetectorAccuracy(history: History): Verdict {
  const troubles = readFaultIntervals(history);
  const declarations = readDeclarations(history);
  /** The total length of the first so many intervals. They do not overlap. */
  const sums = [0];
  for (const { from, until } of troubles) sums.push(sums.at(-1)! + until - from);
  const troubledBefore = (nanos: number): number => {
    const over = partitionPoint(0, troubles.length, (nth) => troubles[nth]!.until <= nanos);
    return sums[over]! + Math.max(0, nanos - (troubles[over]?.from ?? Infinity));
  };
  const anomalies = declarations.flatMap((declaration) => {
    const { nanos, toleratedMicros } = declaration;
    const since = nanos - MEMORY * toleratedMicros * NANOS_PER_MICRO;
    const troubled = troubledBefore(nanos) - troubledBefore(since);
    return troubled > toleratedMicros * NANOS_PER_MICRO ? [] : [describeHaste(declaration, troubled)];
  });
  const exercised = { troubles: troubles.length, declarations: declarations.length };
  return verdictOf(anomalies, exercised, troubles.length === 0 ? 'there was no fault' : undefined);
}

function describeHaste({ by, member, toleratedMicros, index }: Declaration, troubledNanos: number): Anomaly {
  const millis = (nanos: number): number => Math.round(nanos / 1_000_000);
  return {
    kind: 'hasty-death',
    message: `${by} declared ${member} dead after ${millis(troubledNanos)} ms of faults in the last ${millis(MEMORY * toleratedMicros * NANOS_PER_MICRO)} ms; it says to tolerate ${millis(toleratedMicros * NANOS_PER_MICRO)} ms.`,
    operations: [index],
  };
}
