import { expect, test } from 'vitest';
import { checkIsolation } from '../../src/checkers/isolation/check-isolation.ts';
import { historyFrom, type OperationRecord } from '../../src/history/read.ts';
import { Random } from '../helpers/linearizability/random.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const HISTORIES = scaled(5_000);

/** Five keys of each type, in ascending order, which is not that of their texts. The test itself uses their positions. */
const KEY_SPACES: readonly (readonly unknown[])[] = [
  [-3, 2, 9, 10, 100],
  ['B', 'a', 'a0', 'ab', 'b'],
  [['p'], ['p', 2], ['p', 10], ['p', 10, 'x'], ['q', 1]],
];

type Table = readonly (number | null)[];
type Rows = readonly (readonly [key: number, value: number])[];

interface Scan {
  readonly from: number | null;
  readonly to: number | null;
  readonly limit: number | null;
  readonly reverse: boolean;
}

/** A scan, and then a write, or with the value null a delete. */
interface Transaction {
  readonly scan: Scan;
  readonly rows: Rows;
  readonly key: number;
  readonly value: number | null;
}

function runScan(table: Table, { from, to, limit, reverse }: Scan): Rows {
  const rows = table.flatMap((value, key): Rows =>
    value !== null && key >= (from ?? 0) && key < (to ?? 5) ? [[key, value]] : [],
  );
  return (reverse ? rows.toReversed() : rows).slice(0, limit ?? undefined);
}

function isSerializable(table: Table, left: readonly Transaction[]): boolean {
  return (
    left.length === 0 ||
    left.some(
      (next) =>
        String(runScan(table, next.scan)) === String(next.rows) &&
        isSerializable(
          table.with(next.key, next.value),
          left.filter((other) => other !== next),
        ),
    )
  );
}

/** Transactions that scan the current or an earlier table, sometimes with a row missing. */
function randomTransactions(random: Random, initial: Table): readonly Transaction[] {
  const tables = [initial];
  return Array.from({ length: 2 + random.below(3) }, (_, i) => {
    const [from, to] = [random.below(5), random.below(5)].sort((a, b) => a - b) as [number, number];
    const scan = {
      from: random.chance(50) ? null : from,
      to: random.chance(50) ? null : to,
      limit: random.pick([null, 1, 2]),
      reverse: random.chance(40),
    };
    const seen = random.chance(60) ? tables.at(-1)! : random.pick(tables);
    const rows = runScan(random.chance(20) ? seen.with(random.below(5), null) : seen, scan);
    const [key, value] = [random.below(5), random.chance(30) ? null : i + 1];
    tables.push(tables.at(-1)!.with(key, value));
    return { scan, rows, key, value };
  });
}

function recordsOf(transactions: readonly Transaction[], keys: readonly unknown[]): readonly OperationRecord[] {
  return (['invoke', 'ok'] as const).flatMap((type) =>
    transactions.map(({ scan: { from, to, limit, reverse }, rows, key, value }, process) => {
      const bounds = [from, to].map((bound) => (bound === null ? null : keys[bound]));
      const returned = type === 'ok' ? rows.map(([row, held]) => [keys[row], held]) : null;
      const range = ['range', ...bounds, returned, reverse ? { limit, reverse } : limit];
      return {
        process,
        type,
        f: 'txn',
        value: [range, value === null ? ['delete', keys[key]] : ['w', keys[key], value]],
      };
    }),
  );
}

test('scans with limits, directions, composite keys and initial rows agree with brute force', () => {
  let violations = 0;
  for (const seed of seeds(HISTORIES)) {
    const random = new Random(seed);
    const keys = random.pick(KEY_SPACES);
    const table = keys.map(() => (random.chance(50) ? 0 : null));
    const transactions = randomTransactions(random, table);
    const names = keys.map((key) => (typeof key === 'string' ? key : JSON.stringify(key)));
    const initial = Object.fromEntries(names.flatMap((name, key) => (table[key] === null ? [] : [[name, 0]])));
    const options = { level: 'serializable', workload: 'key-value', initial } as const;
    const { verdict } = checkIsolation(historyFrom(recordsOf(transactions, keys)), options);
    expect(verdict === 'violated', `seed ${seed}: ${verdict}`).toBe(!isSerializable(table, transactions));
    if (verdict === 'violated') violations++;
  }
  expect(Math.min(violations, HISTORIES - violations)).toBeGreaterThan(HISTORIES / 10);
});
