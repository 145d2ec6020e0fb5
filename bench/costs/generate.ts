import { writeFileSync } from 'node:fs';
import Papa from 'papaparse';
import type { History } from '../../src/history/history.ts';
import { historyFrom, type OperationRecord } from '../../src/history/read.ts';
import { writeEdnHistory, writeHistory } from '../../src/history/write.ts';
import { Random } from '../../src/workloads/random.ts';

export interface Call {
  readonly f: string;
  readonly value: unknown;
  readonly key?: number;
}

/** The fields in which a completion differs from its call. With an `error`, the call fails. */
export interface Reply {
  readonly value?: unknown;
  readonly error?: string;
  readonly commitTimestamp?: number;
  readonly readTimestamp?: number;
  /** What the server observes while it performs the call, 100 ms apart. */
  readonly observations?: readonly Call[];
}

/** One of the concurrent clients. Its process changes after a timeout. */
export interface Client {
  readonly number: number;
  process: number;
}

export type Server = (call: Call, client: Client) => Reply;

/** A correct store, and the calls that its clients make. */
export interface Store {
  /** @param id counts the calls from 1 */
  next(id: number, client: Client): Call;
  /** The calls of one of the first clients, after all others. */
  final?(client: Client): readonly Call[];
  /** Starts a server in its initial state. */
  start(): Server;
}

export interface Load {
  readonly store: (random: Random, operations: number) => Store;
  /** Default: 10. */
  readonly clients?: number;
  /** The calls in a thousand that time out, although they take effect. Default: 2. */
  readonly timeouts?: number;
  /** The calls in a thousand that time out without an effect. Default: 0. */
  readonly losses?: number;
  /** Whether half the clients are served by a second, empty server for the last fifth of the history. */
  readonly isSplit?: boolean;
}

const LOST: Reply = {};
const FINAL_CLIENTS = 2;
const MAX_GAP_NANOS = 400_000;
const OBSERVATION_NANOS = 100_000_000;

/** Lets clients overlap. Each call takes effect at one moment between its invocation and its completion. */
export function generate(load: Load, operations: number, seed: string): History {
  const { clients: count = 10, timeouts = 2, losses = 0, isSplit = false } = load;
  const random = new Random(seed);
  const store = load.store(random, operations);
  const server = store.start();
  const stray = isSplit ? store.start() : server;
  const clients = Array.from({ length: count }, (_, number): Client => ({ number, process: number }));
  const pending = new Map<Client, { readonly call: Call; reply?: Reply }>();
  const records: OperationRecord[] = [];
  let time = 0;
  let started = 0;

  const record = (process: number | string, type: OperationRecord['type'], fields: Call): void => {
    time += random.between(1, MAX_GAP_NANOS);
    records.push({ time, process, type, ...fields });
  };
  const perform = (call: Call, client: Client): Reply => {
    const serve = client.number % 2 === 0 && started > 0.8 * operations ? stray : server;
    const { observations = [], ...reply } = serve(call, client);
    for (const observation of observations) {
      time += OBSERVATION_NANOS;
      record('server', 'info', observation);
    }
    return reply;
  };
  const complete = ({ process }: Client, call: Call, reply: Reply): void =>
    record(process, reply.error === undefined ? 'ok' : 'fail', { ...call, ...reply });

  while (started < operations || pending.size > 0) {
    const client = random.pick(clients);
    const open = pending.get(client);
    if (open === undefined) {
      if (started === operations) continue;
      const call = store.next(++started, client);
      record(client.process, 'invoke', call);
      pending.set(client, { call });
    } else if (open.reply === undefined) {
      const isLost = losses > 0 && random.below(1000) < losses;
      open.reply = isLost ? LOST : perform(open.call, client);
    } else {
      pending.delete(client);
      if (open.reply !== LOST && random.below(1000) >= timeouts) complete(client, open.call, open.reply);
      else {
        record(client.process, 'info', open.call);
        client.process += count;
      }
    }
  }
  if (store.final !== undefined) record('nemesis', 'info', { f: 'final', value: null });
  for (const client of clients.slice(0, FINAL_CLIENTS))
    for (const call of store.final?.(client) ?? []) {
      const marked = { ...call, 'final?': true };
      record(client.process, 'invoke', marked);
      complete(client, marked, perform(call, client));
    }
  return historyFrom(records);
}

export type Format = 'jsonl' | 'json' | 'edn' | 'csv';

export async function write(path: string, history: History, format: Format): Promise<void> {
  if (format === 'jsonl') return writeHistory(path, history);
  if (format === 'edn') return writeEdnHistory(path, history);
  if (format === 'json') return writeFileSync(path, JSON.stringify(history.operations, null, 1));
  const columns = [...new Set(history.operations.flatMap((entry) => Object.keys(entry)))];
  const rows = history.operations.map((entry) => ({ ...entry, value: JSON.stringify(entry.value) }));
  writeFileSync(path, `${Papa.unparse(rows, { columns, newline: '\n' })}\n`);
}
