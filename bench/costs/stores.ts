// A small correct store for each workload.
import type { Random } from '../../src/workloads/random.ts';
import type { Call, Client, Load, Reply, Store } from './generate.ts';

type Factory = Load['store'];
type Step = readonly [f: string, key: number, value: unknown];

const READ: Call = { f: 'read', value: null };

function range(length: number): number[] {
  return Array.from({ length }, (_, i) => i);
}

/** Low numbers are the likeliest, as some keys are in most workloads. */
function skewed(random: Random, bound: number): number {
  return random.below(1 + random.below(bound));
}

interface RegisterOptions {
  /** The number of different values, with which there is also `cas`. Default: all are unique. */
  readonly values?: number;
  /** Default: 250, or fewer in a short history, so that it has enough keys to show a split. */
  readonly operationsPerKey?: number;
  /** Whether values are `[key, value]`. Otherwise, the key is in the field `key`. */
  readonly hasPairs?: boolean;
  readonly hasFinalReads?: boolean;
}

export function registers({ values, operationsPerKey, hasPairs, hasFinalReads }: RegisterOptions = {}): Factory {
  const callOf = (f: string, key: number, value: unknown): Call =>
    hasPairs === true ? { f, value: [key, value] } : { f, key, value };
  return (random, operations) => {
    const keys = range(Math.ceil(operations / (operationsPerKey ?? Math.min(250, operations / 20))));
    return {
      next(id) {
        const key = skewed(random, keys.length);
        if (random.percent(50)) return callOf('read', key, null);
        if (values === undefined) return callOf('write', key, id);
        const value = random.below(values);
        return random.percent(50) ? callOf('write', key, value) : callOf('cas', key, [random.below(values), value]);
      },
      ...(hasFinalReads === true && { final: () => keys.map((key) => callOf('read', key, null)) }),
      start() {
        const stored = new Map<number, unknown>();
        return (call) => {
          const [key, value] = hasPairs === true ? (call.value as [number, unknown]) : [call.key!, call.value];
          if (call.f === 'read') return { value: callOf('read', key, stored.get(key) ?? null).value };
          const [expected, next] = call.f === 'cas' ? (value as unknown[]) : [stored.get(key), value];
          if (expected !== stored.get(key)) return { error: 'mismatch' };
          stored.set(key, next);
          return {};
        };
      },
    };
  };
}

/** The object of map-spec.mjs. */
export const map: Factory = (random) => ({
  next(id) {
    const f = random.pick(['get', 'put', 'move']);
    const key = random.below(100);
    return { f, value: f === 'get' ? key : [key, f === 'put' ? id : random.below(100)] };
  },
  start() {
    const stored = new Map<unknown, number>();
    return ({ f, value }) => {
      if (f === 'get') return { value: stored.get(value) ?? 0 };
      const [key, source] = value as [number, number];
      stored.set(key, f === 'put' ? source : (stored.get(source) ?? 0));
      return {};
    };
  },
});

/** Each client acquires and releases by turns, each time as a new owner. */
export function lock(hasTokens: boolean): Factory {
  return () => {
    const owners = new Map<Client, string>();
    return {
      next(id, client) {
        const owner = owners.get(client);
        if (owners.delete(client)) return { f: 'release', value: owner };
        owners.set(client, `owner-${id}`);
        return { f: 'acquire', value: `owner-${id}` };
      },
      start() {
        let holder: unknown;
        let token = 0;
        return ({ f, value }) => {
          if (holder !== (f === 'acquire' ? undefined : value)) return { error: f === 'acquire' ? 'held' : 'not held' };
          holder = f === 'acquire' ? value : undefined;
          return f === 'acquire' && hasTokens ? { value: ++token } : {};
        };
      },
    };
  };
}

/** A set is read about twenty times, whatever its size. */
export function set(add: string): Factory {
  return (random, operations) => ({
    next: (id) => (random.below(operations) < 20 ? READ : { f: add, value: id }),
    final: () => [READ],
    start() {
      const elements: unknown[] = [];
      return ({ f, value }) => {
        if (f === 'read') return { value: [...elements] };
        elements.push(value);
        return {};
      };
    },
  });
}

export function counter(minAmount: number): Factory {
  return (random) => ({
    next: () => (random.percent(50) ? READ : { f: 'add', value: random.between(minAmount, 9) }),
    final: () => [READ],
    start() {
      let sum = 0;
      return ({ f, value }) => {
        if (f === 'read') return { value: sum };
        sum += value as number;
        return {};
      };
    },
  });
}

export const echo: Factory = () => ({ next: (id) => ({ f: 'echo', value: `text ${id}` }), start: () => () => ({}) });

export const health: Factory = () => ({
  next: () => ({ f: 'check', value: null }),
  final: () => [{ f: 'check', value: null }],
  start: () => () => ({}),
});

export const sequence: Factory = () => ({
  next: () => ({ f: 'generate', value: null }),
  start() {
    let last = 0;
    return () => ({ value: ++last });
  },
});

export const queue: Factory = (random) => ({
  next: (id) => (random.percent(50) ? { f: 'enqueue', value: id } : { f: 'dequeue', value: null }),
  final: () => [{ f: 'drain', value: null }],
  start() {
    const items: unknown[] = [];
    return ({ f, value }) => {
      if (f !== 'enqueue') return { value: f === 'drain' ? items.splice(0) : (items.shift() ?? null) };
      items.push(value);
      return {};
    };
  },
});

/** An append-only list, with the position of each consumer. */
class Log<Item> {
  readonly items: Item[] = [];
  readonly #positions = new Map<Client, number>();

  fetch(client: Client): readonly Item[] {
    const items = this.items.slice(this.#positions.get(client));
    this.#positions.set(client, this.items.length);
    return items;
  }
}

/** Three of the clients consume, and the others publish. */
export const stream: Factory = () => {
  const fetch: Call = { f: 'fetch', value: null };
  return {
    next: (id, { number }) => (number < 3 ? fetch : { f: 'publish', value: id }),
    final: () => [fetch, fetch],
    start() {
      const log = new Log<unknown>();
      return ({ f, value }, client) => {
        if (f === 'fetch') return { value: log.fetch(client) };
        log.items.push(value);
        return {};
      };
    },
  };
};

export const kafka: Factory = (random) => {
  const partitions = range(4);
  const poll: Call = { f: 'poll', value: [['poll']] };
  const assigned = new Set<number>();
  return {
    next(id, { number, process }) {
      if (number >= 3) return { f: 'send', value: [['send', random.pick(partitions), id]] };
      if (assigned.has(process)) return poll;
      assigned.add(process);
      return { f: 'assign', value: partitions };
    },
    final: () => [poll, poll],
    start() {
      const logs = partitions.map(() => new Log<readonly [offset: number, value: unknown]>());
      return ({ f, value }, client) => {
        if (f === 'assign') return {};
        if (f === 'poll')
          return { value: [['poll', Object.fromEntries(logs.map((log, i) => [i, log.fetch(client)]))]] };
        const [, partition, sent] = (value as Step[])[0]!;
        const { items } = logs[partition]!;
        items.push([items.length, sent]);
        return { value: [['send', partition, items.at(-1)]] };
      };
    },
  };
};

interface Payment {
  readonly idempotencyKey: string;
  readonly account: string;
  readonly amount: number;
  readonly order?: string;
  readonly charge?: string;
}

/**
 * A tenth of the calls repeat a recent one.
 *
 * @param hasRefunds whether some charges are refunded, and all name an order
 */
export function payments(hasRefunds: boolean): Factory {
  return (random, operations) => {
    const accounts = range(Math.ceil(operations / 100)).map((i) => `account-${i}`);
    const lists = hasRefunds ? ['list-charges', 'list-refunds'] : ['list-charges'];
    const recent: Call[] = [];
    const unrefunded: Payment[] = [];
    const draw = (idempotencyKey: string): Call => {
      if (hasRefunds && unrefunded.length > 100 && random.percent(5)) {
        const { account, amount, idempotencyKey: charge } = unrefunded.splice(-100, 1)[0]!;
        return { f: 'refund', value: { idempotencyKey, account, amount, charge } };
      }
      const charge = {
        idempotencyKey,
        account: accounts[skewed(random, accounts.length)]!,
        amount: random.between(1, 9999),
      };
      unrefunded.push(charge);
      return { f: 'charge', value: hasRefunds ? { ...charge, order: `order of ${idempotencyKey}` } : charge };
    };
    return {
      next(id) {
        if (id === 1 || random.percent(90)) recent.push(draw(`key-${id}`));
        return recent.at(-1)!;
      },
      final: ({ number }) =>
        number > 0 ? [] : lists.flatMap((f) => accounts.map((account) => ({ f, value: { account } }))),
      start() {
        const rows = new Map<string, object[]>();
        const ids = new Map<string, string>();
        return ({ f, value }) => {
          const { account, ...payment } = value as Payment;
          if (lists.includes(f)) return { value: rows.get(`${f} ${account}`) ?? [] };
          if (f === 'refund' && !ids.has((value as { charge: string }).charge)) return { error: 'no such charge' };
          if (!ids.has(payment.idempotencyKey)) {
            const list = `list-${f}s ${account}`;
            const id = `id-${ids.size}`;
            ids.set(payment.idempotencyKey, id);
            if (!rows.has(list)) rows.set(list, []);
            rows.get(list)!.push({ id, ...payment });
          }
          return { value: { id: ids.get(payment.idempotencyKey) } };
        };
      },
    };
  };
}

/** One payment is retried throughout, while its account is listed. */
export const retries: Factory = (random) => {
  const payment = { idempotencyKey: 'key', account: 'account', amount: 5 };
  const list = { f: 'list-charges', value: { account: payment.account } };
  return {
    next: () => (random.percent(20) ? list : { f: 'charge', value: payment }),
    final: () => [list],
    start() {
      let rows: readonly object[] = [];
      return ({ f }) => {
        if (f === list.f) return { value: rows };
        rows = [{ id: 'id', ...payment }];
        return { value: { id: 'id' } };
      };
    },
  };
};

/** Accepts the first call for each key. */
function firstWins(next: Store['next'], keyOf: (value: never) => unknown, error: string): Factory {
  return () => ({
    next,
    start() {
      const taken = new Set<unknown>();
      return ({ value }) => {
        const key = keyOf(value as never);
        if (taken.has(key)) return { error };
        taken.add(key);
        return {};
      };
    },
  });
}

export const limit: Factory = firstWins(
  (id) => ({ f: 'take', value: { key: Math.floor(id / 4), id } }),
  ({ key }: { key: number }) => key,
  'limit reached',
);

export const g2: Factory = firstWins(
  (id) => ({ f: 'insert', value: [Math.floor(id / 2), id % 2 === 0 ? [id, null] : [null, id]] }),
  ([key]: [number]) => key,
  'already exists',
);

export const semaphore: Factory = () => ({
  next: (holder) => ({ f: 'hold', value: { holder, steps: 5, stepMillis: 100 } }),
  start: () => (call) => {
    const { holder, steps } = call.value as { holder: number; steps: number };
    return { observations: range(steps).map(() => ({ f: 'effect:held', value: holder })) };
  },
});

/** Runs each transaction at once, and reports its place in the order if `hasTimestamps`. */
function transactionServer(write: string, hasTimestamps: boolean): Store['start'] {
  return () => {
    const stored = new Map<number, unknown>();
    let clock = 0;
    return (call): Reply => {
      const steps = call.value as Step[];
      const value = steps.map(([f, key, written]) => {
        if (f === 'r') return [f, key, stored.get(key) ?? null];
        stored.set(key, f === 'append' ? [...((stored.get(key) ?? []) as unknown[]), written] : written);
        return [f, key, written];
      });
      if (!hasTimestamps) return { value };
      return steps.some(([f]) => f === write) ? { value, commitTimestamp: ++clock } : { value, readTimestamp: clock };
    };
  };
}

/** Up to four steps on 50 keys, each of which is replaced after 24 writes. */
export function transactions(write: 'w' | 'append', hasTimestamps = false): Factory {
  return (random) => {
    const writes = range(50).fill(0);
    let last = 0;
    const step = (): Step => {
      const slot = skewed(random, writes.length);
      const key = slot + writes.length * Math.floor(writes[slot]! / 24);
      if (random.percent(50)) return ['r', key, null];
      writes[slot]!++;
      return [write, key, ++last];
    };
    return {
      next: () => ({ f: 'txn', value: range(random.between(1, 4)).map(step) }),
      start: transactionServer(write, hasTimestamps),
    };
  };
}

export const longFork: Factory = (random) => {
  let written = 0;
  return {
    next() {
      if (random.percent(25)) return { f: 'txn', value: [['w', written++, 1]] };
      const first = written - (written % 2);
      return { f: 'txn', value: [first, first + 1].map((key) => ['r', key, null]) };
    },
    start: transactionServer('w', false),
  };
};

export const causalReverse: Factory = (random) => ({
  next(id) {
    const key = Math.floor(id / 50);
    return random.percent(50) ? { ...READ, key } : { f: 'write', key, value: id };
  },
  start() {
    const rows = new Map<unknown, readonly unknown[]>();
    return ({ f, key, value }) => {
      if (f === 'read') return { value: rows.get(key) ?? [] };
      rows.set(key, [...(rows.get(key) ?? []), value]);
      return {};
    };
  },
});

export const sequential: Factory = (random) => ({
  next: (id) => ({ f: random.percent(50) ? 'read' : 'write', value: Math.floor(id / 4) }),
  start() {
    const written = new Set<unknown>();
    return ({ f, value }) => {
      if (f === 'read')
        return { value: [value, [1, 0].map((i) => (written.has(value) ? `${Number(value)}_${i}` : null))] };
      written.add(value);
      return {};
    };
  },
});

export const bank: Factory = (random) => {
  const accounts = range(8);
  return {
    next() {
      const from = random.pick(accounts);
      const to = (from + random.between(1, accounts.length - 1)) % accounts.length;
      return random.percent(50) ? READ : { f: 'transfer', value: { from, to, amount: random.between(1, 20) } };
    },
    start() {
      const balances = accounts.map(() => 100);
      return ({ f, value }) => {
        if (f === 'read') return { value: Object.fromEntries(balances.entries()) };
        const { from, to, amount } = value as Record<'from' | 'to' | 'amount', number>;
        if (balances[from]! < amount) return { error: 'insufficient funds' };
        balances[from]! -= amount;
        balances[to]! += amount;
        return {};
      };
    },
  };
};
