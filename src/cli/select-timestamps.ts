import {
  checkExternalConsistency,
  externalConsistencyBuilder,
  quickVerdict as checkByTimestamps,
} from '../checkers/external-consistency/check-external-consistency.ts';
import { EXTERNAL_CONSISTENCY as BY_TIMESTAMPS } from '../checkers/external-consistency/external-consistency.ts';
import { TimestampedBuilder, type TimestampedColumns } from '../checkers/external-consistency/plain-order.ts';
import { ISOLATION_ANOMALIES } from '../checkers/isolation/isolation.ts';
import type { TransactionKind } from '../checkers/isolation/transactions.ts';
import { checkTimestamps, quickVerdict } from '../checkers/timestamps/check-timestamps.ts';
import { parseTimestampLevel } from '../checkers/timestamps/timestamp-sweep.ts';
import { TimestampedInput } from '../checkers/timestamps/timestamped-input.ts';
import { type Verdict, withAssumptions } from '../checkers/verdict.ts';
import type { History } from '../history/history.ts';
import type { Operation } from '../history/operation.generated.ts';
import type { ReadOptions } from '../history/input.ts';
import type { Check, HistoryFile } from './check-types.ts';

/** Spanner's guarantee beyond all isolation levels. Only timestamps can decide it. */
export const EXTERNAL_CONSISTENCY = 'external-consistency';

interface TimestampsCheck {
  readonly name: string;
  readonly evaluate: (history: History) => Verdict;
  /** Decides most files in a single streaming pass. `checkClaim` returns undefined if the columns are insufficient. */
  readonly streaming?: {
    readonly builder: () => TimestampedBuilder;
    readonly evaluate: (columns: TimestampedColumns) => Verdict | undefined;
  };
}

/**
 * Checks an isolation level, or external consistency, by the timestamps of the store.
 *
 * @throws IsolationError for a level that timestamps cannot decide
 */
export function selectTimestamps(
  given: string,
  workload: TransactionKind,
  read: ReadOptions,
  validate: (operation: Operation) => void,
): Check {
  const { name, evaluate: checkKnown, streaming } = checkFor(given);
  const inspect = (input: TimestampedInput, operation: Operation): void => {
    // Stores with external consistency may have operations other than transactions.
    if (name !== EXTERNAL_CONSISTENCY) validate(operation);
    input.push(operation);
  };
  const check = (history: History): Verdict => {
    const input = new TimestampedInput(workload);
    for (const operation of history.operations) inspect(input, operation);
    return withAssumptions(checkKnown(history), input.assumed);
  };
  const checkInMemory = async (file: HistoryFile): Promise<Verdict> => check(await file.history(read));
  const guarantee = {
    name,
    promise:
      name === EXTERNAL_CONSISTENCY
        ? BY_TIMESTAMPS.promise
        : `The store's timestamps order the transactions as ${name} requires.`,
    evidence: 'black-box',
    fields: [
      'commitTimestamp',
      'startTimestamp',
      'readTimestamp',
      ...(name === EXTERNAL_CONSISTENCY ? ['strong'] : []),
    ],
    anomalies: {
      ...ISOLATION_ANOMALIES,
      ...BY_TIMESTAMPS.anomalies,
      'start-after-commit': 'A transaction has a start timestamp after its commit timestamp.',
    },
    check: check,
  } as const;
  return {
    read,
    claim: { guarantees: [guarantee], operations: {} },
    evaluate: (history) => [{ name, verdict: check(history) }],
    checkFile: async (file) => {
      // A file that may have an anomaly is read a second time, which is impossible for a pipe.
      if (streaming === undefined || !file.isRegular) return [{ name, verdict: await checkInMemory(file) }];
      const builder = streaming.builder();
      const input = new TimestampedInput(workload);
      await file.operations(read, (operation) => {
        inspect(input, operation);
        builder.push(operation);
      });
      const verdict = streaming.evaluate(builder.finish());
      return [
        { name, verdict: verdict === undefined ? await checkInMemory(file) : withAssumptions(verdict, input.assumed) },
      ];
    },
  };
}

/** Adds the assumption to a decided verdict, as checks of levels do. */
function byTimestamps<V extends Verdict | undefined>(verdict: V): V {
  const isDecided = verdict?.verdict === 'holds' || verdict?.verdict === 'violated';
  return isDecided ? { ...verdict, assumed: ['timestamps'] } : verdict;
}

function checkFor(given: string): TimestampsCheck {
  if (given === EXTERNAL_CONSISTENCY)
    return {
      name: given,
      evaluate: (history) => byTimestamps(checkExternalConsistency(history)),
      streaming: {
        builder: () => externalConsistencyBuilder(),
        evaluate: (columns) => byTimestamps(checkByTimestamps(columns)),
      },
    };
  const level = parseTimestampLevel(given);
  const evaluate = (history: History): Verdict => checkTimestamps(history, { level: level.name });
  if (level.base !== 'serializable') return { name: level.name, evaluate };
  const streaming = {
    builder: () => new TimestampedBuilder(),
    evaluate: (columns: TimestampedColumns) => quickVerdict(columns, level),
  };
  return { name: level.name, evaluate, streaming };
}
