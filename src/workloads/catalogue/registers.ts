import { HINT_ON_FAIL } from '../../checkers/core/describe.ts';
import type { Guarantee } from '../../checkers/core/guarantee.ts';
import { ignoringMisses, type KeyOperations, REGISTER_OPERATIONS } from '../../checkers/core/operations/accesses.ts';
import { toInitialValues } from '../../checkers/core/operations/initial-values.ts';
import type { CallShape } from '../../checkers/core/operations/signatures.ts';
import { validated } from '../../checkers/core/operations/validated.ts';
import { withSecondary } from '../../checkers/core/untested.ts';
import { withHints } from '../../checkers/core/verdict.ts';
import {
  LINEARIZABLE_OPTIONS,
  linearizable,
  type LinearizableOptions,
} from '../../checkers/linearizability/linearizable.ts';
import { noPhantomValues } from '../../checkers/phantoms/no-phantom-values.ts';
import {
  SESSION_GUARANTEES,
  type SessionGuarantee,
  sessionGuarantees,
} from '../../checkers/sessions/check-session-guarantees.ts';
import { boundedStaleness } from '../../checkers/staleness/check-staleness.ts';
import { sameValue } from '../../history/canonical.ts';
import { HistoryError } from '../../history/history-error.ts';
import { isPair } from '../../history/text/values.ts';
import { mapNumbers, type PaddingOptions, paddingOf, type StoredValue } from '../padding.ts';
import type { DrawnOperation } from '../planned-operation.ts';
import { type KeyOptions, RotatingKeys } from '../rotating-keys.ts';
import type { Workload } from '../workload.ts';
import { checkWorkloadOptions } from './options.ts';

const KEYS: readonly string[] = ['x', 'y', 'z'];

export const LIN_KV_OPTIONS: readonly (keyof RegisterOptions)[] = [
  ...LINEARIZABLE_OPTIONS,
  'readers',
  'keyCount',
  'maxWritesPerKey',
];
export const REGISTER_OPTIONS: readonly (keyof RegisterOptions)[] = [...LIN_KV_OPTIONS, 'independent'];

const OPERATIONS: Workload['operations'] = { read: { access: 'read' }, write: { access: 'write' } };

/** The `error` of a compare-and-set whose expected value didn't match. */
export const PRECONDITION_FAILED = 'precondition failed';

const WITH_CAS: Workload['operations'] = { ...OPERATIONS, cas: { access: 'write', rejections: [PRECONDITION_FAILED] } };

const WITH_SYNONYMS: Workload['operations'] = {
  ...WITH_CAS,
  get: { access: 'read' },
  put: { access: 'write' },
  delete: { access: 'write' },
};

/** `KeyOptions` apply only to independent registers, and replace the default keys `x`, `y` and `z` with integers. */
export interface RegisterOptions<Independent extends boolean = boolean> extends KeyOptions, LinearizableOptions {
  /** Whether there are several registers, so that each value is a pair `[key, value]`. Default: false. */
  readonly independent?: Independent;
  /**
   * Makes half the clients read-only. This helps find stale reads on an isolated node, where a client that also writes
   * would be blocked most of the time. Default: false.
   */
  readonly readers?: boolean;
}

/** A plain value, or `[key, value]` for independent registers. */
export type Keyed<Independent extends boolean, Value> = Independent extends true
  ? readonly [key: string | number, value: Value]
  : Value;

/** The client functions of a register. */
export interface RegisterCalls<Independent extends boolean = false, Value = number> {
  read(input: Keyed<Independent, null>): Keyed<Independent, Value | null>;
  write(input: Keyed<Independent, Value>): unknown;
}

/** The client functions of a register with compare-and-set. */
export interface CasRegisterCalls<Independent extends boolean = false, Value = number> extends RegisterCalls<
  Independent,
  Value
> {
  cas(input: Keyed<Independent, readonly [expected: Value, value: Value]>): unknown;
}

/**
 * A linearizable register, initially `null`. `write` takes a unique value, and `read` returns the current one.
 *
 * @example
 * ```ts
 * import { defineTest, http, node, workloads } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { api: node('./server.js', { env: { PORT: '80' } }) },
 *   workload: workloads.register({ independent: true }),
 *   client: () => ({
 *     read: async ([key]) => [key, await http.get<number | null>(`http://api/${key}`)] as const,
 *     write: ([key, value]) => http.put(`http://api/${key}`, { value }),
 *   }),
 * });
 * ```
 */
export function register<Independent extends boolean = false, Padded extends boolean | number = false>(
  given: RegisterOptions<Independent> & PaddingOptions<Padded> = {},
): Workload<RegisterCalls<NoInfer<Independent>, StoredValue<NoInfer<Padded>>>> {
  checkWorkloadOptions('register()', given, [...REGISTER_OPTIONS, 'padding']);
  const { padding: _, ...options } = given;
  return {
    name: 'register',
    operations: OPERATIONS,
    guarantees: [linearizable({ ...ofCheck(options), spec: 'register' })],
    generator: registerGenerator(options, 0),
    ...registerValues(given),
  };
}

/**
 * {@link register} plus `cas`, which takes `[expected, value]` and fails with `precondition failed` on a mismatch.
 *
 * @example
 * ```ts
 * import { defineTest, http, node, workloads } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { api: node('./server.js', { env: { PORT: '80' } }) },
 *   workload: workloads.casRegister(),
 *   client: () => ({
 *     read: () => http.get<number | null>('http://api/x'),
 *     write: (value) => http.put('http://api/x', { value }),
 *     cas: (pair) => http.patch('http://api/x', pair, { refusals: { 412: 'precondition failed' } }),
 *   }),
 * });
 * ```
 */
export function casRegister<Independent extends boolean = false, Padded extends boolean | number = false>(
  given: RegisterOptions<Independent> & PaddingOptions<Padded> = {},
): Workload<CasRegisterCalls<NoInfer<Independent>, StoredValue<NoInfer<Padded>>>> {
  checkWorkloadOptions('casRegister()', given, [...REGISTER_OPTIONS, 'padding']);
  const { padding: _, ...options } = given;
  return {
    name: 'cas-register',
    operations: WITH_CAS,
    guarantees: [linearizable({ ...ofCheck(options), spec: 'cas-register' })],
    generator: registerGenerator(options, 40),
    ...registerValues(given),
  };
}

/**
 * Maelstrom's lin-kv: independent {@link casRegister}s. The errors `key-does-not-exist` (20) and `precondition-failed`
 * (22) are checked as observations of the key.
 */
export function linKv(options: Omit<RegisterOptions, 'independent'> = {}): Workload<CasRegisterCalls<true>> {
  checkWorkloadOptions('linKv()', options, LIN_KV_OPTIONS);
  return {
    ...casRegister({ ...options, independent: true }),
    name: 'lin-kv',
    generator: registerGenerator({ ...options, independent: true }, 40, true),
    operations: { ...OPERATIONS, cas: { access: 'write', rejections: ['key-does-not-exist', 'precondition-failed'] } },
    guarantees: [linearizable({ ...ofCheck(options), spec: 'cas-register', independent: true, maelstromErrors: true })],
  };
}

function ofCheck({
  readers: _,
  keyCount: __,
  maxWritesPerKey: ___,
  ...others
}: RegisterOptions): LinearizableOptions & Pick<RegisterOptions, 'independent'> {
  return others;
}

export interface ReplicaReadOptions {
  /** Whether entries may be evicted, so that misses are not checked. Default: false. */
  readonly cache?: boolean;
  /** The value of all keys before the first write, or an object of values by key. Default: null. */
  readonly initial?: unknown;
}

export interface SessionsOptions extends ReplicaReadOptions {
  /** The session guarantees to check. Default: all four. */
  readonly guarantees?: readonly SessionGuarantee[];
}

/**
 * Registers with session guarantees (default: all four). `read` and `write` use `[key, value]` pairs.
 *
 * @example
 * ```ts
 * import { defineTest, library, workloads } from 'capcheck';
 *
 * // replica.js exports `write` and `read`.
 * export default defineTest({
 *   nodes: { replica: library('./replica.js', { count: 3 }) },
 *   workload: workloads.sessions({ guarantees: ['read-your-writes', 'monotonic-reads'] }),
 * });
 * ```
 */
export function sessions(options: SessionsOptions = {}): Workload<RegisterCalls<true>> {
  checkWorkloadOptions('sessions()', options, ['cache', 'initial', 'guarantees']);
  const { guarantees = SESSION_GUARANTEES } = options;
  return {
    name: guarantees.length === 1 ? guarantees[0]! : 'session-guarantees',
    operations: WITH_SYNONYMS,
    guarantees: replicaGuarantees(options, (operations) =>
      sessionGuarantees(operations).filter(({ name }) => guarantees.some((one) => one === name)),
    ),
    generator: registerGenerator({ independent: true }, 0),
    ...registerValues({ independent: true, ...options }),
  };
}

export interface StalenessWorkloadOptions extends ReplicaReadOptions {
  /** How far a read may lag: a time in microseconds, or a number of versions. */
  readonly maxStaleness: { readonly micros: number } | { readonly versions: number };
}

/**
 * Registers whose reads may lag by up to `maxStaleness`. `read` and `write` use `[key, value]` pairs.
 *
 * @example
 * ```ts
 * import { defineTest, library, redis, workloads } from 'capcheck';
 *
 * // cache.js exports `write` and `read`.
 * export default defineTest({
 *   nodes: { redis: redis(), app: library('./cache.js', { count: 2 }) },
 *   workload: workloads.staleness({ maxStaleness: { micros: 2_000_000 }, cache: true }),
 * });
 * ```
 */
export function staleness(options: StalenessWorkloadOptions): Workload<RegisterCalls<true>> {
  checkWorkloadOptions('staleness()', options, ['cache', 'initial', 'maxStaleness']);
  return {
    name: 'bounded-staleness',
    operations: WITH_SYNONYMS,
    guarantees: replicaGuarantees(options, (operations) => {
      const guarantee = boundedStaleness({ bound: options.maxStaleness, operations });
      return ['micros' in options.maxStaleness ? requiringTimes(guarantee) : guarantee];
    }),
    generator: registerGenerator({ independent: true }, 0),
    ...registerValues({ independent: true, ...options }),
  };
}

/** Without times, every lag would seem to be a few nanoseconds. */
function requiringTimes(guarantee: Guarantee): Guarantee {
  return {
    ...guarantee,
    check(history) {
      if (history.hasTimes || history.invocations.length === 0) return guarantee.check(history);
      throw new HistoryError('the history has no timestamps; specify --max-staleness as a number of versions');
    },
  };
}

/** A read may name its key as `key` or `[key, null]`. Its result is then a pair with that key. */
const READ: CallShape = {
  repeats: (argument, result) =>
    argument === null ||
    sameValue(argument, result) ||
    (isPair(result) && sameValue(isPair(argument) && argument[1] === null ? argument[0] : argument, result[0])),
};

/**
 * Guarantees on read staleness. They treat a value that was never written as the initial value, so an extra guarantee
 * checks for unwritten values.
 */
function replicaGuarantees(
  { cache = false, initial = null }: ReplicaReadOptions,
  create: (operations: KeyOperations) => readonly Guarantee[],
): readonly Guarantee[] {
  const operations = cache ? ignoringMisses(REGISTER_OPERATIONS) : REGISTER_OPERATIONS;
  const phantoms = noPhantomValues(operations, toInitialValues(initial));
  const hint = 'if keys have a value before their first write, set it with --initial (`initial`)';
  const check: Guarantee['check'] = (history) => {
    const verdict = phantoms.check(history);
    const isPhantom = verdict.verdict === 'violated' && verdict.anomalies.some(({ kind }) => kind === 'phantom-value');
    return withHints(verdict, isPhantom ? (initial === null ? [hint] : []) : [HINT_ON_FAIL]);
  };
  const rules = { shapes: { read: READ, get: READ }, returnsNothing: ['write', 'put', 'cas', 'delete'] };
  return withSecondary(
    create(operations).map((guarantee) => validated(guarantee, rules)),
    [{ ...phantoms, check }],
  );
}

/** Where the values are in the reads and writes of registers. A cache may lack any of them. */
function registerValues({
  independent = false,
  cache = false,
  padding,
}: RegisterOptions & ReplicaReadOptions & PaddingOptions): Pick<Workload, 'copies' | 'padding'> {
  const split = (data: unknown): readonly unknown[] => (independent && isPair(data) ? data : [null, data]);
  return {
    copies: {
      read(result, argument) {
        if (independent && !isPair(result))
          throw new TypeError('must return [key, value] for the argument [key, null]');
        const [[key], [, value]] = [split(argument), split(result)];
        return cache && value === null ? [] : [{ key, value }];
      },
    },
    ...paddingOf(padding, (argument, replace) => {
      const [key, value] = split(argument);
      return independent ? [key, mapNumbers(value, replace)] : mapNumbers(value, replace);
    }),
  };
}

/**
 * Half the operations are reads. Of the rest, `casPercent` are a `cas` that expects the key's previous value.
 *
 * @param triesMissingKeys whether every other key gets a `cas` before its first write. It expects 0, which is what a
 *   careless store finds in a missing key.
 */
function registerGenerator(
  { independent = false, readers = false, keyCount, maxWritesPerKey }: RegisterOptions,
  casPercent: number,
  triesMissingKeys = false,
): Workload['generator'] {
  const nameOf = (key: number): unknown => ((keyCount ?? maxWritesPerKey) === undefined ? KEYS[key] : key);
  const on = (key: number, f: string, value: unknown): DrawnOperation => [
    f,
    independent ? [nameOf(key), value] : value,
  ];
  return (random) => {
    const keys = independent ? new RotatingKeys(keyCount ?? KEYS.length, maxWritesPerKey) : new RotatingKeys(1);
    const latest = new Map<number, number>();
    const tried = new Set<number>();
    return {
      next(id, client, isProbe = false) {
        const key = keys.pick(random);
        if ((readers && client % 2 === 1) || random.percent(50)) return on(key, 'read', null);
        if (triesMissingKeys && !isProbe && key % 2 === 0 && !tried.has(key)) {
          tried.add(key);
          return on(key, 'cas', [0, id]);
        }
        const expected = latest.get(key);
        latest.set(key, id);
        keys.countWrite(key);
        return expected !== undefined && random.percent(casPercent)
          ? on(key, 'cas', [expected, id])
          : on(key, 'write', id);
      },
      final: () => keys.all().map((key) => on(key, 'read', null)),
    };
  };
}
