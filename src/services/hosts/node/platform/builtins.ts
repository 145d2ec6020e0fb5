import type * as AsyncHooks from 'node:async_hooks';
import { createRequire, isBuiltin } from 'node:module';
import type * as Vm from 'node:vm';
import { memoized } from '../../../../support/memoized.ts';
import { apiNamesOf } from '../../../../support/node-api.ts';
import { HOME } from '../../../definition/nodes/node-implementation.ts';
import { outside, type ProcessContext } from '../process/context.ts';
import { createCrypto } from './crypto.ts';
import { createDns } from './dns.ts';
import { settingsOf } from './environment.ts';
import { createFs } from './fs/module.ts';
import { createHttp, createHttps } from './http.ts';
import { LockManager } from './locks.ts';
import { createDgram } from './net/dgram.ts';
import { createTls } from './net/tls.ts';
import { copyModule, noting } from './patch.ts';
import { createProcessObject } from './process-object.ts';
import { closed, refusalsOf, refuse } from './refusals.ts';
import { createV8, MEMORY_BYTES } from './resource-usage.ts';
import { createPerfHooks } from './time.ts';
import { createTimers } from './timers.ts';
import { SimulatedFile } from './web-globals.ts';

/** Makes a process's version of a built-in module. Each factory declares the type of the real one. */
type Factory = (process: ProcessContext, real: never) => object;

const requireReal = createRequire(import.meta.url);

function replacing(changes: object): Factory {
  return (_process, real: object) => copyModule(real, changes);
}

function promisesOf(module: string): Factory {
  return (process) => process.builtin<{ promises: object }>(module).promises;
}

function createOs(process: ProcessContext, real: object): object {
  const { host, tcp } = process.machine;
  const interfaceOf = (name: string, netmask: string, internal: boolean): object[] => [
    { address: tcp.lookup(name), netmask, family: 'IPv4', mac: '00:00:00:00:00:00', internal },
  ];
  const variable = (name: string): string | undefined => settingsOf(process)[name];
  return copyModule(real, {
    hostname: () => host.name,
    networkInterfaces: () => ({
      lo: interfaceOf('localhost', '255.0.0.0', true),
      eth0: interfaceOf(host.name, '255.255.0.0', false),
    }),
    availableParallelism: () => 1,
    getPriority: () => 0,
    cpus: () => [{ model: 'simulated', speed: 0, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } }],
    totalmem: () => MEMORY_BYTES,
    ...noting(process, 'node-measurements', { loadavg: () => [0, 0, 0], freemem: () => MEMORY_BYTES / 2 }),
    uptime: () => process.uptimeMicros() / 1_000_000,
    tmpdir: () => (variable('TMPDIR') || variable('TMP') || variable('TEMP') || '/tmp').replace(/(?<=.)\/$/, ''),
    homedir: () => variable('HOME') ?? HOME,
    userInfo: () => ({ uid: 0, gid: 0, username: 'root', homedir: HOME, shell: '/bin/sh' }),
  });
}

/**
 * Async hooks are thread-wide, so disable them when their process ends. Otherwise they would keep firing in later runs.
 */
function createAsyncHooks(process: ProcessContext, real: typeof AsyncHooks): object {
  return copyModule(real, {
    createHook(callbacks: AsyncHooks.HookCallbacks) {
      const hook = real.createHook(callbacks);
      process.onEnd(() => hook.disable());
      return hook;
    },
  });
}

/** A program must see itself as the main thread, even if the simulation runs in a worker thread. */
function createWorkerThreads(process: ProcessContext, real: object): object {
  const data = new Map<unknown, unknown>();
  return copyModule(real, {
    isMainThread: true,
    threadId: 0,
    threadName: '',
    parentPort: null,
    workerData: null,
    resourceLimits: {},
    locks: new LockManager(process),
    getEnvironmentData: (key: unknown) => data.get(key),
    setEnvironmentData: (key: unknown, value: unknown) => void data.set(key, value),
  });
}

const ignore = (): undefined => undefined;

/** The built-in modules of which each process has a version of its own. The others are shared; see `installPlatform`. */
const FACTORIES: Readonly<Record<string, Factory>> = {
  async_hooks: createAsyncHooks,
  buffer: replacing({ File: SimulatedFile }),
  cluster: replacing({ on: ignore }),
  console: createConsole,
  crypto: createCrypto,
  dgram: createDgram,
  dns: createDns,
  'dns/promises': promisesOf('dns'),
  fs: createFs,
  'fs/promises': promisesOf('fs'),
  http: createHttp,
  https: createHttps,
  inspector: replacing({ url: ignore }),
  'inspector/promises': replacing({ url: ignore }),
  os: createOs,
  perf_hooks: createPerfHooks,
  process: createProcessObject,
  test: () => () => refuse('node:test'),
  timers: createTimers,
  'timers/promises': promisesOf('timers'),
  tls: createTls,
  tty: replacing({ isatty: () => false }),
  v8: createV8,
  vm: createVm,
  worker_threads: createWorkerThreads,
};

/** Loading the real `domain` would permanently change every event emitter of the thread. */
const DOMAIN = { _stack: [], active: null, Domain: ignore, create: ignore, createDomain: ignore };

/** @param name without `node:` */
export const realBuiltin: (name: string) => object = memoized((name: string) =>
  name === 'domain' ? DOMAIN : outside(() => requireReal(`node:${name}`) as object),
);

/** The exports that are modules too, such as `promises` of `fs`. */
const submodulesOf = memoized((name: string) =>
  apiNamesOf(realBuiltin(name)).filter((key) => isBuiltin(`node:${name}/${key}`)),
);

/** A process's version of a built-in module, in which all that it may not use is refused. @param name without `node:` */
export function createBuiltin(process: ProcessContext, name: string): object {
  const real = realBuiltin(name);
  const module = closed(`node:${name}`, real, implementationOf(process, name, real));
  for (const key of submodulesOf(name))
    closed(`node:${name}/${key}`, realBuiltin(`${name}/${key}`), Reflect.get(module, key) as object);
  return module;
}

function implementationOf(process: ProcessContext, name: string, real: object): object {
  if (Object.hasOwn(FACTORIES, name)) return FACTORIES[name]!(process, real as never);
  // A module that is a class, such as `events`, must keep its identity.
  const isShared = typeof real === 'function' || Object.keys(refusalsOf(`node:${name}`, real)).length === 0;
  return isShared ? real : copyModule(real, {});
}

/** The `console` of a process. Its stopwatches use the process's clock. */
function createConsole(process: ProcessContext, { Console }: typeof console): object {
  const { stdout, stderr } = process.builtin<NodeJS.Process>('process');
  const own = new Console({ stdout, stderr, colorMode: false, ignoreErrors: false });
  const starts = new Map<string, number>();
  const timeLog = (label = 'default', ...data: unknown[]): void => {
    const start = starts.get(label);
    if (start !== undefined) own.log('%s: %sms', label, (process.uptimeMicros() - start) / 1000, ...data);
  };
  return Object.assign(own, {
    Console,
    time: (label = 'default') => void starts.set(label, starts.get(label) ?? process.uptimeMicros()),
    timeLog,
    // These do nothing unless a debugger is attached.
    profile: ignore,
    profileEnd: ignore,
    timeStamp: ignore,
    createTask: () => ({ run: (task: () => unknown) => task() }),
    timeEnd: (label = 'default') => (timeLog(label), void starts.delete(label)),
  });
}

/** The globals of the language that read a clock, a locale or the garbage collector. */
const CONTEXT_GLOBALS = ['Date', 'Intl', 'Temporal', 'WeakRef', 'FinalizationRegistry'];

/** The module `vm` of a process. A new context has built-in objects of its own, which the process's must replace. */
function createVm(process: ProcessContext, real: typeof Vm): object {
  function createContext(...args: Parameters<typeof real.createContext>): Vm.Context {
    const context = real.createContext(...args);
    const inner = real.runInContext('this', context) as typeof globalThis;
    inner.Math.random = Math.random;
    const given = typeof args[0] === 'object' ? args[0] : {};
    for (const name of CONTEXT_GLOBALS.filter((each) => !(each in given))) {
      const value: unknown = Reflect.get(process.globals['globalThis'] as object, name);
      Reflect.defineProperty(inner, name, { value, writable: true, configurable: true, enumerable: false });
    }
    return context;
  }
  const contextFor = (given?: Vm.Context, options?: Vm.RunningScriptInNewContextOptions | string): Vm.Context => {
    const codeGeneration = typeof options === 'object' ? options.contextCodeGeneration : undefined;
    return createContext(given, { codeGeneration });
  };
  class Script extends real.Script {
    override runInNewContext(context?: Vm.Context, options?: Vm.RunningScriptInNewContextOptions): unknown {
      return this.runInContext(contextFor(context, options), options);
    }
  }
  return copyModule(real, {
    Script,
    createContext,
    createScript: (code: string, options?: Vm.ScriptOptions) => new Script(code, options),
    runInNewContext: (code: string, context?: Vm.Context, options?: Vm.RunningCodeInNewContextOptions | string) =>
      real.runInContext(code, contextFor(context, options), options) as unknown,
  });
}
