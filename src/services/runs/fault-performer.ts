// Calls the functions of `defineFault`. It uses only global timers, so it runs in the live driver and in a simulated process.
import type { KindOfFault } from '../../history/fault-effects.ts';
import { type CustomFault, factsOfCustom } from '../../nemesis/faults/custom.ts';
import { CRASH } from '../../nemesis/faults/process.ts';
import { Random } from '../../workloads/random.ts';
import { isClientBug } from '../definition/clients/client-errors.ts';
import type { Argv, DefinedFault, FaultContext, HostContext, LiveHost } from '../definition/nodes/live-role.ts';
import { READY_MILLIS } from '../definition/nodes/role-life.ts';
import { findDefinition } from '../definition/tests/defined-faults.ts';
import { ServiceError } from '../definition/tests/service-error.ts';
import { allHosts, isSupervised, roleOf, type TestContent, whyUntouchable } from '../definition/tests/test.ts';
import { sleep, within } from '../support/within.ts';

const CALL_MILLIS = 30_000;
const RETRY_MILLIS = 250;

/** The note for a fault that would have overlapped with a slow `start` or `stop`. */
export const LEFT_OUT = 'A fault was skipped because the previous one had not ended; raise faultMillis.';

/** The runner features that custom faults need. */
export interface FaultEnvironment {
  readonly test: Pick<TestContent, 'nodes' | 'faults'>;
  readonly seed: number;
  /** Whether the time for faults is over. */
  isHealed(): boolean;
  contextOf(host: string): HostContext;
  /** Adds an entry of the nemesis to the history. */
  record(f: string, value: unknown): void;
  recordStart(kind: KindOfFault, value: unknown): void;
  /** Each call must be matched by a call to `restart`. */
  kill(host: string): Promise<void>;
  wipe(host: string): Promise<void>;
  /** Not available in the simulation. */
  exec?(host: string, argv: Argv): Promise<string>;
  restart(host: string, mode: string | undefined): Promise<void>;
}

/**
 * Thrown if a fault's `stop` never succeeds. The servers are then in an unknown state, so the final operations would
 * prove nothing.
 */
export class UnendedFaultError extends Error {
  override readonly name = 'UnendedFaultError';
}

type Planned = Pick<CustomFault, 'id' | 'kind'>;

/** Performs and records the defined faults of one run. */
export class FaultPerformer {
  readonly #environment: FaultEnvironment;
  /** The end of the latest fault of each kind. */
  readonly #latest = new Map<string, Promise<unknown>>();
  #pending = 0;

  constructor(environment: FaultEnvironment) {
    this.#environment = environment;
  }

  /** Whether some fault has not ended. */
  get isBusy(): boolean {
    return this.#pending > 0;
  }

  /**
   * Resolves when the fault is over. First waits for the previous fault of the same kind, whose `stop` may be slow,
   * because two membership changes at once could destroy a majority.
   *
   * @param due resolves at the planned end
   * @throws UnendedFaultError, or ServiceError for a bug in `start` or `stop`
   */
  async perform(fault: Planned, hosts: readonly string[], due: Promise<unknown>): Promise<void> {
    const injections = hosts.map((host) => new Injection(this.#environment, fault, host, due));
    const run = (): Promise<unknown> => Promise.all(injections.map((injection) => injection.run()));
    const done = this.#latest.get(fault.kind)?.then(run) ?? run();
    this.#latest.set(fault.kind, done);
    this.#pending++;
    await done.finally(() => this.#pending--);
  }
}

/** The result of one call of `start` or `stop`. */
interface Outcome {
  readonly value?: unknown;
  readonly problem?: string;
}

/** One fault on one host. */
class Injection {
  readonly #environment: FaultEnvironment;
  readonly #fault: Planned;
  readonly #host: string;
  readonly #definition: DefinedFault;
  readonly #random: Random;
  readonly #due: Promise<unknown>;
  readonly #killed = new Set<string>();
  #isDue = false;

  constructor(environment: FaultEnvironment, fault: Planned, host: string, due: Promise<unknown>) {
    const { test, seed } = environment;
    const definition = findDefinition(test, fault.kind, roleOf(test, host));
    if (definition === undefined) throw new ServiceError(`the fault ${fault.kind} is not defined for ${host}.`);
    this.#environment = environment;
    this.#fault = fault;
    this.#host = host;
    this.#definition = definition;
    this.#random = new Random(`${seed}/${fault.id}/${host}`);
    this.#due = due.then(() => (this.#isDue = true));
  }

  async run(): Promise<void> {
    const { kind } = this.#fault;
    const { name } = this.#definition;
    if (this.#isDue) return this.#note(LEFT_OUT);
    this.#environment.recordStart(factsOfCustom(kind), this.#valueFor(this.#host));
    const { value, problem } = await this.#start();
    if (problem !== undefined)
      this.#note(`An attempt to inject the "${name}" fault was not counted, because ${problem}.`);
    if (problem === undefined) await this.#due;
    if (value !== false) await this.#stop(value);
    for (const host of this.#killed) await this.#restart(host);
    this.#environment.record(`stop-${kind}`, this.#valueFor(this.#host, problem));
  }

  /** Calls `start`, repeatedly if `repeatMillis` is set. The fault counts as injected if any call succeeds. */
  async #start(): Promise<Outcome> {
    const { start, repeatMillis } = this.#definition;
    let outcome = await this.#call('start', start);
    if (repeatMillis === undefined) return outcome;
    for (;;) {
      await Promise.race([this.#due, sleep(this.#random.between(1, 2 * repeatMillis))]);
      if (this.#isDue) return outcome;
      const next = await this.#call('start', start);
      if (next.problem === undefined) outcome = next;
    }
  }

  /**
   * Retries `stop` until it succeeds. The timeout only starts at the heal, since other faults may make `stop` fail
   * until then.
   */
  async #stop(started: unknown): Promise<void> {
    const { name, stop } = this.#definition;
    if (stop === undefined) return;
    for (let deadline = Date.now() + READY_MILLIS; ; await sleep(RETRY_MILLIS)) {
      const { problem } = await this.#call('stop', (context) => stop(context, started));
      if (problem === undefined) return;
      if (!this.#environment.isHealed()) deadline = Date.now() + READY_MILLIS;
      else if (Date.now() >= deadline)
        throw new UnendedFaultError(
          `the fault ${name} on ${this.#host} did not end within ${READY_MILLIS / 1000} s: ${problem}.`,
        );
    }
  }

  async #call(hook: 'start' | 'stop', action: (context: FaultContext) => unknown): Promise<Outcome> {
    const { name, timeoutMillis = CALL_MILLIS } = this.#definition;
    let isOver = false;
    try {
      const value = await within(timeoutMillis, Promise.resolve(action(this.#context(() => isOver))));
      return value === false ? { value, problem: `"${hook}" returned false` } : { value };
    } catch (error) {
      // Omit the stack, since the history must be the same in any folder.
      const message = (error instanceof Error ? error.message : String(error)).trim();
      if (error instanceof ServiceError || isClientBug(error))
        throw new ServiceError(`"${hook}" of the fault ${name} failed: ${message}`, { cause: error });
      return { problem: `"${hook}" failed: ${message}` };
    } finally {
      isOver = true;
    }
  }

  #context(isOver: () => boolean): FaultContext {
    const { test } = this.#environment;
    const nameOf = (host: LiveHost, needsCommand: boolean): string => {
      // A hook that timed out keeps running. Don't let it touch the hosts, since nothing would undo its changes.
      if (isOver()) throw new Error('the call has already ended');
      if (!allHosts(test).includes(host?.name))
        throw new ServiceError(`expected "host" or one of "hosts", not ${JSON.stringify(host)}.`);
      const untouchable = whyUntouchable(test, roleOf(test, host.name));
      if (untouchable !== undefined) throw new ServiceError(`${untouchable}.`);
      if (needsCommand && !isSupervised(test.nodes[roleOf(test, host.name)]!))
        throw new ServiceError(`${host.name} does not run as a command, so it cannot be wiped or given a mode.`);
      return host.name;
    };
    return {
      ...this.#environment.contextOf(this.#host),
      random: this.#random,
      kill: async (host) => this.#kill(nameOf(host, false)),
      exec: async (host, argv) => {
        if (this.#environment.exec === undefined)
          throw new ServiceError('exec() cannot be simulated; run this test with "capcheck live".');
        if (!Array.isArray(argv) || argv.length === 0)
          throw new ServiceError(`exec() takes a host and a list, such as ['rm', 'snapshot'].`);
        return this.#environment.exec(nameOf(host, false), argv);
      },
      wipe: async (host) => {
        await this.#kill(nameOf(host, true));
        await this.#environment.wipe(host.name);
        this.#environment.record('wipe', host.name);
      },
      restart: async (host, mode) => {
        await this.#kill(nameOf(host, mode !== undefined));
        await this.#restart(host.name, mode);
      },
    };
  }

  /** Records the outage as a crash, so that checks expect no answers from the host and reports show the gap. */
  async #kill(host: string): Promise<void> {
    if (this.#killed.has(host)) return;
    this.#killed.add(host);
    this.#environment.recordStart(CRASH, this.#valueFor(host));
    await this.#environment.kill(host);
  }

  async #restart(host: string, mode?: string): Promise<void> {
    if (!this.#killed.delete(host)) return;
    await this.#environment.restart(host, mode);
    this.#environment.record('stop-crash', this.#valueFor(host));
  }

  #valueFor(host: string, whyMissed?: string): unknown {
    return { fault: this.#fault.id, targets: [host], ...(whyMissed && { whyMissed }) };
  }

  #note(text: string): void {
    this.#environment.record('caveats', [text]);
  }
}
