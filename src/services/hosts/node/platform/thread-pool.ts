// Makes work deterministic that Node would otherwise do on other threads or after garbage collection.
import realProcess from 'node:process';
import { setFlagsFromString } from 'node:v8';
import zlib from 'node:zlib';
import { type Patch, patchMethod, THREAD_POOL_MICROS } from './patch.ts';

/** The patched part of the WebAssembly API, which Node's type definitions lack. */
interface Wasm {
  readonly Module: new (bytes: unknown) => object;
  readonly Instance: new (module: object, imports: unknown) => object;
}

/** Bytes of code that a function executes before V8 optimizes it. */
const DEFAULT_TIERING_BUDGET = 1_800_000;
const LATE_TIERING_BUDGET = 2_000_000_000;

const wasm = Reflect.get(globalThis, 'WebAssembly') as Wasm;
const RealModule = wasm.Module;
const compiled = new Map<string, object>();

/** Caches compiled modules, because every boot loads the same ones, such as the HTTP parser of `fetch`. */
function compileOnce(bytes: ArrayBufferView | ArrayBuffer): object {
  const buffer = ArrayBuffer.isView(bytes)
    ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    : Buffer.from(bytes);
  const key = buffer.toString('latin1');
  if (!compiled.has(key)) compiled.set(key, compileForShortUse(bytes));
  return compiled.get(key)!;
}

/** Compiles a module with V8's optimizer postponed. Optimizing the HTTP parser costs more time than it saves. */
function compileForShortUse(bytes: unknown): object {
  // The flag must be reset afterwards, and its default is known only for the V8 of Node 20.
  if (!realProcess.versions.v8.startsWith('11.')) return new RealModule(bytes);
  setFlagsFromString(`--wasm-tiering-budget=${LATE_TIERING_BUDGET}`);
  try {
    return new RealModule(bytes);
  } finally {
    setFlagsFromString(`--wasm-tiering-budget=${DEFAULT_TIERING_BUDGET}`);
  }
}

const CachedModule = new Proxy(RealModule, { construct: (_, [bytes]) => compileOnce(bytes as ArrayBuffer) });

/** The C++ object behind a zlib stream. */
interface ZlibHandle {
  writeSync(...args: unknown[]): void;
  onWritten(): void;
}

function zlibPatches(create: () => zlib.Gzip): readonly Patch[] {
  const stream = create();
  const prototype = Object.getPrototypeOf(Reflect.get(stream, '_handle')) as ZlibHandle;
  stream.close();
  return [
    patchMethod(prototype, 'init', function (_process, real, args) {
      this.onWritten = args.find((arg) => typeof arg === 'function') as () => void;
      return real.apply(this, args);
    }),
    patchMethod(prototype, 'write', function (process, _real, args) {
      this.writeSync(...args);
      process.after(THREAD_POOL_MICROS, () => this.onWritten());
    }),
  ];
}

export function threadPoolPatches(): readonly Patch[] {
  const streams = ['Gzip', 'BrotliCompress', 'BrotliDecompress', 'ZstdCompress', 'ZstdDecompress']
    .map((name) => Reflect.get(zlib, `create${name}`) as (() => zlib.Gzip) | undefined)
    .filter((create) => create !== undefined);
  return [
    ...streams.flatMap(zlibPatches),
    { owner: wasm, apply: () => Reflect.set(wasm, 'Module', CachedModule) },
    patchMethod(wasm, 'compile', async (_process, _real, [bytes]) => compileOnce(bytes as ArrayBuffer)),
    patchMethod(wasm, 'instantiate', async (_process, _real, [source, imports]) => {
      const module = source instanceof RealModule ? source : compileOnce(source as ArrayBuffer);
      const instance = new wasm.Instance(module, imports);
      return module === source ? instance : { module, instance };
    }),
    // The closure keeps the combined signal alive. Its sources hold it weakly, so a run could otherwise depend on the
    // garbage collector.
    patchMethod(AbortSignal, 'any', function (process, real, args) {
      const signal = real.apply(this, args);
      process.onEnd(() => signal);
      return signal;
    }),
    patchMethod(FinalizationRegistry.prototype, 'register', () => undefined),
    ...['wait', 'waitAsync'].map((name) =>
      patchMethod(Atomics, name, (process) => process.abort(`Atomics.${name} cannot be simulated. Wait with a timer`)),
    ),
  ];
}
