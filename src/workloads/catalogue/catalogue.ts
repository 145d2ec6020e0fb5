import type { SpecName } from '../../checkers/linearizability/specs/catalog.ts';
import type { TransactionKind } from '../../checkers/isolation/transactions.ts';
import { SESSION_GUARANTEES } from '../../checkers/sessions/check-session-guarantees.ts';
import { UnknownNameError } from '../../unknown-name-error.ts';
import type { Workload } from '../workload.ts';
import { bank, type BankWorkloadOptions, causalReverse, g2, longFork } from './anomalies.ts';
import { kafka, queue, type QueueOptions, stream } from './messaging.ts';
import { counter, echo, lock, set, uniqueIds } from './objects.ts';
import { payments } from './payments.ts';
import {
  casRegister,
  register,
  type RegisterOptions,
  sessions,
  staleness,
  type StalenessWorkloadOptions,
} from './registers.ts';
import { keyValue, listAppend, rwRegister } from './transactions.ts';

/** The options of a workload that is selected by name. Each is also a flag of `capcheck check`. */
export type WorkloadOptions = BankWorkloadOptions &
  QueueOptions &
  Pick<RegisterOptions, 'independent'> &
  Partial<StalenessWorkloadOptions>;

/** A workload under the name that selects it. */
export interface CatalogueEntry {
  readonly name: string;
  /** Its names in Jepsen and Maelstrom. */
  readonly aliases?: readonly string[];
  /** The options that `create` reads. */
  readonly options?: readonly (keyof WorkloadOptions)[];
  readonly create: (options: WorkloadOptions) => Workload;
  /**
   * Set if a recorded history may hold several of these objects, one for each `key`: whether its guarantees are applied
   * to each key `separately`, or know keys and check them `together`. With `always`, every value is `[key, value]`.
   */
  readonly keys?: 'separately' | 'together' | 'always';
  /** Set if its only guarantee is linearizability, which can be checked without loading a file's operations. */
  readonly spec?: SpecName;
  /** With `spec`: whether the errors in a recorded history are Maelstrom's, and are checked as observations. */
  readonly maelstromErrors?: boolean;
  /** Set if its only guarantee is an isolation level, which can be checked in the same way. */
  readonly transactions?: TransactionKind;
}

/** The built-in workloads. */
export const CATALOGUE: readonly CatalogueEntry[] = [
  {
    name: 'register',
    options: ['independent'],
    create: ({ independent = false }) => register({ independent }),
    spec: 'register',
  },
  {
    name: 'cas-register',
    options: ['independent'],
    create: ({ independent = false }) => casRegister({ independent }),
    spec: 'cas-register',
  },
  {
    name: 'lin-kv',
    create: () => casRegister({ independent: true }),
    spec: 'cas-register',
    keys: 'always',
    maelstromErrors: true,
  },
  { name: 'lock', create: () => lock(), spec: 'owner-mutex' },
  { name: 'set', aliases: ['set-full', 'g-set', 'broadcast'], create: () => set(), keys: 'separately' },
  { name: 'counter', create: () => counter(), keys: 'separately' },
  { name: 'g-counter', create: () => counter({ eventual: true }), keys: 'separately' },
  { name: 'pn-counter', create: () => counter({ eventual: true, decrements: true }), keys: 'separately' },
  { name: 'echo', create: () => echo() },
  { name: 'unique-ids', create: () => uniqueIds(), keys: 'separately' },
  {
    name: 'queue',
    aliases: ['total-queue'],
    options: ['atLeastOnce'],
    create: ({ atLeastOnce = false }) => queue({ atLeastOnce }),
    keys: 'separately',
  },
  {
    name: 'stream',
    aliases: ['watch'],
    options: ['atLeastOnce'],
    create: ({ atLeastOnce = false }) => stream({ atLeastOnce }),
    keys: 'separately',
  },
  { name: 'kafka', create: () => kafka() },
  { name: 'payments', create: () => payments() },
  transactional('list-append', ['append', 'txn-list-append'], listAppend),
  transactional('rw-register', ['wr', 'txn-rw-register'], rwRegister),
  transactional('key-value', [], keyValue),
  { name: 'bank', options: ['isolation', 'initial', 'negativeBalances'], create: bank },
  { name: 'long-fork', options: ['isolation'], create: longFork },
  { name: 'causal-reverse', options: ['isolation'], create: causalReverse, keys: 'together' },
  { name: 'g2', options: ['isolation'], create: g2, keys: 'together' },
  {
    name: 'bounded-staleness',
    options: ['maxStaleness', 'cache'],
    create({ maxStaleness, ...options }) {
      if (maxStaleness === undefined) throw new TypeError('workload bounded-staleness requires maxStaleness');
      return staleness({ ...options, maxStaleness });
    },
  },
  { name: 'session-guarantees', options: ['cache'], create: sessions },
  ...SESSION_GUARANTEES.map((name): CatalogueEntry => ({
    name,
    options: ['cache'],
    create: (options) => sessions({ ...options, guarantees: [name] }),
  })),
];

function transactional(
  name: TransactionKind,
  aliases: readonly string[],
  create: (options: Pick<WorkloadOptions, 'isolation'>) => Workload,
): CatalogueEntry {
  return {
    name,
    aliases,
    options: ['isolation'],
    create: ({ isolation }) => create(isolation === undefined ? {} : { isolation }),
    transactions: name,
  };
}

/** @throws UnknownNameError if no entry has this name or alias */
export function catalogueEntry(name: string): CatalogueEntry {
  const entry = CATALOGUE.find((one) => one.name === name || one.aliases?.includes(name) === true);
  if (entry !== undefined) return entry;
  throw new UnknownNameError(
    'workload',
    name,
    CATALOGUE.map((one) => one.name),
  );
}
