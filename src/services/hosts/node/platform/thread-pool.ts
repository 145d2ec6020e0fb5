// Makes work deterministic that Node would otherwise do on other threads or after garbage collection.
import zlib from 'node:zlib';
import { type Patch, patchMethod, THREAD_POOL_MICROS } from './patch.ts';

/** The patched part of the WebAssembly API, which Node's type definitions lack. */
interface Wasm {
  readonly Module: new (bytes: unknown) => object;
  readonly Instance: new (module: object, imports: unknown) => object;
}

const wasm = Reflect.get(globalThis, 'WebAssembly') as Wasm;
const RealModule = wasm.Module;
const compiled = new Map<string, object>();

/** Caches compiled modules, because every boot loads the same ones, such as the HTTP parser of `fetch`. */
function compileOnce(bytes: ArrayBufferView | ArrayBuffer): object {
  const buffer = ArrayBuffer.isView(bytes)
    ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    : Buffer.from(bytes);
  return compiled.getOrInsertComputed(buffer.toString('latin1'), () => new RealModule(bytes));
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
  const streams = [
    zlib.createGzip,
    zlib.createBrotliCompress,
    zlib.createBrotliDecompress,
    zlib.createZstdCompress,
    zlib.createZstdDecompress,
  ];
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
  ];
}
