import { readFileSync } from 'node:fs';
import { compileFunction } from 'node:vm';
import type * as Library from 'js-redis-server/core';
import { MICROS_PER_MILLI } from '../../../units.ts';
import type { Machine } from '../../node-definition.ts';
import { ServiceError } from '../../service-error.ts';
import { type EmbeddedPackage, requireFrom } from '../embedded-package.ts';
import type { Peer, Session } from '../session.ts';
import { ChangedKeys, restoreRecords } from './changed-keys.ts';
import type { RedisEngine, StartOptions } from './engine.ts';

const JS_REDIS_SERVER: EmbeddedPackage = {
  name: 'js-redis-server',
  version: '0.3.0',
  // Without the override, npm refuses to install it beside ioredis 6, which it would only use for a mock of that client.
  help:
    'Install it with:\n' +
    '  npm pkg set "overrides.js-redis-server.ioredis=>=5"\n' +
    '  npm install --save-dev --save-exact js-redis-server@0.3.0\n' +
    'The first line is only needed with npm and ioredis 6.',
};

const LUA_PACKAGE = 'lua-redis-wasm';
const DATABASES = 16;
const SWEEP_MICROS = 100 * MICROS_PER_MILLI;
const RANDOM_RANGE = 2 ** 30;

/** The part of lua-redis-wasm that is used here. */
interface LuaPackage {
  load(options: object): Promise<{ create(host: LuaHost): LuaEngine }>;
}
interface LuaHost {
  redisCall(args: Buffer[]): unknown;
  redisPcall(args: Buffer[]): unknown;
  log(): void;
}
interface LuaEngine {
  eval(script: string): unknown;
}

/** js-redis-server, on the clock, timers and randomness of a simulated machine. */
export async function embeddedRedis(directory: string): Promise<RedisEngine> {
  const require = requireFrom(JS_REDIS_SERVER, directory);
  const filename = require.resolve('js-redis-server/core');
  // The parameters shadow the globals. Each boot evaluates the module again, since it has counters of its own.
  const parameters = ['module', 'require', 'Date', 'Math', 'setTimeout', 'clearTimeout'];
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
        { now: () => Math.floor(machine.wallClockMicros() / MICROS_PER_MILLI) },
        Object.create(Math, { random: { value: random } }),
        (action: () => void, millis: number) => machine.after(millis * MICROS_PER_MILLI, action),
        (timer: { cancel(): void }) => timer.cancel(),
      );
      return serve(module.exports as typeof Library, machine, options);
    },
  };
}

/**
 * Loads the Lua interpreter, which needs the real event loop, and returns a replacement of its package for each boot.
 * Scripts cannot set globals, so the only state that the interpreter keeps is that of `math.random`.
 */
async function preloadLua(lua: LuaPackage): Promise<(machine: Machine) => LuaPackage> {
  let current: LuaHost | undefined;
  const engine = (await lua.load({ profile: 'redis-8.0' })).create({
    redisCall: (args) => current?.redisCall(args),
    redisPcall: (args) => current?.redisPcall(args),
    log: () => undefined,
  });
  return (machine) => {
    const create = (host: LuaHost): LuaEngine => {
      current = host;
      engine.eval(`math.randomseed(${machine.host.randomBelow(RANDOM_RANGE)})`);
      return engine;
    };
    return { load: () => Promise.resolve({ create }) };
  };
}

function serve(
  library: typeof Library,
  machine: Machine,
  { password, records, onRecord }: StartOptions,
): (peer: Peer) => Session {
  const state = new library.RedisServerState({
    databaseCount: DATABASES,
    activeExpiryIntervalMs: false,
    ...(password === undefined ? {} : { requirepass: password }),
  });
  restoreRecords(state, records);
  const changes = onRecord === undefined ? undefined : new ChangedKeys(state, onRecord);
  const executor = library.createRedisCommandExecutor({ policies: changes === undefined ? [] : [changes.policy] });
  // Keys expire when they are read. A sweep is only visible through keyspace notifications, so it runs only for them.
  let isSweepScheduled = false;
  const scheduleSweep = (): void => {
    if (isSweepScheduled || state.notifyKeyspaceEvents === '') return;
    isSweepScheduled = true;
    machine.after(SWEEP_MICROS, () => {
      isSweepScheduled = false;
      state.sweepExpired();
      scheduleSweep();
    });
  };

  return (peer) => {
    const transport = new library.InMemoryConnectionTransport();
    transport.write = (bytes) => {
      changes?.flush();
      scheduleSweep();
      refuseUnknownCommand(machine, bytes);
      if (!transport.signal.aborted) peer.write(bytes);
    };
    transport.on('close', () => peer.close());
    library.attachSession(transport, { state, executor });
    return {
      receive(bytes) {
        if (!transport.signal.aborted) transport.feed(bytes);
      },
      close: () => transport.close(),
    };
  };
}

/**
 * A real Redis may know the command, so the error must not reach a verdict as if it were the service's own. Unknown
 * subcommands pass, since clients probe for some when they connect.
 */
function refuseUnknownCommand(machine: Machine, reply: Buffer): void {
  const error = /^-ERR (unknown command '[^']*'|unknown redis command called from script)/i;
  const description = error.exec(reply.toString('latin1', 0, 200))?.[1];
  if (description === undefined) return;
  // The server would catch an error that is thrown here.
  machine.after(0, () => {
    throw new ServiceError(`js-redis-server: ${description}. If Redis has it, use redis({ engine: 'server' }).`);
  });
}
