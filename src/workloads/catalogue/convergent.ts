import { checkConvergence, convergence, type ConvergenceOptions } from '../../checkers/convergence/convergence.ts';
import { describeDifference } from '../../checkers/convergence/copies.ts';
import type { EntryAccessor, KeyOperations } from '../../checkers/core/operations/accesses.ts';
import { validated } from '../../checkers/core/operations/validated.ts';
import { type Verdict, withAssumptions, withHints } from '../../checkers/core/verdict.ts';
import { canonicalText, compareCanonically, isPlainObject } from '../../history/canonical.ts';
import type { History } from '../../history/history.ts';
import { checkOptions } from '../../support/unknown-name-error.ts';
import type { Workload } from '../workload.ts';

export interface ConvergentOptions {
  /** Compares lists as sets, ignoring order. Lists nested inside a list stay ordered. Default: false. */
  readonly unordered?: boolean;
  /** Reads that begin this many microseconds after the last update and fault count as final. Default: see `final?`. */
  readonly settleMicros?: number;
}

const READS: readonly string[] = ['read', 'get'];

/**
 * Checks that replicas of any value, such as a document or CRDT, agree in their final reads. `read` (or `get`) returns
 * the whole value. Every other operation counts as an update. The generator calls `write` with a number.
 *
 * @example
 * ```ts
 * import { defineTest, library, workloads } from 'capcheck';
 *
 * // replica.js exports `write` and `read`.
 * export default defineTest({
 *   nodes: { replica: library('./replica.js', { count: 3 }) },
 *   workload: workloads.convergent({ unordered: true }),
 * });
 * ```
 */
export function convergent(
  options: ConvergentOptions = {},
): Workload<{ write(value: number): unknown; read(): unknown }> {
  checkOptions('convergent', options, { unordered: undefined, settleMicros: undefined });
  const { unordered = false, settleMicros } = options;
  const settings = { ...(settleMicros !== undefined && { settleMicros }), ...(unordered && { normalize: withSets }) };
  const guarantee = { ...convergence(settings), check: (history: History) => check(history, settings) };
  return {
    name: 'convergence',
    operations: { read: { access: 'read' }, get: { access: 'read' }, write: { access: 'write' } },
    guarantees: [validated(guarantee, { takesNothing: READS })],
    copies: { read: (value) => [{ key: null, value: unordered ? withSets(value) : value }] },
    generator: (random) => ({
      next: (id) => (random.percent(70) ? ['write', id] : ['read', null]),
      final: () => [['read', null]],
    }),
  };
}

/** Sorts the lists in a value, except those inside another list, which are its elements. */
function withSets(value: unknown): unknown {
  if (Array.isArray(value))
    return [...new Map(value.map((item) => [canonicalText(item), item])).values()].sort(compareCanonically);
  return isPlainObject(value)
    ? Object.fromEntries(Object.entries(value).map(([name, field]) => [name, withSets(field)]))
    : value;
}

const wholeValue: EntryAccessor = ({ key = null, value }) => ({ key, value });

function check(history: History, settings: ConvergenceOptions): Verdict {
  const updates = [...new Set(history.invocations.map(({ invoke }) => invoke.f))].filter((f) => !READS.includes(f));
  const accessors = (names: readonly string[]) => Object.fromEntries(names.map((f) => [f, wholeValue]));
  const operations: KeyOperations = { reads: accessors(READS), writes: accessors(updates) };
  const { normalize = (value: unknown) => value } = settings;
  // Show sets sorted, so that the first visible difference is a real one.
  const describe: ConvergenceOptions['describe'] = (...copies) => {
    const [first, other] = copies.map((copy) => ({ ...copy, value: normalize(copy.value) }));
    return describeDifference(first!, other!);
  };
  const verdict = checkConvergence(history, { ...settings, operations, describe });
  if (verdict.verdict === 'vacuous' && history.of(...READS).length === 0)
    return {
      ...verdict,
      reason: 'the history has no read or get. If its reads have another name, use --rename NAME=read',
    };
  const isOrderOnly =
    verdict.verdict === 'violated' &&
    checkConvergence(history, { ...settings, operations, normalize: withSets }).verdict !== 'violated';
  const hints = isOrderOnly
    ? ['the lists have the same elements; if they are sets, use --unordered (`unordered`)']
    : [];
  const others = updates.filter((f) => f !== 'write');
  return withAssumptions(
    withHints(verdict, hints),
    others.length === 0 ? [] : [`these operations are updates: ${others.join(', ')}`],
  );
}
