import { externalConsistency } from 'capcheck';
import { expect, test } from 'vitest';
import type { Body } from '../../../../../src/services/maelstrom/protocol/envelope.ts';
import { type FakeNode, runNodes } from '../../../../helpers/maelstrom/run-nodes.ts';
import { execute, type Step } from '../../../../helpers/maelstrom/transaction-nodes.ts';

function verdictOn(workload: string, node: FakeNode, names = {}): string {
  const { history } = runNodes(workload, node, { nodeCount: 1, concurrency: 3, operations: 60 });
  return externalConsistency(names).check(history).verdict;
}

/** One node that counts its commits. */
function store(stamp: (kind: 'read' | 'commit', commits: number) => Body): FakeNode {
  return () => {
    const state = {};
    let commits = 0;
    return {
      txn(request) {
        const writes = (request['txn'] as Step[]).some(([f]) => f !== 'r');
        return { ...execute(state, request), ...(writes ? stamp('commit', ++commits) : stamp('read', commits)) };
      },
    };
  };
}

test.each<[string, Parameters<typeof store>[0], string]>([
  ['in camel case', (kind, n) => ({ [`${kind}Timestamp`]: n }), 'holds'],
  ['in snake case', (kind, n) => ({ [`${kind}_timestamp`]: n }), 'holds'],
  ['that differ only beyond 2^53', (kind, n) => ({ [`${kind}_timestamp`]: 2n ** 60n + BigInt(n) }), 'holds'],
  ['that run backwards', (kind, n) => ({ [`${kind}_timestamp`]: 1000 - n }), 'violated'],
])('timestamps %s', (_, stamp, verdict) => {
  for (const workload of ['txn-list-append', 'txn-rw-register'])
    expect(verdictOn(workload, store(stamp))).toBe(verdict);
});

test('replies without timestamps do not pass', () => {
  expect(() =>
    verdictOn(
      'txn-list-append',
      store(() => ({})),
    ),
  ).toThrow(/Timestamp.*missing/);
});

test('a read that finds no key has its timestamp in the error', () => {
  const node: FakeNode = () => {
    const values = new Map<unknown, unknown>();
    let commits = 0;
    const write = (key: unknown, value: unknown): Body => {
      values.set(key, value);
      return { commit_timestamp: ++commits };
    };
    return {
      read: ({ key }) => ({
        ...(values.has(key) ? { value: values.get(key) } : { type: 'error', code: 20 }),
        read_timestamp: commits,
      }),
      write: ({ key, value }) => write(key, value),
      cas: ({ key, from, to }) => (values.get(key) === from ? write(key, to) : { type: 'error', code: 22 }),
    };
  };
  expect(verdictOn('lin-kv', node, { read: 'read', write: 'write', cas: 'cas' })).toBe('holds');
});
