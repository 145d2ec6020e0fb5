// A final read can't tell a lost write from one that is still on its way. A simulation can, and records what it found.
import type { History } from '../../history/history.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { MICROS_PER_MILLI } from '../../support/units.ts';
import type { Guarantee } from './guarantee.ts';
import { startsFinalPhase } from './operations/final-reads.ts';
import type { Anomaly, Verdict } from './verdict.ts';

export const LATE = 'late';

/** The field `lateness` of the nemesis event `final`. */
export interface Lateness {
  /** The recovery time of the run, and the option that sets it. */
  readonly allowedMicros: number;
  readonly option: 'recoveryMicros' | 'recoveryMillis';
  /** For each guarantee that a longer recovery satisfied, the shortest such time that was tried. */
  readonly neededMicros: Readonly<Record<string, number>>;
}

/** Whether a verdict has an anomaly that a longer recovery may cure. */
export function seemsLate(guarantee: Guarantee, verdict: Verdict): boolean {
  return verdict.verdict === 'violated' && verdict.anomalies.some((anomaly) => mayBeLate(guarantee, anomaly));
}

function mayBeLate({ mayBeLate: kinds, property }: Guarantee, { kind }: Anomaly): boolean {
  return kinds?.includes(kind) ?? (property?.name === 'convergence' || property?.name === 'converged-values');
}

/** Renames the anomalies that the history shows to be only late. */
export function namingLateness<V extends Verdict>(guarantee: Guarantee, history: History, verdict: V): V {
  // A user's check may return anything.
  if (verdict?.verdict !== 'violated') return verdict;
  const lateness = history.nemesis().find(startsFinalPhase)?.['lateness'] as Lateness | undefined;
  const needed = lateness?.neededMicros?.[guarantee.name];
  if (lateness === undefined || typeof needed !== 'number') return verdict;
  const { allowedMicros, option } = lateness;
  const millis = Math.ceil(needed / MICROS_PER_MILLI);
  const setting =
    option === 'recoveryMillis'
      ? `recoveryMillis to ${millis}, or search with --recovery ${millis / 1000}s`
      : `recoveryMicros to ${needed}`;
  const rename = (anomaly: Anomaly): Anomaly => {
    if (!mayBeLate(guarantee, anomaly)) return anomaly;
    const times = sentence`${cite.duration(needed)} to recover instead of ${cite.duration(allowedMicros)}`;
    return {
      ...anomaly,
      ...sentence`${anomaly} That is only late: with ${times}, the final reads are right. If that is acceptable, set ${setting}.`,
      kind: LATE,
      seemed: anomaly.kind,
      headline: sentence`The system caught up too late: it needed up to ${times}.`,
    };
  };
  const [first, ...others] = verdict.anomalies;
  return { ...verdict, anomalies: [rename(first), ...others.map(rename)] };
}
