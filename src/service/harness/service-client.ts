import { dirname } from 'node:path';
import type { Future } from '../../simulation/future.ts';
import type { Task } from '../../simulation/task.ts';
import { UnknownNameError } from '../../unknown-name-error.ts';
import type { Client } from '../../workloads/client-program.ts';
import type { Completion, PlannedOperation } from '../../workloads/planned-operation.ts';
import type { Machine, SimulatedProcess } from '../node-definition.ts';
import { ServiceError } from '../service-error.ts';
import { functionNameOf, hostsOf, type Test, type TestDefinition } from './test-definition.ts';

type Functions = Readonly<Record<string, (value: unknown) => unknown>>;

/** Performs operations with the functions of a test's `client`, in a simulated process that loads the test file. */
export class ServiceClient implements Client {
  readonly #machine: Machine;
  readonly #test: Test;
  readonly #process: SimulatedProcess;
  #setup: Future<PromiseSettledResult<Functions>> | undefined;
  /** An error in the test file. It is kept, since the user's code may catch what `pick` throws. */
  #problem: string | undefined;

  constructor(machine: Machine, test: Test, sharedModules: Readonly<Record<string, unknown>>) {
    this.#machine = machine;
    this.#test = test;
    this.#process = machine.spawn({
      cwd: dirname(test.file),
      sharedModules,
      onExit: ({ code, error }) => {
        const cause = error === undefined ? `exited with code ${code}` : `had an uncaught error: ${stackOf(error)}`;
        throw this.#invalid(`a client process ${cause}`);
      },
    });
  }

  *perform({ f, value }: PlannedOperation): Task<Completion> {
    const { host } = this.#machine;
    const timeoutMicros = this.#test.timeoutMillis * 1000;
    const setup = yield* host.wait(
      (this.#setup ??= this.#process.call(() => this.#load())),
      timeoutMicros,
      'its setup',
    );
    if (this.#problem !== undefined) throw this.#invalid(this.#problem);
    if (setup?.status !== 'fulfilled') {
      // A fault may have kept the client from connecting, so the next operation tries again.
      this.#setup = undefined;
      return { type: 'info', value, error: `client setup: ${setup === undefined ? 'timeout' : textOf(setup.reason)}` };
    }
    const name = functionNameOf(f);
    const functions = setup.value;
    if (typeof functions[name] !== 'function')
      throw this.#invalid(`"client" returns no function ${name} for the operation "${f}".`);
    const call = this.#process.call(() => functions[name]!(structuredClone(value)));
    const outcome = yield* host.wait(call, timeoutMicros, `${name} to return`);
    if (this.#problem !== undefined) throw this.#invalid(this.#problem);
    if (outcome === undefined) return { type: 'info', value, error: 'timeout' };
    if (outcome.status === 'fulfilled') return { type: 'ok', value: this.#resultOf(f, value, outcome.value) };
    const error: unknown = outcome.reason;
    if (error instanceof Error && error.name === 'Refused') return { type: 'fail', value, error: error.message };
    return { type: 'info', value, error: textOf(error) };
  }

  async #load(): Promise<Functions> {
    const { definition } = (await this.#process.import(this.#test.file))['default'] as { definition: TestDefinition };
    const functions = Object(await definition.client({ pick: (role) => this.#pick(role) })) as Functions;
    const known = Object.keys(this.#test.workload.operations).map(functionNameOf);
    const unknown = Object.keys(functions).find((name) => !known.includes(name));
    if (unknown !== undefined) this.#problem = new UnknownNameError('client function', unknown, known).message;
    return functions;
  }

  #pick(role: string): string {
    if (!Object.hasOwn(this.#test.nodes, role)) {
      const error = new UnknownNameError('role', role, Object.keys(this.#test.nodes));
      this.#problem = error.message;
      throw error;
    }
    const hosts = hostsOf(this.#test, role);
    return hosts[this.#machine.host.randomBelow(hosts.length)]!;
  }

  /** The value of a completion. As in Jepsen, a write without a result repeats its argument. */
  #resultOf(f: string, argument: unknown, result: unknown): unknown {
    const name = functionNameOf(f);
    if (result === undefined) {
      const { access, hasResult = access === 'read' } = this.#test.workload.operations[f]!;
      if (!hasResult) return argument;
      throw this.#invalid(`client function ${name} returned undefined; return its result, or null if there is none.`);
    }
    try {
      return JSON.parse(JSON.stringify(result, rejectLossy));
    } catch (error) {
      throw this.#invalid(`client function ${name} must return JSON data: ${textOf(error)}`);
    }
  }

  #invalid(problem: string): ServiceError {
    return new ServiceError(`${this.#test.file}: ${problem}`);
  }
}

/**
 * JSON would turn a `Response`, `Map` or `Set` into `{}`, and `NaN` or an undefined element into `null`. Checkers would
 * then blame the service for a value that it never sent.
 */
function rejectLossy(this: unknown, _key: string, value: unknown): unknown {
  if (typeof value === 'number' && !Number.isFinite(value)) throw new Error(`found ${value}`);
  if (value === undefined && Array.isArray(this)) throw new Error('found undefined in a list');
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (typeof value !== 'object' || ['Object', 'Array', 'Null'].includes(tag)) return value;
  throw new Error(`found a ${tag}`);
}

/** The message of an error and of its cause, which is where `fetch` puts the reason. */
function textOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause instanceof Error ? `${error.message}: ${error.cause.message}` : error.message;
}

function stackOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
