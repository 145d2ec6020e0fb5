import { createHash } from 'node:crypto';
import type { LuaReplyValue } from 'js-redis-server/core';
import type { Machine } from '../../../definition/nodes/node-implementation.ts';
import { textAsBuffer } from './call.ts';
import { refuseFeature } from './event-loop.ts';
import { REFUSAL, withLongIntegers } from './lua-integers.ts';

/** The part of lua-redis-wasm that is used here. */
export interface LuaPackage {
  load(options: object): Promise<{ create(host: LuaHost): LuaEngine }>;
}
interface LuaHost {
  redisCall(args: Buffer[]): unknown;
  redisPcall(args: Buffer[]): unknown;
  log(level: number, message: Buffer): void;
  onSetResp?(version: number): void;
}
interface LuaEngine {
  evalWithArgs(script: Buffer | string, keys?: Buffer[], args?: Buffer[]): LuaReplyValue;
}

/** Members of the table `redis` that the interpreter lacks. */
const REDIS_PROPS = { replicate_commands: { returns: true } };

/**
 * Prepended to the first line of each script to match Redis in three ways. Numbers passed to commands keep 17 digits
 * (the interpreter's 14 are too few for microsecond timestamps). Only a script's first return value counts. `sha1hex`
 * treats anything but a string or number as the empty string.
 */
const PROLOGUE = Buffer.from(
  `local redis = (function(original)
    local function exact(send, isProtected)
      return function(...)
        local args, count = {...}, select('#', ...)
        for i = 1, count do
          if type(args[i]) == 'number' then args[i] = string.format('%.17g', args[i]) end
          if isProtected and type(args[i]) ~= 'string' then
            return {err = 'ERR Lua redis lib command arguments must be strings or integers'}
          end
        end
        return send(unpack(args, 1, count))
      end
    end
    local function sha1hex(...)
      if select('#', ...) ~= 1 then error('wrong number of arguments') end
      local value = ...
      return original.sha1hex((type(value) == 'string' or type(value) == 'number') and value or '')
    end
    local corrected = {call = exact(original.call), pcall = exact(original.pcall, true), sha1hex = sha1hex}
    return setmetatable(corrected, {__index = original})
  end)(redis)
  local server = redis
  return ((function(...) `.replaceAll(/\s+/g, ' '),
);
const EPILOGUE = Buffer.from('\nend)())');

/** Errors of the interpreter that Redis would not raise, by their cause. */
const LIMITS: Readonly<Record<string, RegExp>> = {
  'a script with this many instructions': /^Script killed by fuel limit/,
  'error() with a table in a script': /^script execution failed/,
  'redis.set_repl() or redis.acl_check_cmd()': /attempt to call field '(set_repl|acl_check_cmd)'/,
  // Redis encodes a table as an object if its keys are beyond 32 bits.
  'cjson.encode() of a table with large numbers as keys': /excessively sparse array/,
  'a method named format on a table in a script': /attempt to call method 'gsub' \(a nil value\)/,
};

/**
 * Loads the Lua interpreter, which needs the real event loop, and returns a replacement of its package for each boot.
 * Scripts cannot set globals, so the only state that the interpreter keeps is that of `math.random`.
 */
export async function preloadLua(lua: LuaPackage): Promise<(machine: Machine) => LuaPackage> {
  let current: { readonly host: LuaHost; readonly machine: Machine };
  const engine = (await lua.load({ profile: 'redis-8.0', redisProps: REDIS_PROPS })).create({
    redisCall: (args) => current.host.redisCall(args),
    redisPcall: (args) => current.host.redisPcall(args),
    log(_, message) {
      const text = message.toString();
      if (text.startsWith(REFUSAL)) refuseFeature(current.machine, text.slice(REFUSAL.length));
    },
    onSetResp: (version) => version === 3 && refuseFeature(current.machine, 'redis.setresp(3)'),
  });

  function evalWithArgs(script: Buffer, keys: Buffer[], args: Buffer[]): LuaReplyValue {
    if (script.toString('latin1', 0, 2) === '#!') refuseFeature(current.machine, 'a script that begins with "#!"');
    const corrected = textAsBuffer(withLongIntegers(script.toString('latin1')));
    const reply = engine.evalWithArgs(Buffer.concat([PROLOGUE, corrected, EPILOGUE]), keys, args);
    if (reply === null || typeof reply !== 'object' || !('meta' in reply) || reply.meta === undefined) return reply;
    for (const [feature, pattern] of Object.entries(LIMITS))
      if (pattern.test(reply.err.toString())) refuseFeature(current.machine, feature);
    // Errors identify a script by its hash, so report the hash of the original script.
    return { ...reply, meta: { ...reply.meta, sha: createHash('sha1').update(script).digest('hex') } };
  }

  return (machine) => {
    const create = (host: LuaHost): LuaEngine => {
      current = { host, machine };
      engine.evalWithArgs(`math.randomseed(${machine.host.randomBelow(2 ** 30)})`);
      return { evalWithArgs };
    };
    return { load: () => Promise.resolve({ create }) };
  };
}
