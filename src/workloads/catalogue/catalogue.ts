import type { SpecName } from '../../checkers/linearizability/specs/catalog.ts';
import type { TransactionKind } from '../../checkers/isolation/transactions.ts';
import { SESSION_GUARANTEES } from '../../checkers/sessions/check-session-guarantees.ts';
import { UnknownNameError } from '../../unknown-name-error.ts';
import type { Workload } from '../workload.ts';
import { bank, type BankWorkloadOptions, causalReverse, g2, longFork } from './anomalies.ts';
import { convergent, type ConvergentOptions } from './convergent.ts';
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
  ConvergentOptions &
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
  /** Whether the values of a recorded history may be, or always are, pairs `[key, value]` of independent objects. */
  readonly pairs?: 'optional' | 'always';
  /** Set if it accepts operations that it does not declare. */
  readonly hasAnyOperations?: true;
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
    pairs: 'always',
    maelstromErrors: true,
  },
  { name: 'lock', create: () => lock(), spec: 'owner-mutex' },
  { name: 'set', aliases: ['set-full', 'g-set', 'broadcast'], create: () => set(), pairs: 'optional' },
  { name: 'counter', create: () => counter(), pairs: 'optional' },
  { name: 'g-counter', create: () => counter({ eventual: true }), pairs: 'optional' },
  { name: 'pn-counter', create: () => counter({ eventual: true, decrements: true }), pairs: 'optional' },
  {
    name: 'convergence',
    options: ['unordered', 'settleMicros'],
    create: convergent,
    pairs: 'optional',
    hasAnyOperations: true,
  },
  { name: 'echo', create: () => echo() },
  { name: 'unique-ids', create: () => uniqueIds(), pairs: 'optional' },
  {
    name: 'queue',
    aliases: ['total-queue'],
    options: ['atLeastOnce'],
    create: ({ atLeastOnce = false }) => queue({ atLeastOnce }),
    pairs: 'optional',
  },
  {
    name: 'stream',
    aliases: ['watch'],
    options: ['atLeastOnce'],
    create: ({ atLeastOnce = false }) => stream({ atLeastOnce }),
    pairs: 'optional',
  },
  { name: 'kafka', create: () => kafka() },
  { name: 'payments', create: () => payments() },
  transactional('list-append', ['append', 'txn-list-append'], listAppend),
  transactional('rw-register', ['wr', 'txn-rw-register'], rwRegister),
  transactional('key-value', [], keyValue),
  { name: 'bank', options: ['isolation', 'initial', 'negativeBalances'], create: bank, pairs: 'optional' },
  { name: 'long-fork', options: ['isolation'], create: longFork },
  { name: 'causal-reverse', options: ['isolation'], create: causalReverse, pairs: 'optional' },
  { name: 'g2', options: ['isolation'], create: g2, pairs: 'optional' },
  {
    name: 'bounded-staleness',
    options: ['maxStaleness', 'cache', 'initial'],
    create({ maxStaleness, ...options }) {
      if (maxStaleness === undefined) throw new TypeError('workload bounded-staleness requires maxStaleness');
      return staleness({ ...options, maxStaleness });
    },
  },
  { name: 'session-guarantees', options: ['cache', 'initial'], create: sessions },
  ...SESSION_GUARANTEES.map((name): CatalogueEntry => ({
    name,
    options: ['cache', 'initial'],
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
