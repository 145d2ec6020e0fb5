import { KeyedRandom, purposeOf } from '../../../simulation/keyed-random.ts';
import { type ClockReadings, ProgramFailure, type ProgramProcess, type Step } from '../engine.ts';
import { type PatchExports, STACK_PREEMPT } from './patch-go-module.ts';
import { type HostOptions, WasiHost } from './wasi-host.ts';
import type { CommandExports } from './webassembly.ts';

/** The offsets of `stackguard0` and `stackguard1` in `runtime.g`. */
const STACK_GUARD = 16;
const SYSTEM_STACK_GUARD = 24;
/** Each preempting step picks one of these as the maximum number of preemption points between preemptions. */
const MAX_GAPS = [8, 32];
const NEVER = 2 ** 30;
/**
 * Preemption is slow, and most races need concurrent messages. So a step with at most one message enables preemption
 * with only a 1 in 8 chance.
 */
const QUIET_STEP_ODDS = 8;
const PREEMPTION = purposeOf('preemption');

/** A process of a patched Go module. It runs on the caller's thread, and preempts goroutines at seeded points. */
export class GoProcess implements ProgramProcess {
  readonly #options: HostOptions;
  readonly #maxJumps: number;
  readonly #random: KeyedRandom;
  #host: WasiHost | undefined;
  /** Decisions are keyed by the time of the step, so that most of them survive when a case is shrunk. */
  #stepMicros = 0;
  #draws = 0;
  #maxGap = 1;

  constructor(options: HostOptions, maxJumps: number) {
    this.#options = options;
    this.#maxJumps = maxJumps;
    this.#random = new KeyedRandom(options.seed);
  }

  step(clocks: ClockReadings, input: string): Step {
    const isStarted = this.#host !== undefined;
    const host = (this.#host ??= new WasiHost(this.#options, { onYield: () => this.#preempt() }));
    const go = exportsOf(host);
    host.beginStep(clocks, input);
    this.#stepMicros = clocks.monotonicMicros;
    this.#draws = 0;
    const hasSeveralLines = input.indexOf('\n') < input.length - 1;
    const isPreempted = hasSeveralLines || this.#draw(QUIET_STEP_ODDS) === 0;
    this.#maxGap = isPreempted ? MAX_GAPS[this.#draw(MAX_GAPS.length)]! : NEVER;
    go.countdown.value = 1 + this.#draw(this.#maxGap);
    go.fuel.value = this.#maxJumps;
    try {
      if (isStarted) {
        go[go.waiting.value]!(0);
        go.resume();
      } else go._start();
      return host.endStep();
    } catch (error) {
      return host.lastStep(go.fuel.value === 0 ? busyLoopFailure(error as Error) : error);
    }
  }

  kill(): void {
    this.#host = undefined;
  }

  /** Requests a preemption as Go's monitor thread does on other platforms. */
  #preempt(): void {
    const host = this.#host!;
    const go = exportsOf(host);
    // Ignore `sched_yield` calls that come from the Go runtime itself, not from our countdown.
    if (go.countdown.value !== 0) return;
    go.countdown.value = 1 + this.#draw(this.#maxGap);
    const goroutine = Number(go.goroutine.value);
    const { view } = host.memory;
    // Don't preempt code on the scheduler's stack, such as a timer sending to a channel. `stackguard1` is -1 on every
    // other stack.
    if (view.getInt32(goroutine + SYSTEM_STACK_GUARD, true) === -1)
      view.setBigInt64(goroutine + STACK_GUARD, BigInt(STACK_PREEMPT), true);
  }

  #draw(bound: number): number {
    return this.#random.below(bound, this.#stepMicros, PREEMPTION + this.#draws++);
  }
}

function exportsOf(host: WasiHost): CommandExports & PatchExports {
  return host.exports as CommandExports & PatchExports;
}

function busyLoopFailure(trap: Error): ProgramFailure {
  const functions = Array.from(trap.stack?.matchAll(/^\s*at (\S+) \(wasm:/gm) ?? [], ([, name]) => name!);
  const name = functions.find((each) => each.startsWith('main.'))?.replace(/\.__(\w+)_\./, '.(*$1).');
  return new ProgramFailure(
    `a goroutine never waits${name === undefined ? '' : ` (in ${name})`}, so virtual time cannot advance. ` +
      'Make it block on a channel, a timer or time.Sleep; a select with a default case does not block. Also look for endless recursion.',
  );
}
