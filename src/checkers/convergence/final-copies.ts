// Selects the reads that must agree.
import { partitionPoint } from '../../binary-search.ts';
import { groupBy } from '../../group-by.ts';
import { identityOf } from '../../history/canonical.ts';
import { HistoryError } from '../../history/history-error.ts';
import type { History, Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { countOf } from '../../text/plain-text.ts';
import { type KeyOperations, readAccesses } from '../accesses.ts';
import { isOfCore } from '../cluster/core.ts';
import { finalPhaseStart } from '../cluster/final-phase.ts';
import { hasFinalMarks, HINT_ON_FINAL, isMarkedFinal } from '../final-reads.ts';
import { isEmpty } from '../signatures.ts';
import { resultOf } from '../values.ts';
import type { Copy } from './copies.ts';

/** The final reads of a history, and what a verdict on them must say. */
export interface FinalReads {
  readonly copies: readonly Copy[];
  readonly whyVacuous?: string;
  readonly assumed: readonly string[];
  /** For reads that differ. */
  readonly hints: readonly string[];
}

export const NO_FINAL_READS: FinalReads = { copies: [], assumed: [], hints: [] };

/** The writes of a key that may have taken effect, in the order of their invocations. */
interface Writes {
  readonly starts: number[];
  /** For each write, the latest end of those up to it. One of unknown outcome ends when its client gives up. */
  readonly ends: Operation[];
}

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
    const writes = writesByKey.get(identityOf(key)) ?? { starts: [], ends: [] };
    const [end, latest] = [resultOf(operation), writes.ends.at(-1)];
    writes.starts.push(operation.invoke.index);
    writes.ends.push(latest !== undefined && latest.index > end.index ? latest : end);
    writesByKey.set(identityOf(key), writes);
  }
  const stated = settleMicros === undefined ? statedFinal(history) : hasSettled(history, settleMicros);
  const reads = accesses.reads.filter(({ operation }) => isCovered(operation));
  const lastReads = new Map(reads.map((read) => [identityOf([read.key, read.operation.invoke.process]), read]));
  const copies = (stated === undefined ? [...lastReads.values()] : reads).flatMap(
    ({ key, value, operation }): Copy[] => {
      const { starts, ends } = writesByKey.get(identityOf(key)) ?? { starts: [], ends: [] };
      const round = partitionPoint(0, starts.length, (i) => starts[i]! < resultOf(operation).index);
      const isQuiet = (ends[round - 1]?.index ?? -1) < operation.invoke.index;
      const isFinal = stated === undefined ? round === starts.length : stated(operation, ends.at(-1));
      return isQuiet && isFinal ? [{ key, value, source: operation, round }] : [];
    },
  );
  const hasEffect =
    accesses.writes.some(({ operation }) => operation.outcome === 'ok') || copies.some(({ value }) => !isEmpty(value));
  return { copies, ...evidenceOf(copies, writesByKey, hasEffect), hints: stated === undefined ? [HINT_ON_FINAL] : [] };
}

function evidenceOf(
  copies: readonly Copy[],
  writesByKey: ReadonlyMap<unknown, Writes>,
  hasEffect: boolean,
): Pick<FinalReads, 'whyVacuous' | 'assumed'> {
  const rounds = groupBy(copies, ({ key, round }) => identityOf([key, round]));
  const compared = [...rounds.values()].filter(({ length }) => length > 1);
  const settled = new Set(
    compared.flatMap(([copy]) =>
      copy!.round === writesByKey.get(identityOf(copy!.key))?.starts.length ? [identityOf(copy!.key)] : [],
    ),
  );
  const untested = writesByKey.size - settled.size;
  const assumed =
    untested === 0 ? [] : [`${countOf(untested, 'key')} without two final reads after the last update converged`];
  if (copies.length === 0)
    return { assumed, whyVacuous: 'no final read succeeded while its key was not being updated' };
  if (compared.length === 0) return { assumed, whyVacuous: 'no key had two final reads' };
  return hasEffect ? { assumed } : { assumed, whyVacuous: 'no update succeeded, and every final read was empty' };
}

/** Undefined if the history does not state which reads are final. */
function statedFinal(history: History): IsFinal | undefined {
  const phase = finalPhaseStart(history);
  // A key that is written in the final phase has had no time to converge, so none of its reads count.
  if (phase !== undefined) return (read, lastWrite) => (lastWrite?.index ?? -1) < phase && read.invoke.index > phase;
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
