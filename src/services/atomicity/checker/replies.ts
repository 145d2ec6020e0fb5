import type { DifferenceKind } from './accept.ts';
import type { Difference } from './differences.ts';
import type { MaskedRow, Outcome } from './outcome.ts';
import type { Reply, Trial } from './trial.ts';

export interface PairedReplies {
  /** Requests that succeeded in only one of the two trials, or that failed in different ways. */
  readonly differences: readonly Difference[];
  /** The replies to requests that succeeded in both trials. Their bodies are compared along with the rows. */
  readonly actual: readonly MaskedRow[];
  readonly expected: readonly MaskedRow[];
}

/** Pairs a trial's replies with a serial run's replies. */
export function pairReplies(trial: Trial, own: Outcome, serial: Outcome): PairedReplies {
  const paired = { differences: [] as Difference[], actual: [] as MaskedRow[], expected: [] as MaskedRow[] };
  const { kind } = trial.experiment;
  const others = [...serial.replies];
  for (const [i, [reply, actual]] of [...own.replies].entries()) {
    const [twin, expected] =
      (kind === 'serial' ? others[i] : others.findLast(([one]) => one.caller === reply.caller)) ?? [];
    if (reply.outcome === 'ok' && twin?.outcome === 'ok') {
      paired.actual.push(actual);
      paired.expected.push(expected!);
      continue;
    }
    const damage = differenceKindOf(reply, twin);
    if (damage === undefined) continue;
    paired.differences.push({ table: actual.change.table, damage, actual, expected });
  }
  return paired;
}

/** @param twin undefined if the serial order lacks the request */
function differenceKindOf(reply: Reply, twin: Reply | undefined): DifferenceKind | undefined {
  if (reply.outcome === 'ok') return 'success';
  if (twin?.outcome === 'ok') return 'failure-with-effect';
  if (reply.outcome === twin?.outcome && reply.status === twin.status) return undefined;
  return reply.outcome === 'refused' ? 'refusal' : 'error';
}
