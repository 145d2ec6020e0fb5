import { isolation as isolationGuarantee } from '../../checkers/isolation/isolation.ts';
import { parseLevel } from '../../checkers/isolation/level.ts';
import type { IsolationOptions } from '../../checkers/isolation/check-isolation.ts';
import type { TransactionKind } from '../../checkers/isolation/transactions.ts';
import { checkOptions } from '../../unknown-name-error.ts';
import { mix } from '../mix.ts';
import type { Random } from '../random.ts';
import type { Workload } from '../workload.ts';

export interface TransactionOptions extends Omit<
  IsolationOptions,
  'level' | 'workload' | 'onlyRequested' | 'onDecided'
> {
  /** The isolation level. Default: `strict-serializable`. */
  readonly isolation?: string;
}

const OPTIONS = {
  isolation: undefined,
  assume: undefined,
  stepBudget: undefined,
  memoryBytes: undefined,
  initial: undefined,
};

const TXN: Workload['operations'] = {
  txn: { access: 'write', readSteps: ['r', 'range', 'predicate'] },
};

/** Recorded histories may also have single operations on `[key, value]`. */
const SINGLE: Workload['operations'] = {
  read: { access: 'read' },
  write: { access: 'write' },
  cas: { access: 'write' },
};

const ACTIVE_KEYS = 3;
const MAX_STEPS = 4;

/** All keys are replaced after this many writes, so that lists and searches stay short. */
const WRITES_PER_GENERATION = 60;

/** Elle's list-append: `txn` of the steps `["append", key, element]` and `["r", key, null]`, which returns the list. */
export function listAppend(options: TransactionOptions = {}): Workload {
  checkOptions('listAppend', options, OPTIONS);
  return transactional('list-append', TXN, options, (_random, key, value) => ['append', key, value]);
}

/** Elle's rw-register: `txn` of the steps `["w", key, value]` with unique values and `["r", key, null]`. */
export function rwRegister(options: TransactionOptions = {}): Workload {
  checkOptions('rwRegister', options, OPTIONS);
  return transactional('rw-register', { ...TXN, ...SINGLE }, options, (_random, key, value) => ['w', key, value]);
}

/** {@link rwRegister} with `["delete", key]`. Recorded histories may also have counters, ranges and predicates. */
export function keyValue(options: TransactionOptions = {}): Workload {
  checkOptions('keyValue', options, OPTIONS);
  return transactional('key-value', { ...TXN, ...SINGLE }, options, (random, key, value) =>
    mix<readonly unknown[]>(random, [
      [4, () => ['w', key, value]],
      [1, () => ['delete', key]],
    ]),
  );
}

function transactional(
  name: TransactionKind,
  operations: Workload['operations'],
  { isolation = 'strict-serializable', ...options }: TransactionOptions,
  write: (random: Random, key: number, value: number) => readonly unknown[],
): Workload {
  return {
    name,
    operations,
    guarantees: [isolationGuarantee({ ...options, level: parseLevel(isolation), workload: name })],
    generator(random) {
      let writes = 0;
      const generation = (): number => Math.floor(writes / WRITES_PER_GENERATION);
      const step = (): readonly unknown[] => {
        const key = generation() * ACTIVE_KEYS + random.below(ACTIVE_KEYS);
        return random.percent(50) ? ['r', key, null] : write(random, key, ++writes);
      };
      const readAll = (i: number): unknown =>
        Array.from({ length: ACTIVE_KEYS }, (_, key) => ['r', i * ACTIVE_KEYS + key, null]);
      return {
        next: () => ['txn', Array.from({ length: random.between(1, MAX_STEPS) }, step)],
        final: () => Array.from({ length: generation() + 1 }, (_, i) => ['txn', readAll(i)]),
      };
    },
  };
}
