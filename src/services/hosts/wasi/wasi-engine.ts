import { readFileSync } from 'node:fs';
import { type Engine, ProgramFailure, type ProgramSpec } from '../engine.ts';
import { WASI_MODULE } from './abi.ts';
import { GoProcess } from './go-process.ts';
import { patchGoModule } from './patch-go-module.ts';
import { wasm, type WasmModule } from './webassembly.ts';
import { WorkerProcess } from './worker-process.ts';

/** Limits of a step. A program that exceeds them is in a busy loop. */
export interface WasiLimits {
  /** For Go modules: the number of jumps, below 2³¹. The default takes a few seconds. */
  readonly maxJumps?: number;
  /** For other modules: real time. */
  readonly timeoutMillis?: number;
}

/**
 * Opens a WASI preview 1 `.wasm` file. A Go module runs on the caller's thread, with seeded goroutine preemption. Other
 * modules use one worker thread per process, which is slower but just as deterministic.
 * @throws ProgramFailure if the file is not a WASI command
 */
export function openWasiEngine({ path, args }: ProgramSpec, limits: WasiLimits = {}): Engine {
  const { maxJumps = 500_000_000, timeoutMillis = 30_000 } = limits;
  const bytes = readFileSync(path);
  const patched = compilePatched(bytes);
  const module = requireCommand(path, () => patched ?? new wasm.Module(bytes));
  return {
    name: 'wasi',
    isExact: true,
    start({ seed, disk }) {
      const options = { module, args, seed, disk };
      return patched ? new GoProcess(options, maxJumps) : new WorkerProcess(options, timeoutMillis);
    },
  };
}

function compilePatched(bytes: Buffer): WasmModule | undefined {
  try {
    const patched = patchGoModule(bytes);
    return patched && new wasm.Module(patched);
  } catch {
    // The file is either invalid or only resembles a Go module. The caller compiles it unpatched, which reports any
    // error.
    return undefined;
  }
}

function requireCommand(path: string, compile: () => WasmModule): WasmModule {
  const refuse = (problem: string): ProgramFailure =>
    new ProgramFailure(
      `${path} is not a WASI preview 1 command: ${problem}. ` +
        'For Go, pass the package folder, or build with GOOS=wasip1 GOARCH=wasm.',
    );
  let module: WasmModule;
  try {
    module = compile();
  } catch (error) {
    throw refuse((error as Error).message);
  }
  const foreign = wasm.Module.imports(module).find((each) => each.module !== WASI_MODULE || each.kind !== 'function');
  if (foreign !== undefined) throw refuse(`it imports ${foreign.module}.${foreign.name}`);
  const exported = new Set(wasm.Module.exports(module).map(({ name }) => name));
  const missing = ['_start', 'memory'].find((name) => !exported.has(name));
  if (missing !== undefined) throw refuse(`it does not export ${missing}`);
  return module;
}
