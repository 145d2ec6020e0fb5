// A small correct store for each built-in spec that no workload checks.
import type { Random } from '../../src/workloads/random.ts';
import type { Call, Load, Reply } from './generate.ts';

type Factory = Load['store'];

const REFUSED: Reply = { error: 'refused' };

/** A read returns a whole log, so the history would be quadratic if its calls weren't spread over many. */
const CALLS_PER_KEY = 200;

/** A store with one state for each key, which `serve` changes in place. */
function objects<State>(
  initial: () => State,
  next: (random: Random, id: number, stateOf: () => State) => Omit<Call, 'key'>,
  serve: (state: State, call: Call) => Reply,
  callsPerKey = Infinity,
): Factory {
  return (random) => {
    const servers: Map<number | undefined, State>[] = [];
    return {
      next(id) {
        const key = Math.floor(id / callsPerKey);
        return { ...next(random, id, () => servers[0]!.getOrInsertComputed(key, initial)), key };
      },
      start() {
        const states = new Map<number | undefined, State>();
        servers.push(states);
        return (call) => serve(states.getOrInsertComputed(call.key, initial), call);
      },
    };
  };
}

type Remove = (items: number[], random: number) => number | undefined;

const COLLECTIONS: Readonly<Record<string, readonly [insert: string, take: string, remove: Remove]>> = {
  'fifo-queue': ['enqueue', 'dequeue', (items) => items.shift()],
  stack: ['push', 'pop', (items) => items.pop()],
  'priority-queue': ['insert', 'delete-min', (items) => items.sort((a, b) => b - a).pop()],
  bag: ['add', 'take', (items, random) => items.splice(random % items.length, 1)[0]],
};

/** @param sizePercent the share of calls that read the size */
function collection(name: string, sizePercent: number): Factory {
  const [insert, take, remove] = COLLECTIONS[name]!;
  let calls = 0;
  return objects(
    (): number[] => [],
    (random, id) => {
      if (random.percent(sizePercent)) return { f: 'size', value: null };
      // Items are unique, and their priorities are random.
      return random.percent(50) ? { f: insert, value: random.below(100) * 1e7 + id } : { f: take, value: null };
    },
    (items, { f, value }) => {
      if (f === 'size') return { value: items.length };
      if (f === take) return { value: remove(items, calls++) ?? null };
      items.push(value as number);
      return {};
    },
  );
}

const swaps = objects(
  () => ({ value: null as unknown }),
  (random, id) => (random.percent(50) ? { f: 'swap', value: id } : { f: 'read', value: null }),
  (state, { f, value }) => {
    const previous = state.value;
    if (f === 'swap') state.value = value;
    return { value: previous };
  },
);

const texts = objects(
  () => ({ text: null as string | null }),
  (random, id) => {
    const f = random.pick(['get', 'get', 'append', 'append', 'put']);
    return { f, value: f === 'get' ? null : `x${id};` };
  },
  (state, { f, value }) => {
    if (f === 'get') return { value: state.text };
    state.text = `${f === 'put' ? '' : (state.text ?? '')}${value as string}`;
    return {};
  },
);

/** Writes are conditional on the version that was current when they began, which a client could have read. */
function versioned(read: string, write: string, conditionalPercent: number): Factory {
  return objects(
    () => ({ version: 0, value: null as unknown }),
    (random, id, stateOf) => {
      if (random.percent(50)) return { f: read, value: null };
      return { f: write, value: [random.percent(conditionalPercent) ? stateOf().version : null, id] };
    },
    (state, { f, value }) => {
      if (f === write) {
        const [expected, next] = value as [number | null, number];
        if (expected !== null && expected !== state.version) return REFUSED;
        state.version++;
        state.value = next;
      }
      return { value: [state.version, state.value] };
    },
  );
}

const transactions = objects(
  () => new Map<unknown, unknown>(),
  (random, id) => {
    const step = (): unknown[] => (random.percent(50) ? ['r', random.below(4), null] : ['w', random.below(4), id]);
    return { f: 'txn', value: [step(), step()] };
  },
  (stored, { value }) => ({
    value: (value as unknown[][]).map(([f, key, written]) => {
      if (f === 'w') stored.set(key, written);
      return [f, key, stored.get(key) ?? null];
    }),
  }),
);

function permits(count: number): Factory {
  return objects(
    () => ({ free: count }),
    (random) => ({ f: random.pick(['acquire', 'release']), value: null }),
    (state, { f }) => {
      if (state.free === (f === 'acquire' ? 0 : count)) return REFUSED;
      state.free += f === 'acquire' ? -1 : 1;
      return {};
    },
  );
}

/** No token is used, since a store here can't tell whether its client learnt the token. */
const leases = objects(
  () => ({ granted: 0 }),
  () => ({ f: 'acquire', value: null }),
  (state) => ({ value: ++state.granted }),
);

const members = objects(
  () => new Set<unknown>(),
  (random) => ({ f: random.pick(['add', 'remove', 'contains']), value: random.below(20) }),
  (items, { f, value }) => {
    const isIn = items.has(value);
    if (f === 'add') items.add(value);
    if (f === 'remove') items.delete(value);
    return { value: f === 'add' ? !isIn : isIn };
  },
);

function counter(maxAmount: number): Factory {
  return objects(
    () => ({ sum: 0 }),
    (random) => (random.percent(50) ? { f: 'read', value: null } : { f: 'add', value: random.between(1, maxAmount) }),
    (state, { f, value }) => {
      if (f === 'read') return { value: state.sum };
      state.sum += value as number;
      return {};
    },
  );
}

const logs = objects(
  (): unknown[] => [],
  (random, id) => (random.percent(20) ? { f: 'read', value: null } : { f: 'append', value: id }),
  (entries, { f, value }) => {
    if (f === 'read') return { value: [...entries] };
    entries.push(value);
    return {};
  },
  CALLS_PER_KEY,
);

/** By the name of the spec. A remark may follow it, after a comma. */
export const SPEC_STORES: Readonly<Record<string, Factory>> = {
  ...Object.fromEntries(
    Object.keys(COLLECTIONS).flatMap((name) => [
      [name, collection(name, 0)],
      [`${name}, size`, collection(name, 10)],
    ]),
  ),
  'register, swap': swaps,
  'key-value': texts,
  'versioned-register': versioned('read', 'write', 0),
  'versioned-register, conditional': versioned('read', 'write', 50),
  'object-store': versioned('read', 'write', 0),
  'versioned-key-value': versioned('get', 'put-if-version', 100),
  'multi-register': transactions,
  mutex: permits(1),
  semaphore: permits(1),
  'fenced-lease': leases,
  set: members,
  counter: counter(1),
  'counter, amounts': counter(5),
  'append-only-log': logs,
};
