import { converging } from '../../checkers/convergence/convergence.ts';
import { forEachKey } from '../../checkers/core/each-key.ts';
import { FINAL_READ_OPTIONS, type FinalReadOptions } from '../../checkers/core/operations/final-reads.ts';
import { isInteger } from '../../checkers/core/operations/integer.ts';
import { listOf, type Shape } from '../../checkers/core/operations/signatures.ts';
import { validated } from '../../checkers/core/operations/validated.ts';
import { counterBounds } from '../../checkers/counter/check-counter.ts';
import { COUNTER_UPDATES, updateShapes } from '../../checkers/counter/updates.ts';
import { ECHO } from '../../checkers/echo/check-echo.ts';
import {
  LINEARIZABLE_OPTIONS,
  linearizable,
  type LinearizableOptions,
} from '../../checkers/linearizability/linearizable.ts';
import { specOf } from '../../checkers/linearizability/specs/catalogue.ts';
import { setFull } from '../../checkers/set-full/check-set-full.ts';
import { UNIQUE_IDS } from '../../checkers/unique-ids/check-unique-ids.ts';
import type { NoOptions } from '../../support/options.ts';
import { sorted } from '../copies.ts';
import { type PaddingOptions, paddingOf, type StoredValue } from '../padding.ts';
import type { Workload } from '../workload.ts';
import { checkWorkloadOptions } from './options.ts';

export interface SetOptions<Broadcast extends boolean = boolean> extends FinalReadOptions {
  /** Reads the set only at the end. Otherwise, reads make up most of a long run's history. Default: false. */
  readonly onlyFinalReads?: boolean;
  /** The percentage of operations that are reads. Default: 20. */
  readonly readPercent?: number;
  /** Renames the `add` operation to `broadcast`. Default: false. */
  readonly broadcast?: Broadcast;
}

/** The client functions of a set. */
export type SetCalls<Broadcast extends boolean = false, Element = number> = Broadcast extends true
  ? { broadcast(element: Element): unknown; read(): readonly Element[] }
  : { add(element: Element): unknown; read(): readonly Element[] };

/**
 * A set whose reads may be stale until the end. `add` (or `broadcast`) takes an element, and `read` lists them all.
 *
 * @example
 * ```ts
 * import { defineTest, http, node, workloads } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { api: node('./server.js', { env: { PORT: '80' } }) },
 *   workload: workloads.set(),
 *   client: () => ({
 *     add: (item) => http.put(`http://api/items/${item}`),
 *     read: () => http.get<number[]>('http://api/items'),
 *   }),
 * });
 * ```
 */
export function set<Broadcast extends boolean = false, Padded extends boolean | number = false>(
  options: SetOptions<Broadcast> & PaddingOptions<Padded> = {},
): Workload<SetCalls<NoInfer<Broadcast>, StoredValue<NoInfer<Padded>>>> {
  checkWorkloadOptions('set()', options, [
    'onlyFinalReads',
    'readPercent',
    'broadcast',
    'padding',
    ...FINAL_READ_OPTIONS,
  ]);
  const { onlyFinalReads = false, readPercent = 20, broadcast = false } = options;
  const add = broadcast ? 'broadcast' : 'add';
  return {
    name: 'set',
    operations: { add: { access: 'write' }, broadcast: { access: 'write' }, read: { access: 'read' } },
    guarantees: [
      converging(
        validated(forEachKey(setFull(options)), {
          shapes: { read: { result: listOf('a list') } },
          takesNothing: ['read'],
          returnsNothing: ['add', 'broadcast'],
        }),
        'the set',
      ),
    ],
    copies: { read: (elements) => [{ key: null, value: sorted(elements) }] },
    ...paddingOf(options.padding),
    generator: (random) => ({
      next: (id) => (onlyFinalReads || random.percent(100 - readPercent) ? [add, id] : ['read', null]),
      final: () => [['read', null]],
    }),
  };
}

const INTEGER: Shape = { expected: 'an integer', fits: isInteger };
/** A counter that does not exist yet reads as null. */
const SUM: Shape = { ...INTEGER, fits: (value) => value === null || isInteger(value) };

export interface CounterOptions extends FinalReadOptions {
  /** Whether replicas may lag, so that only final reads are checked. Default: false. */
  readonly eventual?: boolean;
  /** Whether negative amounts are generated too. Default: false. */
  readonly decrements?: boolean;
}

/**
 * A counter that starts at 0. `add` takes an integer, and `read` returns the total. Recorded histories may also contain
 * `increment` and `decrement`.
 *
 * @example
 * ```ts
 * import { defineTest, http, node, workloads } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { api: node('./server.js', { env: { PORT: '80' } }) },
 *   workload: workloads.counter(),
 *   client: () => ({
 *     add: (amount) => http.post('http://api/points', { amount }),
 *     read: () => http.get<number>('http://api/points'),
 *   }),
 * });
 * ```
 */
export function counter(options: CounterOptions = {}): Workload<{
  add(amount: number): unknown;
  read(): number;
}> {
  checkWorkloadOptions('counter()', options, [
    'eventual',
    'decrements',
    ...(options.eventual ? FINAL_READ_OPTIONS : []),
  ]);
  const { eventual = false, decrements = false, ...declared } = options;
  const bounds = validated(forEachKey(counterBounds({ eventual, ...declared })), {
    shapes: { ...updateShapes(INTEGER), read: { result: SUM } },
    takesNothing: ['read'],
    returnsNothing: COUNTER_UPDATES,
  });
  return {
    name: 'counter',
    operations: {
      add: { access: 'write' },
      increment: { access: 'write' },
      decrement: { access: 'write' },
      read: { access: 'read' },
    },
    guarantees: [
      eventual
        ? converging(bounds, 'the counter')
        : { ...bounds, property: { name: 'consistency', of: 'the counter' } },
    ],
    copies: { read: (total) => [{ key: null, value: total ?? 0 }] },
    generator: (random) => ({
      next: () => (random.percent(60) ? ['add', random.between(decrements ? -5 : 1, 5)] : ['read', null]),
      final: () => [['read', null]],
    }),
  };
}

/**
 * An echo server: `echo` takes a string and must return it unchanged.
 *
 * @example
 * ```ts
 * import { defineTest, http, node, workloads } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { api: node('./server.js', { env: { PORT: '80' } }) },
 *   workload: workloads.echo(),
 *   client: () => ({ echo: (text) => http.post<string>('http://api/echo', { text }) }),
 * });
 * ```
 */
export function echo(options: NoOptions = {}): Workload<{ echo(text: string): string }> {
  checkWorkloadOptions('echo()', options, []);
  return {
    name: 'echo',
    operations: { echo: { access: 'read' } },
    guarantees: [validated(forEachKey(ECHO), {})],
    generator: () => ({ next: (id) => ['echo', `Please echo ${id}`], final: () => [['echo', 'Please echo again']] }),
  };
}

/**
 * An id generator: `generate` must never return the same value twice.
 *
 * @example
 * ```ts
 * import { defineTest, http, node, workloads } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { api: node('./server.js', { env: { PORT: '80' } }) },
 *   workload: workloads.uniqueIds(),
 *   client: () => ({ generate: () => http.post<number>('http://api/tickets') }),
 * });
 * ```
 */
export function uniqueIds(options: NoOptions = {}): Workload<{ generate(): string | number }> {
  checkWorkloadOptions('uniqueIds()', options, []);
  return {
    name: 'unique-ids',
    operations: { generate: { access: 'write', hasResult: true } },
    guarantees: [validated(forEachKey(UNIQUE_IDS), specOf('unique-ids'))],
    generator: () => ({ next: () => ['generate', null], final: () => [['generate', null]] }),
  };
}

/**
 * A non-reentrant lock that never expires. `acquire` and `release` both take the owner's name. `acquire` fails with
 * `held` unless the lock is free, and `release` fails with `not held` unless that owner holds the lock.
 *
 * @example
 * ```ts
 * import { defineTest, http, node, workloads } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { api: node('./server.js', { env: { PORT: '80' } }) },
 *   workload: workloads.lock(),
 *   client: () => ({
 *     acquire: (owner) => http.put(`http://api/lock/${owner}`, {}, { refusals: { 409: 'held' } }),
 *     release: (owner) => http.delete(`http://api/lock/${owner}`, { refusals: { 409: 'not held' } }),
 *   }),
 * });
 * ```
 */
export function lock(
  options: LinearizableOptions = {},
): Workload<{ acquire(owner: string): unknown; release(owner: string): unknown }> {
  checkWorkloadOptions('lock()', options, LINEARIZABLE_OPTIONS);
  return {
    name: 'lock',
    operations: {
      acquire: { access: 'write', rejections: ['held'] },
      release: { access: 'write', rejections: ['not held'] },
    },
    guarantees: [linearizable({ ...options, spec: 'owner-mutex' })],
    generator() {
      const acquiring = new Set<number>();
      const owner = (client: number): string => `owner-${client}`;
      return {
        next(_id, client) {
          if (acquiring.delete(client)) return ['release', owner(client)];
          acquiring.add(client);
          return ['acquire', owner(client)];
        },
        final: (client) => ['release', 'acquire', 'release'].map((f) => [f, owner(client)]),
      };
    },
  };
}
