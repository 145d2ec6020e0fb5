// Random histories of concurrent clients, on stores that now and then fall back to an earlier state.
import { readFileSync } from 'node:fs';
import type { Outcome } from '../../src/history/history.ts';
import { Random } from './linearizability/random.ts';

const CLIENTS = 3;

/** The values that a store has taken so far, in order. */
type Log = readonly number[];

/** An operation: its name, its argument, and its effect on the log. */
interface Request {
  readonly f: string;
  readonly value: unknown;
  readonly apply: (log: Log) => readonly [log: Log, result: unknown];
}

interface Store {
  /** The flags of `capcheck check`. */
  readonly flags: readonly string[];
  /** @param id a number that no other request has */
  readonly request: (isUpdate: boolean, id: number) => Request;
  readonly header?: Entry;
}

interface Entry {
  readonly index: number;
  readonly time?: number;
  readonly value: unknown;
}

/** A client operation as it was recorded. */
export interface Recorded {
  readonly client: string;
  readonly invoke: Entry;
  completion?: Entry;
  outcome: Outcome;
  /** The index from which on it cannot take effect: infinite for an unknown outcome. */
  end: number;
}

const update = (f: string, id: number, value: unknown = id): Request => ({
  f,
  value,
  apply: (log) => [[...log, id], value],
});
const query = (f: string, result: (log: Log) => unknown, value: unknown = null): Request => ({
  f,
  value,
  apply: (log) => [log, result(log)],
});
const last = (log: Log): number | null => log.at(-1) ?? null;
const sum = (log: Log): number => log.reduce((total, amount) => total + amount, 0);

const store = (flags: string, write: (id: number) => Request, read: Request): Store => ({
  flags: flags.split(' '),
  request: (isUpdate, id) => (isUpdate ? write(id) : read),
});
const collection = (flags: string, f: string, result: (log: Log) => unknown = (log) => log): Store =>
  store(flags, (id) => update(f, id), query('read', result));
const keyed = (flags: string): Store =>
  store(
    flags,
    (id) => update('write', id, ['x', id]),
    query('read', (log) => ['x', last(log)], ['x', null]),
  );
const transactions = (flags: string, step: string, result: (log: Log) => unknown): Store =>
  store(
    flags,
    (id) => update('txn', id, [[step, 'x', id]]),
    query('txn', (log) => [['r', 'x', result(log)]], [['r', 'x', null]]),
  );
const queue = (flags: string): Store =>
  store(flags, (id) => update('enqueue', id), {
    f: 'dequeue',
    value: null,
    apply: (log) => [log.slice(1), log[0] ?? null],
  });

/** Three clients in two regions. */
const REGIONS = JSON.parse(
  readFileSync('histories/recorded/linearizability-violated.jsonl', 'utf8').split('\n')[0]!,
) as Entry;
const REGIONAL_CLIENTS = ['c2', 'c3', 'c6'];

export const STORES: Readonly<Record<string, Store>> = {
  register: collection('--spec register', 'write', last),
  'a register with repeated values': store(
    '--spec cas-register',
    (id) => update('write', 100 + (id % 3)),
    query('read', last),
  ),
  'lin-kv': keyed('--workload lin-kv'),
  regions: { ...keyed('--claim dynamodb --guarantee linearizable-regions'), header: REGIONS },
  'a linearizable set': collection('--spec set', 'add'),
  'a linearizable log': collection('--spec append-only-log', 'append'),
  'a linearizable queue': queue('--spec fifo-queue'),
  set: collection('--workload set --last-reads-final', 'add'),
  counter: collection('--workload counter', 'add', sum),
  queue: queue('--workload queue'),
  'list-append': transactions('--workload list-append', 'append', (log) => log),
  'rw-register': transactions('--workload rw-register', 'w', last),
};

/**
 * Some operations fail, and some have an unknown outcome, which retires their process. Depending on the seed, the history
 * has times, and its clients have names.
 */
export function faultyHistory({ request, header }: Store, seed: number): { entries: Entry[]; operations: Recorded[] } {
  const random = new Random(seed);
  const isTimed = header !== undefined || seed % 4 !== 0;
  const isNamed = header === undefined && seed % 3 === 0;
  const entries = header === undefined ? [] : [header];
  const operations: Recorded[] = [];
  const logs: Log[] = [[]];
  let time = 0;
  const record = (fields: { value: unknown } & Record<string, unknown>): Entry => {
    time += 1000 * (1 + random.below(10 ** (1 + random.below(5))));
    const entry = { index: entries.length, ...(isTimed && { time }), ...fields };
    entries.push(entry);
    return entry;
  };
  function* client(first: number): Generator<undefined, void> {
    for (let process = first; ; yield) {
      let name = isNamed ? `user-${'abc'[first]}` : `client ${process}`;
      if (header !== undefined) name = REGIONAL_CLIENTS[first]!;
      const { f, value, apply } = request(random.below(2) === 0, 100 + entries.length);
      const shared = { process, f, ...(isNamed && { client: name }) };
      const operation: Recorded = {
        client: name,
        invoke: record({ ...shared, type: 'invoke', value }),
        outcome: 'info',
        end: Infinity,
      };
      operations.push(operation);
      yield;
      const outcome = (['fail', 'info'] as const)[random.below(10)] ?? 'ok';
      const seen = random.below(6) === 0 ? logs[random.below(logs.length)]! : logs.at(-1)!;
      const [log, result] = apply(seen);
      if (log !== seen && (outcome === 'ok' || random.below(outcome === 'info' ? 2 : 8) === 0)) logs.push(log);
      yield;
      operation.completion = record({ ...shared, type: outcome, value: outcome === 'ok' ? result : value });
      operation.outcome = outcome;
      if (outcome === 'info') process += CLIENTS;
      else operation.end = operation.completion.index;
    }
  }
  const clients = Array.from({ length: CLIENTS }, (_, first) => client(first));
  for (let steps = 30 + random.below(90); steps > 0; steps--) clients[random.below(CLIENTS)]!.next();
  return { entries, operations };
}
