import type { Invocation } from '../../../history/history.ts';

/** The hint for a violation that depends on final reads, when the history doesn't mark any. */
export const HINT_ON_FINAL =
  'no read is marked `final?`, so the last reads count as final. If replicas may lag, end the test with marked reads after the replicas have caught up';

/** Whether an operation is marked `final?`, Jepsen's flag for reads that follow the recovery from all faults. */
export function isMarkedFinal({ invoke, completion }: Invocation): boolean {
  return invoke['final?'] === true || completion?.['final?'] === true;
}

/** Whether the history states which reads are final: at least one has the field `final?`, even if it is false. */
export function hasFinalMarks(reads: readonly Invocation[]): boolean {
  return reads.some((read) => isMarkedFinal(read) || read.invoke['final?'] === false);
}

/**
 * Selects the final reads: the successful reads that must reflect every update, even if replicas may lag. If the
 * history marks its final reads (see {@link hasFinalMarks}), the marks decide. Otherwise, each process's last read is
 * final if it succeeded and began after all updates ended. A process whose last read failed has no final read.
 */
export function finalReads(reads: readonly Invocation[], updates: readonly Invocation[]): readonly Invocation[] {
  if (hasFinalMarks(reads)) return reads.filter((read) => read.outcome === 'ok' && isMarkedFinal(read));
  const end = updates.reduce((last, { invoke, completion }) => Math.max(last, (completion ?? invoke).index), -1);
  const last = new Map(reads.map((read) => [read.invoke.process, read]));
  return [...last.values()].filter(({ invoke, outcome }) => outcome === 'ok' && invoke.index > end);
}
