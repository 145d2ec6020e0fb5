import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isAccountName } from '../../checkers/bank/bank-history.ts';
import type { Catalogue } from '../../definition/catalogue.ts';
import { utf8Of } from '../../history/bytes.ts';
import { ednParserOf } from '../../history/formats/edn/edn-parser.ts';
import type { Invocation } from '../../history/history.ts';
import { HistoryError } from '../../history/history-error.ts';
import { stringifyJson } from '../../history/json/exact-json.ts';
import { readHistory } from '../../history/read.ts';
import { isEtcdReport, JEPSEN_FILES, SAVED_HISTORY } from '../../history/run-folder.ts';
import { openSource } from '../../history/source.ts';
import { UsageError } from '../../support/errors.ts';
import { quotedFlag } from '../../support/shell-words.ts';
import { MAELSTROM_WORKLOADS } from '../../workloads/catalogue/maelstrom-names.ts';
import type { CommandInput } from '../command.ts';
import type { CheckOptions } from './check-options.ts';

/** Inferred options, with the source of each. */
export interface InferredCheck {
  readonly options: Pick<
    CheckOptions,
    'workload' | 'isolation' | 'claim' | 'total' | 'accounts' | 'negativeBalances' | 'lastReadsFinal'
  >;
  /** The systems among which `claim` is found. */
  readonly catalogue?: Catalogue;
  /** The options as flags, and what they were inferred from. */
  readonly assumption: string;
}

const TRANSACTIONAL: readonly unknown[] = ['txn-list-append', 'txn-rw-register'];

/**
 * The workloads that Jepsen's library supplies with their checkers, so that a name means the same in every test. Each
 * has the weakest level at which we find what Jepsen's checker finds. Its bank, for example, allows stale reads.
 */
const JEPSEN_LEVELS: Readonly<Record<string, string>> = {
  bank: 'snapshot-isolation',
  'long-fork': 'snapshot-isolation',
  'causal-reverse': 'strict-serializable',
};

const RECOGNIZED: readonly string[] = [...MAELSTROM_WORKLOADS, ...Object.keys(JEPSEN_LEVELS)];

/** The workloads that Jepsen and Maelstrom end with reads, after a wait for recovery. Not all of them mark those reads. */
const ENDING_WITH_READS: readonly string[] = ['broadcast', 'g-set', 'g-counter', 'pn-counter'];

/** The guarantee of etcd, and Maelstrom's default level. */
const STRICT = 'strict-serializable';

/**
 * Infers what to check for a capcheck run, a Jepsen or Maelstrom run or an etcd robustness report, unless the options specify it.
 *
 * @param path from `resolveHistoryPath`
 * @returns undefined if the options specify everything, or nothing can be inferred
 * @throws UsageError for a run that names several isolation levels, or whose log lists only some of a bank's accounts
 */
export async function inferCheck(
  path: string,
  given: CheckOptions,
  input: Pick<CommandInput, 'load' | 'terminal'>,
): Promise<InferredCheck | undefined> {
  const { spec, isolation, claim, maxStaleness, workload } = given;
  if (workload === 'bank') return inferBank(path, given);
  if ((spec ?? isolation ?? claim ?? maxStaleness) !== undefined) return undefined;
  const caseFile = join(dirname(path), 'case.json');
  const namesCheck = (workload ?? given.progress ?? given.requireSuccess ?? given.maxRecovery) !== undefined;
  if (!namesCheck && basename(path).startsWith(SAVED_HISTORY) && existsSync(caseFile))
    return (await import('./saved-claim.ts')).inferSavedClaim(caseFile, input);
  if (workload === undefined && isEtcdReport(path))
    return { options: { isolation: STRICT }, assumption: `--isolation ${STRICT}, which etcd guarantees` };
  if (!JEPSEN_FILES.includes(basename(path)) || !existsSync(path)) return undefined;
  if (workload !== undefined && !TRANSACTIONAL.includes(workload)) return undefined;

  const folder = dirname(realpathSync(path));
  const log = await startOfLog(folder);
  const found = workload === undefined ? await inferWorkload(path, folder, log) : { workload, source: undefined };
  if (found === undefined) return undefined;
  const reasons = found.source === undefined ? [] : [`--workload ${found.workload}, from ${found.source}`];
  const isMaelstrom = TRANSACTIONAL.includes(found.workload);
  const usual = isMaelstrom ? STRICT : JEPSEN_LEVELS[found.workload];
  if (usual === undefined) {
    const lastReadsFinal = ENDING_WITH_READS.includes(found.workload);
    return {
      options: { workload: found.workload, ...(lastReadsFinal && { lastReadsFinal }) },
      assumption: reasons[0]!,
    };
  }

  const levels = /^[ {]:consistency-models\s+[[(]([^\])]*)/m.exec(log)?.[1]?.match(/[^\s:]+/g) ?? [];
  if (levels.length > 1)
    throw new UsageError(
      `${path}: the run was tested for ${levels.join(', ')}; select one with ${isMaelstrom ? '' : `--workload ${found.workload} `}--isolation.`,
    );
  const [level = usual] = levels;
  const byDefault = isMaelstrom ? "Maelstrom's default" : "as in Jepsen's checker";
  reasons.push(`--isolation ${level}, ${levels.length === 0 ? byDefault : 'from jepsen.log'}`);
  const bank = found.workload === 'bank' ? await inferBank(path, given) : undefined;
  return {
    options: { workload: found.workload, isolation: level, ...bank?.options },
    assumption: [...reasons, bank?.assumption ?? []].flat().join('; '),
  };
}

/** Takes `:total-amount`, `:accounts` and `:negative-balances?` from the test map of a Jepsen run, unless flags specify them. */
async function inferBank(path: string, given: CheckOptions): Promise<InferredCheck | undefined> {
  if (!JEPSEN_FILES.includes(basename(path)) || !existsSync(path)) return undefined;
  const log = await startOfLog(dirname(realpathSync(path)));
  const options: { total?: string; accounts?: string } = {};
  const total = /^[ {]:total-amount (-?\d+)N?[,}\s]/m.exec(log)?.[1];
  if (total !== undefined && (given.total ?? given.initial) === undefined) options.total = total;
  const listing = /^[ {]:accounts\s(?!\s*nil\b)(.*)/ms.exec(log)?.[1];
  if (listing !== undefined && given.accounts === undefined) {
    const accounts = parseLoggedList(listing);
    if (accounts === undefined || accounts.length === 0 || !accounts.every(isAccountName))
      throw new UsageError(
        `${path}: :accounts in jepsen.log is not a complete list of names or numbers; specify them, as in --accounts '[0,1,2]'.`,
      );
    options.accounts = stringifyJson(accounts);
  }
  const flags = Object.entries(options).map(([name, value]) => quotedFlag(`--${name}`, value));
  const mayOverdraw = /^[ {]:negative-balances\? true\b/m.test(log) && given.negativeBalances === undefined;
  if (mayOverdraw) flags.push('--negative-balances');
  if (flags.length === 0) return undefined;
  return {
    options: { ...options, ...(mayOverdraw && { negativeBalances: true }) },
    assumption: `${flags.join(' ')}, from jepsen.log`,
  };
}

/** Parses the EDN collection at the start of `text`. Returns undefined if there is none, or if it is incomplete. */
function parseLoggedList(text: string): readonly unknown[] | undefined {
  try {
    const list = ednParserOf(text).next();
    // Clojure prints `...` in place of the items beyond `*print-length*`.
    return Array.isArray(list) && !list.includes('...') ? list : undefined;
  } catch (error) {
    if (error instanceof HistoryError) return undefined;
    throw error;
  }
}

/** The beginning of a run's log, where Jepsen prints the options of the test; empty without a log. */
async function startOfLog(folder: string): Promise<string> {
  const log = ['jepsen.log', 'jepsen.log.gz'].map((name) => join(folder, name)).find((file) => existsSync(file));
  if (log === undefined) return '';
  const { head, close } = await openSource(log);
  await close();
  return utf8Of(head);
}

async function inferWorkload(
  path: string,
  folder: string,
  log: string,
): Promise<{ readonly workload: string; readonly source: string } | undefined> {
  // Another Jepsen test may use the same operations as a Maelstrom workload, but with different guarantees.
  const logged = /^[ {]:workload [:"]([\w-]+)/m.exec(log)?.[1];
  if (logged !== undefined) return RECOGNIZED.includes(logged) ? { workload: logged, source: 'jepsen.log' } : undefined;
  // Runs are stored in store/WORKLOAD/TIME.
  const named = [folder, dirname(folder)].map((one) => basename(one)).find((name) => RECOGNIZED.includes(name));
  if (named !== undefined) return { workload: named, source: 'the directory name' };
  const workload = inferFromOperations((await readHistory(path)).invocations);
  return workload === undefined ? undefined : { workload, source: 'the operations' };
}

/**
 * Guesses the workload from the operation names. Transactional workloads aren't guessed, because the operations don't
 * reveal the isolation level.
 */
function inferFromOperations(invocations: readonly Invocation[]): string | undefined {
  const names = new Set(invocations.map(({ invoke }) => invoke.f));
  const consistsOf = (required: string, ...others: readonly string[]): boolean =>
    names.has(required) && [...names].every((f) => f === required || others.includes(f));
  if (consistsOf('broadcast', 'read')) return 'broadcast';
  if (consistsOf('generate')) return 'unique-ids';
  if (consistsOf('send', 'poll', 'assign', 'subscribe', 'crash', 'txn')) return 'kafka';
  if (consistsOf('read', 'write', 'cas'))
    return invocations.every(({ invoke: { value } }) => Array.isArray(value) && value.length === 2)
      ? 'lin-kv'
      : undefined;
  if (!consistsOf('add', 'read')) return undefined;
  const reads = invocations.filter(({ invoke, outcome }) => invoke.f === 'read' && outcome === 'ok');
  if (reads.some(({ completion }) => Array.isArray(completion?.value))) return 'g-set';
  return reads.some(({ completion }) => typeof completion?.value === 'number') ? 'pn-counter' : undefined;
}
