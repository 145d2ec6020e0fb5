import type * as AsyncHooks from 'node:async_hooks';
import { createRequire } from 'node:module';
import type * as Vm from 'node:vm';
import { USE_COMMAND } from '../../../definition/nodes/known-packages.ts';
import { HOME } from '../../../definition/nodes/node-implementation.ts';
import { outside, type ProcessContext } from '../process/context.ts';
import { createCrypto } from './crypto.ts';
import { createDns } from './dns.ts';
import { settingsOf } from './environment.ts';
import { createFs } from './fs/module.ts';
import { createHttp, createHttps } from './http.ts';
import { createDgram } from './net/dgram.ts';
import { createTls } from './net/tls.ts';
import { copyModule, noting, refusals } from './patch.ts';
import { createProcessObject } from './process-object.ts';
import { createV8, MEMORY_BYTES } from './resource-usage.ts';
import { createPerfHooks } from './time.ts';
import { createTimers } from './timers.ts';

/** Makes a process's version of a built-in module. Each factory declares the type of the real one. */
type Factory = (process: ProcessContext, real: never) => unknown;

const requireReal = createRequire(import.meta.url);

function refusing(module: string, names: readonly string[], advice: string, changes: object = {}): Factory {
  return (process, real: object) => copyModule(real, { ...refusals(process, module, names, advice), ...changes });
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

const createInspector = refusing('inspector', ['open', 'Session'], 'Debug with capcheck replay --inspect');

/** The built-in modules that differ in a simulated process. All others are the real ones, and are shared. */
const FACTORIES: Readonly<Record<string, Factory>> = {
  async_hooks: createAsyncHooks,
  console: createConsole,
  crypto: createCrypto,
  dgram: createDgram,
  dns: createDns,
  'dns/promises': promisesOf('dns'),
  fs: createFs,
  'fs/promises': promisesOf('fs'),
  http: createHttp,
  https: createHttps,
  net: (process, real: object) =>
    copyModule(real, 'BoundSocket' in real ? refusals(process, 'net', ['BoundSocket'], 'Use server.listen') : {}),
  os: createOs,
  perf_hooks: createPerfHooks,
  process: createProcessObject,
  timers: createTimers,
  'timers/promises': promisesOf('timers'),
  tls: createTls,
  tty: (_process, real: object) => copyModule(real, { isatty: () => false }),
  v8: createV8,
  vm: createVm,
  child_process: refusing(
    'child_process',
    ['spawn', 'spawnSync', 'exec', 'execSync', 'execFile', 'execFileSync', 'fork'],
    `Make the other program a node of the test, or ${USE_COMMAND}`,
  ),
  cluster: refusing('cluster', ['fork'], `Start one worker directly and give its node a count, or ${USE_COMMAND}`, {
    on: () => undefined,
  }),
  http2: refusing('http2', ['connect', 'createServer', 'createSecureServer'], `Use HTTP/1.1, or ${USE_COMMAND}`),
  inspector: createInspector,
  'inspector/promises': createInspector,
  sqlite: refusing(
    'sqlite',
    ['DatabaseSync'],
    `It writes to the real disk: use postgres(), which cannot show races in SQLite drivers, or ${USE_COMMAND}`,
  ),
  wasi: refusing('wasi', ['WASI'], `It uses the real clock and disk: ${USE_COMMAND}`),
  // A program must see itself as the main thread, even if the simulation runs in a worker thread.
  worker_threads: refusing(
    'worker_threads',
    ['Worker'],
    `Do the work in the main thread (log without a transport; give BullMQ a function as its processor), or ${USE_COMMAND}`,
    { isMainThread: true, threadId: 0, parentPort: null, workerData: null },
  ),
};

/** @param name without `node:` */
export function createBuiltin(process: ProcessContext, name: string): unknown {
  // Loading the real module would permanently change every event emitter of the thread.
  if (name === 'domain') return refusals(process, name, ['create', 'createDomain'], 'Use AsyncLocalStorage');
  const real = outside(() => requireReal(`node:${name}`) as never);
  return Object.hasOwn(FACTORIES, name) ? FACTORIES[name]!(process, real) : real;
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
    timeEnd: (label = 'default') => (timeLog(label), void starts.delete(label)),
  });
}

/** The module `vm` of a process. A new context has built-in objects of its own, which are not patched. */
function createVm(process: ProcessContext, real: typeof Vm): object {
  const { createContext, runInNewContext } = real;
  return copyModule(real, {
    ...noting(process, 'node-vm-context', { createContext, runInNewContext }),
    Script: class Script extends real.Script {
      override runInNewContext(...args: Parameters<Vm.Script['runInNewContext']>): unknown {
        process.machine.noteLimit('node-vm-context');
        return super.runInNewContext(...args);
      }
    },
  });
}
