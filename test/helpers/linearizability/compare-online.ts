import type { Verdict, VerdictKind } from '../../../src/checkers/core/verdict.ts';
import { linearizable } from '../../../src/checkers/linearizability/linearizable.ts';
import { type SpecName, specOf } from '../../../src/checkers/linearizability/specs/catalogue.ts';
import { History } from '../../../src/history/history.ts';
import { monitorAll, onSeparateKeys, prefixOf } from '../online.ts';
import { Random } from './random.ts';
import { randomHistory, type Subject } from './random-history.ts';

const COUNTS = ['operations', 'ok', 'fail', 'info', 'keys', 'reads', 'concurrentPairs', 'unknownWrites', 'rejections'];

/**
 * Compares the online and the offline check on a random history, with timeouts, failures, rejections and keys.
 *
 * @returns the offline verdict
 * @throws Error if verdicts or counts differ, or the violation is not reported at the first entry that proves it
 */
export function compareOnline(name: SpecName, subject: Subject, seed: number): VerdictKind {
  const random = new Random(seed ^ 0x2c1b3c6d);
  const shape = {
    operations: 2 + random.below(random.pick([6, 24])),
    clients: 1 + random.below(5),
    unknown: random.pick([0, 5, 20]),
    failing: random.pick([0, 10]),
    wrong: random.pick([0, 4, 25]),
  };
  const independent = random.chance(30);
  const histories = [0, 1, 2].map((key) => randomHistory(subject, shape, 3 * seed + key));
  const conditions = random.chance(30) ? Object.keys(specOf(name).conditions ?? {}) : [];
  const operations = (independent ? onSeparateKeys(histories, random.pick([1, 7])) : histories[0]!.operations).map(
    (operation) =>
      operation.type === 'fail' && conditions.length > 0 && random.chance(60)
        ? { ...operation, error: random.pick(conditions) }
        : operation,
  );
  const rejections = Object.fromEntries(conditions.map((condition) => [condition, condition]));
  const guarantee = linearizable({ spec: name, independent, rejections, stepBudget: 1_000_000 });
  const offline = guarantee.check(new History(operations));
  if (offline.verdict === 'unknown') return offline.verdict;
  const checkEvery = random.pick([1, 1, 5, Infinity]);
  const { verdict, reportedAfter } = monitorAll(guarantee, operations, {
    window: random.pick([1, 4, 999]),
    checkEvery,
  });
  const fail = (problem: string): never => {
    throw new Error(`seed ${seed}: ${problem}\n${operations.map((one) => JSON.stringify(one)).join('\n')}`);
  };
  // A monitor that has forgotten its first calls can't tell whether each cas was rightly refused.
  const lacksCas = verdict.verdict === 'vacuous' && verdict.reason.startsWith('cas never succeeded');
  if (verdict.verdict !== offline.verdict && !(lacksCas && offline.verdict === 'holds'))
    fail(`online ${verdict.verdict}, offline ${offline.verdict}`);
  const countsOf = ({ exercised }: Verdict): string => COUNTS.map((count) => exercised[count]).join();
  if (verdict.verdict !== 'violated' && countsOf(verdict) !== countsOf(offline))
    fail(`online counts ${countsOf(verdict)}, offline ${countsOf(offline)}`);
  const isViolatedAfter = (length: number): boolean =>
    guarantee.check(prefixOf(operations, length)).verdict === 'violated';
  // In a prefix, the offline check takes an open acquire for one that timed out, whose token nobody can use.
  if (verdict.verdict !== 'violated' || name === 'fenced-lease') return offline.verdict;
  if (reportedAfter !== undefined && !isViolatedAfter(reportedAfter)) fail(`reported early, at ${reportedAfter}`);
  // An open call of an object store may yet show a version, so the online check waits for it.
  if (name !== 'object-store' && checkEvery === 1 && isViolatedAfter((reportedAfter ?? operations.length + 1) - 1))
    fail(`reported late, at ${reportedAfter ?? 'the end'}`);
  return offline.verdict;
}
