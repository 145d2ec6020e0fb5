import type { History } from '../../history/history.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { type Verdict, withAssumptions } from '../core/verdict.ts';
import { checkLevel, quickVerdict } from '../timestamps/check-timestamps.ts';
import { EXTERNAL_CONSISTENCY } from '../timestamps/external-consistency.ts';
import { externalLevel, parseTimestampLevel } from '../timestamps/level.ts';
import { TimestampedBuilder } from '../timestamps/plain-order.ts';
import { TimestampedInput } from '../timestamps/timestamped.ts';
import { ISOLATION_ANOMALIES } from './isolation.ts';
import type { TransactionKind } from './transactions.ts';

/**
 * An isolation level, or external consistency, as a guarantee that is checked by the timestamps of the store.
 *
 * @throws IsolationError for a level that timestamps cannot decide
 */
export function isolationByTimestamps(given: string, kind: TransactionKind): Guarantee {
  const isExternal = given === EXTERNAL_CONSISTENCY.name;
  const level = isExternal ? externalLevel() : parseTimestampLevel(given);
  const { name } = level;
  // The verdict on an isolation level already states that it assumes the timestamps.
  const assume = (verdict: Verdict, { assumed }: TimestampedInput): Verdict =>
    withAssumptions(verdict, isExternal ? ['timestamps', ...assumed] : assumed);
  const check = (history: History): Verdict => {
    const input = new TimestampedInput(kind);
    for (const operation of history.operations) input.push(operation);
    return assume(checkLevel(history, level), input);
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
    fields: ['commitTimestamp', 'startTimestamp', 'readTimestamp', ...(isExternal ? ['strong'] : [])],
    reading: { isClientIrrelevant: name === 'strict-serializable' },
    anomalies: {
      ...ISOLATION_ANOMALIES,
      ...EXTERNAL_CONSISTENCY.anomalies,
      'start-after-commit': 'A transaction has a start timestamp after its commit timestamp.',
    },
    check,
    async checkFile(file) {
      // A file that may have an anomaly is read a second time, which is impossible for a pipe.
      if (level.base !== 'serializable' || !file.isRegular) return check(await file.history());
      const builder = new TimestampedBuilder(level);
      const input = new TimestampedInput(kind);
      await file.operations((operation) => {
        input.push(operation);
        builder.push(operation);
      });
      const verdict = quickVerdict(builder.finish(), level);
      return verdict === undefined ? check(await file.history()) : assume(verdict, input);
    },
  };
}
