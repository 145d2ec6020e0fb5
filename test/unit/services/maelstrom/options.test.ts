import { describe, expect, test } from 'vitest';
import { flagOf } from '../../../../src/history/text/plain-text.ts';
import { maelstromNode } from '../../../../src/services/definition/nodes/maelstrom-node.ts';
import { node } from '../../../../src/services/definition/nodes/node.ts';
import { contentOf, defineTest } from '../../../../src/services/definition/tests/define-test.ts';
import { completeTest } from '../../../../src/services/definition/tests/load-test.ts';
import type { Test } from '../../../../src/services/definition/tests/test.ts';
import { openProgramTest } from '../../../../src/services/maelstrom/program-test.ts';
import { readOptions } from '../../../../src/services/maelstrom/options.ts';
import { counter } from '../../../../src/workloads/catalogue/objects.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';

const VALID = { nodes: { n: maelstromNode('./kv', { count: 3 }) }, workload: 'lin-kv' };

function load(changes: object): Test {
  const { definition } = defineTest({ ...VALID, ...changes });
  return completeTest(contentOf({ definition }), { file: 'kv.ts', exportName: 'default', overrides: {} });
}

test("the defaults are Maelstrom's", () => {
  expect(readOptions(load({}), flagOf)).toMatchObject({ timeLimit: 60, rate: 5, latency: 0 });
  expect(readOptions(load({ maelstrom: { availability: 'total' } }), flagOf).availability).toBe(1);
});

test.each([
  ['maelstrom -w echo', '--bin is required'],
  ['maelstrom serve', 'not needed'],
  ['maelstrom test --bin ./missing', 'program not found: "./missing"'],
  ['maelstrom --bin x -w linkv', 'Did you mean "lin-kv"?'],
  [
    'maelstrom --bin sh --engine real-time --nemesis partitions',
    'unknown fault "partitions". Did you mean "partition"?',
  ],
  ['maelstrom --bin sh --engine real-time --nemesis kill,none', 'cannot be combined'],
  ['maelstrom --bin x --nemesis-interval 3', 'requires --faults'],
  ['maelstrom --bin x --nemesis kill --nemesis-interval 61', 'a run may have no fault'],
  ['maelstrom --bin x --time-limit 20x', 'invalid --time-limit "20x"'],
  ['maelstrom --bin x --concurrency 2x', 'such as 2n'],
  ['maelstrom --bin x --latency-dist normal', 'unknown --latency-dist "normal"'],
  ['maelstrom --bin x --nodes a,cat', 'only clients start with "c"'],
  ['maelstrom --bin x --nodes a --node-count 2', 'mutually exclusive'],
  ['maelstrom --bin x -w echo --topology line', '--topology does not apply to the workload echo, only to broadcast'],
  ['maelstrom --bin x --no-ssh', '--no-ssh has no effect'],
  ['campaign -w echo', '--workload requires --bin'],
])('%s is refused', async (line, message) => {
  const { code, err } = await runCliHere(...line.split(' '));
  expect(err).toContain(message);
  expect(code).toBe(254);
});

describe('a test file', () => {
  test.each<[object, string]>([
    [{ maelstrom: { latenc: 5 } }, 'Did you mean "--latency"?'],
    [{ nemesis: ['kill'] }, 'unknown option of defineTest() "nemesis"'],
    [{ clients: 0 }, '"clients" of defineTest() must be a positive integer'],
    [{ nodes: { ...VALID.nodes, api: node('./api.js') } }, '"nodes.api" cannot share a test with maelstromNode()'],
    [{ workload: counter() }, '"messages" needs an entry for each operation'],
    [{ workload: counter(), messages: { ad: {} } }, 'Did you mean "add"?'],
    [{ messages: {} }, 'remove "messages"'],
    [{ client: () => ({}) }, '"client" does not apply to maelstromNode() tests'],
  ])('with %j is refused', (changes, message) => {
    expect(() => openProgramTest(load(changes), flagOf)).toThrow(message);
  });
});
