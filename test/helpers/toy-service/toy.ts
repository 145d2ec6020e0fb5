// A toy service is a few async functions. It runs on the hosts `api` and `worker`, and calls `db` and `provider`.
import type { Guarantee } from '../../../src/checkers/core/guarantee.ts';
import type { Row } from '../../../src/services/atomicity/checker/trial.ts';
import type { AtomicOptions } from '../../../src/services/atomicity/workload.ts';
import type { CallLayer } from '../../../src/services/definition/calls/call-layer.ts';
import type { Untyped } from '../../../src/support/json-data.ts';
import { type Statement, ToyConnection } from './connection.ts';
import { boundary, Database } from './database.ts';
import { work } from './queue.ts';
import type { Tables, ToyStore } from './store.ts';

export interface Toy {
  /** The rows at the start of each trial. Other tables start empty. */
  readonly tables?: Tables;
  /** An operation that throws replies with 500, unless it calls `refuse`. */
  readonly operations: Readonly<Record<string, (context: ToyContext & { readonly caller: number }) => unknown>>;
  /** The handlers of the jobs that `db.enqueue` adds. */
  readonly jobs?: Readonly<Record<string, (context: ToyContext, data: Untyped) => Promise<unknown>>>;
  /** How often the queue repeats a job that throws. Default: 0. */
  readonly retries?: number;
  /** How long the queue waits before each retry. Default: 1,000. */
  readonly retryMillis?: number;
  /** Each function runs in its own loop, with `POLL_MILLIS` between two rounds. */
  readonly pollers?: readonly ((context: ToyContext) => Promise<unknown>)[];
  /** The number of jobs that can run at once. Default: 2. */
  readonly workers?: number;
  /** Runs jobs and pollers on `api`, so that the host of a call does not reveal its sender. */
  readonly hasOneHost?: true;
  /** Pipelines each host's statements on one connection, except those of transactions. */
  readonly sharesConnection?: true;
  readonly options?: AtomicOptions;
  readonly invariants?: readonly Guarantee[];
}

export interface ToyContext {
  readonly db: Database;
  /** Commits when `use` returns, and rolls back if it throws. */
  readonly transaction: <T>(use: (db: Database) => Promise<T>) => Promise<T>;
  /** Records an effect, without a call. */
  readonly effect: (name: string, value?: Row) => void;
  /** Calls another service, which records the effect. It ignores a `key` that it has seen in this trial. */
  readonly post: (name: string, value?: Row, key?: string | false) => Promise<unknown>;
}

/** What a toy's hosts are connected to. */
export interface World {
  readonly calls: CallLayer;
  readonly store: ToyStore;
  readonly effect: ToyContext['effect'];
  /** The idempotency keys that the provider has seen. */
  readonly keys: Set<string>;
}

export const POLL_MILLIS = 2_000;

/** Waits in virtual time. */
export function sleep(millis: number): Promise<void> {
  return new Promise((resolve) => void setTimeout(resolve, millis));
}

export function refuse(status: number, message = 'refused'): never {
  throw Object.assign(new Error(message), { status });
}

/** Starts a toy's workers and pollers, and returns the context of its requests. */
export function startToy(toy: Toy, world: World): ToyContext {
  const { jobs, pollers = [], workers = 2, hasOneHost } = toy;
  const api = contextOn('api', toy, world);
  const host = hasOneHost ? 'api' : 'worker';
  const context = hasOneHost ? api : contextOn(host, toy, world);
  for (let i = 0; jobs !== undefined && i < workers; i++)
    void work(new ToyConnection(world.calls, world.store, host, 'db'), toy, (job, data) => jobs[job]!(context, data));
  for (const poll of pollers) void repeat(() => poll(context));
  return api;
}

async function repeat(round: () => Promise<unknown>): Promise<never> {
  for (;;) await Promise.allSettled([sleep(POLL_MILLIS).then(round)]);
}

function contextOn(host: string, { sharesConnection }: Toy, { calls, store, effect, keys }: World): ToyContext {
  const connect = (to = 'db'): ToyConnection => new ToyConnection(calls, store, host, to);
  const idle: ToyConnection[] = [];
  const borrow = async <T>(use: (connection: ToyConnection) => Promise<T>): Promise<T> => {
    const connection = idle.pop() ?? connect();
    try {
      return await use(connection);
    } finally {
      if (!connection.isClosed) idle.push(connection);
    }
  };
  let shared = connect();
  const send = (statement: Statement): Promise<Row[]> => {
    if (!sharesConnection) return borrow((connection) => connection.send(statement));
    if (shared.isClosed) shared = connect();
    return shared.send(statement);
  };
  return {
    db: new Database(send),
    effect,
    transaction: (use) =>
      borrow(async (connection) => {
        await connection.send(boundary('begin'));
        try {
          const result = await use(new Database((statement) => connection.send(statement)));
          await connection.send(boundary('commit'));
          return result;
        } catch (error) {
          if (!connection.isClosed) await connection.send(boundary('rollback'));
          throw error;
        }
      }),
    post: (name, value = {}, key = false) =>
      connect('provider').send({
        name: `POST /${name}`,
        text: `POST /${name} ${JSON.stringify(value)}`,
        kind: 'write',
        reads: [],
        writes: [],
        execute() {
          if (key === false || !keys.has(key)) effect(name, value);
          if (key !== false) keys.add(key);
          return [value];
        },
      }),
  };
}
