import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { entryFile } from '../../../../support/package-files.ts';
import {
  type ClockReadings,
  type Engine,
  ProgramFailure,
  type ProgramProcess,
  type StepResult,
} from '../../../hosts/engine.ts';
import { SERVICE_PROGRAMS } from '../../../support/programs.ts';
import type { ConfinedProgram } from '../confine-program.ts';
import { Phase, type ProcessEvent, type StartRequest, type WorkerCommand } from './messages.ts';

/** The interval at which a process's output is collected. */
const POLL_MICROS = 1000;
/**
 * The most that the simulation may lag behind real time. It doesn't try to make up any larger delay, since that would
 * shorten the clients' timeouts.
 */
const MAX_LAG_MICROS = 10_000;
/** A step returns after this much output, even if the process writes faster than it is collected. */
const MAX_STEP_CHARACTERS = 2 ** 24;
/** Only a broken worker thread takes this long. */
const WORKER_TIMEOUT_MILLIS = 120_000;

/** The worker thread that manages all child processes started by this thread. */
let worker: Worker | undefined;

function startWorker(): Worker {
  const started = new Worker(entryFile(SERVICE_PROGRAMS.processWorker), { execArgv: [] });
  started.unref();
  return started;
}

const realMicros = (): number => performance.now() * 1000;

class RealTimeProcess implements ProgramProcess {
  readonly #program: ConfinedProgram;
  readonly #folder: () => string;
  readonly #phase = new Int32Array(new SharedArrayBuffer(4));
  #port: MessagePort | undefined;
  #isPaused = false;
  /** Real time minus the node's monotonic time. */
  #offsetMicros = 0;

  constructor(program: ConfinedProgram, folder: () => string) {
    this.#program = program;
    this.#folder = folder;
  }

  step({ monotonicMicros }: ClockReadings, input: string): StepResult {
    if (this.#port === undefined) {
      this.#start();
      this.#offsetMicros = realMicros() - monotonicMicros;
    }
    this.#sleepUntil(monotonicMicros);
    if (this.#isPaused) this.#send('resume');
    this.#isPaused = false;
    if (input !== '') this.#send({ stdin: input });

    const output = { stdout: '', stderr: '' };
    while (output.stdout.length + output.stderr.length < MAX_STEP_CHARACTERS) {
      const event = receiveMessageOnPort(this.#port!)?.message as ProcessEvent | undefined;
      if (event === undefined) break;
      if (event.kind === 'exit') return { ...output, wakeMicros: Infinity, exit: event.exit };
      if (event.kind === 'error') throw new ProgramFailure(event.text, output.stderr);
      output[event.kind] += event.text;
    }
    // All processes are polled at the same times, so that this thread sleeps only once for them.
    return { ...output, wakeMicros: (Math.floor(monotonicMicros / POLL_MICROS) + 1) * POLL_MICROS };
  }

  pause(): void {
    this.#isPaused = true;
    this.#send('pause');
  }

  kill(): void {
    if (this.#port === undefined) return;
    this.#send('kill');
    this.#awaitEndOf(Phase.started);
    this.#port.close();
  }

  #start(): void {
    const { port1, port2 } = new MessageChannel();
    const request: StartRequest = { program: this.#program, folder: this.#folder(), port: port2, phase: this.#phase };
    this.#port = port1;
    (worker ??= startWorker()).postMessage(request, [port2]);
    this.#awaitEndOf(Phase.requested);
  }

  #send(command: WorkerCommand): void {
    this.#port?.postMessage(command);
  }

  #awaitEndOf(phase: number): void {
    while (Atomics.load(this.#phase, 0) === phase)
      if (Atomics.wait(this.#phase, 0, phase, WORKER_TIMEOUT_MILLIS) === 'timed-out')
        throw new Error('the worker thread of the real-time engine does not respond');
  }

  #sleepUntil(monotonicMicros: number): void {
    this.#offsetMicros = Math.max(this.#offsetMicros, realMicros() - monotonicMicros - MAX_LAG_MICROS);
    const remainingMillis = (): number => (monotonicMicros + this.#offsetMicros - realMicros()) / 1000;
    while (remainingMillis() > 0) Atomics.wait(this.#phase, 0, Atomics.load(this.#phase, 0), remainingMillis());
  }
}

/**
 * Runs a program as an ordinary process, on any platform. Each step blocks until real time has caught up with the
 * simulation. The process sees the machine's clocks and randomness, so runs do not repeat.
 */
export function openRealTimeEngine(program: ConfinedProgram): Engine {
  return {
    name: 'real-time',
    isExact: false,
    hasDisk: false,
    start: ({ folder }) => new RealTimeProcess(program, folder),
  };
}
