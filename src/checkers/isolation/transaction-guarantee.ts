import { assume } from '../../history/assumption.ts';
import type { History } from '../../history/history.ts';
import { UnknownNameError } from '../../support/unknown-name-error.ts';
import { withAssumptions } from '../core/assumptions.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { isMarkedFinal } from '../core/operations/final-reads.ts';
import { type InitialValues, toInitialValues } from '../core/operations/initial-values.ts';
import { type Verdict, verdictOf } from '../core/verdict.ts';
import { checkLevel, sweepHistory } from '../timestamps/check-timestamps.ts';
import { EXTERNAL_CONSISTENCY } from '../timestamps/external-consistency.ts';
import { externalLevel, parseTimestampLevel } from '../timestamps/level.ts';
import { TimestampedInput } from '../timestamps/timestamped.ts';
import { TimestampedBuilder } from '../timestamps/timestamped-history.ts';
import type { VersionAssumption } from './assumptions.ts';
import type { IsolationOptions } from './check-isolation.ts';
import { isolation, ISOLATION_ANOMALIES } from './isolation.ts';
import { IsolationError, type IsolationLevel, parseLevel } from './level.ts';
import { withFinalReads } from './lost-writes.ts';
import { readTransactions } from './read-transactions.ts';
import type { TransactionKind } from './transactions.ts';

/** How transactions are checked. */
export interface TransactionCheckOptions extends Pick<
  IsolationOptions,
  'stepBudget' | 'memoryBytes' | 'allLevels' | 'allowStaleFinalReads' | 'onDecided'
> {
  /** An isolation level, or `external-consistency`, which needs timestamps. Default: `strict-serializable`. */
  readonly isolation?: IsolationLevel;
  /**
   * Assumptions about the version order, beyond what the data proves. `timestamps` uses the store's own order, from the
   * `commitTimestamp`, `startTimestamp` and `readTimestamp` fields. Default: none.
   */
  readonly assume?: readonly (VersionAssumption | 'timestamps')[];
  /** The value of all keys before the first write, an object of values by key, or a function of the key. Default: null. */
  readonly initial?: unknown;
}

export const TRANSACTION_CHECK_OPTIONS = [
  'isolation',
  'assume',
  'stepBudget',
  'memoryBytes',
  'initial',
  'allLevels',
  'allowStaleFinalReads',
  'onDecided',
] as const;

const ASSUMPTIONS = ['initial-state', 'writes-follow-reads', 'sequential-keys', 'linearizable-keys', 'timestamps'];

/**
 * The guarantee that transactions of one kind have an isolation level.
 *
 * @throws IsolationError for an unknown level, or options that do not fit each other; UnknownNameError for an unknown
 *   assumption
 */
export function transactionGuarantee(kind: TransactionKind, options: TransactionCheckOptions): Guarantee {
  const { isolation: level = 'strict-serializable', assume: given = [], initial, ...search } = options;
  for (const name of given)
    if (typeof name === 'string' && !ASSUMPTIONS.includes(name))
      throw new UnknownNameError('assumption', name, ASSUMPTIONS);
  const assume = [...new Set(given)].filter((one) => one !== 'timestamps');
  const values = initialValuesOf(initial);
  if (given.includes('timestamps')) {
    const conflict = findConflictWithTimestamps(kind, { ...options, assume });
    if (conflict !== undefined) throw new IsolationError(conflict);
    return isolationByTimestamps(level, kind, values, options);
  }
  if (level === EXTERNAL_CONSISTENCY.name)
    throw new IsolationError(`${level} can only be checked with timestamps; add --assume timestamps.`);
  if (kind === 'list-append' && assume.length > 0)
    throw new IsolationError(
      'list-append supports only --assume timestamps: its reads already reveal the version order.',
    );
  if (kind === 'key-value' && assume.length > 0) throw new IsolationError('--assume does not apply to key-value.');
  return isolation({
    ...search,
    level: parseLevel(level),
    workload: kind,
    assume,
    ...(values !== undefined && { initial: values }),
  });
}

function initialValuesOf(initial: unknown): InitialValues | undefined {
  if (initial === undefined) return undefined;
  return typeof initial === 'function' ? (initial as InitialValues) : toInitialValues(initial);
}

function findConflictWithTimestamps(
  kind: TransactionKind,
  { assume = [], stepBudget, memoryBytes, initial, allLevels }: TransactionCheckOptions,
): string | undefined {
  if (assume.length > 0) return '--assume timestamps determines every version order; remove the other assumptions.';
  if ((stepBudget ?? memoryBytes) !== undefined)
    return `${stepBudget === undefined ? '--memory' : '--steps'} does not apply to --assume timestamps, which needs no search.`;
  if (allLevels === true) return '--all-levels does not apply to --assume timestamps.';
  if (initial !== undefined && kind === 'list-append')
    return 'list-append does not support initial values: every list starts empty';
  return kind === 'key-value' ? '--assume timestamps supports only the steps r, w and append.' : undefined;
}

/** A store that stores nothing would pass a history without reads. */
function needingReads(verdict: Verdict): Verdict {
  if (verdict.verdict !== 'holds' || verdict.exercised['reads'] !== 0) return verdict;
  return verdictOf([], verdict.exercised, 'no transaction read anything');
}

/**
 * An isolation level, or external consistency, as a guarantee that is checked by the timestamps of the store.
 *
 * @throws IsolationError for a level that timestamps cannot decide
 */
function isolationByTimestamps(
  given: string,
  kind: TransactionKind,
  initial: InitialValues | undefined,
  { allowStaleFinalReads }: TransactionCheckOptions,
): Guarantee {
  const isExternal = given === EXTERNAL_CONSISTENCY.name;
  const level = isExternal ? externalLevel() : parseTimestampLevel(given);
  const { name } = level;
  const checksFinalReads = level.order !== 'realtime' && allowStaleFinalReads !== true;
  // The verdict on an isolation level already states that it assumes the timestamps.
  const annotate = (verdict: Verdict, { assumed }: TimestampedInput): Verdict =>
    withAssumptions(needingReads(verdict), (isExternal ? ['timestamps', ...assumed] : assumed).map(assume.implied));
  const check = (history: History): Verdict => {
    const input = new TimestampedInput(kind);
    for (const operation of history.operations) input.push(operation);
    const verdict = annotate(checkLevel(history, level, initial), input);
    if (verdict.verdict !== 'holds' || !checksFinalReads || !history.invocations.some(isMarkedFinal)) return verdict;
    return withFinalReads(verdict, readTransactions(history, kind, initial));
  };
  return {
    name,
    ...((isExternal || name === 'strict-serializable') && {
      property: { name: 'external-consistency', of: 'transactions' },
    }),
    promise: isExternal
      ? EXTERNAL_CONSISTENCY.promise
      : `The store's timestamps order the transactions as ${name} requires.`,
    evidence: 'black-box',
    fields: ['final?', 'commitTimestamp', 'startTimestamp', 'readTimestamp', ...(isExternal ? ['strong'] : [])],
    reading: { isClientIrrelevant: name === 'strict-serializable' },
    anomalies: {
      ...ISOLATION_ANOMALIES,
      ...EXTERNAL_CONSISTENCY.anomalies,
      'start-after-commit': 'A transaction has a start timestamp after its commit timestamp.',
    },
    check,
    async checkFile(file) {
      // Final reads need a second pass over the file, which is impossible for a pipe.
      if (checksFinalReads && !file.isRegular) return check(await file.history());
      const builder = new TimestampedBuilder(level);
      const input = new TimestampedInput(kind);
      let hasFinalReads = false;
      const { hasRealTime } = await file.operations((operation) => {
        hasFinalReads ||= operation['final?'] === true;
        input.push(operation);
        builder.push(operation);
      });
      const verdict = annotate(sweepHistory(builder.finish(hasRealTime), level, initial), input);
      if (verdict.verdict !== 'holds' || !checksFinalReads || !hasFinalReads) return verdict;
      return withFinalReads(verdict, readTransactions(await file.history(), kind, initial));
    },
  };
}
