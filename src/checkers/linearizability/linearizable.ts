import { declarationsOf, isCovered } from '../../history/declarations.ts';
import { History, NO_REAL_TIME } from '../../history/history.ts';
import { HistoryError } from '../../history/history-error.ts';
import { isPair } from '../../history/text/values.ts';
import { checkOptions } from '../../support/options.ts';
import { UnknownNameError } from '../../support/unknown-name-error.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { reportingMalformedResults } from '../core/operations/malformed-results.ts';
import { listOf, resultParts } from '../core/operations/signatures.ts';
import {
  checkLinearizability,
  checkLinearizabilityOfColumns,
  LINEARIZABILITY_OPTIONS,
  type LinearizabilityOptions,
} from './check-linearizability.ts';
import { REGISTER_ANOMALIES } from './linearizable-registers.ts';
import { onlineLinearizability } from './online/online-linearizability.ts';
import { rejectionsOf } from './rejections.ts';
import { specOf } from './specs/catalogue.ts';
import { isExtraOperation, withExtraOperations } from './specs/extra-operations.ts';

/** The options of {@link linearizable} that workloads pass on. */
export const LINEARIZABLE_OPTIONS = [
  'initial',
  'rejections',
  'ignoreResults',
  'fs',
  'stepBudget',
  'memoryBytes',
] as const;
export type LinearizableOptions = Pick<LinearizabilityOptions, (typeof LINEARIZABLE_OPTIONS)[number]>;

const ANOMALIES: Guarantee['anomalies'] = {
  ...REGISTER_ANOMALIES,
  'thin-air': 'An operation returned an item that nobody had added.',
  duplicate: 'An item was returned more often than it was added.',
  'incompatible-order': 'Two reads disagree about the order in which entries were appended.',
  'out-of-order': 'An item was returned out of order.',
  'empty-read': 'A collection was reported empty while it held an item.',
  'lost-item': 'An acknowledged item is missing from all later reads.',
  'duplicate-id': 'The same id was issued more than once.',
  'double-grant': 'Two clients held one lock at the same time.',
  'release-without-hold': 'A client released a lock that it did not hold.',
  'duplicate-token': 'Two leases had the same fencing token.',
  'phantom-token': 'A fencing token was accepted although it had never been issued.',
  'fenced-token-used': 'A fencing token was accepted after a higher one.',
  'impossible-rejection': 'A request was rejected for a reason that contradicts the other operations.',
  'duplicate-version': 'Two writes got the same version.',
};

/**
 * Guarantees that operations are linearizable with respect to a sequential spec, as in `linearizable({ spec:
 * 'cas-register' })`. The guarantee is named `linearizable-<spec name>`, and can also be checked online.
 *
 * It uses {@link checkLinearizability}, which throws a HistoryError if an operation isn't in the spec.
 *
 * @param options.spec the name of a built-in spec, or a {@link Spec}
 * @param options.independent operations have the value `[key, value]`, and each key is a separate object
 *
 * @example
 * ```ts
 * import { linearizable } from 'capcheck';
 *
 * const guarantees = [linearizable({ spec: 'fifo-queue' })];
 * ```
 */
export function linearizable(options: LinearizabilityOptions & { readonly independent?: boolean }): Guarantee {
  checkOptions('linearizable()', options, LINEARIZABILITY_OPTIONS);
  const { spec: given, independent = false, fs = [], rejections } = options;
  const spec = typeof given === 'string' ? specOf(given) : given;
  const unknown = fs.find((f) => !withExtraOperations(spec, fs).operations.includes(f));
  if (unknown !== undefined) throw new UnknownNameError(`${spec.name} operation`, unknown, spec.operations);
  // Validate the `rejections` option now, before any history is read.
  rejectionsOf(spec, spec.initial, options);
  const isOfSpec = (f: string): boolean =>
    spec.operations.includes(f) || isExtraOperation(spec, f) || Object.hasOwn(spec.repeating ?? {}, f);
  const guarantee: Guarantee = {
    name: `linearizable-${spec.name}`,
    property: { name: 'linearizability', of: `the ${spec.name}` },
    covers: fs.length > 0 ? fs : isOfSpec,
    promise: 'Each operation behaves as if it took effect at one instant between its call and its return.',
    evidence: 'black-box',
    // Accept `final?` marks. They make no difference here, since every read must be up to date.
    fields: ['final?'],
    anomalies: ANOMALIES,
    linearizability: { ...options, spec },
    reading: { isClientIrrelevant: spec.byProcess !== true, definiteErrors: Object.keys(rejections || {}) },
    check: (history) => checkLinearizability(withoutOthers(requireRealTime(history), isOfSpec), options),
    async checkFile(file) {
      const columns = await file.columns(independent);
      return typeof given === 'string'
        ? file.checkInParts(columns, { ...options, spec: given })
        : checkLinearizabilityOfColumns(columns, options);
    },
    online: onlineLinearizability(options),
  };
  const drains = Object.keys(spec.repeating ?? {}).map((f) => [f, { result: listOf('a list of items') }] as const);
  const signatures = { ...spec, shapes: { ...Object.fromEntries(drains), ...spec.shapes } };
  if (!Object.values(signatures.shapes).some(({ result }) => result)) return guarantee;
  return reportingMalformedResults(guarantee, ({ invoke: { f, key, value }, completion }) => {
    const result = completion!.value;
    if (fs.length > 0 && !fs.includes(f)) return [];
    if (!independent || key !== undefined) return resultParts(signatures, f, value, result);
    return isPair(value) && isPair(result) ? resultParts(signatures, f, value[1], result[1]) : [];
  });
}

/** Leaves out the operations that are for other guarantees to check. */
function withoutOthers(history: History, isOwn: (f: string) => boolean): History {
  const others = Object.keys(declarationsOf(history) ?? {}).filter((f) => !isOwn(f) && isCovered(history, f));
  if (others.length === 0) return history;
  const own = history.operations.filter(({ process, f }) => typeof process === 'string' || !others.includes(f));
  return new History(own, { approximateTime: true, hasRealTime: true });
}

/** @throws HistoryError if the history does not record which operations overlapped */
export function requireRealTime(history: History): History {
  if (!history.hasRealTime) throw new HistoryError(NO_REAL_TIME);
  return history;
}
