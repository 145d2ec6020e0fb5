import { toBalances, type Balances } from '../checkers/bank/bank-history.ts';
import { checkBank } from '../checkers/bank/check-bank.ts';
import { checkCausalReverse } from '../checkers/causal-reverse/check-causal-reverse.ts';
import type { Assumption } from '../checkers/isolation/assumptions.ts';
import { checkIsolation, checkTransactions } from '../checkers/isolation/check-isolation.ts';
import { isOwnStep } from '../checkers/isolation/key-value/steps.ts';
import { parseLevel } from '../checkers/isolation/level.ts';
import type { Workload } from '../checkers/isolation/transactions.ts';
import { type InitialValues, TransactionsBuilder } from '../checkers/isolation/read-transactions.ts';
import { checkLongFork } from '../checkers/long-fork/check-long-fork.ts';
import { checkCounterBounds } from '../checkers/counter/check-counter.ts';
import { checkPredicateG2 } from '../checkers/predicate-g2/check-predicate-g2.ts';
import type { Operation } from '../history/operation.generated.ts';
import { ACCESSES, isBesideRegisters } from '../checkers/sessions/accesses.ts';
import { checkSessionGuarantees, SESSION_GUARANTEES } from '../checkers/sessions/check-session-guarantees.ts';
import { checkSetFull } from '../checkers/set-full/check-set-full.ts';
import { checkTotalQueue } from '../checkers/total-queue/check-total-queue.ts';
import { checkUniqueIds } from '../checkers/unique-ids/check-unique-ids.ts';
import { judgeEachKey } from '../checkers/each-key.ts';
import { INDEPENDENT_HINT, looksIndependent } from '../checkers/linearizability/partition.ts';
import type { Verdict } from '../checkers/verdict.ts';
import { columnsOf } from '../history/columns.ts';
import type { History, Invocation } from '../history/history.ts';
import { HistoryError, show } from '../history/history-error.ts';
import { readHistory, readOperations, type ReadOptions } from '../history/read.ts';
import { askTimestamps, EXTERNAL_CONSISTENCY } from './ask-timestamps.ts';
import type { Check, CheckOptions, Finding } from './choose-check.ts';
import { parseDuration, parseJson, parseMemory, parseName, parseSteps, UsageError } from './arguments.ts';
import { checkStaleness } from '../checkers/staleness/check-staleness.ts';

export type WorkloadName = (typeof WORKLOADS)[number];

/**
 * The first three decide isolation levels, the next four search for one anomaly each, and the others don't concern
 * isolation.
 */
export const WORKLOADS = [
  'list-append',
  'rw-register',
  'key-value',
  'bank',
  'long-fork',
  'causal-reverse',
  'g2',
  'set-full',
  'total-queue',
  'counter',
  'pn-counter',
  'unique-ids',
  'bounded-staleness',
  'session-guarantees',
  'read-your-writes',
  'monotonic-reads',
  'monotonic-writes',
  'writes-follow-reads',
] as const;

const ASSUMPTIONS: readonly Extract<Assumption, string>[] = [
  'initial-state',
  'writes-follow-reads',
  'sequential-keys',
  'linearizable-keys',
];

/** The transaction order of the store itself, from `commitTimestamp`, `startTimestamp` and `readTimestamp`. */
const TIMESTAMPS = 'timestamps';

/** Names of the same workloads in Jepsen and Maelstrom. */
const SAME_WORKLOADS: Readonly<Record<string, WorkloadName>> = {
  append: 'list-append',
  'txn-list-append': 'list-append',
  wr: 'rw-register',
  'txn-rw-register': 'rw-register',
  broadcast: 'set-full',
  'g-set': 'set-full',
  'g-counter': 'pn-counter',
  queue: 'total-queue',
};

/** @throws UnknownNameError */
export function parseWorkload(given: string): WorkloadName {
  return Object.hasOwn(SAME_WORKLOADS, given) ? SAME_WORKLOADS[given]! : parseName('workload', given, WORKLOADS);
}

/** Elle's names. */
const ALIASES: Readonly<Record<string, string>> = { wfr: 'writes-follow-reads' };

/** The flags of a workload, beside `--isolation`. */
export function workloadFlags(workload: WorkloadName | undefined): readonly string[] {
  const flags: Partial<Record<WorkloadName, readonly string[]>> = {
    'list-append': ['--dot', '--assume', '--steps'],
    'rw-register': ['--dot', '--assume', '--steps', '--memory', '--initial'],
    'key-value': ['--dot', '--steps', '--initial'],
    bank: ['--initial', '--negative-balances'],
    'long-fork': [],
    'bounded-staleness': ['--max-staleness'],
    'causal-reverse': ['--independent'],
    g2: ['--independent'],
    'set-full': ['--independent'],
    'total-queue': ['--independent'],
    'unique-ids': ['--independent'],
    counter: ['--independent'],
    'pn-counter': ['--independent'],
  };
  return flags[workload ?? 'rw-register'] ?? [];
}

/** @throws UsageError or IsolationError for options that don't fit the workload */
export function askWorkload(workload: WorkloadName | undefined, options: CheckOptions, read: ReadOptions): Check {
  const { isolation } = options;
  if (workload === undefined) return askWhatIsThere(options, read);
  if (workload === 'list-append' || workload === 'rw-register' || workload === 'key-value')
    return againstLevel(workload, options, read);
  const plain =
    workload === 'bounded-staleness'
      ? askStaleness(options.maxStaleness)
      : askPlainly(workload, options.independent === true);
  if (plain !== undefined) {
    if (isolation === undefined) return { read, judge: plain };
    throw new UsageError(`--workload ${workload} is about no isolation level; leave out --isolation.`);
  }
  if (isolation !== undefined) parseLevel(isolation);
  const name = isolation === undefined ? workload : `${workload} at ${isolation}`;
  const { negativeBalances } = options;
  const bank = {
    ...(isolation === undefined ? {} : { level: isolation }),
    ...(options.initial === undefined ? {} : { opening: openingBalances(options.initial) }),
    ...(negativeBalances === undefined ? {} : { negativeBalances }),
  };
  const checks = {
    bank: (history) => checkBank(history, bank),
    'long-fork': (history) => checkLongFork(history, isolation),
    'causal-reverse': (history) => checkCausalReverse(history, isolation),
    g2: (history) => checkPredicateG2(history, isolation),
  } satisfies Partial<Record<WorkloadName, (history: History) => Verdict>>;
  const check = checks[workload as keyof typeof checks];
  return {
    read,
    judge: (history) => judgeKnown(history, workload, () => [{ name, verdict: check(history) }]),
  };
}

/** The operations of workloads in which another one, such as the removal of an element, would change the verdict. */
const OPERATIONS: Partial<Record<WorkloadName, readonly string[]>> = {
  bank: ['transfer', 'balances', 'read'],
  'set-full': ['add', 'broadcast', 'read'],
  'total-queue': ['enqueue', 'dequeue', 'drain'],
  counter: ['add', 'read'],
  'pn-counter': ['add', 'read'],
  'unique-ids': ['generate'],
  'bounded-staleness': ACCESSES,
  ...Object.fromEntries(['session-guarantees', ...SESSION_GUARANTEES].map((name) => [name, ACCESSES])),
};

/**
 * Judges a history if it has no operations that the workload does not know, apart from those without an effect on it. If it has no others,
 * it is vacuous.
 *
 * @throws HistoryError for an unknown operation
 */
function judgeKnown(history: History, workload: WorkloadName, judge: () => readonly Finding[]): readonly Finding[] {
  const known = OPERATIONS[workload];
  const isKnown = ({ invoke }: Invocation): boolean => known === undefined || known.includes(invoke.f);
  const isHarmless = (invocation: Invocation): boolean =>
    invocation.outcome === 'fail' || (known === ACCESSES && isBesideRegisters(invocation));
  const other = history.invocations.find((invocation) => !isHarmless(invocation) && !isKnown(invocation));
  if (other === undefined) return judge();
  const { f, index } = other.invoke;
  const advice = `If it is one of those, say so by --rename ${f}=…`;
  if (history.invocations.some(isKnown))
    throw new HistoryError(
      `${show(f)} is no operation of the workload ${workload}; expected ${known!.join(', ')}. ${advice}`,
      { operation: index, field: 'f' },
    );
  const names = [...new Set(history.invocations.map(({ invoke }) => invoke.f))].join(', ');
  const reason = `${workload} is about ${known!.join(', ')}, and the operations are ${names}. ${advice}`;
  return [{ name: workload, verdict: { verdict: 'vacuous', exercised: {}, reason } }];
}

/** Checks of one object each, which the keys of a history may be. */
const OBJECT_CHECKS: Partial<Record<WorkloadName, (history: History) => Verdict>> = {
  'set-full': checkSetFull,
  'total-queue': checkTotalQueue,
  'unique-ids': checkUniqueIds,
  counter: (history) => checkCounterBounds(history, 'all'),
  'pn-counter': (history) => checkCounterBounds(history, 'final'),
};

/** The check of a workload that doesn't concern isolation. */
function askPlainly(workload: WorkloadName, independent: boolean): Check['judge'] | undefined {
  const check = OBJECT_CHECKS[workload];
  if (check !== undefined)
    return (history) =>
      judgeKnown(history, workload, () => [
        { name: workload, verdict: independent ? judgeEachKey(history, check) : withHint(history, check(history)) },
      ]);
  const asked = SESSION_GUARANTEES.filter((name) => workload === name || workload === 'session-guarantees');
  if (asked.length === 0) return undefined;
  return (history) =>
    judgeKnown(history, workload, () => {
      const verdicts = checkSessionGuarantees(history);
      return asked.map((name) => ({ name, verdict: verdicts[name] }));
    });
}

/** @param given a length of time, or a number of versions */
function askStaleness(given: string | undefined): Check['judge'] {
  const name = 'bounded-staleness';
  if (given === undefined)
    throw new UsageError(`${name} needs --max-staleness: a time such as 500ms, or a number of versions.`);
  const bound = /^\d+$/.test(given)
    ? { versions: Number(given) }
    : { micros: parseDuration('--max-staleness', given) * 1000 };
  return (history) => {
    if ('micros' in bound && history.operations.every(({ time }, position) => time === position))
      throw new UsageError('the history has no times; give --max-staleness as a number of versions.');
    return judgeKnown(history, name, () => [{ name, verdict: checkStaleness(history, bound) }]);
  };
}

function withHint(history: History, verdict: Verdict): Verdict {
  if (verdict.verdict !== 'violated' || !looksIndependent(columnsOf(history))) return verdict;
  return { ...verdict, hints: [...(verdict.hints ?? []), INDEPENDENT_HINT] };
}

/** Checks an isolation level, with the workload found in the history. */
function askWhatIsThere(options: CheckOptions, read: ReadOptions): Check {
  const ask = (workload: Workload | undefined): Check => {
    if (workload !== undefined) return againstLevel(workload, options, read);
    throw new UsageError(
      `the history has no transaction with steps such as ["r", key, value]; steps with other names need --rename, such as read=r,write=w; anything else a --workload: ${WORKLOADS.join(', ')}.`,
    );
  };
  // Reports wrong flags before a file is read.
  againstLevel('rw-register', options, read);
  return {
    read,
    judge: (history) => {
      const { operations, invocations } = history;
      const workload = invocations.length === 0 ? ANY : operations.reduce(strongerWorkload, undefined);
      if (workload !== 'rw-register') return ask(workload).judge(history);
      try {
        return ask(workload).judge(history);
      } catch (error) {
        return judgeRepeated(history, error);
      }
    },
    judgeFile: async (file) => {
      const judgeAs = async (workload: Workload | undefined): Promise<readonly Finding[]> => {
        const { judge, judgeFile } = ask(workload);
        return judgeFile === undefined ? judge(await readHistory(file, read)) : judgeFile(file);
      };
      const first = await workloadIn(file, read, (workload) => workload !== undefined);
      if (first !== 'rw-register') return judgeAs(first);
      try {
        return await judgeAs(first);
      } catch (error) {
        // A later transaction may have steps of another workload. Most files don't, and are read only once.
        const workload = await workloadIn(file, read, (found) => found !== undefined && found !== 'rw-register');
        return workload === 'rw-register' ? judgeRepeated(await readHistory(file, read), error) : judgeAs(workload);
      }
    },
  };

  /**
   * Registers whose values repeat are judged like those that are also deleted, unless there are so many operations that
   * nobody would expect it to take that long. Throws `error` if that was not the reason.
   */
  function judgeRepeated(history: History, error: unknown): readonly Finding[] {
    if (history.invocations.length > MOST_REPEATED) throw error;
    try {
      return againstLevel('key-value', options, read).judge(history);
    } catch {
      throw error;
    }
  }
}

/** Number of transactions up to which registers may have repeated values without being asked for as `key-value`. */
const MOST_REPEATED = 2_000;

/** The workload of a history without operations, which is vacuous whichever one it is judged by. */
const ANY: Workload = 'rw-register';

/** The workload of the file's first operations, up to the one at which it `isEnough`. */
async function workloadIn(
  file: string,
  read: ReadOptions,
  isEnough: (workload: Workload | undefined) => boolean,
): Promise<Workload | undefined> {
  let workload: Workload | undefined;
  let isEmpty = true;
  const found = new Error('found');
  try {
    await readOperations(file, read, (operation) => {
      isEmpty &&= typeof operation.process === 'string';
      workload = strongerWorkload(workload, operation);
      if (isEnough(workload)) throw found;
    });
  } catch (error) {
    if (error !== found) throw error;
  }
  return isEmpty ? ANY : workload;
}

/** The workload of the history so far: registers, until a transaction has another step than a read or write of one. */
function strongerWorkload(known: Workload | undefined, { process, f, value }: Operation): Workload | undefined {
  if (typeof process === 'string' || !Array.isArray(value) || (known !== undefined && known !== 'rw-register'))
    return known;
  // Single operations on a pair of key and value are transactions, too.
  if ((f === 'read' || f === 'write' || f === 'cas') && value.length === 2 && !Array.isArray(value[0]))
    return 'rw-register';
  const names = value.map((step: unknown) => (Array.isArray(step) ? (step[0] as unknown) : undefined));
  if (names.includes('append')) return 'list-append';
  if (names.some(isOwnStep)) return 'key-value';
  return names.includes('w') || names.includes('r') ? 'rw-register' : known;
}

function againstLevel(
  workload: Workload,
  { isolation, assume, steps, memory, initial }: CheckOptions,
  read: ReadOptions,
): Check {
  if (isolation === undefined) throw new UsageError(`--workload ${workload} needs --isolation LEVEL.`);
  const names = (assume ?? []).flatMap((given) => given.split(','));
  if (names.includes(TIMESTAMPS)) {
    if (names.length > 1) throw new UsageError(`--assume ${TIMESTAMPS} settles every order; leave out the others.`);
    if (steps !== undefined) throw new UsageError(`--assume ${TIMESTAMPS} needs no search, so --steps says nothing.`);
    if (memory !== undefined) throw new UsageError(`--assume ${TIMESTAMPS} needs no search, so --memory says nothing.`);
    return askTimestamps(isolation, workload, read);
  }
  if (isolation === EXTERNAL_CONSISTENCY)
    throw new UsageError(`${EXTERNAL_CONSISTENCY} is decided by timestamps only; add --assume ${TIMESTAMPS}.`);
  const name = parseLevel(isolation);
  const assumptions = names.map(parseAssumption);
  if (workload === 'list-append' && assumptions.length > 0)
    throw new UsageError(`of list-append only ${TIMESTAMPS} can be assumed: its reads show the order of versions.`);
  if (workload === 'key-value' && names.length > 0)
    throw new UsageError('of key-value nothing can be assumed; leave out --assume.');
  const options = {
    level: name,
    workload,
    ...(workload === 'rw-register' ? { assume: [...new Set(assumptions)] } : {}),
    ...(steps === undefined ? {} : { stepBudget: parseSteps(steps) }),
    ...(memory === undefined ? {} : { memoryBytes: parseMemory(memory) }),
    ...(initial === undefined ? {} : { initial: initialValues(initial) }),
  };
  const judge = (history: History): readonly Finding[] => [{ name, verdict: checkIsolation(history, options) }];
  // The keys of a range are known only at the end of the history.
  if (workload === 'key-value') return { read, judge };
  return {
    read,
    judge,
    judgeFile: async (file) => {
      const builder = new TransactionsBuilder(workload, options.initial);
      const { hasRealTime } = await readOperations(file, read, (operation) => builder.push(operation));
      return [{ name, verdict: checkTransactions(builder.finish(hasRealTime), options) }];
    },
  };
}

function parseAssumption(given: string): Extract<Assumption, string> {
  return parseName('assumption', ALIASES[given] ?? given, [...ASSUMPTIONS, TIMESTAMPS]) as Extract<Assumption, string>;
}

/** Parses one initial value for all keys, or an object with a value for each key. */
function initialValues(given: string): InitialValues {
  const initial = parseJson('--initial', given);
  if (typeof initial !== 'object' || initial === null || Array.isArray(initial)) return () => initial;
  const values = new Map(Object.entries(initial));
  return (key) => values.get(String(key));
}

function openingBalances(given: string): Balances {
  const balances = toBalances(parseJson('--initial', given));
  if (balances === undefined)
    throw new UsageError(`--initial ${given} are no balances; expected {"account": integer, …}.`);
  return balances;
}
