import { expect, test } from 'vitest';
import { command, maelstromNode, node, paymentProvider, redis, workloads } from '../../../../src/api/index.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { hasDeepSearch } from '../../../../src/services/definition/tests/deep-search.ts';
import { contentOf, defineTest } from '../../../../src/services/definition/tests/define-test.ts';
import { completeTest } from '../../../../src/services/definition/tests/load-test.ts';
import type { Engine } from '../../../../src/services/hosts/engine.ts';
import { maelstromSystem } from '../../../../src/services/maelstrom/maelstrom-system.ts';
import { openProgramTest } from '../../../../src/services/maelstrom/program-test.ts';

test.for([
  ['copies of a Node program', true, { n: node('./n.js', { count: 3 }) }],
  ['copies of a command', true, { n: command(['n'], { count: 3 }) }],
  ['copies of a command beside a fake', true, { n: command(['n'], { count: 3 }), bank: paymentProvider() }],
  ['a single command', false, { n: command(['n']) }],
  ['copies of a command with a store', false, { n: command(['n'], { count: 3 }), db: redis() }],
  ['a cluster that names its leader', false, { n: command(['n'], { count: 3, leader: () => 'n1' }) }],
] as const)('%s get the deep search: %s', ([, isDeep, nodes]) => {
  const defined = defineTest({ nodes, workload: workloads.uniqueIds(), client: () => ({}) });
  const origin = { file: 'test.ts', exportName: 'default', overrides: {} };
  expect(hasDeepSearch(completeTest(contentOf(defined), origin))).toBe(isDeep);
});

test('any seven seeds of a CP test cut off a server for longer than the failover time', () => {
  const nodes = { n: maelstromNode('n', { count: 3 }) };
  const defined = defineTest({ nodes, workload: 'lin-kv', cap: 'CP' });
  const loaded = completeTest(contentOf(defined), { file: 'test.ts', exportName: 'default', overrides: {} });
  const engine = { name: 'wasi', isExact: true, hasDisk: true } as Engine;
  const system = maelstromSystem(openProgramTest(loaded, String, () => ({ engine, hash: '', reason: undefined })));
  const isolates = Array.from({ length: 100 }, (_, seed) =>
    drawPlan(system, { ...system.defaults, seed, operations: 1 }).faults.some(
      (fault) =>
        fault.kind === 'partition' &&
        fault.shape === 'random-node' &&
        fault.durationMicros > system.claim.failoverMicros!,
    ),
  );
  expect(isolates.map(Number).join('')).not.toContain('0'.repeat(7));
});
