import { FINAL_READ_OPTIONS } from '../../checkers/core/operations/final-reads.ts';
import type { LinearizabilityOptions } from '../../checkers/linearizability/check-linearizability.ts';
import { LINEARIZABLE_OPTIONS } from '../../checkers/linearizability/linearizable.ts';
import { SESSION_GUARANTEES } from '../../checkers/sessions/check-session-guarantees.ts';
import { EXTERNAL_CONSISTENCY } from '../../checkers/timestamps/external-consistency.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { isSteps } from '../../history/text/operation-sentence.ts';
import { checkOptionNames, UnknownNameError } from '../../support/unknown-name-error.ts';
import { withDeclaredOperations } from '../declared-operations.ts';
import type { Workload } from '../workload.ts';
import { bank, type BankWorkloadOptions, causalReverse, g2, longFork } from './anomalies.ts';
import { convergent, type ConvergentOptions } from './convergent.ts';
import { healthCheck } from './health-check.ts';
import { LEASED_LOCK_OPTIONS, leasedLock, type LeasedLockOptions } from './leased-lock.ts';
import { limit, type LimitOptions } from './limit.ts';
import { kafka, KAFKA_OPTIONS, type KafkaOptions, queue, type QueueOptions, stream } from './messaging.ts';
import { monotonic, type MonotonicOptions } from './monotonic.ts';
import { counter, echo, lock, set, type SetOptions, uniqueIds } from './objects.ts';
import { payments, type PaymentsOptions } from './payments.ts';
import {
  casRegister,
  LIN_KV_OPTIONS,
  linKv,
  register,
  REGISTER_OPTIONS,
  type RegisterOptions,
  sessions,
  staleness,
  type StalenessWorkloadOptions,
} from './registers.ts';
import { semaphore, type SemaphoreOptions } from './semaphore.ts';
import { sequential } from './sequential.ts';
import { keyValue, listAppend, rwRegister, TRANSACTION_OPTIONS, type TransactionOptions } from './transactions.ts';

/** The options of all workloads in the catalogue. Each workload reads some of them. */
export type WorkloadOptions = BankWorkloadOptions &
  ConvergentOptions &
  KafkaOptions &
  Partial<LeasedLockOptions> &
  LimitOptions &
  Pick<LinearizabilityOptions, 'trustHints'> &
  PaymentsOptions &
  SemaphoreOptions &
  QueueOptions &
  RegisterOptions &
  Omit<SetOptions, 'broadcast'> &
  Partial<StalenessWorkloadOptions> &
  TransactionOptions;

/** A workload under the name that selects it. */
export interface CatalogueEntry {
  readonly name: string;
  /** Its names in Jepsen and Maelstrom. */
  readonly aliases?: readonly string[];
  /** The options that the workload reads. */
  readonly options: readonly (keyof WorkloadOptions)[];
  readonly create: (options: WorkloadOptions) => Workload;
  /** Set if operations with different values of `key` are checked separately. */
  readonly hasKeys?: true;
  /** Set if the workload's spec rejects unknown operations and applies `fs`. */
  readonly hasSpec?: true;
  /** Operations that the workload checks in a recorded history, but never generates. */
  readonly alsoChecks?: readonly string[];
  /** Whether the workload checks this undeclared invocation. By default, undeclared invocations are errors. */
  readonly accepts?: (invoke: Operation, options: WorkloadOptions) => boolean;
}

const SET = { options: ['fs', 'onlyFinalReads', 'readPercent', ...FINAL_READ_OPTIONS], hasKeys: true } as const;
const KEYED = { options: ['fs'], hasKeys: true } as const;
const EVENTUAL = { options: ['fs', ...FINAL_READ_OPTIONS], hasKeys: true } as const;
const DELIVERY = { options: ['fs', 'atLeastOnce', ...FINAL_READ_OPTIONS], hasKeys: true } as const;
const REPLICA_OPTIONS = ['fs', 'cache', 'initial'] as const;

/**
 * Recognise transactions by their value, since Jepsen tests give them arbitrary names. When checking external
 * consistency, accept other operations too.
 */
const isTransaction: CatalogueEntry['accepts'] = ({ value }, { isolation }) =>
  isSteps(value) || isolation === EXTERNAL_CONSISTENCY.name;

/** The built-in workloads. */
export const CATALOGUE: readonly CatalogueEntry[] = [
  { name: 'register', options: REGISTER_OPTIONS, create: register, hasSpec: true },
  { name: 'cas-register', options: REGISTER_OPTIONS, create: casRegister, hasSpec: true },
  { name: 'lin-kv', options: LIN_KV_OPTIONS, create: linKv, hasSpec: true },
  { name: 'lock', options: LINEARIZABLE_OPTIONS, create: lock, hasSpec: true, hasKeys: true },
  {
    name: 'leased-lock',
    options: ['fs', ...LEASED_LOCK_OPTIONS],
    hasKeys: true,
    create({ ttlMillis, ...options }) {
      if (ttlMillis === undefined) throw new TypeError('workload leased-lock requires ttlMillis');
      return leasedLock({ ...options, ttlMillis });
    },
  },
  { name: 'set', aliases: ['set-full', 'g-set'], ...SET, create: set },
  { name: 'broadcast', ...SET, create: (options) => set({ ...options, broadcast: true }) },
  { name: 'counter', ...KEYED, create: () => counter() },
  { name: 'g-counter', ...EVENTUAL, create: (options) => counter({ ...options, eventual: true }) },
  { name: 'pn-counter', ...EVENTUAL, create: (options) => counter({ ...options, eventual: true, decrements: true }) },
  {
    name: 'convergence',
    options: [
      'fs',
      'unordered',
      'settleMicros',
      'conflicts',
      'clockErrorMicros',
      'timestamps',
      'initial',
      'allowResurrection',
      ...FINAL_READ_OPTIONS,
    ],
    create: convergent,
    hasKeys: true,
    accepts: () => true,
  },
  { name: 'echo', options: ['fs'], create: () => echo() },
  { name: 'unique-ids', ...KEYED, create: () => uniqueIds() },
  {
    name: 'monotonic',
    options: ['fs', 'assume'],
    hasKeys: true,
    create: (options) => monotonic(options as MonotonicOptions),
  },
  { name: 'queue', aliases: ['total-queue'], ...DELIVERY, create: queue },
  { name: 'stream', aliases: ['watch'], ...DELIVERY, create: stream },
  { name: 'kafka', options: ['fs', ...KAFKA_OPTIONS], create: kafka },
  {
    name: 'payments',
    options: [
      'fs',
      'accounts',
      'retryPercent',
      'conflictPercent',
      'provider',
      'keysPerAccount',
      'oneChargePerOrder',
      'rows',
      'ignoreFields',
      ...FINAL_READ_OPTIONS,
    ],
    create: payments,
    alsoChecks: ['refund', 'list-refunds'],
  },
  { name: 'limit', options: ['fs', 'max'], create: limit },
  { name: 'semaphore', aliases: ['lease'], options: ['fs', 'permits', 'toleranceMillis'], create: semaphore },
  {
    name: 'list-append',
    aliases: ['append', 'txn-list-append'],
    options: TRANSACTION_OPTIONS.filter((option) => option !== 'initial'),
    create: listAppend,
    accepts: isTransaction,
  },
  {
    name: 'rw-register',
    aliases: ['wr', 'txn-rw-register'],
    options: TRANSACTION_OPTIONS,
    create: rwRegister,
    accepts: isTransaction,
  },
  {
    name: 'key-value',
    options: TRANSACTION_OPTIONS.filter((option) => option !== 'assume'),
    create: keyValue,
    accepts: isTransaction,
  },
  {
    name: 'bank',
    options: ['fs', 'isolation', 'initial', 'total', 'accounts', 'negativeBalances'],
    create: bank,
    hasKeys: true,
  },
  { name: 'long-fork', options: ['fs', 'isolation'], create: longFork },
  { name: 'causal-reverse', options: ['fs', 'isolation'], create: causalReverse, hasKeys: true },
  { name: 'sequential', options: ['fs'], create: () => sequential() },
  { name: 'g2', options: ['fs', 'isolation'], create: g2, hasKeys: true },
  {
    name: 'bounded-staleness',
    options: [...REPLICA_OPTIONS, 'maxStaleness'],
    create({ maxStaleness, ...options }) {
      if (maxStaleness === undefined) throw new TypeError('workload bounded-staleness requires maxStaleness');
      return staleness({ ...options, maxStaleness });
    },
  },
  { name: 'session-guarantees', options: REPLICA_OPTIONS, create: sessions },
  ...SESSION_GUARANTEES.map((name): CatalogueEntry => ({
    name,
    options: REPLICA_OPTIONS,
    create: (options) => sessions({ ...options, guarantees: [name] }),
  })),
  { name: 'health-check', options: ['fs'], create: () => healthCheck() },
];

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

/**
 * The built-in workload with this name or alias, as `capcheck check --workload` checks it. Its guarantees throw a
 * `HistoryError` for an operation that it does not declare. See docs/reference/workloads.md.
 *
 * @throws UnknownNameError for an unknown name, or an option that the workload does not read; IsolationError for an
 *   unknown isolation level; TypeError for `bounded-staleness` without `maxStaleness`, or `leased-lock` without `ttlMillis`
 *
 * @example
 * ```ts
 * import { assertHolds, readHistory, workloads } from 'capcheck';
 *
 * const history = await readHistory('jobs.jsonl');
 * for (const { check } of workloads.named('queue', { atLeastOnce: true }).guarantees) assertHolds(check(history));
 * ```
 */
export function workloadNamed(name: string, options: WorkloadOptions = {}): Workload {
  const { accepts, ...entry } = catalogueEntry(name);
  checkOptionNames(`workload ${name}`, options, entry.options);
  if (entry.hasSpec === true) return { ...entry.create(options), name: entry.name };
  const { fs, ...own } = options;
  return withDeclaredOperations(
    { ...entry.create(own), name: entry.name },
    {
      fs,
      alsoChecks: entry.alsoChecks,
      accepts: accepts && ((invoke) => accepts(invoke, options)),
      alternative: entry.options.includes('fs')
        ? 'To skip operations that change nothing, list the others with --only (`fs`). --workload convergence accepts any update.'
        : 'Omit --workload to check only the transactions.',
      // Like an isolation level, `monotonic` knows what it can check without real time.
      assumesOrder: options.isolation === undefined && entry.name !== 'monotonic',
    },
  );
}
