import { declarationsOf } from '../../../history/declarations.ts';
import { History } from '../../../history/history.ts';
import { quotedFlag } from '../../../support/shell-words.ts';
import { UnknownNameError } from '../../../support/unknown-name-error.ts';

/** For each operation name that a checker defines, the system's name for it; undefined if the system has no such operation. */
export type OperationNames = Readonly<Record<string, string | undefined>>;

/**
 * Known aliases of operation names. We don't guess from similar spelling, which would match `decrement` to `increment`.
 */
const SYNONYMS: Readonly<Record<string, string>> = {
  get: 'read',
  put: 'write',
  compareandset: 'cas',
  compareandswap: 'cas',
  inc: 'increment',
  incr: 'increment',
  dec: 'decrement',
  decr: 'decrement',
  lock: 'acquire',
  unlock: 'release',
};

/**
 * Translates a system's operation name to the name that the checker expects. An unrelated operation that happens to
 * have one of the checker's names gets the prefix `other-`.
 */
export function standardName(f: string, names: OperationNames): string {
  const standard = Object.keys(names).find((name) => names[name] === f);
  return standard ?? (Object.hasOwn(names, f) ? `other-${f}` : f);
}

/**
 * Renames a history's client operations to the names that a Jepsen workload's checker expects. O(n).
 * @throws UnknownNameError if the history declares its operations, and a given name is not among them
 */
export function withStandardNames(history: History, names: OperationNames): History {
  const declared = Object.keys(declarationsOf(history) ?? {});
  const given = Object.values(names).filter((f) => f !== undefined);
  const unknown = given.find((f) => declared.length > 0 && !declared.includes(f));
  if (unknown !== undefined) throw new UnknownNameError('operation', unknown, declared);
  const changes = new Map(
    [...Object.keys(names), ...given].map((f) => [f, standardName(f, names)] as const).filter(([f, to]) => f !== to),
  );
  if (!history.invocations.some(({ invoke }) => changes.has(invoke.f))) return history;
  const operations = history.operations.map((entry) => {
    const f = typeof entry.process === 'number' ? changes.get(entry.f) : undefined;
    return f === undefined ? entry : { ...entry, f };
  });
  return new History(operations, { hasRealTime: history.hasRealTime, approximateTime: true });
}

/**
 * Returns advice for an unknown operation name. `--rename` is suggested only for known synonyms, since a wrong guess
 * would cause a wrong verdict.
 */
export function adviceOnName(f: string, known: readonly string[]): string | undefined {
  const synonym = known.find((name) => meaningOf(name) === meaningOf(f));
  // If the workload has `generate`, `get` is ambiguous: it could mean either `read` or `generate`.
  if (synonym === 'read' && known.includes('generate')) return undefined;
  return synonym === undefined
    ? undefined
    : `To read ${f} as ${synonym}, use ${quotedFlag('--rename', `${f}=${synonym}`)} (\`names\`).`;
}

function meaningOf(f: string): string {
  const [, verb = '', suffix = ''] = /^(.*?)(andget)?$/s.exec(f.toLowerCase().replaceAll(/[-_ ]/g, ''))!;
  return (SYNONYMS[verb] ?? verb) + suffix;
}
