import {
  TRANSACTION_CHECK_OPTIONS,
  type TransactionCheckOptions,
  transactionGuarantee,
} from '../../checkers/isolation/transaction-guarantee.ts';
import type { TransactionKind } from '../../checkers/isolation/transactions.ts';
import { mix } from '../combinators.ts';
import { nullIfEmpty } from '../copies.ts';
import { type PaddingOptions, paddingOf, type StoredValue } from '../padding.ts';
import type { Random } from '../random.ts';
import { type KeyOptions, RotatingKeys } from '../rotating-keys.ts';
import type { Workload } from '../workload.ts';
import { checkWorkloadOptions } from './options.ts';

/** By default there are 3 keys, which are replaced after 60 writes in all. */
export interface TransactionOptions extends KeyOptions, TransactionCheckOptions {
  /** The maximum number of steps in a transaction. Default: 4. */
  readonly maxTxnLength?: number;
  /** The percentage of transactions that write one key, then read another. Two can cause write skew. Default: 0. */
  readonly skewPercent?: number;
}

export const TRANSACTION_OPTIONS: readonly (keyof TransactionOptions)[] = [
  ...TRANSACTION_CHECK_OPTIONS,
  'keyCount',
  'maxWritesPerKey',
  'maxTxnLength',
  'skewPercent',
];

const TXN: Workload['operations'] = {
  txn: { access: 'write', readSteps: ['r', 'range', 'predicate'] },
};

/** Recorded histories may also have single operations on `[key, value]`. */
const SINGLE: Workload['operations'] = {
  read: { access: 'read' },
  write: { access: 'write' },
  cas: { access: 'write' },
};

/** All keys are replaced after this many writes, so that lists and searches stay short. */
const WRITES_PER_GENERATION = 60;

type Step = readonly [kind: string, key: number, value?: unknown];

/** A step that reads a key. Its value is `null` in the invocation, and for a key without a value. */
export type ReadStep<Value = null> = readonly ['r', key: number, value: Value | null];

/** A step that writes a register. */
export type WriteStep<Value = number> = readonly ['w', key: number, value: Value];

/** A transactional workload's client function. It returns the steps with the read values filled in. */
export interface TransactionCalls<Update, Value = number> {
  txn(steps: readonly (ReadStep | Update)[]): readonly (ReadStep<Value> | Update)[];
}

/** The client function of list-append. */
export type ListAppendCalls<Element = number> = TransactionCalls<
  readonly ['append', key: number, element: Element],
  readonly Element[]
>;

/**
 * Elle's list-append workload. `txn` takes `["append", key, element]` and `["r", key, null]` steps. Reads return the
 * key's list.
 *
 * @example
 * ```ts
 * import { defineTest, library, postgres, workloads } from 'capcheck';
 *
 * // transactions.js exports `txn`, which performs the steps and returns them with the results of the reads.
 * export default defineTest({
 *   nodes: { db: postgres(), app: library('./transactions.js') },
 *   workload: workloads.listAppend({ isolation: 'serializable' }),
 * });
 * ```
 */
export function listAppend<Padded extends boolean | number = false>(
  options: TransactionOptions & PaddingOptions<Padded> = {},
): Workload<ListAppendCalls<StoredValue<NoInfer<Padded>>>> {
  checkWorkloadOptions('listAppend()', options, [...TRANSACTION_OPTIONS, 'padding']);
  return transactional('list-append', TXN, options, (_random, key, value) => ['append', key, value]);
}

/**
 * Elle's rw-register workload. `txn` takes `["w", key, value]` and `["r", key, null]` steps. Values are unique.
 *
 * @example
 * ```ts
 * import { defineTest, library, postgres, workloads } from 'capcheck';
 *
 * // transactions.js exports `txn`, which performs the steps and returns them with the results of the reads.
 * export default defineTest({
 *   nodes: { db: postgres(), app: library('./transactions.js') },
 *   workload: workloads.rwRegister({ isolation: 'read-committed', maxTxnLength: 6 }),
 * });
 * ```
 */
export function rwRegister<Padded extends boolean | number = false>(
  options: TransactionOptions & PaddingOptions<Padded> = {},
): Workload<TransactionCalls<WriteStep<StoredValue<NoInfer<Padded>>>, StoredValue<NoInfer<Padded>>>> {
  checkWorkloadOptions('rwRegister()', options, [...TRANSACTION_OPTIONS, 'padding']);
  return transactional('rw-register', { ...TXN, ...SINGLE }, options, (_random, key, value) => ['w', key, value]);
}

/**
 * {@link rwRegister} with `["delete", key]`. Recorded histories may also have counters, ranges and predicates.
 *
 * @example
 * ```ts
 * import { defineTest, library, postgres, workloads } from 'capcheck';
 *
 * // transactions.js exports `txn`, which performs the steps and returns them with the results of the reads.
 * export default defineTest({
 *   nodes: { db: postgres(), app: library('./transactions.js') },
 *   workload: workloads.keyValue({ isolation: 'serializable', keyCount: 5 }),
 * });
 * ```
 */
export function keyValue<Padded extends boolean | number = false>(
  options: TransactionOptions & PaddingOptions<Padded> = {},
): Workload<
  TransactionCalls<
    WriteStep<StoredValue<NoInfer<Padded>>> | readonly ['delete', key: number],
    StoredValue<NoInfer<Padded>>
  >
> {
  checkWorkloadOptions('keyValue()', options, [...TRANSACTION_OPTIONS, 'padding']);
  return transactional(
    'key-value',
    { ...TXN, ...SINGLE, inc: { access: 'write' }, delete: { access: 'write' } },
    options,
    (random, key, value) =>
      mix<Step>(random, [
        [4, () => ['w', key, value]],
        [1, () => ['delete', key]],
      ]),
  );
}

function transactional<Calls>(
  name: TransactionKind,
  operations: Workload['operations'],
  {
    keyCount = 3,
    maxWritesPerKey,
    maxTxnLength = 4,
    skewPercent = 0,
    padding,
    ...options
  }: TransactionOptions & PaddingOptions,
  write: (random: Random, key: number, value: number) => Step,
): Workload<Calls> {
  if (skewPercent > 0 && Math.min(keyCount, maxTxnLength) < 2)
    throw new RangeError(`${name}: skewPercent requires a keyCount and a maxTxnLength of at least 2.`);
  return {
    name,
    operations,
    guarantees: [transactionGuarantee(name, options)],
    copies: {
      txn: (result, reads) =>
        (reads as readonly Step[]).map(([, key], i) => ({ key, value: nullIfEmpty(Object(result)[i]?.[2]) })),
    },
    ...paddingOf(padding, (steps, replace) =>
      (steps as readonly Step[]).map((step) => (typeof step[2] === 'number' ? step.with(2, replace(step[2])) : step)),
    ),
    generator(random) {
      let writes = 0;
      const keys = new RotatingKeys(
        keyCount,
        maxWritesPerKey,
        maxWritesPerKey === undefined ? WRITES_PER_GENERATION : Infinity,
      );
      const update = (key: number): Step => {
        keys.countWrite(key);
        return write(random, key, ++writes);
      };
      const step = (): Step => {
        const key = keys.pick(random);
        return random.percent(50) ? ['r', key, null] : update(key);
      };
      return {
        next() {
          if (skewPercent === 0 || !random.percent(skewPercent))
            return ['txn', Array.from({ length: random.between(1, maxTxnLength) }, step)];
          const [written, read] = random.shuffle(keys.active());
          return ['txn', [update(written!), ['r', read, null]]];
        },
        final(_client, { index, count } = { index: 0, count: 1 }) {
          const reads = keys.all().map((key) => ['r', key, null]);
          const size = Math.min(keyCount, maxTxnLength);
          const length = Math.ceil(reads.length / size);
          // Every client reads the newest keys, which shows that it has recovered.
          const own = Array.from({ length }, (_, i) => i).filter((i) => i % count === index || i === length - 1);
          return own.map((i) => ['txn', reads.slice(i * size, (i + 1) * size)]);
        },
      };
    },
  };
}
