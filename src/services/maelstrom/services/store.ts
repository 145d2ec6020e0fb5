/** The result of a request on one key. Values are canonical JSON texts; undefined stands for a missing key. */
export interface Outcome<Reply> {
  readonly reply: Reply;
  /** The value to store; undefined if the request does not write. */
  readonly write?: string;
}

/** The state of a key-value service, which decides what each request observes. */
export interface Store {
  /** Applies a client's request to a key. `request` must be a pure function of the key's value. */
  apply<Reply>(client: string, key: string, request: (value: string | undefined) => Outcome<Reply>): Reply;
}

/** Returns a uniform random integer in [0, bound). */
type RandomBelow = (bound: number) => number;

/** Each request observes the latest state. */
export function linearizableStore(): Store {
  const values = new Map<string, string>();
  return {
    apply(_client, key, request) {
      const { reply, write } = request(values.get(key));
      if (write !== undefined) values.set(key, write);
      return reply;
    },
  };
}

/** The number of states that a sequential store can serve, as in Maelstrom. */
const KEPT_STATES = 32;

/**
 * A sequentially consistent store. Each request sees a random state that is no older than the last state its client
 * saw. A request that would change that state runs on the latest state instead.
 */
export function sequentialStore(randomBelow: RandomBelow): Store {
  const values = new Map<string, string>();
  /** Undo records of the latest writes, oldest first. State `n` is the result of the first `n` writes. */
  const recent: { readonly key: string; readonly before: string | undefined }[] = [];
  const observed = new Map<string, number>();
  let latest = 0;
  return {
    apply(client, key, request) {
      const oldest = latest - recent.length;
      const earliest = Math.max(oldest, observed.get(client) ?? 0);
      const state = earliest + randomBelow(latest - earliest + 1);
      const overwrite = recent.slice(state - oldest).find((undo) => undo.key === key);
      const value = overwrite === undefined ? values.get(key) : overwrite.before;
      const past = request(value);
      if (past.write === undefined || past.write === value) {
        observed.set(client, state);
        return past.reply;
      }
      const { reply, write } = request(values.get(key));
      if (write !== undefined) {
        if (recent.push({ key, before: values.get(key) }) === KEPT_STATES) recent.shift();
        values.set(key, write);
        latest++;
      }
      observed.set(client, latest);
      return reply;
    },
  };
}

const REPLICAS = 2;

/** A key's replicas always agree once it has gone this long without a write. */
const CONVERGENCE_MICROS = 1_000_000;

interface Version {
  /** A Lamport timestamp, with the replica as the least significant digit, so that no two are equal. */
  readonly timestamp: number;
  readonly value: string | undefined;
}

const MISSING: Version = { timestamp: -1, value: undefined };

/**
 * An eventually consistent store. Each request is served by a random replica, which sometimes first catches up with the
 * key's newest version.
 */
export function lastWriteWinsStore(randomBelow: RandomBelow, nowMicros: () => number): Store {
  const keys = new Map<string, { readonly versions: Version[]; writtenMicros: number }>();
  return {
    apply(_client, key, request) {
      const entry = keys.get(key) ?? { versions: Array.from({ length: REPLICAS }, () => MISSING), writtenMicros: 0 };
      keys.set(key, entry);
      const { versions } = entry;
      const newest = versions.reduce((a, b) => (b.timestamp > a.timestamp ? b : a));
      if (nowMicros() - entry.writtenMicros >= CONVERGENCE_MICROS) versions.fill(newest);
      const replica = randomBelow(REPLICAS);
      if (randomBelow(2) === 0) versions[replica] = newest;
      const { timestamp, value } = versions[replica]!;
      const { reply, write } = request(value);
      if (write !== undefined) {
        versions[replica] = { timestamp: (Math.floor(timestamp / REPLICAS) + 1) * REPLICAS + replica, value: write };
        entry.writtenMicros = nowMicros();
      }
      return reply;
    },
  };
}
