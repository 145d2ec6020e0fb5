import { inspect } from 'node:util';
import { isPlainObject } from '../../../history/canonical.ts';
import { clipped } from '../../../history/text/plain-text.ts';
import type { Exchange, ServiceCall } from '../../definition/calls/call.ts';
import { describeError, isClientBug } from '../../definition/clients/client-errors.ts';
import { ClientContract, errorText } from '../../definition/clients/client-functions.ts';
import { EXCHANGES, type KeyedExchange } from '../../definition/clients/http/send.ts';
import type { Footprint, StoreCapabilities } from '../../definition/nodes/capabilities.ts';
import type { Snapshot } from '../../definition/nodes/snapshot.ts';
import { hostsOf, roleOf, type ServiceTest } from '../../definition/tests/test.ts';
import { within } from '../../support/within.ts';
import type { RequestActor } from '../checker/experiment.ts';
import type { Reply, RowChange, Trial } from '../checker/trial.ts';
import { Queues } from '../queues/queues.ts';
import type { AtomicContext, AtomicOperations } from '../workload.ts';
import { type Environment, Waiter } from './environment.ts';
import { Invariants } from './invariants.ts';
import { LEASE_MILLIS, REPAIR_MILLIS, STORE_TIMEOUT_MILLIS } from './timing.ts';

const MAX_ERROR_LENGTH = 240;
const NOTIFICATION = /^(notify [^;]*|s?publish .*|select pg_notify ?\([^();]*\))$/i;

/** Collects what a request does. */
interface Sender {
  /** The hosts that `pick` did not choose. */
  readonly avoided: Set<string>;
  readonly exchanges: KeyedExchange[];
  readonly calls: readonly unknown[];
}

type Ending = Pick<Reply, 'outcome' | 'status' | 'body'>;

/** The nodes of a test after its `setup`: their operations and their data. */
export class ServiceUnderTest {
  readonly test: ServiceTest;
  readonly environment: Environment;
  readonly waiter: Waiter;
  readonly queues: Queues;
  readonly invariants: Invariants;
  /** Called with each HTTP request that an operation sends. */
  onExchange: ((exchange: Exchange) => void) | undefined = undefined;
  readonly #atomic: AtomicOperations;
  readonly #contract: ClientContract;
  readonly #setup: unknown;
  readonly #snapshots = new Map<string, Snapshot>();
  /** Each caller's process number in the history. */
  readonly #processes = [0, 1, 2, 3, 4];
  /** The operations that have read their `caller`. */
  readonly #usingCaller = new Set<string>();
  readonly #footprints = new WeakMap<ServiceCall, Footprint>();
  readonly #listen = (exchange: unknown): void => this.onExchange?.(exchange as Exchange);
  #running = 0;

  /** @param atomic the operations, as loaded by the calling process */
  constructor(test: ServiceTest, atomic: AtomicOperations, setup: unknown, environment: Environment) {
    this.test = test;
    this.environment = environment;
    this.waiter = new Waiter(environment);
    this.queues = new Queues(atomic.queues);
    this.invariants = new Invariants(test, setup, environment);
    this.#atomic = atomic;
    this.#contract = new ClientContract(test, { connects: 0, writes: 0 });
    this.#setup = setup;
  }

  get repairMillis(): number {
    return this.#atomic.repairMillis ?? REPAIR_MILLIS;
  }

  /** The longest polling interval that is still raced. Longer in the simulation, where waiting is free. */
  get longestPeriodMillis(): number {
    return Math.max(this.repairMillis, this.environment.isSimulated ? LEASE_MILLIS : 0);
  }

  /** The delay of a request's slow call. The request must still end within its timeout. */
  get slowRequestMillis(): number {
    return Math.min(this.repairMillis, Math.ceil(this.test.timeoutMillis / 2));
  }

  get hasReset(): boolean {
    return this.#atomic.reset !== undefined;
  }

  /** See `StoreCapabilities.expiry`. */
  get savedLifetimes(): ReadonlyMap<string, number> {
    return new Map(
      [...this.#snapshots.values()].flatMap(({ capabilities }) => [...(capabilities.expiry?.lifetimes ?? [])]),
    );
  }

  /** Whether an operation may send different data for each caller. Known once it has run. */
  usesCaller(operation: string): boolean {
    return this.#usingCaller.has(operation);
  }

  /** Saves the data of each store. The first host of a role is its primary. */
  async save(): Promise<void> {
    for (const [role, { save }] of Object.entries(this.test.nodes)) {
      const host = hostsOf(this.test, role)[0]!;
      if (save !== undefined)
        this.#snapshots.set(host, await this.#attempt(`saving the data of ${host}`, () => save(host)));
    }
    this.environment.takeEffects();
  }

  /** Restores the stores' saved data, and returns the changes that were undone. */
  async restore(): Promise<Pick<Trial, 'changes' | 'shortLived' | 'sequenceRanges'>> {
    const restoring = [...this.#snapshots].map(([host, snapshot]) =>
      this.#attempt(`restoring the data of ${host}`, () => snapshot.restore((key) => this.queues.isWorkerKey(key))),
    );
    const all = (await Promise.all(restoring)).flat();
    const shortLived = all.filter((change) => change.isShortLived && !this.queues.owns(change));
    return {
      changes: this.queues.withoutRecords(all.filter(({ isShortLived }) => !isShortLived)),
      ...(shortLived.length > 0 && { shortLived }),
      sequenceRanges: [...this.#snapshots.values()].flatMap(
        ({ capabilities }) => capabilities.sequences?.issuedRanges() ?? [],
      ),
    };
  }

  /** Calls the workload's `reset`. */
  async reset(): Promise<void> {
    await this.#attempt('"reset"', async () =>
      this.#atomic.reset!(this.#contextOf({ operation: '"reset"', caller: 0, instance: 0 }, new Set())),
    );
  }

  /** The effects since the last call, as new rows. */
  takeEffects(): readonly RowChange[] {
    const effects = this.environment.takeEffects();
    for (const { process, f, value } of effects) this.invariants.record({ process, type: 'info', f, value });
    return effects.map(({ f, value }) => ({
      table: f,
      key: [],
      before: null,
      after: isPlainObject(value) ? value : { value },
    }));
  }

  /** The capabilities of a host's store. Empty if the host's data is not saved. */
  capabilitiesOf(host: string): Partial<StoreCapabilities> {
    return this.#snapshots.get(host)?.capabilities ?? {};
  }

  isStore(host: string): boolean {
    return this.test.nodes[roleOf(this.test, host)]!.isStore === true;
  }

  footprintOf(call: ServiceCall): Footprint {
    return this.#footprints.get(call) ?? this.#footprints.set(call, this.#findFootprint(call)).get(call)!;
  }

  /** Treats another service as a single table, and does the same for a store's notifications. */
  #findFootprint(call: ServiceCall): Footprint {
    const { to, kind, name } = call;
    if (!this.isStore(to)) return { reads: [to], writes: kind === 'write' ? [to] : [], runsCode: false };
    if (NOTIFICATION.test(name)) return { reads: [], writes: [to], runsCode: false };
    const [reads, writes] = [call.reads, call.writes].map((tables) => tables.map((table) => table.toLowerCase()));
    const { catalogue } = this.capabilitiesOf(to);
    const own = catalogue?.footprintOf(call) ?? { reads: reads!, writes: writes!, runsCode: false };
    const table = this.queues.classify(call)?.table;
    if (table === undefined) return own;
    // The functions and triggers of a queue touch only that queue.
    return { reads: [...own.reads, table], writes: kind === 'write' ? [...own.writes, table] : [], runsCode: false };
  }

  /** @throws ServiceError if an operation used an unknown role */
  assertValid(): void {
    this.#contract.assertValid();
  }

  /** Performs and records a request. It never throws. */
  async perform(request: RequestActor, { avoided, exchanges, calls }: Sender, isFinal = false): Promise<Reply> {
    const { operation, caller } = request;
    const process = this.#processes[caller]!;
    const call = async (): Promise<Ending> =>
      describeResult(await this.#atomic.operations[operation]!(this.#contextOf(request, avoided)), exchanges);
    // A server may close an idle connection just when a request is sent on it.
    const retryIfUnsent = (error: unknown): Promise<Ending> => {
      if (calls.length > 0 || !isClosedConnection(error)) throw error;
      exchanges.length = 0;
      return call();
    };
    this.environment.record(process, 'invoke', operation, null);
    const entry = { process, f: operation, ...(isFinal && { 'final?': true }) };
    this.invariants.record({ ...entry, type: 'invoke', value: { caller: caller % 2 } });
    if (this.#running++ === 0) EXCHANGES.subscribe(this.#listen);
    const ending = await within(this.test.timeoutMillis, call().catch(retryIfUnsent).catch(describeFailure)).catch(
      (): Ending => ({
        outcome: 'timeout',
        body: 'timeout',
      }),
    );
    if (--this.#running === 0) EXCHANGES.unsubscribe(this.#listen);
    const type = ending.outcome === 'ok' ? 'ok' : ending.outcome === 'refused' ? 'fail' : 'info';
    const fields = type === 'ok' ? {} : { error: clipped(String(ending.body), MAX_ERROR_LENGTH) };
    this.environment.record(process, type, operation, null, fields);
    this.invariants.record({ ...entry, ...fields, type, value: ending.body });
    if (type === 'info') this.#processes[caller] = process + this.#processes.length;
    const methods = exchanges.flatMap(({ method }) => method ?? []);
    const sentKey = exchanges.find((one) => one.idempotencyKey)?.idempotencyKey;
    const idempotencyKey = this.#atomic.idempotent.includes(operation) ? operation : sentKey;
    return { ...request, ...ending, methods, ...(idempotencyKey && { idempotencyKey }) };
  }

  #contextOf({ operation, caller, instance }: RequestActor, avoided: Set<string>): AtomicContext {
    const { setup, pick, hosts } = this.#contract.context(caller % 2, this.#setup, (names) => {
      const picked = names[instance % names.length]!;
      for (const name of names) if (name !== picked) avoided.add(name);
      return picked;
    });
    const usingCaller = this.#usingCaller;
    return {
      setup,
      pick,
      hosts,
      get caller() {
        usingCaller.add(operation);
        return caller % 2;
      },
    };
  }

  async #attempt<T>(what: string, action: () => Promise<T>): Promise<T> {
    try {
      return await within(Math.max(STORE_TIMEOUT_MILLIS, this.test.timeoutMillis), action());
    } catch (error) {
      throw this.#contract.invalid(`${what} failed: ${errorText(error)}`);
    }
  }
}

/**
 * Turns the result of an operation into plain data.
 *
 * @param exchanges a returned `Response` is added here. Note that `fetch` does not throw on error statuses.
 */
async function describeResult(result: unknown, exchanges: Exchange[]): Promise<Ending> {
  if (Object.prototype.toString.call(result) !== '[object Response]') return { outcome: 'ok', body: toData(result) };
  const { status, url } = result as Response;
  const body = await (result as Response).text();
  exchanges.push({ url, response: { status, body } });
  return { outcome: status < 400 ? 'ok' : outcomeOf(status), status, body };
}

/** Turns the error of an operation into plain data. */
function describeFailure(error: unknown): Ending {
  const { name, status } = Object(error) as { name?: string; status?: unknown };
  const body = isClientBug(error) ? describeError(error) : errorText(error);
  if (name === 'Refused') return { outcome: 'refused', body };
  return typeof status === 'number' ? { outcome: outcomeOf(status), status, body } : { outcome: 'error', body };
}

function isClosedConnection(error: unknown): boolean {
  const { cause = error } = Object(error) as { cause?: unknown };
  return ['UND_ERR_SOCKET', 'ECONNRESET', 'EPIPE'].includes((Object(cause) as { code: string }).code);
}

function outcomeOf(status: number): Reply['outcome'] {
  return status < 500 ? 'refused' : 'error';
}

/** @throws TypeError for a result with a cycle, such as the response object of some HTTP clients */
function toData(result: unknown): unknown {
  const convert = (_key: string, value: unknown): unknown => {
    if (value instanceof Map || value instanceof Set) return [...value];
    return typeof value === 'bigint' ? String(value) : value;
  };
  try {
    return JSON.parse(JSON.stringify(result, convert) ?? 'null');
  } catch {
    throw new TypeError(
      `its result cannot be compared; return the body of the reply, not ${inspect(result, { depth: -1 })}`,
    );
  }
}
