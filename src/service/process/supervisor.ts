import type { ProcessExit, ProcessOptions, SimulatedProcess } from '../../system/node-definition.ts';
import { ServiceError } from '../../system/service-error.ts';
import { describeError } from './call-stack.ts';
import type { Hardware } from './context.ts';
import { NodeProcess } from './node-process.ts';

const RESTART_MICROS = 500_000;
/** A process that has run for this long has started successfully. */
const STARTED_MICROS = 1_000_000;
/** A process may fail to start a few times because a fault hits its database. */
const MIN_FAILED_STARTS = 3;
const FIRST_PID = 100;
const SHOWN_OUTPUT = 2_000;

/** Starts the processes of one host, restarts those that exit, and notices a program that can never start. */
export class Supervisor {
  #starts = 0;
  #hasEverStarted = false;
  #failedStarts = 0;
  #lastFailure: ServiceError | undefined = undefined;
  #output = '';

  /** Keeps the end of the host's output, for error messages. */
  recordOutput(text: string): void {
    if (!this.#hasEverStarted) this.#output = (this.#output + text).slice(-SHOWN_OUTPUT);
  }

  spawn(machine: Hardware, options: ProcessOptions): SimulatedProcess {
    const isFirst = this.#starts === 0;
    this.#output = '';
    const process = new NodeProcess(machine, options, FIRST_PID + this.#starts++, (exit) => {
      if (options.onExit !== undefined) return options.onExit(exit);
      machine.host.observe('exit', { code: exit.code });
      if (exit.code === 0) this.#hasEverStarted = true;
      else if (!this.#hasEverStarted) {
        this.#failedStarts++;
        this.#lastFailure = this.#failureOf(machine, options, exit);
        // No message and no timer has reached it, and its disk is empty, so no fault can be the cause.
        if (isFirst && process.uptimeMicros() === 0) throw this.#lastFailure;
      }
      machine.after(RESTART_MICROS, () => this.spawn(machine, options));
    });
    if (!this.#hasEverStarted) machine.after(STARTED_MICROS, () => (this.#hasEverStarted ||= process.isAlive));
    return process;
  }

  /** @throws ServiceError if every start in the run has failed */
  assertStarted(): void {
    if (this.#lastFailure && !this.#hasEverStarted && this.#failedStarts >= MIN_FAILED_STARTS) throw this.#lastFailure;
  }

  #failureOf(
    { host }: Hardware,
    { entry = 'its process' }: ProcessOptions,
    { code, error }: ProcessExit,
  ): ServiceError {
    const details = error === undefined ? this.#output.trimEnd() : describeError(error);
    const summary = `${host.name}: cannot start ${entry}: it exited with code ${code}.`;
    return new ServiceError(`${summary}\n${details}`.trimEnd(), { cause: error });
  }
}
