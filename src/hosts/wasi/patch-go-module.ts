// Go keeps all stacks in linear memory, and switches goroutines by unwinding the WebAssembly stack to a dispatch loop.
// These patches use that to give the host control of a module without a thread for it. They rely on the code that
// cmd/internal/obj/wasm generates.
import { EXPORT_KIND, leb, Reader, WasmBinary, type WasmFunction } from './wasm-binary.ts';
import type { WasmGlobal } from './webassembly.ts';

/** The exports that the patch adds. */
export interface PatchExports {
  /** Go's dispatch loop. It returns when an import has returned `WAIT`. */
  resume(): void;
  /** The name of the export that called that import. Call it again, then `resume`, as a kernel restarts a system call. */
  readonly waiting: WasmGlobal<number>;
  readonly [waiting: number]: (block: 0) => void;
  /** The number of jumps that are left. The module traps when it reaches 0. */
  readonly fuel: WasmGlobal<number>;
  /** The number of preemption points until the module calls `sched_yield`, right before a stack check. */
  readonly countdown: WasmGlobal<number>;
  /** The address of the running goroutine's `runtime.g`. */
  readonly goroutine: WasmGlobal<bigint>;
}

/** Go's `stackPreempt`: as a stack guard, it makes the next stack check call the scheduler. */
export const STACK_PREEMPT = -1314;

const UNREACHABLE = 0x00;
const BLOCK = 0x02;
const LOOP = 0x03;
const IF = 0x04;
const END = 0x0b;
const RETURN = 0x0f;
const CALL = 0x10;
const DROP = 0x1a;
const LOCAL_GET = 0x20;
const LOCAL_SET = 0x21;
const LOCAL_TEE = 0x22;
const GLOBAL_GET = 0x23;
const GLOBAL_SET = 0x24;
const LOAD = 0x28;
const CONST = 0x41;
const EQZ = 0x45;
const EQ = 0x46;
const LE_U = 0x4d;
const ADD = 0x6a;
const SUB = 0x6b;
const WRAP = 0xa7;
const STORE = 0x36;
const I64_STORE32 = 0x3e;
const I64_CONST = 0x42;
const NO_RESULT = 0x40;
const MINUS_ONE = 0x7f;

/** Go's globals are SP, CTXT, g, RET0 to RET3, and PAUSE. */
const SP = 0;
const G = 2;
const PAUSE = 7;
const GO_GLOBALS = 8;
const RELOAD_SP = [GLOBAL_GET, SP, LOCAL_SET, 1];
const LOAD_STACK_GUARD = Buffer.of(GLOBAL_GET, G, WRAP, LOAD, 2, 16);
/** Has no locals, pops the return address, and returns without unwinding. */
const EMPTY_FUNCTION = Buffer.of(0, GLOBAL_GET, SP, CONST, 8, ADD, GLOBAL_SET, SP, CONST, 0, END);

const WAITING_IMPORTS = ['poll_oneoff', 'fd_read', 'fd_write', 'fd_pwrite', 'fd_sync'];
/** Goroutines interact through these functions. The linker writes `sync.(*Mutex).Lock` as `sync.__Mutex_.Lock`. */
const PREEMPTION_POINTS =
  /^(main\.|sync\.__(Mutex|RWMutex|Map|Cond|WaitGroup)_\.[A-Z]|sync_atomic\.__|os\.__File_\.[A-Z]|runtime\.(chansend|chanrecv|closechan|selectgo)$)/;
/** On wasip1, where no signal ever arrives, these functions spin instead of waiting. */
const SIGNAL_LOOPS = /^os_signal\.(loop|signalWaitUntilIdle)$/;

/** Adds `PatchExports` to a module that Go built for wasip1. Returns undefined for a module of any other shape. */
export function patchGoModule(bytes: Buffer): Buffer | undefined {
  const binary = new WasmBinary(bytes);
  const dispatchLoop = findDispatchLoop(binary);
  if (binary.globalCount !== GO_GLOBALS || dispatchLoop === undefined) return undefined;
  binary.addExport('resume', EXPORT_KIND.function, dispatchLoop);
  binary.addExport('goroutine', EXPORT_KIND.global, G);
  if (!makeWaitsRestartable(binary) || !countJumps(binary)) return undefined;
  addPreemptionPoints(binary);
  enlargeStacks(binary);
  for (const each of binary.functions) if (SIGNAL_LOOPS.test(each.name ?? '')) each.body = EMPTY_FUNCTION;
  return binary.encode();
}

/** The entry point drops the result of the runtime's start, calls the dispatch loop, and returns. */
function findDispatchLoop(binary: WasmBinary): number | undefined {
  const body = binary.exportedFunction('_start')?.body;
  const position = body?.lastIndexOf(Buffer.of(DROP, CALL)) ?? -1;
  if (body === undefined || position < 0) return undefined;
  const reader = new Reader(body, position + 2);
  const index = reader.integer();
  return reader.skip(RETURN) ? index : undefined;
}

/** Go calls each import from a wrapper, which has no effect before the call and so can run again. */
function makeWaitsRestartable(binary: WasmBinary): boolean {
  const waiting = binary.addGlobal('waiting');
  let count = 0;
  for (const name of WAITING_IMPORTS) {
    const calls = binary.imports.flatMap((each, index) => (each === name ? [[CALL, ...leb(index)]] : []));
    for (const call of calls) {
      const pattern = Buffer.of(...call, ...RELOAD_SP);
      const wrappers = binary.functions.filter(({ body }) => body.length < 128 && body.includes(pattern));
      if (wrappers.length === 0) return false;
      for (const wrapper of wrappers) {
        const unwind = [CONST, ++count, GLOBAL_SET, waiting, CONST, 1, GLOBAL_SET, PAUSE, CONST, 1, RETURN];
        const check = [LOCAL_TEE, 0, CONST, MINUS_ONE, EQ, IF, NO_RESULT, ...unwind, END, LOCAL_GET, 0];
        insert(wrapper, wrapper.body.indexOf(pattern) + call.length, check);
        binary.addExport(String(count), EXPORT_KIND.function, wrapper.index);
      }
    }
  }
  return count > 0;
}

/** All jumps of a function go through one `loop` at its start. */
function countJumps(binary: WasmBinary): boolean {
  const burnFuel = countDown(binary.addGlobal('fuel'), [UNREACHABLE]);
  let count = 0;
  for (const each of binary.functions) {
    const reader = instructionsOf(each);
    reader.skip(...RELOAD_SP);
    reader.skip(BLOCK, NO_RESULT);
    if (!reader.skip(LOOP, NO_RESULT)) continue;
    insert(each, reader.position, burnFuel);
    count++;
  }
  return count > binary.functions.length / 2;
}

/**
 * Go's check of a large frame adds the frame's size to the stack guard, and `STACK_PREEMPT` would wrap around: the
 * function would overflow its stack. So the host sets the guard only right before a check that will reset it.
 */
function addPreemptionPoints(binary: WasmBinary): void {
  const countdown = binary.addGlobal('countdown');
  const schedYield = binary.imports.indexOf('sched_yield');
  if (schedYield < 0) return;
  const point = countDown(countdown, [CALL, ...leb(schedYield), DROP]);
  for (const each of binary.functions) {
    const position = PREEMPTION_POINTS.test(each.name ?? '') ? each.body.indexOf(LOAD_STACK_GUARD) : -1;
    if (position < 0) continue;
    const reader = new Reader(each.body, position + LOAD_STACK_GUARD.length);
    const isSafe = !reader.skip(CONST) || (reader.integer() < -STACK_PREEMPT && reader.skip(ADD));
    if (isSafe && reader.skip(LE_U, IF)) insert(each, position, point);
  }
}

/**
 * Starts goroutines with stacks of 8 KiB instead of 2. A node that starts one for each message otherwise spends a seventh
 * of its time on copying stacks. The address of `startingStackSize` is taken from the function that adapts it.
 */
function enlargeStacks(binary: WasmBinary): void {
  const adapt = binary.functions.find(({ name }) => name === 'runtime.gcComputeStartingStackSize');
  const end = adapt?.body.indexOf(Buffer.of(WRAP, I64_CONST, ...leb(2048), I64_STORE32, 2, 0)) ?? -1;
  if (adapt === undefined || end < 0) return;
  const start = adapt.body.subarray(0, end - 1).findLastIndex((byte) => byte < 0x80);
  if (adapt.body[start] !== I64_CONST) return;
  const address = adapt.body.subarray(start + 1, end);
  const signed8192 = [0x80, 0xc0, 0];
  const entry = binary.exportedFunction('_start')!;
  insert(entry, instructionsOf(entry).position, [CONST, ...address, CONST, ...signed8192, STORE, 2, 0]);
  adapt.body = EMPTY_FUNCTION;
}

function instructionsOf({ body }: WasmFunction): Reader {
  const reader = new Reader(body);
  reader.list(() => [reader.integer(), reader.integer()]);
  return reader;
}

/** `if (--global == 0) action` */
function countDown(global: number, action: readonly number[]): number[] {
  const decrement = [GLOBAL_GET, global, CONST, 1, SUB, GLOBAL_SET, global];
  return [...decrement, GLOBAL_GET, global, EQZ, IF, NO_RESULT, ...action, END];
}

function insert(target: WasmFunction, position: number, code: readonly number[]): void {
  const { body } = target;
  target.body = Buffer.concat([body.subarray(0, position), Buffer.from(code), body.subarray(position)]);
}
