import { readFileSync } from 'node:fs';
import { compileFunction } from 'node:vm';
import type * as Library from 'js-redis-server/core';
import { type EmbeddedPackage, requireFrom } from '../simulated/engines.ts';
import { EventLoop, nowMillis } from './embedded/event-loop.ts';
import { type LuaPackage, preloadLua } from './embedded/lua.ts';
import type { RedisEngine } from './engine.ts';

const JS_REDIS_SERVER: EmbeddedPackage = {
  name: 'js-redis-server',
  version: '0.3.0',
  // Without the override, npm won't install js-redis-server alongside ioredis 6, although it only needs ioredis for a
  // mock client.
  help:
    'Install Redis (apt-get install redis-server gcc), or this substitute:\n' +
    '  npm pkg set "overrides.js-redis-server.ioredis=>=5"\n' +
    '  npm install --save-dev --save-exact js-redis-server@0.3.0\n' +
    'The first line is only needed with npm and ioredis 6.',
};

const LUA_PACKAGE = 'lua-redis-wasm';
const RANDOM_RANGE = 2 ** 30;

/** js-redis-server, on the clock and randomness of a simulated machine, and corrected where it differs from Redis. */
export async function embeddedRedis(directory: string): Promise<RedisEngine> {
  const require = requireFrom(JS_REDIS_SERVER, directory);
  const filename = require.resolve('js-redis-server/core');
  // These parameters shadow the globals inside the module. The module is re-evaluated on each boot to reset its
  // counters.
  const parameters = ['module', 'require', 'Date', 'Math'];
  const evaluate = compileFunction(readFileSync(filename, 'utf8'), parameters, { filename });
  const luaFor = await preloadLua(require(LUA_PACKAGE) as LuaPackage);
  return {
    name: `${JS_REDIS_SERVER.name} ${JS_REDIS_SERVER.version}`,
    start(machine, options) {
      const module = { exports: {} };
      const random = (): number => machine.host.randomBelow(RANDOM_RANGE) / RANDOM_RANGE;
      evaluate(
        module,
        (name: string): unknown => (name === LUA_PACKAGE ? luaFor(machine) : require(name)),
        { now: () => nowMillis(machine) },
        Object.create(Math, { random: { value: random } }),
      );
      const loop = new EventLoop(module.exports as typeof Library, machine, options);
      return (peer) => loop.open(peer);
    },
  };
}
