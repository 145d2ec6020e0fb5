import { inspect } from 'node:util';
import type { ExperimentRequest, Reply, RowChange } from '../../checkers/atomicity/experiment.ts';
import { describeError, isClientBug } from '../../definition/clients/client-errors.ts';
import { ClientContract, textOf } from '../../definition/clients/client-functions.ts';
import type { Snapshot } from '../../definition/nodes/snapshot.ts';
import { hostsOf, type ServiceTest } from '../../definition/tests/test.ts';
import { isPlainObject } from '../../history/canonical.ts';
import { clipped } from '../../history/text/plain-text.ts';
import { within } from '../../support/within.ts';
import type { AtomicContext, AtomicOperations } from '../../workloads/workload.ts';
import { type Environment, Waiter } from './environment.ts';
import { Traffic } from './traffic.ts';

const MAX_REPLY_LENGTH = 240;
/** For saving and restoring data. */
const MIN_TIMEOUT_MILLIS = 120_000;

/** The nodes of a test after its `setup`: their operations, their traffic and their data. */
export class ServiceUnderTest {
  readonly test: ServiceTest;
  readonly environment: Environment;
  readonly waiter: Waiter;
  readonly traffic: Traffic;
  readonly #atomic: AtomicOperations;
  readonly #contract: ClientContract;
  readonly #setup: unknown;
  readonly #snapshots = new Map<string, Snapshot>();
  /** The process of each caller in the history. */
  readonly #processes = [0, 1];

  /** @param atomic the operations as the calling process has loaded them */
  constructor(test: ServiceTest, atomic: AtomicOperations, setup: unknown, environment: Environment) {
    const roles = new Map(Object.keys(test.nodes).flatMap((role) => hostsOf(test, role).map((host) => [host, role])));
    this.test = test;
    this.environment = environment;
    this.waiter = new Waiter(environment);
    this.traffic = new Traffic(environment, this.waiter, (host) => roles.get(host)!);
    this.#atomic = atomic;
    this.#contract = new ClientContract(test, { connects: 0, writes: 0 });
    this.#setup = setup;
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

  /** Returns how the stores differ from their saved data, and undoes that. */
  async restore(): Promise<readonly RowChange[]> {
    this.traffic.hasWritten = false;
    const restoring = [...this.#snapshots].map(([host, snapshot]) =>
      this.#attempt(`restoring the data of ${host}`, () => snapshot.restore()),
    );
    return (await Promise.all(restoring)).flat();
  }

  async forgetReleased(): Promise<void> {
    for (const snapshot of this.#snapshots.values()) await snapshot.forgetReleased?.();
  }

  /** Calls the workload's `reset`. */
  async reset(): Promise<void> {
    const { reset } = this.#atomic;
    if (reset === undefined) return;
    const context = this.#contextOf({ caller: 0, instance: 0 }, new Set());
    await this.#attempt('"reset"', async () => reset(context));
  }

  /** The effects since the last call, as new rows. */
  takeEffects(): readonly RowChange[] {
    return this.environment
      .takeEffects()
      .map(({ f, value }) => ({ table: f, key: [], before: null, after: isPlainObject(value) ? value : { value } }));
  }

  async hasLockWait(host: string): Promise<boolean> {
    return (await this.#snapshots.get(host)?.hasLockWait?.()) ?? false;
  }

  hasOneSession(host: string): boolean {
    return this.#snapshots.get(host)?.hasOneSession === true;
  }

  /** See `Snapshot.stallWrites`. */
  async stallWrites(host: string): Promise<(() => Promise<unknown>) | undefined> {
    return this.#snapshots.get(host)?.stallWrites?.();
  }

  async newTables(): Promise<readonly string[]> {
    return (
      await Promise.all([...this.#snapshots.values()].map(async (snapshot) => (await snapshot.newTables?.()) ?? []))
    ).flat();
  }

  /** Names of tables in lower case, with the tables behind each view. */
  resolve(tables: readonly string[]): readonly string[] {
    const call = {
      from: '',
      to: '',
      connection: 0,
      name: '',
      text: '',
      kind: 'read',
      reads: tables,
      writes: [],
    } as const;
    const behind = [...this.#snapshots.values()].flatMap((snapshot) => snapshot.footprintOf?.(call).reads ?? []);
    return [...new Set([...tables.map((name) => name.toLowerCase()), ...behind])];
  }

  /** @throws ServiceError if an operation has used an unknown role */
  assertValid(): void {
    this.#contract.assertValid();
  }

  /**
   * Performs and records a request. It never throws.
   *
   * @param avoided receives the hosts that `pick` passes over
   */
  async perform(request: ExperimentRequest, avoided: Set<string>): Promise<Reply> {
    const { operation, caller } = request;
    const process = this.#processes[caller]!;
    const call = async (): Promise<unknown> => this.#atomic.operations[operation]!(this.#contextOf(request, avoided));
    this.environment.record(process, 'invoke', operation, null);
    const [outcome, whole] = await within(
      this.test.timeoutMillis,
      call().then(describeResult).catch(describeFailure),
    ).catch((): Outcome => ['timeout', 'timeout']);
    const text = clipped(whole, MAX_REPLY_LENGTH);
    const type = outcome === 'ok' ? 'ok' : outcome === 'refused' ? 'fail' : 'info';
    this.environment.record(process, type, operation, null, type === 'ok' ? {} : { error: text });
    if (type === 'info') this.#processes[caller] = process + this.#processes.length;
    return { ...request, outcome, text };
  }

  #contextOf({ caller, instance }: Omit<ExperimentRequest, 'operation'>, avoided: Set<string>): AtomicContext {
    const { setup, pick, hosts } = this.#contract.context(caller, this.#setup, (names) => {
      const picked = names[instance % names.length]!;
      for (const name of names) if (name !== picked) avoided.add(name);
      return picked;
    });
    return { setup, caller, pick, hosts };
  }

  async #attempt<T>(what: string, action: () => Promise<T>): Promise<T> {
    try {
      return await within(Math.max(MIN_TIMEOUT_MILLIS, this.test.timeoutMillis), action());
    } catch (error) {
      throw this.#contract.invalid(`${what} failed: ${textOf(error)}`);
    }
  }
}

type Outcome = readonly [Reply['outcome'], string];

/** `fetch` does not throw for a status of failure. */
async function describeResult(result: unknown): Promise<Outcome> {
  if (Object.prototype.toString.call(result) !== '[object Response]')
    return ['ok', result === undefined ? '' : inspect(result, { breakLength: Infinity, compact: true, depth: 1 })];
  const { status } = result as Response;
  return [status < 400 ? 'ok' : status < 500 ? 'refused' : 'error', `${status} ${await (result as Response).text()}`];
}

function describeFailure(error: unknown): Outcome {
  const { name, status = 500 } = Object(error) as { name?: string; status?: number };
  return [
    name === 'Refused' || status < 500 ? 'refused' : 'error',
    isClientBug(error) ? describeError(error) : textOf(error),
  ];
}
