// Isolation of list-append histories, one thread, without parsing: CPU seconds (garbage collection included), the
// median of five rounds.
// Run: npm run bench -- isolation [transactions] [rounds] [part of a row's name]
// If only one row is selected, the peak resident memory is that row's.
import { checkTransactions } from '../../src/checkers/isolation/check-isolation.ts';
import type { IsolationLevel } from '../../src/checkers/isolation/level.ts';
import type { Transactions } from '../../src/checkers/isolation/transactions.ts';
import { cpuSeconds, median, peakMebibytes } from '../support/measure.ts';
import { appendColumns, type Store } from './histories.ts';

const ROUNDS = Number(process.argv[3] ?? 5);
const MILLION = Number(process.argv[2] ?? 1_000_000);
const ONLY = process.argv[4] ?? '';
const SHAPE = { clients: 100, concurrentKeys: 10, appendsPerKey: 32 };

function measure(name: string, transactions: Transactions, level: IsolationLevel): void {
  const seconds: number[] = [];
  let reported = '';
  for (let round = 0; round < ROUNDS; round++) {
    const measured = cpuSeconds(() =>
      checkTransactions(transactions, { level, workload: 'list-append', allLevels: true }),
    );
    const { result } = measured;
    seconds.push(measured.seconds);
    reported = result.verdict;
    if (result.verdict === 'violated')
      reported += ` ${[...new Map(result.anomalies.map(({ kind, count }) => [kind, count]))].map(([kind, count]) => `${kind} x ${count}`).join(', ')}; holds: ${result.levels?.strongest.join(', ')}`;
  }
  console.log(`${name}: ${median(seconds).toFixed(2)} s of CPU, ${peakMebibytes()} MiB peak; ${reported}`);
}

function run(store: Store, transactions: number, level: IsolationLevel): void {
  const name = `${store} store, ${transactions} transactions, ${level}`;
  if (name.includes(ONLY)) measure(name, appendColumns(store, { ...SHAPE, transactions }), level);
}

run('strict-serializable', MILLION, 'strict-serializable');
run('snapshot-isolation', MILLION, 'strict-serializable');
run('snapshot-isolation', MILLION, 'snapshot-isolation');
run('incompatible-orders', MILLION / 10, 'strict-serializable');
