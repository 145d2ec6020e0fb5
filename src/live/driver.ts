import { kafka } from '../workloads/catalogue/messaging.ts';
import { set } from '../workloads/catalogue/objects.ts';
import { casRegister, PRECONDITION_FAILED, register } from '../workloads/catalogue/registers.ts';
import { listAppend } from '../workloads/catalogue/transactions.ts';
import type { Random } from '../workloads/random.ts';
import type { Workload } from '../workloads/workload.ts';
import { Refused } from './client-errors.ts';
import type { RecordedClient, Recorded } from './recorder.ts';
import {
  type LogClient,
  type MicroOperation,
  type RegisterClient,
  type SetClient,
  type Store,
  type StoreClient,
  StoreError,
  type TransactionClient,
} from './store.ts';

/** The check to apply to a workload's history, as options of `capcheck check`. */
export interface WorkloadCheck {
  readonly spec?: string;
  readonly independent?: true;
  readonly workload?: string;
  readonly isolation?: string;
}

/** Performs the operations of a workload through the methods of a store's client. */
export interface Driver {
  readonly workload: Workload;
  readonly checkOptions: WorkloadCheck;
  /** Performs the next operation of a client. */
  perform(client: StoreClient, record: RecordedClient, call: CallSettings): Promise<Recorded<unknown>>;
  /** Reads all data, after the last fault. */
  readAll(client: StoreClient, record: RecordedClient, call: CallSettings): Promise<readonly Recorded<unknown>[]>;
}

/** Settings for all operations of one client. */
export interface CallSettings {
  readonly timeoutMillis: number;
  readonly fields: Readonly<Record<string, unknown>>;
  /**
   * Whether a register client only reads. A partitioned node may still serve stale reads, but a client that also writes
   * would block there on its first write.
   */
  readonly readsOnly?: boolean;
}

const KEYS: readonly string[] = ['x', 'y', 'z'];
const ELEMENTS_PER_GENERATION = 60;

/**
 * Chooses the workload by the methods of a client.
 *
 * @throws StoreError when no workload fits
 */
export function driverOf(client: StoreClient, store: Store, setting: string, random: Random): Driver {
  if ('transact' in client)
    return new ListAppend(random, store.settings?.[setting]?.isolation ?? 'strict-serializable');
  if ('append' in client && 'readLogs' in client) return new AppendAndReadLogs(random, client.partitions);
  if ('add' in client && 'readAll' in client) return new AddAndReadAll();
  if ('read' in client && 'write' in client) return new Registers(random, client.cas !== undefined);
  const methods = Object.keys(client).join(', ') || 'none';
  throw new StoreError(
    `the client of ${store.name} matches no workload: expected the methods read and write (and cas), add and ` +
      `readAll, append and readLogs, or transact; found ${methods}`,
  );
}

/**
 * Reads, writes and compare-and-sets of three keys. Written values are unique, so that each read value identifies its
 * write.
 */
class Registers implements Driver {
  readonly workload: Workload;
  readonly checkOptions: WorkloadCheck;
  readonly #random: Random;
  readonly #hasCas: boolean;
  /** The last value that a client read from each key, which compare-and-sets expect. */
  readonly #seen = new Map<string, number>();
  #value = 0;

  constructor(random: Random, hasCas: boolean) {
    this.#random = random;
    this.#hasCas = hasCas;
    this.workload = (hasCas ? casRegister : register)({ independent: true });
    this.checkOptions = { spec: hasCas ? 'cas-register' : 'register', independent: true };
  }

  async perform(given: StoreClient, record: RecordedClient, call: CallSettings): Promise<Recorded<unknown>> {
    const client = given as RegisterClient;
    const key = this.#random.pick(KEYS);
    const dice = this.#random.below(10);
    if (dice < 5 || call.readsOnly === true) return this.#read(client, key, record, call);
    const from = this.#seen.get(key);
    const value = ++this.#value;
    if (dice < 8 || !this.#hasCas || from === undefined)
      return record.record({ ...call, f: 'write', value: [key, value], perform: () => client.write(key, value) });
    return record.record({
      ...call,
      f: 'cas',
      value: [key, [from, value]],
      perform: async () => {
        if ((await client.cas?.(key, from, value)) !== true) throw new Refused(PRECONDITION_FAILED);
      },
    });
  }

  readAll(client: StoreClient, record: RecordedClient, call: CallSettings): Promise<readonly Recorded<unknown>[]> {
    return inTurn(KEYS, (key) => this.#read(client as RegisterClient, key, record, call));
  }

  async #read(client: RegisterClient, key: string, record: RecordedClient, call: CallSettings) {
    const outcome = await record.record({
      ...call,
      f: 'read',
      value: [key, null],
      isRead: true,
      perform: () => client.read(key),
      resultOf: (value) => [key, value],
    });
    if (outcome.type === 'ok' && outcome.value !== null) this.#seen.set(key, outcome.value);
    return outcome;
  }
}

/** Adds elements to a set, and reads all of them at the end. */
class AddAndReadAll implements Driver {
  readonly workload: Workload = set();
  readonly checkOptions: WorkloadCheck = { spec: 'set' };
  #value = 0;

  perform(client: StoreClient, record: RecordedClient, call: CallSettings): Promise<Recorded<unknown>> {
    const value = ++this.#value;
    return record.record({ ...call, f: 'add', value, perform: () => (client as SetClient).add(value) });
  }

  async readAll(client: StoreClient, record: RecordedClient, call: CallSettings) {
    const perform = (): Promise<readonly number[]> => (client as SetClient).readAll();
    return [await record.record({ ...call, f: 'read', value: null, isRead: true, perform, resultOf: (all) => all })];
  }
}

/**
 * Appends records to several logs, and reads all of them at the end. The history has the format of Jepsen's Kafka
 * workload.
 */
class AppendAndReadLogs implements Driver {
  readonly workload: Workload = kafka();
  readonly checkOptions: WorkloadCheck = { workload: 'kafka' };
  readonly #random: Random;
  readonly #partitions: number;
  #value = 0;

  constructor(random: Random, partitions: number) {
    this.#random = random;
    this.#partitions = partitions;
  }

  perform(client: StoreClient, record: RecordedClient, call: CallSettings): Promise<Recorded<unknown>> {
    const partition = this.#random.below(this.#partitions);
    const value = ++this.#value;
    return record.record({
      ...call,
      f: 'send',
      value: [['send', String(partition), value]],
      perform: () => (client as LogClient).append(partition, value),
      resultOf: (offset) => [['send', String(partition), [offset, value]]],
    });
  }

  async readAll(client: StoreClient, record: RecordedClient, call: CallSettings) {
    const perform = (): ReturnType<LogClient['readLogs']> => (client as LogClient).readLogs();
    const resultOf = (logs: Awaited<ReturnType<LogClient['readLogs']>>): unknown => [
      ['poll', Object.fromEntries(logs.entries())],
    ];
    const partitions = Array.from({ length: this.#partitions }, (_, i) => String(i));
    const fields = { ...call.fields, 'seek-to-beginning?': true };
    await record.record({ ...call, f: 'assign', value: partitions, fields, perform: () => Promise.resolve() });
    return [await record.record({ ...call, f: 'poll', value: [['poll']], isRead: true, perform, resultOf })];
  }
}

/**
 * Transactions of one to four reads of lists or appends to them (Elle's workload). Uses three lists at a time, and
 * replaces them when they are full, so that reads stay short.
 */
class ListAppend implements Driver {
  readonly workload: Workload = listAppend();
  readonly checkOptions: WorkloadCheck;
  readonly #random: Random;
  #value = 0;

  constructor(random: Random, isolation: string) {
    this.#random = random;
    this.checkOptions = { workload: 'list-append', isolation };
  }

  perform(client: StoreClient, record: RecordedClient, call: CallSettings): Promise<Recorded<unknown>> {
    const count = this.#random.between(1, 4);
    const operations = Array.from({ length: count }, (): MicroOperation => {
      const key = `${this.#random.pick(KEYS)}${Math.floor(this.#value / ELEMENTS_PER_GENERATION)}`;
      return this.#random.percent(50) ? ['r', key, null] : ['append', key, ++this.#value];
    });
    return transact(client, operations, record, call);
  }

  async readAll(client: StoreClient, record: RecordedClient, call: CallSettings) {
    const generations = Array.from({ length: Math.floor(this.#value / ELEMENTS_PER_GENERATION) + 1 }, (_, i) => i);
    return inTurn(generations, (generation) => {
      const reads = KEYS.map((key): MicroOperation => ['r', `${key}${generation}`, null]);
      return transact(client, reads, record, call);
    });
  }
}

function transact(
  client: StoreClient,
  operations: readonly MicroOperation[],
  record: RecordedClient,
  call: CallSettings,
): Promise<Recorded<unknown>> {
  return record.record({
    ...call,
    f: 'txn',
    value: operations,
    isRead: operations.every(([f]) => f === 'r'),
    perform: () => (client as TransactionClient).transact(operations),
    resultOf: (answered) => answered,
  });
}

async function inTurn<T, R>(items: readonly T[], perform: (item: T) => Promise<R>): Promise<readonly R[]> {
  const results: R[] = [];
  for (const item of items) results.push(await perform(item));
  return results;
}
