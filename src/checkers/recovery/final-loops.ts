// In a final loop, a client repeats a final operation until the operation's `until` condition is met.
import type { History, Invocation } from '../../history/history.ts';
import type { ObservationDeclaration } from '../../history/text/vocabulary.ts';
import { clientOf, readTopology } from '../core/cluster/topology.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { checkIncomplete } from '../core/incomplete.ts';

/** The history entry that a client records when its loop ends. The value is a `LoopEnd`. */
export const LOOP_END = 'loop-end';

export interface LoopEnd {
  readonly f: string;
  /** `stalled` and `cut-short` both missed the deadline. A stalled loop got no new answers in its second half. */
  readonly outcome: 'met' | 'stalled' | 'cut-short';
}

const OUTCOMES = {
  met: 'met its "until" condition',
  stalled: 'missed the deadline of its "until" condition, and had stopped returning anything new',
  'cut-short':
    'missed the deadline of its "until" condition while it was still failing, skipped or returning new results (see "deadlineMillis")',
};
const describeEnd = ({ f, outcome }: LoopEnd): string => `the final ${f} ${OUTCOMES[outcome]}`;

export const LOOP_END_OBSERVATION: ObservationDeclaration = {
  describe: (value) => `stops repeating: ${describeEnd(value as LoopEnd)}`,
};

/**
 * Wraps a guarantee so that it holds only if every final loop met its condition. If a loop stalled, any data that it
 * didn't return is really missing, so violations are reported. If a loop was cut short, more data might still have
 * arrived, so the history is treated as incomplete.
 *
 * @param repeated the names of the operations with `until`
 */
export function afterFinalLoops(guarantee: Guarantee, repeated: readonly string[]): Guarantee {
  if (repeated.length === 0) return guarantee;
  return {
    ...guarantee,
    notes: (history) => [...(guarantee.notes?.(history) ?? []), ...describeEnds(history, 'stalled')],
    check(history) {
      // Require a finished loop from every client. Otherwise, shrinking could remove a loop and make every message look
      // lost.
      const clients = lastOfEachClient(history, history.invocations).length;
      const unfinished = repeated.find((f) => loopEndsIn(history).filter((end) => end.f === f).length < clients);
      const [cause = unfinished && `a client did not finish its final ${unfinished}`] = describeEnds(
        history,
        'cut-short',
      );
      if (cause !== undefined) return checkIncomplete(guarantee, history, cause);
      const verdict = history.view(guarantee.check);
      const [reason] = describeEnds(history, 'stalled');
      if (reason === undefined || verdict.verdict === 'violated' || verdict.verdict === 'unknown') return verdict;
      return { verdict: 'unknown', exercised: verdict.exercised, reason };
    },
  };
}

/** Keeps only the successful final operations that show the final state, dropping a loop's earlier rounds. */
export function withoutEarlierRounds(history: History, operations: readonly Invocation[]): readonly Invocation[] {
  const isRepeated = loopEndsIn(history).some(({ f }) => f === operations[0]?.invoke.f);
  return isRepeated ? lastOfEachClient(history, operations) : operations;
}

function loopEndsIn(history: History): readonly LoopEnd[] {
  return history.observations(LOOP_END).map(({ value }) => value as LoopEnd);
}

function describeEnds(history: History, outcome: LoopEnd['outcome']): readonly string[] {
  return loopEndsIn(history).flatMap((end) => (end.outcome === outcome ? [describeEnd(end)] : []));
}

function lastOfEachClient(history: History, operations: readonly Invocation[]): readonly Invocation[] {
  const topology = readTopology(history);
  return [...new Map(operations.map((one) => [topology && clientOf(topology, one.invoke.process), one])).values()];
}
