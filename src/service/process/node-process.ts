import { AsyncResource } from 'node:async_hooks';
import type { EventEmitter } from 'node:events';
import { join } from 'node:path';
import type { Future } from '../../simulation/future.ts';
import type { OutputStream, ProcessExit, ProcessOptions, SimulatedProcess } from '../../system/node-definition.ts';
import { createBuiltin } from '../platform/builtins.ts';
import { createGlobals } from '../platform/globals.ts';
import { ServiceError } from '../../system/service-error.ts';
import { applicationFrames, describeError } from './call-stack.ts';
import { type Cancellable, type Hardware, outside, type ProcessContext, runAs } from './context.ts';
import { drain } from './drain.ts';
import { ModuleRegistry } from './module-registry.ts';
import { exhaustSteps, resetSteps, stepForWrite } from './steps.ts';

/** Thrown to unwind the stack of a process that has ended. Its `catch` and `finally` blocks have no effect outside. */
const ENDED = new Error('the simulated process has ended');

/** One start of a Node program on a machine. */
export class NodeProcess implements ProcessContext, SimulatedProcess {
  readonly machine: Hardware;
  readonly options: ProcessOptions;
  readonly pid: number;
  readonly globals: Record<PropertyKey, unknown>;
  readonly sockets = { connects: 0, writes: 0 };
  cwd: string;
  isAlive = true;
  readonly #startMicros: number;
  readonly #modules = new ModuleRegistry(this);
  readonly #builtins = new Map<string, unknown>();
  readonly #releases = new Set<(hasExited: boolean) => void>();
  /** Keeps the asynchronous context of one process from the next. */
  readonly #scope = new AsyncResource('SimulatedProcess');
  readonly #onExit: (exit: ProcessExit) => void;
  #isExiting = false;

  /** @param onExit called in an event of its own, outside the process */
  constructor(machine: Hardware, options: ProcessOptions, pid: number, onExit: (exit: ProcessExit) => void) {
    this.machine = machine;
    this.options = options;
    this.pid = pid;
    this.cwd = options.cwd;
    this.#onExit = onExit;
    this.#startMicros = machine.monotonicMicros();
    this.globals = createGlobals(this);
    machine.onStop(() => this.#end(false));
    this.after(0, () => void this.#main().catch((error: unknown) => this.uncaught(error, 'uncaughtException')));
  }

  async #main(): Promise<void> {
    if (this.options.entry !== undefined) await this.import(this.options.entry);
    await this.options.main?.(this);
  }

  import(specifier: string): Promise<Record<string, unknown>> {
    return this.#modules.importFrom(join(this.options.cwd, '[main]'), specifier);
  }

  call<T>(action: () => T | PromiseLike<T>): Future<PromiseSettledResult<T>> {
    const future = this.machine.host.future<PromiseSettledResult<T>>();
    const settle = (result: PromiseSettledResult<T>): void =>
      outside(() => void (this.isAlive && future.resolve(result)));
    this.after(0, () => {
      new Promise<T>((resolve) => resolve(action())).then(
        (value) => settle({ status: 'fulfilled', value }),
        (reason: unknown) => settle({ status: 'rejected', reason }),
      );
    });
    return future;
  }

  uptimeMicros(): number {
    return this.machine.monotonicMicros() - this.#startMicros;
  }

  builtin<T>(name: string): T {
    if (!this.#builtins.has(name)) this.#builtins.set(name, createBuiltin(this, name));
    return this.#builtins.get(name) as T;
  }

  requireFrom(file: string): (specifier: string) => unknown {
    return this.#modules.requireFrom(file);
  }

  enter(action: () => void): void {
    if (!this.isAlive) return;
    resetSteps();
    runAs(this, () => {
      this.#scope.runInAsyncScope(this.invoke, this, action);
      drain();
    });
  }

  after(micros: number, action: () => void): Cancellable {
    const context = new AsyncResource('SimulatedTimer');
    return this.machine.after(micros, () => this.enter(() => context.runInAsyncScope(action)));
  }

  invoke(callback: (...args: unknown[]) => void, args: readonly unknown[] = []): void {
    try {
      if (this.isAlive) callback(...args);
    } catch (error) {
      this.uncaught(error, 'uncaughtException');
    }
  }

  onEnd(release: (hasExited: boolean) => void): () => void {
    this.#releases.add(release);
    return () => void this.#releases.delete(release);
  }

  log(stream: OutputStream, text: string): void {
    if (!this.isAlive) return;
    stepForWrite(text.length);
    outside(() => this.machine.log(stream, text));
  }

  uncaught(error: unknown, origin: 'uncaughtException' | 'unhandledRejection'): void {
    if (!this.isAlive) return;
    if (error instanceof ServiceError) return this.#fail(error.message, error);
    const events = this.builtin<EventEmitter>('process');
    try {
      if (origin === 'unhandledRejection' && events.emit(origin, error)) return;
      events.emit('uncaughtExceptionMonitor', error, origin);
      if (!events.emit('uncaughtException', error, origin)) this.#exit({ code: 1, error });
    } catch (errorOfHandler) {
      this.#exit({ code: 7, error: errorOfHandler });
    }
  }

  exit(code: number): never {
    this.#exit({ code });
    throw ENDED;
  }

  abort(problem: string): never {
    if (this.isAlive) this.#fail(`${problem}.${applicationFrames()}`);
    throw ENDED;
  }

  #fail(message: string, cause?: Error): void {
    this.machine.fail(new ServiceError(`${this.machine.host.name}: ${message}`, { cause }));
    this.#end(false);
    exhaustSteps();
  }

  #exit(exit: ProcessExit): void {
    if (!this.isAlive) return;
    if ('error' in exit) outside(() => this.machine.log('stderr', `${describeError(exit.error)}\n`));
    if (!this.#isExiting) {
      this.#isExiting = true;
      this.invoke(() => this.builtin<EventEmitter>('process').emit('exit', exit.code));
      // A listener has thrown or called `exit` again, which has completed the exit.
      if (!this.isAlive) return;
    }
    this.#end(true);
    exhaustSteps();
    this.machine.after(0, () => this.#onExit(exit));
  }

  #end(hasExited: boolean): void {
    this.isAlive = false;
    for (const release of this.#releases) release(hasExited);
    this.#releases.clear();
  }
}
