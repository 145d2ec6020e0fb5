// The binary interface of WASI preview 1: https://github.com/WebAssembly/WASI/blob/main/legacy/preview1/docs.md

export const WASI_MODULE = 'wasi_snapshot_preview1';

/** Node's type definitions lack the WebAssembly API. */
export const wasm = Reflect.get(globalThis, 'WebAssembly') as unknown as WebAssemblyApi;

/** System calls by name. Each returns 0, an error number or `WAIT`. Arguments of 64 bits are bigints. */
export type SystemCalls = Readonly<Record<string, (...args: never[]) => number>>;

/** The call cannot complete yet, and must be made again with the same arguments in the next step. */
export const WAIT = -1;

export const ERRNO = {
  AGAIN: 6,
  BADF: 8,
  EXIST: 20,
  FBIG: 22,
  INVAL: 28,
  ISDIR: 31,
  NOENT: 44,
  NOSYS: 52,
  NOTDIR: 54,
  NOTEMPTY: 55,
  SPIPE: 70,
} as const;

export type WasmModule = object;

export interface WasmGlobal<T> {
  value: T;
}

/** The exports of a WASI command. */
export interface CommandExports {
  readonly memory: { readonly buffer: ArrayBuffer };
  readonly _start: () => void;
}

interface Descriptor {
  readonly name: string;
  readonly kind: string;
}

interface WebAssemblyApi {
  readonly Module: {
    new (bytes: Uint8Array): WasmModule;
    imports(module: WasmModule): (Descriptor & { readonly module: string })[];
    exports(module: WasmModule): Descriptor[];
  };
  readonly Instance: new (module: WasmModule, imports: object) => { readonly exports: CommandExports };
  readonly RuntimeError: new () => Error;
}

/** Thrown by a system call to return an error number. */
export class SystemCallError extends Error {
  readonly errno: number;

  constructor(name: keyof typeof ERRNO) {
    super(name);
    this.errno = ERRNO[name];
  }
}

/** The linear memory of a process. Integers are little-endian. */
export class Memory {
  #memory: CommandExports['memory'] | undefined;
  #bytes: Buffer = Buffer.alloc(0);
  #view = new DataView(new ArrayBuffer(0));

  attach(memory: CommandExports['memory']): void {
    this.#memory = memory;
  }

  get bytes(): Buffer {
    this.#refresh();
    return this.#bytes;
  }

  get view(): DataView {
    this.#refresh();
    return this.#view;
  }

  slice(address: number, length: number): Buffer {
    return this.bytes.subarray(address >>> 0, (address >>> 0) + length);
  }

  u32(address: number): number {
    return this.view.getUint32(address >>> 0, true);
  }

  /** Returns 0, the result of a successful call. */
  setU32(address: number, value: number): 0 {
    this.view.setUint32(address >>> 0, value, true);
    return 0;
  }

  /** Returns 0, the result of a successful call. */
  setU64(address: number, value: number | bigint): 0 {
    this.view.setBigUint64(address >>> 0, BigInt(value), true);
    return 0;
  }

  /** Passes each buffer of an `iovec` array to `transfer`, which returns a number of bytes. Stores their sum. */
  transfer(vectors: number, count: number, result: number, transfer: (buffer: Buffer) => number): 0 {
    let total = 0;
    for (let vector = vectors; vector < vectors + 8 * count; vector += 8)
      total += transfer(this.slice(this.u32(vector), this.u32(vector + 4)));
    return this.setU32(result, total);
  }

  /** Recreates the views after the memory has grown, which detaches the old buffer. */
  #refresh(): void {
    if (this.#bytes.length > 0) return;
    this.#bytes = Buffer.from(this.#memory!.buffer);
    this.#view = new DataView(this.#memory!.buffer);
  }
}
