import { readFileSync } from 'node:fs';
import { KeyedRandom, purposeOf } from '../../../simulation/keyed-random.ts';
import { type Engine, ProgramFailure, type ProgramProcess, type ProgramSpec } from '../engine.ts';
import { WASI_MODULE } from './abi.ts';
import { GoProcess } from './go-process.ts';
import { patchGoModule } from './patch-go-module.ts';
import { wasm, type WasmModule } from './webassembly.ts';
import { WorkerProcess } from './worker-process.ts';

const MAX_WAKE_LATENCY_MICROS = 1_000;
const WAKE_LATENCY = purposeOf('wake latency');

/** Limits of a step. A program that exceeds them is in a busy loop. */
export interface WasiLimits {
  /** For Go modules: the number of jumps, below 2³¹. The default takes a few seconds. */
  readonly maxJumps?: number;
  /** For other modules: real time. */
  readonly timeoutMillis?: number;
}

/**
 * Opens a `.wasm` file for WASI preview 1. A Go module runs on the caller's thread, with seeded preemption of
 * goroutines. Any other module runs on a worker thread for each process, which is slower and equally exact.
 *
 * @throws ProgramFailure if the file is not a WASI command
 */
export function openWasiEngine({ path, args }: ProgramSpec, limits: WasiLimits = {}): Engine {
  const { maxJumps = 500_000_000, timeoutMillis = 30_000 } = limits;
  const bytes = readFileSync(path);
  const original = compileCommand(path, bytes);
  const patched = patchGoModule(bytes);
  const module = patched === undefined ? original : new wasm.Module(patched);
  return {
    name: 'wasi',
    isExact: true,
    start({ seed, disk }) {
      const options = { module, args, seed, disk };
      const process = patched ? new GoProcess(options, maxJumps) : new WorkerProcess(options, timeoutMillis);
      return withWakeLatency(process, seed);
    },
  };
}

function compileCommand(path: string, bytes: Buffer): WasmModule {
  const refuse = (problem: string): ProgramFailure =>
    new ProgramFailure(
      `${path} is not a WASI preview 1 command: ${problem}. ` +
        'For Go, pass the package folder, or build with GOOS=wasip1 GOARCH=wasm.',
    );
  let module: WasmModule;
  try {
    module = new wasm.Module(bytes);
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

/**
 * Delays the reaction to input, as an operating system's scheduler does. Code takes no virtual time, so without the delay
 * each message would be handled before the next one arrives, and handlers could never race.
 */
function withWakeLatency(process: ProgramProcess, seed: number): ProgramProcess {
  const random = new KeyedRandom(seed);
  let unread = '';
  let wakeMicros = -Infinity;
  return {
    step(clocks, input) {
      const now = clocks.monotonicMicros;
      if (unread === '' && input !== '')
        wakeMicros = Math.min(wakeMicros, now + 1 + random.below(MAX_WAKE_LATENCY_MICROS, now, WAKE_LATENCY));
      unread += input;
      if (unread !== '' && now < wakeMicros) return { stdout: '', stderr: '', wakeMicros };
      const step = process.step(clocks, unread);
      unread = '';
      wakeMicros = step.wakeMicros;
      return step;
    },
    kill: () => process.kill(),
  };
}
