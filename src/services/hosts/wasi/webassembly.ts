// Node's type definitions lack the WebAssembly API.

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

export const wasm = Reflect.get(globalThis, 'WebAssembly') as unknown as WebAssemblyApi;
