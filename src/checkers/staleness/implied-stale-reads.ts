// An AP claim gives up fresh reads, whether or not it lists that trade-off.
import { canonicalText } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import { attempt } from '../../support/attempt.ts';
import type { Tradeoff } from '../core/guarantee.ts';
import type { EntryAccessor } from '../core/operations/accesses.ts';
import { isAcknowledgedBefore, mayPrecede } from '../core/operations/precedence.ts';
import { staleReads } from './check-staleness.ts';
import { type VersionOptions, visibility } from './stale-reads.ts';

const READS: readonly string[] = ['read', 'get'];
const REGISTER: readonly string[] = [...READS, 'write', 'put'];
const SET: readonly string[] = [...READS, 'add', 'broadcast', 'remove'];

/**
 * The trade-off `stale-reads` for the operations of a register or a set; none for others. Names alone don't prove what
 * the values mean, so it counts nothing unless the reads return what was written.
 */
export function impliedStaleReads(operations: readonly string[]): readonly Tradeoff[] {
  if (operations.every((f) => SET.includes(f))) return [staleReads(missedAdditions)];
  if (!operations.every((f) => REGISTER.includes(f))) return [];
  const tradeoff = staleReads();
  const measure: Tradeoff['measure'] = (history, isWanted) =>
    // The measure throws if a value is written twice.
    (readsWrittenValues(history) && attempt(() => tradeoff.measure(history, isWanted))) || NOTHING;
  return [{ ...tradeoff, measure }];
}

const NOTHING = { observed: 0, of: 0, example: undefined };

function resultsOf(history: History): readonly unknown[] {
  return history.of(...READS).flatMap(({ outcome, completion }) => (outcome === 'ok' ? [completion!.value] : []));
}

function readsWrittenValues(history: History): boolean {
  const written = new Set(history.of('write', 'put').map(({ invoke }) => canonicalText(invoke.value)));
  const isEmpty = (value: unknown): boolean => ((Array.isArray(value) ? value[1] : value) ?? null) === null;
  return resultsOf(history).every((value) => isEmpty(value) || written.has(canonicalText(value)));
}

/** Considers the elements that some read of the whole set shows. */
function missedAdditions(history: History): VersionOptions {
  const isOneSet = history.invocations.every(({ invoke }) => invoke['key'] === undefined);
  const seen = new Set(resultsOf(history).flatMap((value) => (Array.isArray(value) ? (value as unknown[]) : [])));
  const adds = history
    .of('add', 'broadcast')
    .filter(({ outcome, invoke }) => isOneSet && outcome === 'ok' && seen.has(invoke.value));
  const removals = Map.groupBy(history.of('remove'), ({ invoke }) => invoke.value);
  const isDue = (update: Invocation, later: Invocation): boolean =>
    isAcknowledgedBefore(update, later) && !removals.get(update.invoke.value)?.some((one) => mayPrecede(one, later));
  const read: EntryAccessor = ({ value }, operation) => {
    if (!Array.isArray(value) || (operation.invoke.value ?? null) !== null) return [];
    const shown = new Set<unknown>(value);
    return adds.filter((one) => isDue(one, operation)).map((one) => visibility(one, shown.has(one.invoke.value)));
  };
  const add: EntryAccessor = (_, operation) => visibility(operation);
  const writes = { add, broadcast: add };
  return { versioned: true, operations: { reads: { read, get: read }, writes, ignore: ['remove'] } };
}
