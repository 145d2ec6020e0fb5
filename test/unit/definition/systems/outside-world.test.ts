import { expect, test } from 'vitest';
import { invariant } from '../../../../src/services/definition/invariants/invariant.ts';
import { library } from '../../../../src/services/definition/nodes/library.ts';
import { node } from '../../../../src/services/definition/nodes/node.ts';
import { paymentProvider } from '../../../../src/services/definition/nodes/payment-provider.ts';
import { defineTest } from '../../../../src/services/definition/tests/define-test.ts';
import type { TestDefinition } from '../../../../src/services/definition/tests/test-definition.ts';
import { postgres } from '../../../../src/services/stores/postgres/postgres.ts';
import { counter } from '../../../../src/workloads/catalogue/objects.ts';
import { serviceTest } from '../../../helpers/service-test.ts';

const lib = library('lib.js');
const BASE: TestDefinition = { nodes: { lib, stripe: paymentProvider() }, workload: counter() };
const named = (name: string, options = {}) => invariant(name, () => true, options);
const sql = { guarantees: [named('a', { sql: 'SELECT 1' })] };

test.each<[string, Partial<TestDefinition>]>([
  ['Only a test with one library() can omit it', { nodes: { a: lib, b: lib } }],
  ['"targets" cannot include stripe', { targets: ['stripe'] }],
  ['must be a list of host names', { nodes: { lib, fake: node('a.js', { aliases: ['https://a.com'] }) } }],
  ['its count must be 1', { nodes: { lib, fake: node('a.js', { aliases: ['a.com'], count: 2 }) } }],
  ['would never be deployed', { nodes: { lib, fake: node('a.js', { aliases: ['a.com'], upgrade: 'b.js' }) } }],
  ['already in use', { nodes: { ...BASE.nodes, fake: node('a.js', { aliases: ['API.stripe.com'] }) } }],
  ['two guarantees are named "no-loss"', { guarantees: [named('no loss'), named('No loss!')] }],
  ['two guarantees are named "recovery"', { guarantees: [named('recovery')] }],
  ['needs a postgres() node', sql],
  ['needs the option "node": one of a, b', { ...sql, nodes: { lib, a: postgres(), b: postgres() } }],
  ['has standbys', { ...sql, nodes: { lib, db: postgres({ count: 2 }) } }],
])('a definition is refused: %s', (message, changes) => {
  expect(() => defineTest({ ...BASE, ...changes })).toThrow(message);
});

test('process faults hit a library, but not a fake', () => {
  expect(serviceTest(BASE).targets).toEqual(['lib']);
});
