import { dirname } from 'node:path';
import { FINAL_ATTEMPTS, isAnswer, RETRY_MICROS } from '../../checkers/recovery/recovery.ts';
import type { Future } from '../../simulation/future.ts';
import type { Task } from '../../simulation/task.ts';
import { ClientContract, type Functions, setupFailureOf } from '../../system/client-functions.ts';
import type { DefinedTest } from '../../system/define-test.ts';
import type { Machine, SimulatedProcess } from '../../system/node-definition.ts';
import { functionNameOf, type ServiceTest } from '../../system/test-definition.ts';
import type { Client } from '../../workloads/client-program.ts';
import type { Completion, PlannedOperation } from '../../workloads/planned-operation.ts';
import { describeError } from '../process/call-stack.ts';

/** Performs operations with the functions of a test's `client`, in a simulated process that loads the test file. */
export class ServiceClient implements Client {
  readonly #machine: Machine;
  readonly #test: ServiceTest;
  readonly #contract: ClientContract;
  readonly #process: SimulatedProcess;
  #setup: Future<PromiseSettledResult<Functions>> | undefined;
  /** The draws of `pick` in the current operation. Its retries repeat them, so that a healthy node cannot hide a hung one. */
  #draws: number[] = [];
  #drawn = 0;

  constructor(machine: Machine, test: ServiceTest, sharedModules: Readonly<Record<string, unknown>>) {
    this.#machine = machine;
    this.#test = test;
    this.#process = machine.spawn({
      cwd: dirname(test.file),
      sharedModules,
      onExit: ({ code, error }) => {
        const cause =
          error === undefined ? `exited with code ${code}` : `had an uncaught error: ${describeError(error)}`;
        throw this.#contract.invalid(`a client process ${cause}`);
      },
    });
    this.#contract = new ClientContract(test, this.#process.sockets);
  }

  *perform({ f, value, phase }: PlannedOperation): Task<Completion> {
    const { host } = this.#machine;
    const timeoutMicros = this.#test.timeoutMillis * 1000;
    const setup = yield* host.wait(
      (this.#setup ??= this.#process.call(() => this.#load())),
      timeoutMicros,
      'its setup',
    );
    this.#contract.assertValid();
    if (setup?.status !== 'fulfilled') {
      // A fault may have kept the client from connecting, so the next operation tries again.
      this.#setup = undefined;
      return setupFailureOf(value, setup, phase === 'final');
    }
    const functions = setup.value;
    const call = this.#process.call(this.#contract.callOf(functions, f, value));
    const outcome = yield* host.wait(call, timeoutMicros, `${functionNameOf(f)} to return`);
    if (this.#contract.mustClose(functions, outcome)) {
      this.#setup = undefined;
      this.#process.call(() => functions['close']!());
    }
    return this.#contract.completionOf(f, value, outcome, phase === 'final');
  }

  retryAfter({ f, phase }: PlannedOperation, { type }: Completion, attempt: number): number | undefined {
    this.#drawn = 0;
    if (phase === 'final' && attempt < FINAL_ATTEMPTS && !isAnswer(type, this.#test.workload.operations[f]!))
      return RETRY_MICROS;
    this.#draws = [];
    return undefined;
  }

  async #load(): Promise<Functions> {
    const { file, exportName } = this.#test;
    const { definition } = (await this.#process.import(file))[exportName] as DefinedTest;
    const { host } = this.#machine;
    // Clients are named c1, c2 and so on.
    const context = this.#contract.context(
      Number(host.name.slice(1)) - 1,
      (bound) => (this.#draws[this.#drawn++] ??= host.randomBelow(bound)) % bound,
    );
    return this.#contract.accept(await definition.client!(context));
  }
}
