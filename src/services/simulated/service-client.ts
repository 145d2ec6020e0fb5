import { FINAL_ATTEMPTS, isAnswer, RETRY_MICROS } from '../../checkers/recovery/recovery.ts';
import type { Plan } from '../../definition/plan.ts';
import type { Future } from '../../simulation/future.ts';
import type { Task } from '../../simulation/task.ts';
import type { Client } from '../../workloads/client-program.ts';
import type { Completion, DrawnOperation, PlannedOperation } from '../../workloads/planned-operation.ts';
import { type ClientContract, type Functions, setupFailureOf } from '../definition/clients/client-functions.ts';
import { enableLightClient } from '../definition/clients/http/light-client.ts';
import type { Machine, SimulatedProcess } from '../definition/nodes/node-implementation.ts';
import { functionNameOf } from '../definition/tests/call-types.ts';
import { whyNotAtHome } from '../definition/tests/cap-options.ts';
import type { ServiceTest } from '../definition/tests/test.ts';
import { readReplicas, type ReplicaReports } from '../runs/replica-comparison.ts';
import type { CompletionListener, SimulatedProbes } from '../runs/simulated-probes.ts';
import { spawnTestProcess, type TestProcess } from './test-process.ts';

/** With `cap`, clients must keep trying, so that the history shows how long an outage lasts. */
const MAX_CAP_PAUSE_MICROS = 100_000;

const FIRST_PAUSE_MICROS = 50_000;
const MAX_PAUSE_MICROS = 1_600_000;
/** How long a client avoids a host after a failure. */
const AVOID_MICROS = 1_000_000;

/** Performs operations with the functions of a test's `client`, in a simulated process that loads the test file. */
export class ServiceClient implements Client {
  readonly #machine: Machine;
  readonly #test: ServiceTest;
  readonly #contract: ClientContract;
  readonly #process: SimulatedProcess;
  readonly #loadTest: TestProcess['load'];
  readonly #setupResult: () => unknown;
  readonly #onCompletion: CompletionListener;
  readonly #backOff = new BackOff();
  /** Set if the client stays at one server. */
  readonly #home: string | undefined;
  #setup: Future<PromiseSettledResult<Functions>> | undefined;
  /** The hosts picked for the current operation. Retries reuse them, so that a healthy node can't hide a hung one. */
  #picks: string[] = [];
  #picked = 0;

  /** @param setupResult returns the result of the test's `setup`, or throws if there is none yet */
  constructor(
    machine: Machine,
    test: ServiceTest,
    sharedModules: Readonly<Record<string, unknown>>,
    setupResult: () => unknown,
    probes: Pick<SimulatedProbes, 'addClient'>,
    { settings, hasLightClient, staysAtHome, topology }: Partial<Plan> = {},
  ) {
    this.#onCompletion = probes.addClient(machine.host, (operation, host) => {
      [this.#picks, this.#picked] = [host === undefined ? [] : [host], 0];
      return this.perform(operation);
    });
    this.#machine = machine;
    this.#test = test;
    this.#home = staysAtHome && topology?.clients.find(({ name }) => name === machine.host.name)?.home;
    this.#setupResult = setupResult;
    ({
      process: this.#process,
      contract: this.#contract,
      load: this.#loadTest,
    } = spawnTestProcess(machine, test, sharedModules, undefined, settings));
    if (hasLightClient) this.#process.call(enableLightClient);
  }

  get backOffMicros(): number {
    return Math.min(this.#backOff.pauseMicros, this.#test.cap === undefined ? Infinity : MAX_CAP_PAUSE_MICROS);
  }

  *perform({ f, value, phase }: PlannedOperation): Task<Completion> {
    if (this.#home !== undefined && phase === 'chaos' && this.#picks.length === 0) this.#picks = [this.#home];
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

  retryAfter(operation: PlannedOperation, completion: Completion, attempt: number): number | undefined {
    const { f, phase } = operation;
    const { type, extra } = completion;
    const problem = phase === 'chaos' ? whyNotAtHome(this.#test, this.#index, this.#machine.peers) : undefined;
    if (problem !== undefined) throw this.#contract.invalid(problem);
    this.#onCompletion(operation, completion, this.#picks[0]);
    this.#picked = 0;
    if (phase === 'final' && attempt < FINAL_ATTEMPTS && !isAnswer(type, this.#test.workload.operations[f]!))
      return RETRY_MICROS;
    const hasFailed = type === 'info' || extra?.['sent'] === false;
    if (hasFailed && phase === 'chaos') this.#backOff.failed(this.#picks, this.#machine.monotonicMicros());
    else this.#backOff.answered();
    this.#picks = [];
    return undefined;
  }

  /** Performs reads at each of these replicas, without recording them. */
  *readReplicas(hosts: readonly string[], reads: readonly DrawnOperation[]): Task<ReplicaReports> {
    const test = this.#test;
    const reading = { test, hosts, codec: this.#contract.codec, timeoutMillis: test.timeoutMillis };
    const call = this.#process.call(async () => {
      const { replicas } = await this.#loadTest();
      return readReplicas({ ...reading, replicas, setup: this.#setupResult() }, reads);
    });
    const outcome = (yield* this.#machine.host.wait(call, Infinity, 'the replicas to be read'))!;
    if (outcome.status === 'rejected') throw outcome.reason;
    return outcome.value;
  }

  get #index(): number {
    // Clients are named c1, c2 and so on.
    return Number(this.#machine.host.name.slice(1)) - 1;
  }

  async #load(): Promise<Functions> {
    const setup = this.#setupResult();
    const definition = await this.#loadTest();
    const context = this.#contract.context(this.#index, setup, (hosts) => this.#pick(hosts));
    return this.#contract.accept(await (definition.client ?? this.#test.client)(context));
  }

  #pick(hosts: readonly string[]): string {
    const position = this.#picked++;
    if (!hosts.includes(this.#picks[position] ?? '')) {
      const preferred = this.#backOff.preferred(hosts, this.#machine.monotonicMicros());
      this.#picks[position] = preferred[this.#machine.host.randomBelow(preferred.length)]!;
    }
    return this.#picks[position]!;
  }
}

/** Makes a client back off after errors. Otherwise a node that is down would use up the run's operations. */
export class BackOff {
  /** The pause before the next operation. It doubles with each error in a row. */
  pauseMicros = 0;
  readonly #avoidedUntil = new Map<string, number>();

  /** The hosts that haven't failed recently, or all hosts if every one has. */
  preferred(hosts: readonly string[], nowMicros: number): readonly string[] {
    const healthy = hosts.filter((host) => (this.#avoidedUntil.get(host) ?? nowMicros) <= nowMicros);
    return healthy.length > 0 ? healthy : hosts;
  }

  answered(): void {
    this.pauseMicros = 0;
  }

  /** @param hosts the hosts that the operation picked */
  failed(hosts: readonly string[], nowMicros: number): void {
    this.pauseMicros = Math.min(MAX_PAUSE_MICROS, Math.max(FIRST_PAUSE_MICROS, 2 * this.pauseMicros));
    for (const host of hosts) this.#avoidedUntil.set(host, nowMicros + AVOID_MICROS);
  }
}
