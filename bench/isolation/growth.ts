// Plots the growth of the isolation check from 10,000 to 1,000,000 list-append transactions against n log n, in
// docs/images/isolation-growth.svg. Reports CPU seconds including garbage collection (the median of five rounds after a
// warm-up, more for short ones), and machine-independent step counts.
// Run: npm run bench -- isolation-growth
import { writeFileSync } from 'node:fs';
import { analyseListAppend } from '../../src/checkers/isolation/analyse-lists.ts';
import { checkTransactions } from '../../src/checkers/isolation/check-isolation.ts';
import type { Transactions } from '../../src/checkers/isolation/transactions.ts';
import { cpuSeconds, median } from '../support/measure.ts';
import { plotGrowth, type Series } from './growth-plot.ts';
import { appendColumns, type Store } from './histories.ts';

const SIZES = [10_000, 31_623, 100_000, 316_228, 1_000_000];
const SHAPE = { clients: 100, concurrentKeys: 10, appendsPerKey: 32 };

/** An odd number. */
function roundsOf(size: number): number {
  return 5 + 2 * Math.floor(300_000 / size);
}

function secondsOf(columns: Transactions, rounds: number): number {
  const measured = Array.from({ length: rounds }, () =>
    cpuSeconds(() => checkTransactions(columns, { level: 'strict-serializable', workload: 'list-append' })),
  );
  return median(measured.map(({ seconds }) => seconds));
}

/** The sum of micro-operations, list elements and edges visited by searches. */
function stepsOf(columns: Transactions): number {
  const budget = { stepsLeft: Number.MAX_SAFE_INTEGER };
  analyseListAppend(columns).searchCycles(budget);
  let elements = 0;
  for (let op = 0; op < columns.opCount; op++) elements += columns.lists.lengthOf(op);
  return columns.opCount + elements + Number.MAX_SAFE_INTEGER - budget.stepsLeft;
}

function grow(name: string, store: Store): Series {
  const [smallest] = SIZES as [number];
  const warm = appendColumns(store, { ...SHAPE, transactions: smallest });
  secondsOf(warm, 100);
  const points = SIZES.map((size) => {
    const columns = appendColumns(store, { ...SHAPE, transactions: size });
    const seconds = secondsOf(columns, roundsOf(size));
    const each = (seconds / size) * 1e9;
    console.log(
      `${name}, ${size} transactions: ${seconds.toFixed(3)} s; per transaction: ${each.toFixed(0)} ns, ` +
        `${(stepsOf(columns) / size).toFixed(1)} steps`,
    );
    return { size, seconds };
  });
  const [first, last] = [points[0]!, points.at(-1)!];
  const allowed = (last.size * Math.log(last.size)) / (first.size * Math.log(first.size));
  console.log(
    `${name}: ${(last.seconds / first.seconds).toFixed(0)} times as long; n log n is ${allowed.toFixed(0)} times`,
  );
  return { name, points };
}

const series = [
  grow('strict serializable store', 'strict-serializable'),
  grow('snapshot isolation store, all cycles reported', 'snapshot-isolation'),
];
writeFileSync('docs/images/isolation-growth.svg', plotGrowth(series));
