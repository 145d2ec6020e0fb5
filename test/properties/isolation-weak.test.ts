// The oracle tries every order, so its histories are too small for batched reads and sorted write sets. The reference here
// is polynomial: it applies the axioms of Biswas and Enea (OOPSLA 2019) to every read and every visible writer.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { checkIsolation } from '../../src/checkers/isolation/check-isolation.ts';
import { historyFrom } from '../../src/history/read.ts';
import { scaled } from '../helpers/scale.ts';

/** A transaction reads first, and then writes its own number. Transaction 0 is the initial state. */
interface Transaction {
  readonly session: number;
  readonly reads: readonly (readonly [key: number, source: number])[];
  readonly writes: readonly number[];
}

const LEVELS = ['monotonic-atomic-view', 'read-atomic', 'causal'] as const;
type Level = (typeof LEVELS)[number];

function holdsByAxioms(transactions: readonly Transaction[], level: Level): boolean {
  const pasts: Set<number>[] = [];
  const predecessors = transactions.map((_, t) => new Set(t === 0 ? [] : [0]));
  for (const [t, { session, reads }] of transactions.entries()) {
    const sources = reads.map(([, source]) => source);
    const previous = transactions.findLastIndex((other, i) => i < t && other.session === session);
    const causes = level === 'causal' && previous !== -1 ? [...sources, previous] : sources;
    for (const cause of causes) predecessors[t]!.add(cause);
    pasts.push(new Set(level === 'causal' ? causes.flatMap((cause) => [cause, ...pasts[cause]!]) : causes));
    for (const [i, [key, source]] of reads.entries())
      for (const seen of level === 'monotonic-atomic-view' ? sources.slice(0, i) : pasts[t]!)
        if (seen !== source && transactions[seen]!.writes.includes(key)) predecessors[source]!.add(seen);
  }
  const left = new Set(transactions.keys());
  for (let size = Infinity; left.size < size;) {
    size = left.size;
    for (const t of left) if (![...predecessors[t]!].some((other) => left.has(other))) left.delete(t);
  }
  return left.size === 0;
}

/** Serial executions, except that the last read of one late transaction is up to two versions old. */
function executions(count: number, keyCount: number): fc.Arbitrary<Transaction[]> {
  const all = Array.from({ length: keyCount }, (_, key) => key);
  const plan = fc.record({
    session: fc.nat(7),
    keys: fc.shuffledSubarray(all, { minLength: 2 }),
    writes: fc.shuffledSubarray(all),
  });
  return fc
    .tuple(fc.array(plan, { minLength: count, maxLength: count }), fc.nat(9), fc.nat(2))
    .map(([plans, fromEnd, age]) => {
      const versions = all.map(() => [0]);
      const transactions: Transaction[] = [{ session: -1, reads: [], writes: all }];
      for (const { session, keys, writes } of plans) {
        const staleKey = transactions.length === count - fromEnd ? keys.at(-1) : undefined;
        const reads = keys.map((key) => [key, versions[key]![key === staleKey ? age : 0] ?? 0] as const);
        for (const key of writes) versions[key]!.unshift(transactions.length);
        transactions.push({ session, reads, writes });
      }
      return transactions;
    });
}

it.each([
  { count: 262, keyCount: 2 },
  { count: 12, keyCount: 30 },
])('weak levels agree with their axioms on $count transactions and $keyCount keys', async ({ count, keyCount }) => {
  const outcomes = new Set<string>();
  const agrees = fc.property(executions(count, keyCount), (transactions) => {
    const records = transactions.slice(1).flatMap(({ session, reads, writes }, i) => {
      const value = [
        ...reads.map(([key, source]) => ['r', key, source || null]),
        ...writes.map((key) => ['w', key, i + 1]),
      ];
      return (['invoke', 'ok'] as const).map((type) => ({ process: session, type, f: 'txn', value }));
    });
    // Listed by session, many reads come before their sources.
    const history = historyFrom(records.sort((a, b) => a.process - b.process));
    for (const level of LEVELS) {
      const expected = holdsByAxioms(transactions, level) ? 'holds' : 'violated';
      expect(checkIsolation(history, { level, workload: 'rw-register' }).verdict, level).toBe(expected);
      outcomes.add(`${level} ${expected}`);
    }
  });
  await fc.assert(agrees, { numRuns: scaled(500) });
  expect(outcomes.size).toBe(2 * LEVELS.length);
});
