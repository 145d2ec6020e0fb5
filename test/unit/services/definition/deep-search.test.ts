import { expect, test } from 'vitest';
import { command, node, paymentProvider, redis, workloads } from '../../../../src/api/index.ts';
import { hasDeepSearch } from '../../../../src/services/definition/tests/deep-search.ts';
import { contentOf, defineTest } from '../../../../src/services/definition/tests/define-test.ts';
import { completeTest } from '../../../../src/services/definition/tests/load-test.ts';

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
