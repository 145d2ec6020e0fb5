// Compares a whole response with what the store was like at the revision that it names.
import { show } from '../../history-error.ts';
import {
  type EtcdRange,
  type EtcdRequest,
  type EtcdResult,
  type EtcdRow,
  isEtcdChange,
  performedBy,
} from './requests.ts';
import { type EtcdRevisions, FIRST_REVISION, isCertain, keyAfter, type KeyKnowledge } from './revisions.ts';

/** The store as one action of a transaction sees it. */
interface StoreView {
  readonly revisions: EtcdRevisions;
  readonly revision: number;
  keyOf(key: string): KeyKnowledge;
}

/** Says what is wrong with a response, as a verb phrase. Undefined if nothing is, or if it names no revision. */
export function whyWrongReply(request: EtcdRequest, revisions: EtcdRevisions): string | undefined {
  const { response, readsAt } = request;
  if (response?.revision === undefined) return undefined;
  const performed = performedBy(request);
  const before = response.revision - Number(performed.some(isEtcdChange));
  if (before < FIRST_REVISION) return `got the revision ${response.revision}, but an empty store has ${FIRST_REVISION}`;
  if (readsAt !== undefined && readsAt > before)
    return `read at revision ${readsAt}, but the store was only at ${before}`;
  if (response.results.length !== performed.length)
    return `got ${response.results.length} results for ${performed.length} operations`;
  const revision = readsAt ?? before;
  const own = new Map<string, KeyKnowledge>();
  const view: StoreView = { revisions, revision, keyOf: (key) => own.get(key) ?? revisions.keyAt(key, revision) };
  let problem = whyWrongBranch(request, view);
  for (const one of performed) {
    const { action, result } = one;
    const state = view.keyOf(action.key);
    if (action.type !== 'delete' && (result.deleted ?? 0) !== 0)
      problem ??= `got Deleted ${result.deleted} for a ${action.type}`;
    if (action.type === 'range') problem ??= whyWrongRange(action, result, view);
    else if (result.rows.length > 0 || (result.count ?? 0) !== 0)
      problem ??= `got rows or a Count for a ${action.type}`;
    if (action.type === 'delete') problem ??= whyWrongNumber(`"Deleted" for ${action.key}`, result.deleted, 0, [state]);
    if (isEtcdChange(one))
      own.set(action.key, { ...keyAfter(action, response.revision, state), mayBePut: false, mayBeDeleted: false });
  }
  return problem && `${problem} (at revision ${revision})`;
}

function whyWrongBranch({ conditions, response }: EtcdRequest, view: StoreView): string | undefined {
  const truths = conditions.map(({ key, field, expected }) => {
    const state = view.keyOf(key);
    return isCertain(state) && state[field] !== undefined ? state[field] === expected : undefined;
  });
  if (!response!.succeeded)
    return truths.every(Boolean) ? 'failed although all of its conditions were true' : undefined;
  const failed = conditions[truths.indexOf(false)];
  if (failed === undefined) return undefined;
  const { key, field, expected } = failed;
  return `succeeded although ${key} had the ${field} ${view.keyOf(key)[field]}, not ${expected}`;
}

function whyWrongRange(range: EtcdRange, { rows, count }: EtcdResult, view: StoreView): string | undefined {
  const { key: start, end, limit, isSingle } = range;
  const isInRange = (key: string): boolean => key >= start && (end === null || key < end);
  if (rows.length > limit) return `got ${rows.length} rows despite the Limit ${limit}`;
  for (const [i, row] of rows.entries()) {
    if (!isInRange(row.key)) return `got the key ${row.key}, which it did not ask for`;
    if (i > 0 && row.key <= rows[i - 1]!.key) return `got the key ${row.key} after ${rows[i - 1]!.key}`;
    const problem = whyWrongRow(range, row, view);
    if (problem !== undefined) return problem;
  }
  const returned = new Set(rows.map(({ key }) => key));
  const others = (isSingle ? [start] : view.revisions.keys.filter(isInRange)).filter((key) => !returned.has(key));
  // `Count` includes the keys that the limit has cut off.
  const isCutOff = (key: string): boolean => rows.length === limit && key > rows.at(-1)!.key;
  const missed = others.find((key) => !isCutOff(key) && mustExist(view.keyOf(key)));
  if (missed !== undefined) return `did not get the key ${missed}, which existed`;
  const beyond = others.filter(isCutOff).map((key) => view.keyOf(key));
  return whyWrongNumber('"Count"', count, rows.length, beyond);
}

function whyWrongRow({ isKeysOnly, isSingle }: EtcdRange, row: EtcdRow, view: StoreView): string | undefined {
  const { key, revision, version, value } = row;
  // etcd's model returns the value of a single key despite `KeysOnly`.
  if (isKeysOnly && !isSingle && value !== '') return `got a value for ${key} despite KeysOnly`;
  if (revision === undefined) return undefined;
  const state = view.keyOf(key);
  if (state.revision === 0 || revision !== state.revision) {
    const known = state.revision === 0 ? 'the key did not exist' : `its last put had ${state.revision}`;
    return `got the ModRevision ${revision} for ${key}, but ${known}`;
  }
  if (version !== undefined && state.version !== undefined && version !== state.version)
    return `got the Version ${version} for ${key} instead of ${state.version}`;
  if (value !== state.value && !(isKeysOnly && value === ''))
    return `got ${show(value)} for ${key}, but the put with its ModRevision wrote ${show(state.value)}`;
  const isRevoked = revision <= view.revision && view.revisions.revokedAt(state.lease) <= view.revision;
  return isRevoked ? `got the key ${key}, although its lease was revoked` : undefined;
}

/** Checks a field that adds the number of existing keys to `base`. */
function whyWrongNumber(
  name: string,
  given: number | undefined,
  base: number,
  keys: readonly KeyKnowledge[],
): string | undefined {
  const min = base + keys.filter(mustExist).length;
  const max = base + keys.filter(({ revision, mayBePut }) => revision > 0 || mayBePut).length;
  if (given === undefined || (given >= min && given <= max)) return undefined;
  return `got ${given} as ${name} instead of ${min === max ? min : `${min} to ${max}`}`;
}

function mustExist({ revision, mayBeDeleted }: KeyKnowledge): boolean {
  return revision > 0 && !mayBeDeleted;
}
