import { expect, test } from 'vitest';
import { adviseOn } from '../../../../src/services/init/advice.ts';
import { parseStores, type StartCommand } from '../../../../src/services/init/service.ts';

test.for<[NodeJS.Platform, StartCommand['factory'], string, RegExp]>([
  ['linux', 'node', 'postgres', /capcheck run/],
  ['linux', 'command', 'none', /because ptrace is forbidden:\n.*capcheck live/],
  ['darwin', 'node', 'postgres', /capcheck live/],
  ['darwin', 'node', 'kafka', /kafka needs Linux/],
  ['win32', 'node', 'none', /capcheck run/],
  ['win32', 'node', 'redis', /WSL 2/],
])('the advice on %s for a %s with the stores %s', ([name, factory, stores, expected]) => {
  const start = { factory, argv: ['no-such-server'] };
  const service = { start, stores: parseStores(stores), port: 80, path: '/', schema: undefined, migrate: [], env: {} };
  const advice = adviseOn(service, 'capcheck.ts', { name, whyNoHosts: () => 'ptrace is forbidden' }).join('\n');
  expect(advice).toMatch(expected);
  expect(advice).toMatch(/install or build:[^]*no-such-server/);
});
