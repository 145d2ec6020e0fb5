import { toInitialValues } from '../checkers/initial-values.ts';
import type { Assumption } from '../checkers/isolation/assumptions.ts';
import { checkTransactions, type IsolationOptions } from '../checkers/isolation/check-isolation.ts';
import { isolation as isolationGuarantee } from '../checkers/isolation/isolation.ts';
import { isOwnStep } from '../checkers/isolation/key-value/steps.ts';
import { parseLevel } from '../checkers/isolation/level.ts';
import { TransactionsBuilder } from '../checkers/isolation/read-transactions.ts';
import type { TransactionKind } from '../checkers/isolation/transactions.ts';
import type { History } from '../history/history.ts';
import type { Operation } from '../history/operation.generated.ts';
import type { ReadOptions } from '../history/input.ts';
import { isSteps } from '../text/operation-sentence.ts';
import { CATALOGUE, type CatalogueEntry } from '../workloads/catalogue/catalogue.ts';
import { parseJson, parseMemory, parseName, parseSteps, UsageError } from './arguments.ts';
import { selectTimestamps, EXTERNAL_CONSISTENCY } from './select-timestamps.ts';
import type { Check, CheckOptions, Finding, HistoryFile } from './check-types.ts';
import { requireDeclared } from './require-declared.ts';

const ASSUMPTIONS: readonly Extract<Assumption, string>[] = [
  'initial-state',
  'writes-follow-reads',
  'sequential-keys',
  'linearizable-keys',
];

/** The store's own transaction order, from `commitTimestamp`, `startTimestamp` and `readTimestamp`. */
const TIMESTAMPS = 'timestamps';

/** Elle's names. */
const ALIASES: Readonly<Record<string, string>> = { wfr: 'writes-follow-reads' };

interface IsolationFlags extends CheckOptions {
  /** Receives the verdict on a large history while its explanation and the other levels are still being computed. */
  readonly onEarlyVerdict?: ((text: string) => void) | undefined;
}

/** With fewer reads and writes, the full result follows at once. */
const MIN_OPERATIONS_FOR_EARLY_VERDICT = 5_000;

/** The options of `capcheck check` that each kind of transaction uses. */
export const ISOLATION_FLAGS: Readonly<Record<TransactionKind, readonly (keyof CheckOptions)[]>> = {
  'list-append': ['isolation', 'dot', 'assume', 'steps', 'memory'],
  'rw-register': ['isolation', 'dot', 'assume', 'steps', 'memory', 'initial'],
  'key-value': ['isolation', 'dot', 'steps', 'memory', 'initial'],
};

/**
 * Checks an isolation level, if possible without keeping a file's operations. Without a workload, the kind of transaction
 * is inferred, and operations that are not transactions are named as assumptions.
 *
 * @throws UsageError or IsolationError for options that don't fit the workload
 */
export function isolationCheck(
  entry: CatalogueEntry | undefined,
  options: IsolationFlags,
  reading: ReadOptions,
): Check {
  const { isolation = EXTERNAL_CONSISTENCY } = options;
  const isClientIrrelevant = isolation !== EXTERNAL_CONSISTENCY && parseLevel(isolation) === 'strict-serializable';
  const read = { ...reading, isClientIrrelevant };
  if (entry?.transactions === undefined) return selectByContent(options, read);
  const workload = entry.create({});
  return againstLevel(entry.transactions, options, read, (operation) => {
    // Jepsen's tests name transactions freely, so they are recognized by their steps.
    if (operation.type !== 'invoke' || typeof operation.process === 'string' || isSteps(operation.value)) return;
    requireDeclared(workload, operation, 'or omit --workload to check only the transactions');
  });
}

/** Checks an isolation level, with the workload found in the history. */
function selectByContent(options: IsolationFlags, read: ReadOptions): Check {
  const checkFor = (workload: TransactionKind | undefined): Check => {
    if (workload !== undefined) return againstLevel(workload, options, read);
    throw new UsageError(
      'the history has no transaction with steps such as ["r", key, value]. Map other step names with --rename, ' +
        `such as read=r,write=w, or select a --workload: ${CATALOGUE.map(({ name }) => name).join(', ')}.`,
    );
  };
  // Report invalid flags before reading any file.
  const { claim } = againstLevel('rw-register', options, read);
  const checkInMemory = (history: History): readonly Finding[] => {
    const { operations, invocations } = history;
    const workload = invocations.length === 0 ? ANY : operations.reduce(strongerWorkload, undefined);
    if (workload !== 'rw-register') return checkFor(workload).evaluate(history);
    try {
      return checkFor(workload).evaluate(history);
    } catch (error) {
      return checkRepeated(history, error);
    }
  };
  return {
    read,
    claim,
    evaluate: checkInMemory,
    checkFile: async (file) => {
      // Finding the workload takes a read of its own.
      if (!file.isRegular) return checkInMemory(await file.history(read));
      const checkAs = async (workload: TransactionKind | undefined): Promise<readonly Finding[]> => {
        const { evaluate, checkFile } = checkFor(workload);
        return checkFile === undefined ? evaluate(await file.history(read)) : checkFile(file);
      };
      const first = await workloadIn(file, read, (workload) => workload !== undefined);
      if (first !== 'rw-register') return checkAs(first);
      try {
        return await checkAs(first);
      } catch (error) {
        // A later transaction may have steps of another workload. Most files don't, and are read only once.
        const workload = await workloadIn(file, read, (found) => found !== undefined && found !== 'rw-register');
        return workload === 'rw-register' ? checkRepeated(await file.history(read), error) : checkAs(workload);
      }
    },
  };

  /**
   * Falls back to the key-value check for registers with repeated values.
   * Rethrows `error` if repeated values were not its cause.
   */
  function checkRepeated(history: History, error: unknown): readonly Finding[] {
    try {
      return againstLevel('key-value', options, read).evaluate(history);
    } catch {
      throw error;
    }
  }
}

/** The workload for an empty history, which is vacuous under any workload. */
const ANY: TransactionKind = 'rw-register';

/** Infers the workload from the file's first operations, reading until `isEnough` returns true. */
async function workloadIn(
  file: HistoryFile,
  read: ReadOptions,
  isEnough: (workload: TransactionKind | undefined) => boolean,
): Promise<TransactionKind | undefined> {
  let workload: TransactionKind | undefined;
  let isEmpty = true;
  const found = new Error('found');
  try {
    await file.operations(read, (operation) => {
      isEmpty &&= typeof operation.process === 'string';
      workload = strongerWorkload(workload, operation);
      if (isEnough(workload)) throw found;
    });
  } catch (error) {
    if (error !== found) throw error;
  }
  return isEmpty ? ANY : workload;
}

/** The workload inferred so far: registers, until a transaction has a step other than a register read or write. */
function strongerWorkload(
  known: TransactionKind | undefined,
  { process, f, value, key }: Operation,
): TransactionKind | undefined {
  if (typeof process === 'string' || (known !== undefined && known !== 'rw-register')) return known;
  // Single operations on one key are transactions, too.
  const hasKey = key !== undefined || (Array.isArray(value) && value.length === 2 && !Array.isArray(value[0]));
  if (hasKey && (f === 'read' || f === 'write' || f === 'cas')) return 'rw-register';
  if (hasKey && (f === 'inc' || f === 'delete')) return 'key-value';
  if (!Array.isArray(value)) return known;
  const names = value.map((step: unknown) => (Array.isArray(step) ? (step[0] as unknown) : undefined));
  if (names.includes('append')) return 'list-append';
  if (names.some(isOwnStep)) return 'key-value';
  return names.includes('w') || names.includes('r') ? 'rw-register' : known;
}

function againstLevel(
  workload: TransactionKind,
  { isolation, assume, steps, memory, initial, onEarlyVerdict }: IsolationFlags,
  read: ReadOptions,
  validate: (operation: Operation) => void = () => undefined,
): Check {
  if (isolation === undefined) throw new UsageError(`--workload ${workload} requires --isolation LEVEL.`);
  const names = (assume ?? []).flatMap((given) => given.split(','));
  if (names.includes(TIMESTAMPS)) {
    if (names.length > 1)
      throw new UsageError(`--assume ${TIMESTAMPS} determines every version order; remove the other assumptions.`);
    if (steps !== undefined)
      throw new UsageError(`--steps does not apply to --assume ${TIMESTAMPS}, which needs no search.`);
    if (memory !== undefined)
      throw new UsageError(`--memory does not apply to --assume ${TIMESTAMPS}, which needs no search.`);
    if (initial !== undefined)
      throw new UsageError(
        `--initial does not apply to --assume ${TIMESTAMPS}; record the initial values as a first transaction.`,
      );
    if (workload === 'key-value')
      throw new UsageError(`--assume ${TIMESTAMPS} supports only the steps r, w and append.`);
    return selectTimestamps(isolation, workload, read, validate);
  }
  if (isolation === EXTERNAL_CONSISTENCY)
    throw new UsageError(`${EXTERNAL_CONSISTENCY} can only be checked with timestamps; add --assume ${TIMESTAMPS}.`);
  const name = parseLevel(isolation);
  const assumptions = names.map(parseAssumption);
  if (workload === 'list-append' && assumptions.length > 0)
    throw new UsageError(
      `list-append supports only --assume ${TIMESTAMPS}: its reads already reveal the version order.`,
    );
  if (workload === 'key-value' && names.length > 0) throw new UsageError('--assume does not apply to key-value.');
  const options: IsolationOptions = {
    onDecided: (verdict, { reads = 0, writes = 0 }) => {
      const rest =
        verdict === 'violated' ? 'collecting anomalies and checking other levels' : 'checking stronger levels';
      if (reads + writes >= MIN_OPERATIONS_FOR_EARLY_VERDICT) onEarlyVerdict?.(`${name}: ${verdict}; ${rest}`);
    },
    level: name,
    workload,
    ...(workload === 'rw-register' ? { assume: [...new Set(assumptions)] } : {}),
    ...(steps === undefined ? {} : { stepBudget: parseSteps(steps) }),
    ...(memory === undefined ? {} : { memoryBytes: parseMemory(memory) }),
    ...(initial === undefined ? {} : { initial: toInitialValues(parseJson('--initial', initial)) }),
  };
  const guarantee = isolationGuarantee(options);
  const claim = { guarantees: [guarantee], operations: {} };
  const evaluate = (history: History): readonly Finding[] => {
    history.operations.forEach(validate);
    return [{ name, verdict: guarantee.check(history) }];
  };
  // The keys of a range are known only at the end of the history.
  if (workload === 'key-value') return { read, claim, evaluate };
  return {
    read,
    claim,
    evaluate,
    checkFile: async (file) => {
      const builder = new TransactionsBuilder(workload, options.initial);
      const { hasRealTime } = await file.operations(read, (operation) => {
        validate(operation);
        builder.push(operation);
      });
      return [{ name, verdict: checkTransactions(builder.finish(hasRealTime), options) }];
    },
  };
}

function parseAssumption(given: string): Extract<Assumption, string> {
  return parseName('assumption', ALIASES[given] ?? given, [...ASSUMPTIONS, TIMESTAMPS]) as Extract<Assumption, string>;
}
