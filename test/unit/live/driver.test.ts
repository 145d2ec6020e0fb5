import { describe, expect, test } from 'vitest';
import { chooseCheck } from '../../../src/cli/choose-check.ts';
import { recorder } from '../../../src/live/recorder.ts';
import type { MicroOperation, Store, StoreClient } from '../../../src/live/store.ts';
import { driverOf } from '../../../src/live/driver.ts';
import { Random } from '../../../src/workloads/random.ts';
import { CATALOG } from '../../helpers/bundled.ts';

const STORE: Store = {
  name: 'mine',
  electionMillis: 1,
  command: () => [],
  connect: () => Promise.reject(new Error('no')),
};
const CALL = { timeoutMillis: 1_000, fields: {} };

/** A store in memory that can go back to an earlier state, with a client for each workload. */
class ForgetfulStore {
  #values = new Map<string, readonly number[]>();

  #append(key: string, value: number): void {
    this.#values.set(key, [...this.#read(key), value]);
  }

  #read(key: string): readonly number[] {
    return this.#values.get(key) ?? [];
  }

  readonly clients: Readonly<Record<string, StoreClient>> = {
    register: {
      read: async (key) => this.#read(key).at(-1) ?? null,
      write: async (key, value) => this.#append(key, value),
    },
    'cas-register': {
      read: async (key) => this.#read(key).at(-1) ?? null,
      write: async (key, value) => this.#append(key, value),
      cas: async (key, from, to) => {
        const isSwapped = this.#read(key).at(-1) === from;
        if (isSwapped) this.#append(key, to);
        return isSwapped;
      },
    },
    set: {
      add: async (value) => this.#append('all', value),
      readAll: async () => this.#read('all'),
    },
    logs: {
      partitions: 2,
      append: async (partition, value) => {
        this.#append(String(partition), value);
        return this.#read(String(partition)).length - 1;
      },
      readLogs: async () => ['0', '1'].map((partition) => [...this.#read(partition).entries()]),
    },
    'list-append': {
      transact: async (operations) =>
        operations.map((operation): MicroOperation => {
          const [f, key, value] = operation;
          if (f === 'r') return ['r', key, this.#read(key)];
          this.#append(key, value);
          return operation;
        }),
    },
  };

  /** @returns a function that restores the current state */
  remember(): () => void {
    const values = new Map(this.#values);
    return () => (this.#values = values);
  }
}

describe.each(['register', 'cas-register', 'set', 'logs', 'list-append'])('the workload %s', (name) => {
  const run = async (isForgetful: boolean) => {
    const store = new ForgetfulStore();
    const client = store.clients[name]!;
    const driver = driverOf(client, STORE, 'default', new Random('workload'));
    const record = recorder();
    const clients = [record.client(), record.client()];
    let forget = (): void => undefined;
    for (let i = 0; i < 200; i++) {
      if (i === 120) forget = store.remember();
      await driver.perform(client, clients[i % 2]!, CALL);
    }
    if (isForgetful) forget();
    record.observe('nemesis', 'final', null);
    await driver.readAll(client, record.client(), CALL);
    expect(Object.keys(driver.workload.operations)).toEqual(
      expect.arrayContaining(record.history().invocations.map(({ invoke }) => invoke.f)),
    );
    const { evaluate } = await chooseCheck(driver.checkOptions, () => Promise.resolve(CATALOG));
    const [finding] = evaluate(record.history());
    return finding?.verdict.verdict;
  };

  test('holds for a store that keeps everything', async () => {
    expect(await run(false)).toBe('holds');
  });

  test('is violated by one that goes back to an earlier state', async () => {
    expect(await run(true)).toBe('violated');
  });
});

test('a register client can be read-only', async () => {
  const client = new ForgetfulStore().clients['cas-register']!;
  const driver = driverOf(client, STORE, 'default', new Random('workload'));
  const record = recorder();
  const reader = record.client();
  for (let i = 0; i < 50; i++) await driver.perform(client, reader, { ...CALL, readsOnly: true });
  const requested = record.operations.filter(({ type }) => type === 'invoke');
  expect(new Set(requested.map(({ f }) => f))).toEqual(new Set(['read']));
});

test('reports methods that match no workload', () => {
  const client = { get: () => 1, close: () => undefined } as unknown as StoreClient;
  expect(() => driverOf(client, STORE, 'default', new Random('workload'))).toThrow(
    'the client of mine matches no workload: expected the methods read and write (and cas), add and readAll, append and readLogs, or transact; found get, close',
  );
});
