import type { Untyped } from '../../support/json-data.ts';
import { checkOptions, is } from '../../support/options.ts';
import { parseName } from '../../support/unknown-name-error.ts';
import type { Workload } from '../../workloads/workload.ts';
import { type Accepted, type AcceptedDifference, checkEntry } from './checker/accept.ts';
import { atomicity } from './checker/atomicity.ts';
import { completeQueue } from './queues/declared-queues.ts';
import type { JobQueue } from './queues/job-queue.ts';

/**
 * The context passed to each `workloads.atomic` operation.
 *
 * @experimental
 */
export interface AtomicContext<Setup = Untyped> {
  /** A copy of the result of the test's `setup`. */
  readonly setup: Setup;
  /** 0 or 1. Requests race with different callers, so they can send different data, and also with the same one. */
  readonly caller: number;
  /** Returns a host name for the role. With several hosts, each race runs both on one host and across hosts. */
  readonly pick: (role: string) => string;
  /** The host names of all nodes of a role. */
  readonly hosts: (role: string) => readonly string[];
}

/** Sends one request, and resolves with its reply, or with the part of it that must be compared. */
export type AtomicOperation<Setup = Untyped> = (context: AtomicContext<Setup>) => unknown;

/** The arguments of `workloads.atomic`. */
export interface AtomicOperations extends Accepted {
  readonly operations: Readonly<Record<string, AtomicOperation>>;
  readonly readers: readonly string[];
  readonly final: readonly string[];
  readonly idempotent: readonly string[];
  readonly queues: readonly JobQueue[];
  readonly reset?: AtomicOperation;
  readonly repairMillis?: number;
}

/** The result of `workloads.atomic`. Runners perform its experiments, and use neither a generator nor a client. */
export interface AtomicWorkload extends Workload {
  readonly atomic: AtomicOperations;
}

/**
 * Options of `workloads.atomic`.
 *
 * @experimental
 */
export interface AtomicOptions<Name extends string = string, Setup = Untyped> {
  /** Differences that should not fail the test, in addition to the baseline. Unused entries are reported. */
  readonly accept?: readonly AcceptedDifference<Name>[];
  /** Makes the test fail on what is otherwise a warning: a write that gets 400 or 422 only in a race. Default: false. */
  readonly failOnWarnings?: boolean;
  /** The operations to send at the end of each trial, so that invariants can read their replies with `final()`. */
  readonly final?: readonly Name[];
  /** Operations whose retry must not repeat a write. One that sends an idempotency key with `http` needs no entry. */
  readonly idempotent?: readonly Name[];
  /** Job queues that capcheck does not detect automatically. If an entry matches nothing, the verdict is `unknown`. */
  readonly queues?: readonly JobQueue[];
  /** Read-only operations that don't use `http.get`. Other operations that never change data count as untested. */
  readonly readers?: readonly Name[];
  /**
   * Tables that timers may write too rarely for a race to be tested. Those timers are then listed as untested, instead
   * of making the verdict `unknown`.
   */
  readonly untestedTimers?: readonly string[];
  /** How long background work may take to finish or undo an interrupted request, or retry a job. Default: 10,000. */
  readonly repairMillis?: number;
  /** Called after each data restore. Use it to clear caches or other state that the service keeps in memory. */
  readonly reset?: (context: AtomicContext<Setup>) => unknown;
}

/**
 * Finds races and partial writes without needing an invariant: the service is its own specification. Each pair of
 * operations runs in both orders and then interleaved, and each operation is interrupted and retried. The replies, rows
 * and effects must match some serial order. The test needs no `client`. See docs/reference/atomicity.md.
 *
 * @param operations functions that each send one request (the same every time), and return its reply or throw
 * @throws UnknownNameError for an unknown option or operation, or TypeError for an invalid value
 * @experimental
 * @example
 * ```ts
 * import { defineTest, http, node, postgres, workloads } from 'capcheck';
 *
 * const api = http.client({ baseUrl: 'http://api:3000' });
 *
 * export default defineTest({
 *   nodes: { db: postgres({ schema: './schema.sql' }), api: node('./server.js', { env: { PGHOST: 'db' } }) },
 *   setup: () => api.post('/orders', { item: 'lamp' }),
 *   workload: workloads.atomic({
 *     pay: ({ setup }) => api.post(`/orders/${setup.id}/payment`),
 *     rename: ({ setup, caller }) => api.patch(`/orders/${setup.id}`, { label: `by ${caller}` }),
 *   }),
 * });
 * ```
 */
export function atomic<Name extends string, Setup = Untyped>(
  operations: Readonly<Record<Name, AtomicOperation<Setup>>>,
  options: AtomicOptions<NoInfer<Name>, NoInfer<Setup>> = {},
): AtomicWorkload {
  const names = Object.keys(Object(operations)) as Name[];
  if (names.length === 0 || Array.isArray(operations))
    throw invalid(`expected an object of named operations, such as { pay: () => api.post('/pay') }`);
  for (const name of names) if (typeof operations[name] !== 'function') throw invalid(`"${name}" must be a function`);
  checkOptions('workloads.atomic()', options, {
    accept: is.listOf(is.anything),
    failOnWarnings: is.boolean,
    final: is.strings,
    idempotent: is.strings,
    queues: is.listOf(is.anything),
    readers: is.strings,
    reset: is.function,
    repairMillis: is.positiveInteger,
    untestedTimers: is.strings,
  });
  const { accept = [], final = [], idempotent = [], queues = [], readers = [], untestedTimers = [] } = options;
  const { failOnWarnings = false, reset, repairMillis } = options;
  for (const name of [...readers, ...final, ...idempotent]) parseName('operation', name, names);
  for (const [i, entry] of accept.entries()) {
    checkEntry(`accept[${i}] of workloads.atomic()`, entry);
    for (const name of entry.operations ?? []) parseName('operation', name, names);
  }
  return {
    name: 'atomic',
    operations: Object.fromEntries(names.map((name) => [name, { access: 'write' }])),
    guarantees: [atomicity({ accept })],
    atomic: {
      operations,
      accept,
      failOnWarnings,
      final,
      idempotent,
      readers,
      untestedTimers,
      queues: queues.map((queue, i) => completeQueue(`queues[${i}] of workloads.atomic()`, queue)),
      ...(reset && { reset }),
      ...(repairMillis && { repairMillis }),
    },
    generator() {
      throw invalid('it can only be used as the workload of a defineTest() that has a node() or command()');
    },
  };
}

function invalid(problem: string): TypeError {
  return new TypeError(`workloads.atomic(): ${problem}.`);
}
