import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { noNeedlessThrottling } from '../../../../src/models/dynamodb/checks/capacity.ts';
import { History, type Invocation } from '../../../../src/history/history.ts';
import type { Operation } from '../../../../src/history/operation.generated.ts';
import { summaryOf } from '../../../helpers/anomalies.ts';
import { expectAgreement } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';
import { scaled } from '../../../helpers/scale.ts';

const checkNoNeedlessThrottling = noNeedlessThrottling({ clockErrorPercent: 1 }).check;

const PER_SECOND = 2;

/** A write, with the time at which the server checked its bucket. Times in milliseconds. */
interface Asked {
  readonly begin: number;
  readonly decided: number;
  readonly end: number;
}

const asked = fc
  .tuple(fc.nat({ max: 5000 }), fc.nat({ max: 400 }), fc.nat({ max: 400 }))
  .map(([begin, way, back]): Asked => ({ begin, decided: begin + way, end: begin + way + back }));

/** The history of writes that a bucket of this size admitted or throttled; `limit` is the limit in the plan. */
function historyOf(writes: readonly Asked[], perSecond: number, limit: number): History {
  let tokens = perSecond;
  let at = 0;
  const admitted = new Map<Asked, boolean>();
  for (const write of writes.toSorted((a, b) => a.decided - b.decided)) {
    tokens = Math.min(perSecond, tokens + ((write.decided - at) * perSecond) / 1000);
    at = write.decided;
    admitted.set(write, tokens >= 1);
    if (tokens >= 1) tokens--;
  }
  const events = writes.flatMap((write, process) => {
    const line = { process, f: 'write', value: ['x', process] };
    const isAdmitted = admitted.get(write) === true;
    const end = {
      ...line,
      type: isAdmitted ? 'ok' : 'fail',
      attempts: 1,
      ...(isAdmitted ? {} : { error: 'throttled' }),
    };
    return [
      { ...line, type: 'invoke', time: write.begin * 1e6 },
      { ...end, time: write.end * 1e6 + 1 },
    ];
  });
  const value = { servers: [], clients: [] };
  const topology = {
    process: 'nemesis',
    type: 'info',
    f: 'topology',
    value,
    settings: { writesPerSecond: limit },
    time: 0,
  };
  const lines = [topology, ...events.toSorted((a, b) => a.time - b.time)];
  return new History(lines.map((line, index) => ({ ...line, index }) as Operation));
}

test('a server that keeps to its bucket is never accused', async () => {
  let throttled = 0;
  await fc.assert(
    fc.property(fc.array(asked, { minLength: 15, maxLength: 40 }), (writes) => {
      const verdict = checkNoNeedlessThrottling(historyOf(writes, PER_SECOND, PER_SECOND));
      throttled += verdict.exercised['throttled'] ?? 0;
      expect(verdict.verdict).toBe('holds');
    }),
    { numRuns: scaled(1000) },
  );
  expect(throttled).toBeGreaterThan(scaled(1000));
});

test('one that has less than planned is found out, by writes that do not overlap', () => {
  const writes = Array.from({ length: 10 }, (_, i) => ({
    begin: 500 * i,
    decided: 500 * i,
    end: 500 * i + 10,
  }));
  expect(summaryOf(checkNoNeedlessThrottling(historyOf(writes, 1, 4)))).toMatch(/^violated throttled-below-capacity/);
  expect(summaryOf(checkNoNeedlessThrottling(historyOf(writes, 4, 4)))).toBe('vacuous');
});

const CAPACITY = { writesPerSecond: 7, partitionWritesPerSecond: 3 };

/** Each step begins a write of a client or ends it. Before one of them, a and c are split. */
const partitioned = fc
  .tuple(
    fc.array(
      fc.tuple(
        fc.nat(2),
        fc.constantFrom('a', 'c', 'x'),
        fc.nat(90),
        fc.constantFrom(...(['ok', 'ok', 'ok', 'ok', 'fail', 'info'] as const)),
      ),
      { minLength: 10, maxLength: 40 },
    ),
    fc.nat(30),
  )
  .map(([steps, splitAt]) => {
    const recording = new Recording();
    const open = new Map<number, number>();
    steps.forEach(([client, key, millis, type], i) => {
      if (i === splitAt) recording.observe('s1', 'partition-split', { at: 'c' });
      const process = open.get(client);
      recording.wait(millis);
      if (process === undefined) {
        open.set(client, i);
        recording.invoke(i, 'write', [key, i]);
      } else {
        open.delete(client);
        recording.complete(process, type, undefined, type === 'fail' ? { error: 'throttled' } : {});
      }
    });
    return new History(
      recording.history().operations.map((entry, i) => (i === 0 ? { ...entry, settings: CAPACITY } : entry)),
    );
  });

/** The fewest tokens that a bucket can have at a line: replays the writes that have ended, and subtracts all others that have begun. */
function tokensAt(line: Operation, writes: readonly Invocation[], perSecond: number): number {
  const ends = writes
    .flatMap(({ outcome, completion }) =>
      outcome !== 'info' && completion && completion.index <= line.index ? completion : [],
    )
    .sort((a, b) => a.index - b.index);
  let [tokens, at] = [perSecond, 0];
  for (const [time, taken] of [...ends.map((end) => [end.time, 1] as const), [line.time, 0] as const])
    [tokens, at] = [Math.max(0, Math.min(perSecond, tokens + ((time - at) * perSecond) / 1e9) - taken), time];
  return tokens - writes.filter(({ invoke }) => invoke.index <= line.index).length + ends.length;
}

function isThrottledNeedlessly(history: History): boolean {
  const writes = history.of('write');
  const splitAt = history.observations('partition-split')[0]?.index ?? Infinity;
  const keyOf = ({ invoke }: Invocation): unknown => (invoke.value as readonly unknown[])[0];
  return writes
    .filter(({ outcome }) => outcome === 'fail')
    .some((write) => {
      const isNeighbour = (it: Invocation): boolean =>
        keyOf(it) === keyOf(write) || (![keyOf(it), keyOf(write)].includes('x') && it.invoke.index < splitAt);
      const admitted = writes.filter((it) => it.outcome !== 'fail' && isNeighbour(it));
      // Clocks that refill buckets may be wrong by a hundredth.
      const hasToken = (charged: readonly Invocation[], perSecond: number): boolean =>
        history.operations
          .slice(write.invoke.index, write.completion?.index)
          .every((line) => tokensAt(line, charged, perSecond) >= 1 + perSecond / 100);
      return hasToken(writes, CAPACITY.writesPerSecond) && hasToken(admitted, CAPACITY.partitionWritesPerSecond);
    });
}

test('throttling is needless exactly where a replay of both buckets has a token at every line of the write', async () => {
  await expectAgreement(partitioned, checkNoNeedlessThrottling, isThrottledNeedlessly, 2_000);
});
