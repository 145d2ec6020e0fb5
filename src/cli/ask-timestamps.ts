import { statSync } from 'node:fs';
import {
  checkExternalConsistency,
  externalConsistencyBuilder,
  quickVerdict as judgeExternalConsistency,
} from '../checkers/external-consistency/check-external-consistency.ts';
import { TimestampedBuilder, type TimestampedColumns } from '../checkers/external-consistency/plain-order.ts';
import { refuseForeign } from '../checkers/isolation/micro-operations.ts';
import type { Workload } from '../checkers/isolation/transactions.ts';
import { checkTimestamps, quickVerdict } from '../checkers/timestamps/check-timestamps.ts';
import { parseTimestampLevel } from '../checkers/timestamps/timestamp-sweep.ts';
import type { Verdict } from '../checkers/verdict.ts';
import type { Check } from './choose-check.ts';
import type { History } from '../history/history.ts';
import type { Operation } from '../history/operation.generated.ts';
import { readHistory, readOperations, type ReadOptions } from '../history/read.ts';

/** Spanner's guarantee beyond all isolation levels. Only timestamps can decide it. */
export const EXTERNAL_CONSISTENCY = 'external-consistency';

interface TimestampsCheck {
  readonly name: string;
  readonly judge: (history: History) => Verdict;
  /**
   * Decides most files in one pass, without keeping their operations. `judge` returns undefined if the columns don't
   * suffice.
   */
  readonly glance?: {
    readonly builder: () => TimestampedBuilder;
    readonly judge: (columns: TimestampedColumns) => Verdict | undefined;
  };
}

/**
 * Checks an isolation level, or external consistency, by the timestamps of the store.
 *
 * @throws IsolationError for a level that timestamps can't decide
 */
export function askTimestamps(given: string, workload: Workload, read: ReadOptions): Check {
  const { name, judge: judgeKnown, glance } = questionOf(given);
  // Stores with external consistency may have other operations than transactions.
  const inspect = (operation: Operation, position: number): void => {
    if (name !== EXTERNAL_CONSISTENCY) refuseForeign(operation, workload, position);
  };
  const judge = (history: History): Verdict => {
    history.operations.forEach(inspect);
    return judgeKnown(history);
  };
  const whole = async (file: string): Promise<Verdict> => judge(await readHistory(file, read));
  return {
    read,
    judge: (history) => [{ name, verdict: judge(history) }],
    judgeFile: async (file) => {
      // A file that may have an anomaly is read a second time, which is impossible for a pipe.
      if (glance === undefined || !statSync(file).isFile()) return [{ name, verdict: await whole(file) }];
      const builder = glance.builder();
      let position = 0;
      await readOperations(file, read, (operation) => {
        inspect(operation, position++);
        builder.push(operation);
      });
      return [{ name, verdict: glance.judge(builder.finish()) ?? (await whole(file)) }];
    },
  };
}

/** Adds the assumption to a decided verdict, as checks of levels do. */
function byTimestamps<V extends Verdict | undefined>(verdict: V): V {
  const isDecided = verdict?.verdict === 'holds' || verdict?.verdict === 'violated';
  return isDecided ? { ...verdict, assumed: ['timestamps'] } : verdict;
}

function questionOf(given: string): TimestampsCheck {
  if (given === EXTERNAL_CONSISTENCY)
    return {
      name: given,
      judge: (history) => byTimestamps(checkExternalConsistency(history)),
      glance: {
        builder: () => externalConsistencyBuilder(),
        judge: (columns) => byTimestamps(judgeExternalConsistency(columns)),
      },
    };
  const level = parseTimestampLevel(given);
  const judge = (history: History): Verdict => checkTimestamps(history, { level: level.name });
  if (level.base !== 'serializable') return { name: level.name, judge };
  const glance = {
    builder: () => new TimestampedBuilder(),
    judge: (columns: TimestampedColumns) => quickVerdict(columns, level),
  };
  return { name: level.name, judge, glance };
}
