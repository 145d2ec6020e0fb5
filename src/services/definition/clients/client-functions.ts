import type { Settings } from '../../../definition/plan.ts';
import { jsonOf } from '../../../support/json-data.ts';
import { UnknownNameError } from '../../../support/unknown-name-error.ts';
import { codecOf, type ValueCodec } from '../../../workloads/padding.ts';
import type { Completion } from '../../../workloads/planned-operation.ts';
import type { SocketCounts } from '../nodes/node-implementation.ts';
import { isUninterrupted } from '../nodes/interleaving.ts';
import { functionNameOf } from '../tests/call-types.ts';
import { ServiceError } from '../tests/service-error.ts';
import { hostsOf, type ResolvedTest } from '../tests/test.ts';
import type { ClientContext } from '../tests/test-definition.ts';
import { isAbandoned, isRejection, isTimeout, outcomeOfError } from './client-errors.ts';
import { splitTimestamps, stamped } from './timestamps.ts';

/** The result of a test's `client`. */
export type Functions = Readonly<Record<string, (value?: unknown) => unknown>>;

/** The result of a call; undefined after a timeout. */
export type CallOutcome<T = unknown> = PromiseSettledResult<T> | undefined;

/**
 * Validates one instance of a test's `client`, and converts the results of its calls to history entries. Simulated and
 * live runs share this class, so that they behave the same.
 */
export class ClientContract {
  readonly codec: ValueCodec;
  readonly #test: ResolvedTest;
  /** An error in the test file. Stored here because user code may catch the error that `pick` throws. */
  #problem: string | undefined;
  readonly #sockets: SocketCounts;
  #writesBeforeCall = 0;

  /**
   * @param sockets this client's socket counters, which the runner keeps up to date
   * @param settings those of the run's plan
   */
  constructor(test: ResolvedTest, sockets: SocketCounts, settings: Settings = {}) {
    this.codec = codecOf(test.workload.padding, settings);
    this.#test = test;
    this.#sockets = sockets;
  }

  /** @param pickAmong chooses one of the hosts of a role */
  context(index: number, setup: unknown, pickAmong: (hosts: readonly string[]) => string): ClientContext {
    const hosts = (role: string): readonly string[] => {
      if (Object.hasOwn(this.#test.nodes, role)) return hostsOf(this.#test, role);
      const error = new UnknownNameError('role', role, Object.keys(this.#test.nodes));
      this.#problem = error.message;
      throw error;
    };
    return {
      index,
      hosts,
      setup: structuredClone(setup),
      pick: (role) => pickAmong(hosts(role)),
      home: (role) => hosts(role)[index % hosts(role).length]!,
    };
  }

  /**
   * The result of the test's `setup`, as JSON data.
   *
   * @throws ServiceError if it has failed or timed out, or if its result is not JSON data
   */
  setupResultOf(outcome: CallOutcome): unknown {
    this.assertValid();
    if (outcome?.status !== 'fulfilled') throw this.invalid(describeSetupFailure(outcome));
    return outcome.value === undefined ? undefined : this.#toJson('setup', outcome.value);
  }

  /** Checks the names of the functions that `client` returned. */
  accept(returned: unknown): Functions {
    const functions = Object(returned) as Functions;
    const known = this.#names();
    const unknown = Object.keys(functions).find((name) => name !== 'close' && !known.includes(name));
    if (unknown !== undefined) this.#problem = new UnknownNameError('client function', unknown, known).message;
    return functions;
  }

  /** @throws ServiceError if the client has used an unknown role, or returned an unknown function */
  assertValid(): void {
    if (this.#problem !== undefined) throw this.invalid(this.#problem);
  }

  /** @throws ServiceError if the client has no function for the operation */
  callOf(functions: Functions, f: string, value: unknown): () => unknown {
    const name = functionNameOf(f);
    if (typeof functions[name] !== 'function')
      throw this.invalid(`the object returned by "client" has no function ${name} for the operation "${f}".`);
    this.#writesBeforeCall = this.#sockets.writes;
    this.#sockets.redirect = undefined;
    return () => functions[name]!(this.codec.encode(value));
  }

  /**
   * Whether to close and recreate the client after this outcome. That happens after a timeout or an unexpected error,
   * if the client has a `close` function.
   */
  mustClose(functions: Functions, outcome: CallOutcome): boolean {
    if (typeof functions['close'] !== 'function' || this.#names().includes('close')) return false;
    return outcome === undefined || (outcome.status === 'rejected' && !isRejection(outcome.reason));
  }

  /**
   * The completion of the latest call.
   *
   * @throws ServiceError for a result that is missing or not JSON data
   */
  completionOf(f: string, value: unknown, outcome: CallOutcome, isFinal: boolean): Completion {
    this.assertValid();
    const sent = this.#sockets.writes > this.#writesBeforeCall;
    // A function that has timed out is still running, and may yet send its request.
    if (outcome === undefined) return { type: 'info', value, error: 'timeout', ...(sent && { extra: { sent } }) };
    if (outcome.status === 'fulfilled' && isUninterrupted(outcome.value))
      return { type: 'ok', value: this.#resultOf(f, value, outcome.value.result), extra: { uninterrupted: true } };
    if (outcome.status === 'fulfilled') {
      const redirect = this.#test.workload.operations[f]!.access === 'read' ? undefined : this.#sockets.redirect;
      const { result, timestamps } = splitTimestamps(outcome.value);
      return stamped(
        { type: 'ok', value: this.#resultOf(f, value, result), ...(redirect && { extra: { redirect } }) },
        this.#toJson(`client function ${functionNameOf(f)}`, timestamps) as object,
      );
    }
    const error: unknown = outcome.reason;
    if (error instanceof Error && error.name === 'Refused') return { type: 'fail', value, error: error.message };
    if (error instanceof Error && error.name === 'InvalidResultError') throw this.invalid(error.message);
    // If the client has never opened a socket, it must use something else, such as an embedded database or a native
    // driver. The socket counters then can't show whether the request was sent.
    if (this.#sockets.connects === 0) return { type: 'info', value, error: errorText(error) };
    const isDropped = isAbandoned(error) || outcomeOfError(error) === 'fail';
    // Even after its own timeout fires, a library may still send the queued request.
    if (!sent && !isDropped && isTimeout(error)) return { type: 'info', value, error: errorText(error) };
    // For a final operation, `fail` could be mistaken for a real response.
    const hadNoEffect = this.#test.singleRequests === true && !isFinal && !sent && isDropped;
    return { type: hadNoEffect ? 'fail' : 'info', value, error: errorText(error), extra: { sent } };
  }

  invalid(problem: string): ServiceError {
    return new ServiceError(`${this.#test.file}: ${problem}`);
  }

  #names(): readonly string[] {
    return Object.keys(this.#test.workload.operations).map(functionNameOf);
  }

  /** The value of a completion. As in Jepsen, a write without a result repeats its argument. */
  #resultOf(f: string, argument: unknown, result: unknown): unknown {
    const name = functionNameOf(f);
    if (result === undefined) {
      const { access, hasResult = access === 'read', readSteps = [] } = this.#test.workload.operations[f]!;
      // The argument of a transaction looks like a result in which every read found nothing.
      if (Array.isArray(argument) && argument.some((step) => Array.isArray(step) && readSteps.includes(step[0])))
        throw this.invalid(`client function ${name} returned undefined; return its steps, with what the reads found.`);
      if (!hasResult) return argument;
      throw this.invalid(`client function ${name} returned undefined; return its result, or null if there is none.`);
    }
    return this.codec.decode(this.#toJson(`client function ${name}`, result), argument);
  }

  #toJson(who: string, result: unknown): unknown {
    try {
      return JSON.parse(jsonOf(result));
    } catch (error) {
      throw this.invalid(`${who} must return JSON data: ${errorText(error)}`);
    }
  }
}

/** The timeout for a test's `setup`. */
export const SETUP_TIMEOUT_MILLIS = 60_000;

/** Why a test's `setup` has no result. */
export function describeSetupFailure(outcome: PromiseRejectedResult | undefined): string {
  if (outcome === undefined) return `setup did not return within ${SETUP_TIMEOUT_MILLIS / 1000} s`;
  return `setup failed: ${errorText(outcome.reason)}`;
}

/** The completion of an operation whose client could not be created, so that its function was never called. */
export function setupFailureOf(value: unknown, setup: PromiseRejectedResult | undefined, isFinal: boolean): Completion {
  const error = `client setup: ${setup === undefined ? 'timeout' : errorText(setup.reason)}`;
  // For a final operation, `fail` could be mistaken for a real response.
  return { type: isFinal ? 'info' : 'fail', value, error, extra: { sent: false } };
}

/** The message of an error and of its cause, which is where `fetch` puts the reason. */
export function errorText(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { message, cause } = error;
  return cause instanceof Error && !message.includes(cause.message) ? `${message}: ${cause.message}` : message;
}
