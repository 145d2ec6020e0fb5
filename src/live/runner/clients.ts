import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate as yieldTurn, setTimeout as sleep } from 'node:timers/promises';
import { ClientContract, type Functions, type Outcome, setupErrorOf } from '../../service/harness/client-functions.ts';
import type { ClientContext } from '../../service/harness/test-definition.ts';
import type { Completion, DrawnOperation } from '../../workloads/planned-operation.ts';
import { Random } from '../../workloads/random.ts';
import type { OperationGenerator } from '../../workloads/workload.ts';
import { isRejection } from '../client-errors.ts';
import type { LivePlan } from '../live-run.ts';
import type { LiveTest } from '../live-test.ts';
import type { Journal } from './journal.ts';
import { WarmUp } from './warm-up.ts';

/** Pause of a client after an error, so that a failed node doesn't fill the history with failed operations. */
const AFTER_ERROR_MILLIS = 100;
/** Time for a final operation with its retries. Final reads may be large, and the cluster may still be recovering. */
const FINAL_MILLIS = 30_000;

/** The hosts that the current operation has named with `pick` or `home`. */
const namedHosts = new AsyncLocalStorage<Set<string>>();

/** The clients of a run. They share one generator, and draw each operation when they are about to perform it. */
export class Clients {
  readonly warmUp: WarmUp;
  readonly #clients: readonly Client[];
  readonly #generator: OperationGenerator;
  readonly #random: Random;
  readonly #paceMillis: number;
  #nextId = 0;
  #isStopped = false;

  constructor(test: LiveTest, { seed, topology, live }: LivePlan, journal: Journal) {
    this.#random = new Random(`${test.name}/${seed}/live`);
    this.#generator = test.workload.generator(this.#random.stream('operations'));
    this.#paceMillis = live.paceMicros / 1000;
    this.warmUp = new WarmUp(test.timeoutMillis);
    const run = { test, journal, warmUp: this.warmUp, count: topology.clients.length };
    this.#clients = topology.clients.map(({ name }, i) => new Client(run, i, this.#random.stream(name)));
  }

  /** Performs operations until `stop`. */
  async start(): Promise<void> {
    await Promise.all(
      this.#clients.map(async (client, i) => {
        while (!this.#isStopped) {
          const { isAnswered } = await client.perform(this.#generator.next(this.#nextId++, i));
          const millis = isAnswered ? this.#random.below(2 * this.#paceMillis + 1) : AFTER_ERROR_MILLIS;
          await (millis > 0 ? sleep(millis) : yieldTurn());
        }
      }),
    );
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Performs the final operations. */
  async finish(): Promise<void> {
    await Promise.all(this.#clients.map((client, i) => client.finish(this.#generator.final(i))));
  }
}

interface Shared {
  readonly test: LiveTest;
  readonly journal: Journal;
  readonly warmUp: WarmUp;
  /** The number of clients. */
  readonly count: number;
}

interface Attempt {
  /** Whether the operation succeeded or was refused. */
  readonly isAnswered: boolean;
  /** Whether the client function was called. */
  readonly wasSent: boolean;
}

/** What `client` returned, and the hosts that it named as its home. */
interface Session {
  readonly functions: Functions;
  readonly homes: ReadonlySet<string>;
}

class Client {
  readonly #shared: Shared;
  readonly #contract: ClientContract;
  readonly #context: ClientContext;
  #process: number;
  #session: Session | undefined;

  constructor(shared: Shared, index: number, random: Random) {
    this.#shared = shared;
    this.#contract = new ClientContract(shared.test);
    this.#context = this.#contract.context(index, (bound) => random.below(bound));
    this.#process = index;
  }

  /** @throws ServiceError if the test's client is invalid */
  async perform(
    [f, value]: DrawnOperation,
    timeoutMillis = this.#shared.test.timeoutMillis,
    flags = {},
  ): Promise<Attempt> {
    const { journal, warmUp, count } = this.#shared;
    const complete = ({ type, value: result, error }: Completion, outcome: Outcome, fields = {}): boolean => {
      journal.record(this.#process, type, f, result, { ...(error !== undefined && { error }), ...fields });
      if (type === 'info') this.#process += count;
      const reason: unknown = outcome?.status === 'rejected' ? outcome.reason : undefined;
      const isAnswered = type === 'ok' || isRejection(reason);
      if (isAnswered) warmUp.answered(f);
      else warmUp.failed(f, error!, reason);
      return isAnswered;
    };
    warmUp.invoked(f);
    const setup = await this.#connect(timeoutMillis);
    this.#contract.assertValid();
    if (setup?.status !== 'fulfilled') {
      const error = setupErrorOf(setup);
      journal.record(this.#process, 'invoke', f, value, flags);
      journal.record(this.#process, 'fail', f, value, { error });
      warmUp.failed(f, error, setup?.reason);
      return { isAnswered: false, wasSent: false };
    }
    const { functions, homes } = setup.value;
    const call = this.#contract.callOf(functions, f, value);
    const named = new Set<string>();
    journal.record(this.#process, 'invoke', f, value, flags);
    const outcome = await settle(timeoutMillis, async () => namedHosts.run(named, call));
    const [node, ...others] = new Set([...homes, ...named]);
    const fields = node !== undefined && others.length === 0 ? { node } : {};
    const isAnswered = complete(this.#contract.completionOf(f, value, outcome), outcome, fields);
    if (this.#contract.mustClose(functions, outcome)) this.#disconnect();
    return { isAnswered, wasSent: true };
  }

  /** Repeats an operation without an answer if that cannot add an effect. Gives up when one has taken all its time. */
  async finish(operations: readonly DrawnOperation[]): Promise<void> {
    const { test } = this.#shared;
    // Its connection may have been lost while it was idle.
    this.#disconnect();
    for (const operation of operations) {
      const millis = Math.max(FINAL_MILLIS, 2 * test.timeoutMillis);
      const deadline = performance.now() + millis;
      const isRead = test.workload.operations[operation[0]]?.access === 'read';
      for (;;) {
        const { isAnswered, wasSent } = await this.perform(operation, millis / 2, { 'final?': true });
        if (isAnswered) break;
        if (performance.now() >= deadline) return;
        await sleep(AFTER_ERROR_MILLIS);
        if (wasSent && !isRead) break;
      }
    }
  }

  async #connect(timeoutMillis: number): Promise<Outcome<Session>> {
    if (this.#session !== undefined) return { status: 'fulfilled', value: this.#session };
    const creating = this.#create();
    const setup = await settle(timeoutMillis, () => creating);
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
    const { pick, home } = this.#context;
    const context: ClientContext = {
      ...this.#context,
      pick: (role) => note(pick(role)),
      home: (role) => note(home(role), homes),
    };
    return { functions: this.#contract.accept(await this.#shared.test.client(context)), homes };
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

/** The outcome of an action; undefined after the timeout. The action itself continues. */
function settle<T>(timeoutMillis: number, action: () => Promise<T>): Promise<Outcome<T>> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(undefined), timeoutMillis);
    void Promise.allSettled([action()]).then(([outcome]) => {
      clearTimeout(timer);
      resolve(outcome);
    });
  });
}
