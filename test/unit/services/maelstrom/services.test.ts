import { describe, expect, test } from 'vitest';
import { checkLinearizability } from '../../../../src/checkers/linearizability/check-linearizability.ts';
import type { Spec } from '../../../../src/checkers/linearizability/spec.ts';
import type { Body } from '../../../../src/services/maelstrom/protocol/envelope.ts';
import { lastWriteWinsStore, sequentialStore } from '../../../../src/services/maelstrom/services.ts';
import { Random } from '../../../../src/workloads/random.ts';
import { type FakeNode, proxyTo, runNodes } from '../../../helpers/maelstrom/run-nodes.ts';
import { rootIn, type Step } from '../../../helpers/maelstrom/transaction-nodes.ts';

const SEEDS = [1, 2, 3];

/** The replies of a service to a sequence of requests from one node, without `in_reply_to`. */
function repliesOf(service: string, ...requests: readonly Body[]): readonly Body[] {
  const replies: Body[] = [];
  const node: FakeNode = (context) => ({
    *echo({ echo }) {
      for (const request of requests) {
        const { in_reply_to: _, ...reply } = yield* context.call(service, request);
        replies.push(reply);
      }
      return { echo };
    },
  });
  runNodes('echo', node, { nodeCount: 1, operations: 0 });
  return replies;
}

/** Runs each transaction of one step as one request. */
function singleStepsIn(service: string): FakeNode {
  return (node) => ({
    *txn({ txn }) {
      const [[f, key, value]] = txn as readonly [Step];
      const reply = yield* node.call(service, { type: f === 'r' ? 'read' : 'write', key, value });
      return { txn: [[f, key, f === 'r' ? (reply['value'] ?? null) : value]] };
    },
  });
}

/** With one step in each transaction and one client on each node, this level is sequential consistency. */
const SEQUENTIAL = { consistencyModels: ['strong-session-serializable'], maxTxnLength: 1, operations: 200 };

describe('lin-kv', () => {
  test.each(SEEDS)('is linearizable, including its errors, seed %i', (seed) => {
    const run = runNodes('lin-kv', proxyTo('lin-kv'), { seed, concurrency: 6, operations: 200, faults: 'partition' });
    expect(run.summary).toBe('holds');
  });

  test('compares keys and values by content, with exact integers', () => {
    const big = 2n ** 63n;
    expect(
      repliesOf(
        'lin-kv',
        { type: 'cas', key: 1, from: 0, to: 1 },
        { type: 'cas', key: 1, from: 0, to: { a: 1, b: big }, create_if_not_exists: true },
        { type: 'read', key: '1' },
        { type: 'cas', key: 1, from: { a: 1, b: big + 1n }, to: 2, create_if_not_exists: true },
        { type: 'read', key: 1 },
        { type: 'cas', key: 1, from: { b: big, a: 1 }, to: null },
        { type: 'read', key: 1 },
        { type: 'delete', key: 1 },
      ),
    ).toMatchObject([
      { type: 'error', code: 20 },
      { type: 'cas_ok' },
      { type: 'error', code: 20 },
      { type: 'error', code: 22 },
      { type: 'read_ok', value: { a: 1, b: big } },
      { type: 'cas_ok' },
      { type: 'read_ok', value: null },
      { type: 'error', code: 10 },
    ]);
  });

  test('does not answer an error', () => {
    expect(repliesOf('lin-kv', { type: 'error', code: 10 })).toEqual([{ type: 'error', code: 0 }]);
  });
});

describe('seq-kv', () => {
  test.each(SEEDS)('is sequentially consistent, seed %i', (seed) => {
    expect(runNodes('txn-rw-register', singleStepsIn('seq-kv'), { ...SEQUENTIAL, seed }).summary).toBe('holds');
    const withCas = runNodes('txn-list-append', rootIn('seq-kv'), { ...SEQUENTIAL, maxTxnLength: 4, seed });
    expect(withCas.summary).toBe('holds');
  });

  test('is not linearizable', () => {
    expect(runNodes('lin-kv', proxyTo('seq-kv')).summary).toContain('violated');
  });

  test('a client that lags by more than the kept states never goes back', () => {
    const random = new Random('lag');
    const store = sequentialStore((bound) => random.below(bound));
    const reads: number[] = [];
    for (let i = 1; i <= 2_000; i++) {
      store.apply('writer', 'x', () => ({ reply: null, write: String(i) }));
      if (i % 100 > 0) continue;
      for (let j = 0; j < 3; j++) reads.push(store.apply('reader', 'x', (value) => ({ reply: Number(value) })));
      expect(reads.at(-3)).toBeGreaterThan(i - 32);
    }
    expect(reads).toEqual(reads.toSorted((a, b) => a - b));
    expect(reads.some((value) => value % 100 !== 0)).toBe(true);
  });
});

describe('lww-kv', () => {
  test.each(SEEDS)('returns only written values, and the same to all nodes in the end, seed %i', (seed) => {
    const options = { ...SEQUENTIAL, consistencyModels: ['read-committed'], seed };
    const { summary, history } = runNodes('txn-rw-register', singleStepsIn('lww-kv'), options);
    expect(summary).toBe('holds');
    const finalReads = history.invocations
      .filter(({ invoke }) => invoke['final?'] === true)
      .map(({ completion }) => JSON.stringify(completion!.value));
    expect(new Set(finalReads).size).toBe(finalReads.length / 3);
  });

  test('is not sequentially consistent', () => {
    expect(runNodes('txn-rw-register', singleStepsIn('lww-kv'), SEQUENTIAL).summary).toContain('violated');
  });

  test('a write wins over the writes that its replica had seen', () => {
    const random = new Random('lww');
    let micros = 0;
    const store = lastWriteWinsStore(
      (bound) => random.below(bound),
      () => (micros += 1_000_000),
    );
    for (let i = 0; i < 50; i++) {
      store.apply('n0', 'x', () => ({ reply: null, write: String(i) }));
      expect(store.apply('n1', 'x', (value) => ({ reply: value }))).toBe(String(i));
    }
  });
});

test('lin-tso is a linearizable counter from 0', () => {
  const node: FakeNode = (context) => ({
    *generate() {
      return { id: (yield* context.call('lin-tso', { type: 'ts' }))['ts'] };
    },
  });
  const spec: Spec<number> = {
    name: 'timestamps',
    operations: ['generate'],
    initial: 0,
    step: (next, { result }) => (result === next ? [next + 1] : []),
  };
  const { history } = runNodes('unique-ids', node, { concurrency: 6 });
  expect(checkLinearizability(history, { spec }).verdict).toBe('holds');
});
