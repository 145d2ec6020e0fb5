import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Verdict } from '../../src/checkers/core/verdict.ts';
import { checkExternalConsistency, checkTimestamps } from '../../src/checkers/timestamps/check-timestamps.ts';
import { TimestampMonitor } from '../../src/checkers/timestamps/timestamp-monitor.ts';
import type { History } from '../../src/history/history.ts';
import { scaled } from '../helpers/scale.ts';
import { type Step, timeline } from '../helpers/timeline.ts';
import {
  type Access,
  isValid,
  isWriter,
  rightValue,
  type Rules,
  type Transaction,
} from '../helpers/timestamp-oracle.ts';

const EXTERNAL = 'external-consistency';
const ISOLATION_LEVELS = [
  'serializable',
  'strong-session-serializable',
  'strict-serializable',
  'snapshot-isolation',
  'strong-session-snapshot-isolation',
  'strong-snapshot-isolation',
];

interface Example {
  readonly rules: Rules;
  readonly transactions: readonly Transaction[];
}

type Below = (limit: number) => number;

/**
 * Runs a store in which most timed-out transactions commit. Its clocks are skewed, and some reads see another set of
 * commits than their timestamp says, so that a timed-out write is seen early, late or in part.
 */
function simulate(below: Below, level: string, size: number, maxUnknown: number, isFaulty: boolean): Example {
  const isList = below(2) === 0;
  const rules = { level, isList, initial: isList || below(3) > 0 ? null : 1 };
  const repeats = isFaulty && below(4) === 0;
  const skew = isFaulty ? [1, 4, 12][below(3)]! : 1;
  const freeFrom = [0, 0, 0];
  const clients = [0, 1, 2];
  let unknown = 0;
  let written = 1;
  const requested = Array.from({ length: size }, (_, n): Transaction => {
    const slot = below(3);
    const client = clients[slot]!;
    const from = freeFrom[slot]! + 2 * below(3);
    const to = from + 1 + 2 * below(3);
    freeFrom[slot] = to + 1;
    const isReadOnly = below(2) === 0;
    const isCas = !isList && !isReadOnly && below(5) === 0;
    const key = (): string => (below(2) === 0 ? 'x' : 'y');
    const write = (to: string): Access => [isList ? 'append' : 'w', to, repeats ? 1 + below(2) : ++written];
    const first = key();
    const accesses = isCas
      ? [['r', first, null] as const, write(first)]
      : Array.from({ length: 1 + below(3) }, (): Access =>
          isReadOnly || below(4) === 0 ? ['r', key(), null] : write(key()),
        );
    const outcome = !isReadOnly && below(3) > 0 && unknown++ < maxUnknown ? 'info' : below(12) === 0 ? 'fail' : 'ok';
    if (outcome === 'info') clients[slot] = 3 + n;
    const timestamp = isFaulty ? 4 + from + below(to - from) + below(skew) : 4 + (to * size + n) * 2;
    const isStale = level === EXTERNAL && isReadOnly && below(4) === 0;
    const start = timestamp - 1 - (isFaulty ? below(3) : 0);
    return { client, from, to, outcome, start, timestamp, isStale, isCas, accesses };
  });
  const committed = requested.filter(({ outcome }) => outcome === 'ok' || (outcome === 'info' && below(5) > 0));
  const distort = (one: Transaction): Transaction => {
    if (one.outcome === 'ok' && below(4) > 0) return one;
    const accesses = below(4) === 0 ? one.accesses.slice(0, -1) : one.accesses;
    return { ...one, accesses, timestamp: below(20) };
  };
  const transactions = requested.map((one) => ({
    ...one,
    accesses: one.accesses.map((access, i): Access => {
      if (access[0] !== 'r' || (one.outcome !== 'ok' && !one.isCas)) return access;
      const view = isFaulty && below(6) === 0 ? requested.filter((other) => other !== one).map(distort) : committed;
      return ['r', access[1], rightValue(view, one, i, rules)];
    }),
  }));
  return { rules, transactions };
}

/** A linear congruential generator, so that one integer stands for a whole example. */
function randomFrom(seed: number): Below {
  let state = Math.imul(seed, 0x9e3779b1);
  return (limit) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * limit);
  };
}

function examples(level: string): fc.Arbitrary<Example> {
  return fc.noBias(fc.nat()).map((seed) => simulate(randomFrom(seed), level, 3 + (seed % 5), 3, true));
}

function toHistory({ transactions, rules }: Example, record: (timestamp: number) => unknown = Number): History {
  return timeline(
    ...transactions.map((one): Step => {
      const { client, from, to, outcome, accesses } = one;
      const extra = isWriter(one)
        ? { startTimestamp: record(one.start), commitTimestamp: record(one.timestamp) }
        : { readTimestamp: record(one.timestamp), strong: !one.isStale };
      const [[step, key, value]] = accesses;
      let call = { f: 'txn', value: accesses };
      if (one.isCas) call = { f: 'cas', value: [key, accesses.map((access) => access[2])] };
      else if (accesses.length === 1 && !rules.isList && from % 4 === 0)
        call = { f: step === 'r' ? 'read' : 'write', value: [key, value] };
      return { client, from, to, type: outcome, ...call, ...(outcome === 'ok' && { extra }) };
    }),
  );
}

function check(history: History, { level, initial }: Rules): Verdict {
  const options = { initial: () => initial };
  return level === EXTERNAL
    ? checkExternalConsistency(history, options)
    : checkTimestamps(history, { ...options, level });
}

function expectedVerdict({ transactions, rules }: Example, floorOf?: (one: Transaction) => number): string {
  if (!transactions.some(({ outcome }) => outcome === 'ok')) return 'vacuous';
  return isValid(transactions, rules, floorOf) ? 'holds' : 'violated';
}

/**
 * Feeds a history to a monitor. The watermark stays `lag` below the timestamps that are still to be reported.
 *
 * @returns the verdict, and the watermark at each invocation by client and time
 */
function watch(example: Example, lag: number, isHonest = false) {
  const { level, initial } = example.rules;
  const monitor = new TimestampMonitor({ level, initial: () => initial });
  const watermarks = new Map<string, number>();
  let found = 0;
  let watermark = -Infinity;
  for (const operation of toHistory(example).operations) {
    const now = operation.time / 1e6;
    const coming = example.transactions.filter(({ outcome, from, to }) =>
      outcome === 'ok' ? to >= now : isHonest && from >= now,
    );
    if (coming.length > 0) watermark = Math.min(...coming.map(({ start }) => start)) - 1 - lag;
    found += monitor.advance(watermark).length;
    watermarks.set(`${operation.process} ${now}`, watermark);
    monitor.push(operation);
  }
  found += monitor.advance(Infinity).length;
  return { verdict: found > 0 ? 'violated' : monitor.undecided > 0 ? 'unknown' : 'holds', watermarks };
}

describe.each([EXTERNAL, ...ISOLATION_LEVELS])('%s by timestamps', (level) => {
  it('agrees with its definition, in histories whose verdict often depends on a timed-out write', async () => {
    const counts = { all: 0, onlyIfCommitted: 0, violated: 0 };
    await fc.assert(
      fc.property(examples(level), (example) => {
        const expected = expectedVerdict(example);
        expect(check(toHistory(example), example.rules).verdict).toBe(expected);
        counts.all++;
        if (expected === 'violated') counts.violated++;
        const acknowledged = example.transactions.filter(({ outcome }) => outcome === 'ok');
        if (expected === 'holds' && !isValid(acknowledged, example.rules)) counts.onlyIfCommitted++;
      }),
      { numRuns: scaled(4000) },
    );
    expect(Math.min(counts.onlyIfCommitted, counts.violated)).toBeGreaterThan(counts.all / 10);
  });

  it('accepts the long history of a correct store, with many timeouts', async () => {
    await fc.assert(
      fc.property(fc.noBias(fc.nat()), (seed) => {
        const example = simulate(randomFrom(seed), level, 80, 25, false);
        expect(check(toHistory(example), example.rules).verdict).toBe('holds');
      }),
      { numRuns: scaled(200) },
    );
  });

  it('gives the same verdict for every form of timestamp', async () => {
    const digits = (n: number): string => String(n).padStart(2, '0');
    const forms = fc.constantFrom<(n: number) => unknown>(
      (n) => 2n ** 60n + BigInt(n) * 2n ** 55n,
      (n) => `${1_700_000_000_000_000_000n + BigInt(n >> 2)}.000000000${n % 4}`,
      (n) => `2025-01-01T1${n % 3}:00:00.000000000${digits(n)}+0${n % 3}:00`,
      (n) => [n >> 2, 9 + (n % 4)],
      (n) => ({ t: 1_700_000_000 + (n >> 2), i: n % 4 }),
    );
    await fc.assert(
      fc.property(examples(level), forms, (example, form) => {
        expect(check(toHistory(example, form), example.rules).verdict).toBe(
          check(toHistory(example), example.rules).verdict,
        );
      }),
      { numRuns: scaled(1000) },
    );
  });
});

describe.each(ISOLATION_LEVELS)('the monitor of %s', (level) => {
  it('agrees with the definition, whatever the watermark, unless values repeat', async () => {
    await fc.assert(
      fc.property(examples(level), fc.constantFrom(0, 2, 100), (example, lag) => {
        const { verdict, watermarks } = watch(example, lag);
        const expected = expectedVerdict(example, ({ client, from }) => watermarks.get(`${client} ${from}`)!);
        const values = example.transactions.flatMap(({ accesses }) => accesses.filter(([f]) => f !== 'r'));
        const repeats = values.some(([, , value]) => value === 1) || new Set(values.map(String)).size < values.length;
        if (expected !== 'vacuous') expect(repeats ? [expected, 'unknown'] : [expected]).toContain(verdict);
      }),
      { numRuns: scaled(3000) },
    );
  });

  it('forgets nothing that a long history needs', async () => {
    await fc.assert(
      fc.property(fc.noBias(fc.nat()), (seed) => {
        const below = randomFrom(seed);
        const { rules, transactions } = simulate(below, level, 80, 25, false);
        // One read of the store's history returns what an earlier or later one did.
        const reads = transactions.filter((one) => one.outcome === 'ok' && !isWriter(one));
        const i = below(reads.length - 1);
        const [to, from] = below(2) === 0 ? [reads[i]!, reads[i + 1]!] : [reads[i + 1]!, reads[i]!];
        const changed = transactions.map((one) => (one === to ? { ...one, accesses: from.accesses } : one));
        for (const example of [
          { rules, transactions },
          { rules, transactions: changed },
        ])
          expect(watch(example, 0, true).verdict).toBe(check(toHistory(example), rules).verdict);
      }),
      { numRuns: scaled(300) },
    );
  });
});
