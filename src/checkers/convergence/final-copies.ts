// Selects the reads that must agree.
import { identityOf } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import { HistoryError } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { countOf } from '../../history/text/plain-text.ts';
import { cite } from '../../history/text/sentence.ts';
import { partitionPoint } from '../../support/binary-search.ts';
import { groupBy } from '../../support/group-by.ts';
import { isOfCore } from '../core/cluster/core.ts';
import { finalPhaseStart } from '../core/cluster/final-phase.ts';
import { type KeyOperations, readAccesses } from '../core/operations/accesses.ts';
import { hasFinalMarks, HINT_ON_FINAL, isMarkedFinal } from '../core/operations/final-reads.ts';
import { isEmpty } from '../core/operations/signatures.ts';
import { resultOf } from '../core/operations/values.ts';
import type { Copy } from './copies.ts';

/** A history's final reads, with the notes to include in the verdict. */
export interface FinalReads {
  readonly copies: readonly Copy[];
  readonly whyVacuous?: string;
  readonly assumed: readonly string[];
  /** Hints to show if the reads differ. */
  readonly hints: readonly string[];
}

export const NO_FINAL_READS: FinalReads = { copies: [], assumed: [], hints: [] };

/** The writes of a key that may have taken effect, in the order of their invocations. */
interface Writes {
  readonly key: unknown;
  readonly starts: number[];
  /**
   * `ends[i]` is the latest completion among writes 0 to `i`. A write with an unknown outcome counts as completed when
   * its client gives up.
   */
  readonly ends: Operation[];
}

type ReadCopy = Copy & { readonly source: Invocation };

/** Whether a read is final, given the end of the last write of its key. */
type IsFinal = (read: Invocation, lastWrite: Operation | undefined) => boolean;

/** @throws HistoryError for an unknown operation, or for `settleMicros` on a history without times */
export function findFinalReads(
  history: History,
  operations: KeyOperations,
  settleMicros: number | undefined,
): FinalReads {
  const isCovered = isOfCore(history);
  const accesses = readAccesses(history, operations);
  const writesByKey = new Map<unknown, Writes>();
  for (const { key, operation } of accesses.writes) {
    if (operation.outcome === 'fail' || !isCovered(operation)) continue;
    const writes = writesByKey.get(identityOf(key)) ?? { key, starts: [], ends: [] };
    const end = resultOf(operation);
    const latest = writes.ends.at(-1);
    writes.starts.push(operation.invoke.index);
    writes.ends.push(latest !== undefined && latest.index > end.index ? latest : end);
    writesByKey.set(identityOf(key), writes);
  }
  const stated = settleMicros === undefined ? statedFinal(history) : hasSettled(history, settleMicros);
  const reads = accesses.reads.filter(({ operation }) => isCovered(operation));
  const lastReads = new Map(reads.map((read) => [identityOf([read.key, read.operation.invoke.process]), read]));
  const copies = (stated === undefined ? [...lastReads.values()] : reads).flatMap(
    ({ key, value, operation }): ReadCopy[] => {
      const { starts, ends } = writesByKey.get(identityOf(key)) ?? { starts: [], ends: [] };
      const round = partitionPoint(0, starts.length, (i) => starts[i]! < resultOf(operation).index);
      const isQuiet = (ends[round - 1]?.index ?? -1) < operation.invoke.index;
      const isFinal = stated === undefined ? round === starts.length : stated(operation, ends.at(-1));
      return isQuiet && isFinal ? [{ key, value, source: operation, round }] : [];
    },
  );
  const hasEffect =
    accesses.writes.some(({ operation }) => operation.outcome === 'ok') || copies.some(({ value }) => !isEmpty(value));
  const { compared, untested } = coverageOf(copies, writesByKey);
  const isRead = ({ invoke }: Invocation): boolean => Object.hasOwn(operations.reads, invoke.f);
  const failed = history.invocations.filter(
    (call) => isRead(call) && call.outcome !== 'ok' && isMarkedFinal(call),
  ).length;
  const keys = cite.list(untested.map(cite.key), MAX_LISTED).message;
  const assumed = [
    ...(untested.length > 0
      ? [
          `not checked because fewer than two final reads followed the last update: ${untested.length === 1 ? 'key' : 'keys'} ${keys}`,
        ]
      : []),
    ...(failed > 0 ? [`${countOf(failed, 'final read')} that did not succeed would have agreed`] : []),
  ];
  const whyVacuous = whyUntested(copies.length, compared, hasEffect);
  return {
    copies,
    assumed,
    ...(whyVacuous !== undefined && { whyVacuous }),
    hints: stated === undefined ? [HINT_ON_FINAL] : [],
  };
}

const MAX_LISTED = 5;

function whyUntested(finalReads: number, comparedKeys: number, hasEffect: boolean): string | undefined {
  if (finalReads === 0) return 'no final read succeeded while its key was not being updated';
  if (comparedKeys === 0)
    return 'no key had two final reads after its last update, by different clients or from different nodes';
  return hasEffect ? undefined : 'no update succeeded, and every final read was empty';
}

/** Counts the keys that were read from two replicas after their last write, and lists the other written keys. */
function coverageOf(
  copies: readonly ReadCopy[],
  writesByKey: ReadonlyMap<unknown, Writes>,
): { readonly compared: number; readonly untested: readonly unknown[] } {
  const replicaOf = ({ source: { invoke, completion } }: ReadCopy): unknown => completion?.['node'] ?? invoke['node'];
  const latest = copies.filter(({ key, round }) => round === (writesByKey.get(identityOf(key))?.starts.length ?? 0));
  const compared = new Set<unknown>();
  for (const [identity, reads] of groupBy(latest, ({ key }) => identityOf(key)))
    if (new Set(reads.map((read) => identityOf(replicaOf(read) ?? [read.source.invoke.process]))).size > 1)
      compared.add(identity);
  const untested = [...writesByKey].flatMap(([identity, { key }]) => (compared.has(identity) ? [] : [key]));
  return { compared: compared.size, untested };
}

/**
 * Returns a predicate for final reads, based on the history's final phase or its `final?` marks. Returns undefined if
 * the history has neither.
 */
function statedFinal(history: History): IsFinal | undefined {
  const phase = finalPhaseStart(history);
  // A key that is written in the final phase has had no time to converge, so none of its reads count.
  if (phase !== undefined)
    return (read, lastWrite) =>
      (lastWrite?.index ?? -1) < phase && read.invoke.index > phase && read.invoke['final?'] !== false;
  return hasFinalMarks(history.invocations) ? isMarkedFinal : undefined;
}

function hasSettled(history: History, settleMicros: number): IsFinal {
  if (!(settleMicros >= 0)) throw new RangeError(`settleMicros must be a non-negative number, got ${settleMicros}`);
  if (settleMicros > 0 && history.invocations.length > 0 && !history.hasTimes)
    throw new HistoryError(
      'the history has no times; mark its final reads with "final?" instead of using --settle (`settleMicros`)',
    );
  const lastFault = history.nemesis().findLast(({ f }) => f !== 'final');
  // A fault that is still active at the end may keep replicas apart indefinitely.
  if (lastFault?.f.startsWith('start') === true) return () => false;
  const follows = ({ invoke }: Invocation, event: Operation | undefined): boolean =>
    event === undefined || (event.index < invoke.index && event.time + settleMicros * 1000 <= invoke.time);
  return (read, lastWrite) => follows(read, lastFault) && follows(read, lastWrite);
}
