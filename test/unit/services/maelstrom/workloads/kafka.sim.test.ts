import { describe, expect, test } from 'vitest';
import { type FakeNode, proxyTo, runNodes } from '../../../../helpers/maelstrom/run-nodes.ts';

type LogRecord = readonly [offset: number, message: unknown];

interface Behavior {
  /** The offset of the record with this index in its log. */
  readonly offsetOf?: (index: number) => number;
  /** The records that a poll returns, of those from its offset on. */
  readonly select?: (records: readonly LogRecord[], log: readonly LogRecord[]) => readonly LogRecord[];
  /** The offset that a listing returns. */
  readonly list?: (committed: number | undefined, log: readonly LogRecord[]) => number | undefined;
  readonly copies?: number;
  /** The requests that each node serves from its own state. All others go to n0. */
  readonly local?: readonly string[];
}

function logNode(behavior: Behavior = {}): FakeNode {
  const { offsetOf = (i) => i, select = (records) => records, list = (offset) => offset, copies = 1 } = behavior;
  return (node) => {
    const logs: Record<string, LogRecord[]> = {};
    const committed: Record<string, number> = {};
    const logOf = (key: unknown): LogRecord[] => (logs[key as string] ??= []);
    const handlers: ReturnType<FakeNode> = {
      send({ key, msg }) {
        const log = logOf(key);
        for (let i = 0; i < copies; i++) log.push([offsetOf(log.length), msg]);
        return { offset: log.at(-1)![0] };
      },
      poll({ offsets }) {
        const entries = Object.entries(offsets as Record<string, number>).map(([key, from]) => {
          const records = logOf(key).filter(([offset]) => offset >= from);
          return [key, select(records, logOf(key))] as const;
        });
        return { msgs: Object.fromEntries(entries.filter(([, records]) => records.length > 0)) };
      },
      commit_offsets({ offsets }) {
        Object.assign(committed, offsets);
        return {};
      },
      list_committed_offsets: ({ keys }) => ({
        offsets: Object.fromEntries((keys as string[]).map((key) => [key, list(committed[key], logOf(key))])),
      }),
    };
    const local = Object.entries(handlers).filter(([type]) => node.id === 'n0' || behavior.local?.includes(type));
    return { ...Object.fromEntries(local), ...proxyTo('n0')(node) };
  };
}

const COMMITS = ['commit_offsets', 'list_committed_offsets'];

describe.each<readonly [string, Behavior]>([
  ['dense offsets', {}],
  ['gaps in offsets', { offsetOf: (i) => 1_000 + 7 * i }],
  ['one record in each poll', { select: (records) => records.slice(0, 1) }],
  ['0 for a key without commits', { offsetOf: (i) => i + 1, list: (offset) => offset ?? 0 }],
  ['the offset after the committed one', { list: (offset = -1) => offset + 1 }],
  ['commits that stay on their node', { local: COMMITS }],
])('holds with %s', (_, behavior) => {
  test.each([1, 2, 3])('seed %i', (seed) => {
    const { summary, guarantees } = runNodes('kafka', logNode(behavior), {
      seed,
      concurrency: 6,
      operations: 200,
      faults: 'partition',
    });
    expect(summary).toBe('holds');
    expect(guarantees.filter(({ verdict }) => verdict.verdict !== 'holds')).toEqual([]);
  });
});

test('the final poll waits for a node that often returns nothing', () => {
  let polls = 0;
  const select = (records: readonly LogRecord[]) => (++polls % 7 === 0 ? records.slice(0, 1) : []);
  expect(runNodes('kafka', logNode({ select }), { nodeCount: 1, keyCount: 1, operations: 20 }).summary).toBe('holds');
});

test.each<readonly [string, Behavior]>([
  ['inconsistent-offsets', { local: ['send'] }],
  ['duplicate', { copies: 2 }],
  ['lost-write', { select: (records) => records.filter(([offset]) => offset !== 1) }],
  ['unseen', { select: (records, log) => (log.length < 16 ? records : records.slice(0, -1)) }],
  ['unseen', { select: () => [] }],
  ['nonmonotonic-poll', { select: (_, log) => log }],
  ['phantom-record', { select: (records) => records.map(([offset, message]) => [offset, String(message)]) }],
  ['uncommitted-offset', { list: (_, log) => log.at(-1)?.[0] }],
  ['lost-commit', { list: () => undefined }],
])('finds %s', (kind, behavior) => {
  const { summary } = runNodes('kafka', logNode(behavior), { operations: 200 });
  expect(summary.split(' ')).toEqual(expect.arrayContaining(['violated', kind]));
});

test('finds a node whose polls return nothing, although the others return every record', () => {
  const node: FakeNode = (context) => ({
    ...logNode()(context),
    ...(context.id === 'n2' && { poll: () => ({ msgs: {} }) }),
  });
  expect(runNodes('kafka', node).summary).toBe('violated incomplete-poll');
});

test('finds a node that keeps only the first commit of a key', () => {
  const node: FakeNode = (context) => {
    let committed = {};
    return {
      ...logNode()(context),
      commit_offsets({ offsets }) {
        committed = { ...(offsets as object), ...committed };
        return {};
      },
      list_committed_offsets: () => ({ offsets: committed }),
    };
  };
  const options = { nodeCount: 1, concurrency: 1, operations: 100 };
  expect(runNodes('kafka', node, options).summary).toBe('violated lost-commit');
});

test('a node without commit_offsets does not pass', () => {
  const node: FakeNode = (context) => ({ ...logNode()(context), commit_offsets: () => ({ type: 'error', code: 10 }) });
  expect(runNodes('kafka', node, { nodeCount: 1 }).summary).toBe('violated no-recovery');
});
