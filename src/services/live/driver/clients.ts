import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate as yieldTurn, setTimeout as sleep } from 'node:timers/promises';
import { PROBE } from '../../../checkers/recovery/probes.ts';
import { FINAL_ATTEMPTS, isAnswer, RETRY_MICROS } from '../../../checkers/recovery/recovery.ts';
import type { Plan, Settings } from '../../../definition/plan.ts';
import { CLIENTS } from '../../../nemesis/partition-shapes.ts';
import { MICROS_PER_MILLI } from '../../../support/units.ts';
import type { Completion, DrawnOperation } from '../../../workloads/planned-operation.ts';
import { Random } from '../../../workloads/random.ts';
import type { Caller, Inputs, OperationGenerator, PlannedCall } from '../../../workloads/workload.ts';
import { describeError, isClientBug, isInvalidRequest, isRejection } from '../../definition/clients/client-errors.ts';
import {
  type CallOutcome,
  ClientContract,
  type Functions,
  setupFailureOf,
} from '../../definition/clients/client-functions.ts';
import { whyNotAtHome } from '../../definition/tests/cap-options.ts';
import { ServiceError } from '../../definition/tests/service-error.ts';
import type { ServiceTest } from '../../definition/tests/test.ts';
import type { ClientContext } from '../../definition/tests/test-definition.ts';
import { finalShareOf } from '../../runs/final-share.ts';
import { probeOptionsOf, type RecoveryProbe, RecoveryProbes } from '../../runs/recovery-probes.ts';
import { settle } from '../../runs/run-setup.ts';
import type { DriverJournal } from './journal.ts';
import type { LiveNetwork } from './network.ts';
import { countingSockets, type SocketUse } from './socket-counts.ts';

const DEFAULT_PACE_MILLIS = 20;
/** How long a client pauses after an error, so that a dead node doesn't flood the history with failures. */
const AFTER_ERROR_MILLIS = 100;
/** Final reads can be large, so a final operation may take this long. Retries after that get the usual timeout. */
const FINAL_MILLIS = 30_000;
/** After this many attempts, a final operation that never worked and looks invalid is reported as a test bug. */
const MAX_INVALID_ATTEMPTS = 3;

/** The hosts that the current operation selected with `pick` or `home`. */
const namedHosts = new AsyncLocalStorage<Set<string>>();

/** The warm-up needs this many answers among the last `2 * MIN_ANSWERS` operations. */
const MIN_ANSWERS = 20;
const MIN_TIMEOUT_MILLIS = 15_000;
const POLL_MILLIS = 10;

/** A run's clients. They share one generator, and generate each operation just before performing it. */
export class Clients {
  readonly warmUp: WarmUp;
  readonly #clients: readonly Client[];
  readonly #callers: readonly Caller[];
  readonly #generator: OperationGenerator;
  readonly #shared: Shared;
  readonly #random: Random;
  readonly #paceMillis: number;
  #nextId = 0;
  #isStopped = false;
  #lull: Promise<unknown> = Promise.resolve();

  constructor(
    test: ServiceTest,
    { seed, topology, settings }: Plan,
    journal: DriverJournal,
    setup: unknown,
    network: Pick<LiveNetwork, 'hostAt'>,
  ) {
    this.#random = new Random(`${test.name}/${seed}/live`);
    this.#generator = test.workload.generator(this.#random.stream('operations'));
    this.#paceMillis = test.live.paceMillis ?? DEFAULT_PACE_MILLIS;
    this.warmUp = new WarmUp(test.timeoutMillis);
    const inputs = test.workload.inputs?.();
    const probes = new RecoveryProbes({
      ...probeOptionsOf(test),
      plan: { seed, topology },
      inputs,
      onResult: (client, result) => journal.observe(client, PROBE, result),
    });
    this.#shared = {
      probes,
      inputs,
      test,
      settings,
      journal,
      setup,
      network,
      changes: { begun: 0, ended: 0 },
      warmUp: this.warmUp,
      count: topology.clients.length,
      pending: new Set<ReadonlySet<string>>(),
    };
    this.#callers = topology.clients.map(({ name }, client) => ({
      client,
      setup: () => setup,
      nowMicros: () => performance.now() * MICROS_PER_MILLI,
      observe: (f, value) => journal.observe(name, f, value),
    }));
    this.#clients = topology.clients.map(({ name }, i) => new Client(this.#shared, i, this.#random.stream(name)));
  }

  /** Performs operations until `stop`. */
  async start(): Promise<void> {
    await Promise.all(
      this.#clients.map(async (client, i) => {
        while (!this.#isStopped) {
          let attempt: Attempt | undefined;
          for await (const call of this.#callsOf([this.#generator.next(this.#nextId, i)], i, false))
            attempt = await client.perform(call, this.#shared.test.timeoutMillis);
          const millis =
            attempt?.hasFailed === true ? AFTER_ERROR_MILLIS : this.#random.below(2 * this.#paceMillis + 1);
          await (millis > 0 ? sleep(millis) : yieldTurn());
          await this.#lull;
        }
      }),
    );
  }

  /** Stops clients from starting operations until the promise resolves. */
  waitFor(promise: Promise<unknown>): void {
    this.#lull = Promise.all([this.#lull, promise]);
  }

  /** Begins or ends a fault. That takes time, during which the history doesn't show the state of the cluster. */
  async change<T>(apply: () => T): Promise<Awaited<T>> {
    this.#shared.changes.begun++;
    const result = await apply();
    this.#shared.changes.ended++;
    return result;
  }

  /** @throws ServiceError if the test has `cap`, and we can't tell which servers its clients use */
  requireVisibleTraffic(): void {
    if (this.#shared.test.cap !== undefined && this.#clients.every((client) => client.peers().length === 0))
      throw new ServiceError(
        `${this.#shared.test.file}: with "cap", clients must use Node's TCP sockets, so that capcheck sees which servers they reach.`,
      );
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Performs the final operations. */
  async finish(): Promise<void> {
    const finalOf = (i: number) => this.#generator.final(i, finalShareOf(this.#shared.test, i, this.#clients.length));
    await Promise.all(this.#clients.map((client, i) => client.finish(this.#callsOf(finalOf(i), i, true))));
  }

  /** Repeats final reads at the first client. */
  async repeat(reads: readonly DrawnOperation[]): Promise<void> {
    await this.#clients[0]!.finish(reads.map(([f, value]) => ({ id: this.#nextId++, f, value })));
  }

  /** Runs the recovery probes, which retry the remaining kinds of operation. */
  async probe(): Promise<void> {
    const attempts = this.#shared.probes.attempts(this.#shared.setup);
    for (let next = attempts.next(); next.done !== true;) {
      await pauseAfter(next.value.repetition);
      next = attempts.next(await this.#clients[next.value.client]!.probe(next.value));
    }
  }

  /** Lazy, since each input may depend on the result of the operation before it. */
  async *#callsOf(drawn: readonly DrawnOperation[], client: number, isFinal: boolean): AsyncIterable<PlannedCall> {
    for (const [f, value] of drawn) {
      const call = { id: this.#nextId++, f, value };
      for (const step of this.#shared.inputs?.steps(call, isFinal, this.#callers[client]!) ?? [call]) {
        if ('pauseMicros' in step) await sleep(step.pauseMicros / MICROS_PER_MILLI);
        else yield { ...call, ...step };
      }
    }
  }
}

/** Counts the starts and stops of faults. */
interface Changes {
  begun: number;
  ended: number;
}

interface Shared {
  readonly network: Pick<LiveNetwork, 'hostAt'>;
  readonly changes: Changes;
  readonly probes: RecoveryProbes;
  readonly inputs: Inputs | undefined;
  readonly test: ServiceTest;
  readonly settings: Settings;
  readonly journal: DriverJournal;
  /** The result of the test's `setup`. */
  readonly setup: unknown;
  readonly warmUp: WarmUp;
  /** The number of clients. */
  readonly count: number;
  /** The hosts selected by each operation in progress. */
  readonly pending: Set<ReadonlySet<string>>;
}

interface Attempt {
  readonly type: Completion['type'];
  /** Whether the attempt timed out, or ended with an error other than a refusal. */
  readonly hasFailed: boolean;
  /** The error that the client threw, if any. */
  readonly reason: unknown;
}

/** The functions that `client` returned, and the hosts that it selected with `home`. */
interface Session {
  readonly functions: Functions;
  readonly homes: ReadonlySet<string>;
}

class Client {
  readonly #shared: Shared;
  readonly #contract: ClientContract;
  readonly #context: ClientContext;
  readonly #random: Random;
  readonly #sockets: SocketUse = { connects: 0, writes: 0, peers: new Map() };
  #process: number;
  #session: Session | undefined;
  /** The hosts picked for the current operation. Retries reuse them, so that a healthy node can't hide a hung one. */
  #picks: string[] = [];
  #picked = 0;

  constructor(shared: Shared, index: number, random: Random) {
    this.#shared = shared;
    this.#contract = new ClientContract(shared.test, this.#sockets, shared.settings);
    this.#context = this.#contract.context(index, shared.setup, (hosts) => random.pick(hosts));
    this.#random = random;
    this.#process = index;
  }

  /** @throws ServiceError if the test's client is invalid */
  async perform({ id, f, value }: PlannedCall, timeoutMillis: number, isFinal = false): Promise<Attempt> {
    const { test, inputs, probes, journal, warmUp, count, pending, changes } = this.#shared;
    const invoke = (): void => journal.record(this.#process, 'invoke', f, value, isFinal ? { 'final?': true } : {});
    const complete = (completion: Completion, outcome: CallOutcome, fields = {}): Attempt => {
      const { type, value: result, error, extra } = completion;
      probes.completed({ client: this.#context.index, host: this.#picks[0] }, { id, f, value }, completion, isFinal);
      journal.record(this.#process, type, f, result, { ...(error !== undefined && { error }), ...extra, ...fields });
      inputs?.completed({ id, f, value }, this.#context.index, completion);
      if (type === 'info') this.#process += count;
      const reason: unknown = outcome?.status === 'rejected' ? outcome.reason : undefined;
      const hasFailed = type !== 'ok' && !isRejection(reason);
      if (hasFailed) warmUp.failed(f, error!, reason);
      else warmUp.answered(f);
      return { type, hasFailed, reason };
    };
    if (!isFinal) this.#picks = [];
    this.#picked = 0;
    warmUp.invoked(f);
    const setup = await this.#connect(timeoutMillis);
    this.#contract.assertValid();
    if (setup?.status !== 'fulfilled') {
      invoke();
      return complete(setupFailureOf(value, setup, isFinal), isRejection(setup?.reason) ? undefined : setup);
    }
    const { functions, homes } = setup.value;
    const call = this.#contract.callOf(functions, f, value);
    const named = new Set<string>();
    const { ended } = changes;
    invoke();
    pending.add(named);
    const outcome = await settle(
      timeoutMillis,
      namedHosts.run(named, async () => countingSockets(this.#sockets, call)),
    );
    pending.delete(named);
    const [node, ...others] = new Set([...homes, ...named]);
    const completion = this.#contract.completionOf(f, value, outcome, isFinal);
    if (this.#contract.mustClose(functions, outcome)) this.#disconnect();
    const fields = node !== undefined && others.length === 0 ? { node } : {};
    if (test.cap === undefined || isFinal) return complete(completion, outcome, fields);
    const problem = whyNotAtHome(test, this.#context.index, this.peers());
    if (problem !== undefined) throw this.#contract.invalid(problem);
    const overlapsChange = completion.type === 'ok' && changes.begun > ended;
    return complete(completion, outcome, { ...fields, ...(overlapsChange && { overlapsChange }) });
  }

  /** The hosts that this client has sent data to. */
  peers(): readonly string[] {
    return [...this.#sockets.peers.values()].flatMap((peer) => this.#shared.network.hostAt(CLIENTS, peer) ?? []);
  }

  /**
   * Performs the final operations, retrying each until it is answered, as in the simulation. Stops if one is never
   * answered.
   * @throws ServiceError if a client function is invalid. The warm-up doesn't cover functions that only final
   *   operations use.
   */
  async finish(operations: AsyncIterable<PlannedCall> | readonly PlannedCall[]): Promise<void> {
    const { test, warmUp } = this.#shared;
    // Reconnect first, since the connection may have been lost while the client was idle.
    this.#disconnect();
    for await (const operation of operations) {
      const deadline = performance.now() + FINAL_MILLIS;
      const { f } = operation;
      this.#picks = [];
      for (let attempt = 1; ; attempt++) {
        const timeoutMillis = Math.max(test.timeoutMillis, deadline - performance.now());
        const { type, reason } = await this.perform(operation, timeoutMillis, true);
        if (isAnswer(type, test.workload.operations[f]!)) break;
        if (attempt >= MAX_INVALID_ATTEMPTS && !warmUp.hasAnswered(f) && isInvalidRequest(reason))
          throw this.#contract.invalid(`${f} never succeeded; the last attempt threw ${describeError(reason)}`);
        if (attempt === FINAL_ATTEMPTS) return;
        await pauseAfter(attempt);
      }
    }
  }

  /** Performs an operation without recording it. */
  async probe({ call: { f, value }, host }: RecoveryProbe): Promise<Completion> {
    const { timeoutMillis } = this.#shared.test;
    [this.#picks, this.#picked] = [host === undefined ? [] : [host], 0];
    const setup = await this.#connect(timeoutMillis);
    if (setup?.status !== 'fulfilled') return setupFailureOf(value, setup, false);
    const { functions } = setup.value;
    const call = this.#contract.callOf(functions, f, value);
    const outcome = await settle(
      timeoutMillis,
      countingSockets(this.#sockets, async () => call()),
    );
    if (this.#contract.mustClose(functions, outcome)) this.#disconnect();
    return this.#contract.completionOf(f, value, outcome, false);
  }

  async #connect(timeoutMillis: number): Promise<CallOutcome<Session>> {
    if (this.#session !== undefined) return { status: 'fulfilled', value: this.#session };
    const creating = countingSockets(this.#sockets, () => this.#create());
    const setup = await settle(timeoutMillis, creating);
    if (setup?.status === 'fulfilled') this.#session = setup.value;
    else creating.then((late) => this.#close(late)).catch(() => undefined);
    return setup;
  }

  async #create(): Promise<Session> {
    const homes = new Set<string>();
    const note = (host: string, fallback?: Set<string>): string => {
      (namedHosts.getStore() ?? fallback)?.add(host);
      return host;
    };
    const { home } = this.#context;
    const context: ClientContext = {
      ...this.#context,
      pick: (role) => note(this.#pick(role)),
      home: (role) => note(home(role), homes),
    };
    return { functions: this.#contract.accept(await this.#shared.test.client(context)), homes };
  }

  /**
   * Picks the host with the fewest outstanding requests. With random picks, a hung host would soon tie up every client,
   * leaving the other hosts idle just as they take over.
   */
  #pick(role: string): string {
    const hosts = this.#context.hosts(role);
    const loads = hosts.map((host) => [...this.#shared.pending].filter((named) => named.has(host)).length);
    const idlest = hosts.filter((_, i) => loads[i] === Math.min(...loads));
    const position = this.#picked++;
    if (!hosts.includes(this.#picks[position] ?? '')) this.#picks[position] = this.#random.pick(idlest);
    return this.#picks[position]!;
  }

  #disconnect(): void {
    if (this.#session === undefined || !this.#contract.mustClose(this.#session.functions, undefined)) return;
    // The connection may be lost already, so closing it may fail or hang.
    this.#close(this.#session).catch(() => undefined);
    this.#session = undefined;
  }

  async #close({ functions }: Session): Promise<void> {
    if (this.#contract.mustClose(functions, undefined)) await functions['close']!();
  }
}

/** Backs off, since on a busy machine even a healthy cluster can be leaderless for several seconds. */
function pauseAfter(attempts: number): Promise<void> {
  return sleep((attempts * RETRY_MICROS) / 1000);
}

/** Watches the first operations of a run, so that faults begin only when the system works. */
class WarmUp {
  readonly #timeoutMillis: number;
  /** The last error for each kind of operation that has been invoked but never answered. */
  readonly #unanswered = new Map<string, string>();
  readonly #answered = new Set<string>();
  /** The latest outcomes: an error, or undefined for an answer. */
  #recent: readonly (string | undefined)[] = [];
  #bug: string | undefined;

  constructor(operationTimeoutMillis: number) {
    this.#timeoutMillis = Math.max(MIN_TIMEOUT_MILLIS, 3 * operationTimeoutMillis);
  }

  invoked(f: string): void {
    if (!this.#answered.has(f) && !this.#unanswered.has(f)) this.#unanswered.set(f, 'no reply');
  }

  answered(f: string): void {
    this.#remember(undefined);
    this.#answered.add(f);
    this.#unanswered.delete(f);
  }

  hasAnswered(f: string): boolean {
    return this.#answered.has(f);
  }

  failed(f: string, text: string, error: unknown): void {
    this.#remember(text);
    if (isClientBug(error)) this.#bug ??= `${f} threw ${describeError(error)}`;
    if (!this.#answered.has(f)) this.#unanswered.set(f, text);
  }

  /** Waits until the system works or the time is up, and returns any remaining problems. */
  async problems(): Promise<readonly string[]> {
    const deadline = performance.now() + this.#timeoutMillis;
    const errors = (): readonly string[] => this.#recent.filter((error) => error !== undefined);
    const works = (): boolean => this.#recent.length - errors().length >= MIN_ANSWERS && this.#unanswered.size === 0;
    while (!works() && this.#bug === undefined && performance.now() < deadline) await sleep(POLL_MILLIS);
    if (this.#bug !== undefined) return [this.#bug];
    if (this.#unanswered.size === 0 && 2 * errors().length > this.#recent.length)
      return [
        `${errors().length} of the last ${this.#recent.length} operations failed, most recently with "${errors().at(-1)}"`,
      ];
    return [...this.#unanswered].map(([f, error]) => `${f} never succeeded; the last attempt ended with "${error}"`);
  }

  #remember(error: string | undefined): void {
    this.#recent = [...this.#recent.slice(1 - 2 * MIN_ANSWERS), error];
  }
}
