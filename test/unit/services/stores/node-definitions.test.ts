import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import * as capcheck from '../../../../src/api/index.ts';
import { OWN_PORTS } from '../../../../src/services/definition/nodes/live-role.ts';
import { implementationOf, type NodeDefinition } from '../../../../src/services/definition/nodes/node-definition.ts';
import { isSupervised } from '../../../../src/services/definition/tests/test.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const { postgres, redis, etcd, zookeeper, redisCluster, mariadb, galera, mongodb, kafkaCluster, nats } = capcheck;
const COMMANDS = { etcd, zookeeper, redisCluster, mariadb, galera, mongodb, kafkaCluster, nats };
const simulate = (node: NodeDefinition) => implementationOf(node).prepare!({ role: 'db', directory: '.' });

describe.each(Object.entries({ ...COMMANDS, postgres, redis }))('%s()', (name, define) => {
  test('is a store', () => {
    expect(implementationOf(define()).isStore).toBe(true);
  });

  test('refuses unknown options and invalid values', () => {
    expect(() => define({ setings: {} } as never)).toThrow(`unknown option of ${name}() "setings"`);
    for (const count of [0, 3.5, '3']) expect(() => define({ count } as never)).toThrow(/count/);
    for (const settings of [['--flag'], 'a=1', null, { a: true }, { a: undefined }])
      expect(() => define({ settings } as never)).toThrow(new RegExp(`^"settings(.a)?" of ${name}`));
  });
});

test('a count that a store cannot have is refused', () => {
  expect(() => mariadb({ count: 2 } as never)).toThrow('unknown option of mariadb() "count"');
  expect(() => redisCluster({ count: 8 } as never)).toThrow('unknown option of redisCluster() "count"');
  expect(() => kafkaCluster({ count: 2 })).toThrow('at least 3');
  expect(() => nats({ count: 1 })).toThrow('at least 2');
  expect(() => redis({ count: 3, password: 'secret' })).toThrow('with a `count` above 1');
  expect(() => redis({ count: 3, replica: 'standby' })).toThrow('with a `count` above 1');
});

test.each<[string, NodeDefinition]>([
  ...Object.entries(COMMANDS).map(([name, define]): [string, NodeDefinition] => [`${name}()`, define()]),
  ['postgres({ count: 3 })', postgres({ count: 3 })],
  ['postgres({ settings })', postgres({ settings: { fsync: 'off' } })],
  ['redis({ count: 3 })', redis({ count: 3 })],
  ['redis({ settings })', redis({ settings: { maxmemory: '1mb' } })],
])('the simulation supervises %s', (_call, node) => {
  expect(isSupervised(implementationOf(node))).toBe(true);
});

test.each([postgres, redis])('a single server without settings keeps its simulated form', (define) => {
  expect(isSupervised(implementationOf(define({ count: 1, settings: {} })))).toBe(false);
});

test('options that a supervised store cannot honour are refused', async () => {
  expect(() => postgres({ count: 2, engine: 'embedded' })).toThrow('remove "engine"');
  expect(() => redis({ settings: { hz: 1 }, engine: 'embedded' })).toThrow('remove "engine"');
  await expect(simulate(redis({ settings: { hz: 1 }, replica: 'standby' }))).rejects.toThrow(
    'both "settings" and "replica"',
  );
});

test.each([
  ['zookeeper', 'zoo.cfg', 'tickTime', 'tickTime=77'],
  ['kafkaCluster', 'server.properties', 'min.insync.replicas', 'min.insync.replicas=77'],
  ['redisCluster', 'redis.conf', 'cluster-node-timeout', 'cluster-node-timeout 77'],
] as const)("a setting of %s() replaces capcheck's own in %s", async (name, file, setting, line) => {
  const host = { name: 'db', address: '10.0.0.1', bind: '10.0.0.1', data: temporaryFolder(), ...OWN_PORTS };
  const { live } = implementationOf(COMMANDS[name]({ settings: { [setting]: 77 } }));
  await live!.prepare!({ hosts: [host], hostsOf: () => [], directory: '.' });
  const lines = readFileSync(join(host.data, file), 'utf8').split('\n');
  expect(lines.filter((text) => text.startsWith(setting))).toEqual([line]);
});
