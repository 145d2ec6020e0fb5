import type { Fields } from '../../text/values.ts';
import { whyWrongReply } from './replies.ts';
import {
  type EtcdAction,
  type EtcdCondition,
  type EtcdRange,
  type EtcdRequest,
  type EtcdResult,
  isEtcdChange,
  parseEtcdRequest,
  performedBy,
} from './requests.ts';
import { EtcdRevisions, FIRST_REVISION } from './revisions.ts';

type Step = readonly unknown[];

/** A record with its line in the report. */
interface PlacedRecord {
  readonly record: Fields;
  readonly line: number;
}

interface PlacedRequest extends PlacedRecord {
  readonly request: EtcdRequest;
}

/** Such keys are lists rather than strings, so that no range query includes them. */
const REVISION_KEY = ['revision'];
const versionKey = (key: string): unknown => ['version', key];

/**
 * Translates the requests of an etcd robustness report into transactions, made up of the reads, ranges, puts and deletes
 * in the branch that was taken.
 *
 * The store's revision is one more key, which every response reads and every change raises. So the isolation checker
 * finds revisions that contradict real time. A response that contradicts its own revision gets an `invalid` step.
 */
export class EtcdTransactions {
  readonly #requests: PlacedRequest[] = [];

  /** @throws HistoryError for a request that can't be checked */
  push(record: Fields, line: number): void {
    const request = parseEtcdRequest(record);
    const { ClientId, Call, Return } = record;
    if (request !== undefined)
      this.#requests.push({ request, line, record: { process: ClientId, call: Call, return: Return } });
  }

  /** Returns the transactions, each with its call and return in one record. */
  finish(): readonly PlacedRecord[] {
    return new Translation(this.#requests).records();
  }
}

class Translation {
  readonly #requests: readonly PlacedRequest[];
  readonly #revisions: EtcdRevisions;
  /** The requests that may have made a revision without telling it, in the order of their calls. */
  readonly #undated: readonly PlacedRequest[];
  /** The keys whose version some condition tests. Each gets a counter. */
  readonly #counted: ReadonlySet<string>;
  /** The puts in all branches, by key. */
  readonly #puts: ReadonlyMap<string, readonly { readonly value: unknown }[]>;

  constructor(placed: readonly PlacedRequest[]) {
    const requests = placed.map(({ request }) => request);
    this.#requests = placed;
    this.#revisions = new EtcdRevisions(requests);
    this.#undated = placed
      .filter(({ request }) => this.#mayHaveMadeGap(request))
      .sort((a, b) => Number(a.record['call']) - Number(b.record['call']));
    const conditions = requests.flatMap((request) => request.conditions);
    this.#counted = new Set(conditions.filter(({ field }) => field === 'version').map(({ key }) => key));
    const actions = requests.flatMap(({ onSuccess, onFailure }) => [...onSuccess, ...onFailure]);
    this.#puts = Map.groupBy(
      actions.filter((action) => action.type === 'put'),
      ({ key }) => key,
    );
  }

  #mayHaveMadeGap(request: EtcdRequest): boolean {
    if (request.revokes === undefined) return this.#revisions.undatedChangesOf(request).length > 0;
    const { certain, possible } = this.#revisions.deletesOf(request);
    return certain.length + possible.length > 0;
  }

  records(): readonly PlacedRecord[] {
    return [...this.#requests.flatMap((placed) => this.#recordsOf(placed)), ...this.#gapRecords()];
  }

  #recordsOf({ request, record, line }: PlacedRequest): readonly PlacedRecord[] {
    const { conditions, onSuccess, onFailure, response } = request;
    const writesOf = (actions: readonly EtcdAction[]): readonly Step[] => actions.flatMap((one) => this.#writeOf(one));
    // Each of these may or may not have happened.
    const possible = this.#revisions.deletesOf(request).possible.map((one) => writesOf([one]));
    if (response === undefined && conditions.length > 0) possible.push(writesOf(onFailure));
    const others = possible
      .filter((steps) => steps.length > 0)
      .map((value, i) => ({
        record: { process: `effect ${i + 1} of line ${line}`, call: record['call'], f: 'txn', value },
        line,
      }));
    const steps = response === undefined ? writesOf(onSuccess) : this.#stepsOf(request);
    if (steps.length === 0) return others;
    const type = response === undefined ? 'info' : 'ok';
    return [{ record: { ...record, type, f: 'txn', value: steps, result: steps }, line }, ...others];
  }

  #stepsOf(request: EtcdRequest): readonly Step[] {
    const { conditions, readsAt } = request;
    const { succeeded, revision } = request.response!;
    const performed = performedBy(request);
    // A response doesn't say which of several conditions failed.
    const decisive = succeeded || conditions.length === 1 ? conditions : [];
    const steps = decisive.flatMap((condition) => this.#comparisonOf(condition, succeeded));
    for (const { action, result } of readsAt === undefined ? performed : []) {
      const { type, key } = action;
      if (type === 'range') steps.push(...readsOfRange(action, result));
      if (type === 'delete' && result.deleted !== undefined)
        steps.push([result.deleted === 0 ? 'r' : 'not', key, null]);
      if (isEtcdChange({ action, result })) steps.push(...this.#writeOf(action));
    }
    if (revision === undefined) return steps;
    const isChange = performed.some(isEtcdChange);
    const before = revision - Number(isChange);
    const isExplained = this.#revisions.gapsUpTo(before) <= this.#undated.length;
    const problem = isExplained
      ? whyWrongReply(request, this.#revisions)
      : `got the revision ${revision}, but too few requests can have changed the store to reach it`;
    if (problem !== undefined) steps.push(['invalid', performed[0]?.action.key ?? 'revision', problem]);
    // Without any change, the revision orders nothing.
    if (isExplained && this.#revisions.keys.length > 0) steps.push(['r', REVISION_KEY, storedRevision(before)]);
    if (isChange) steps.push(['w', REVISION_KEY, revision]);
    return steps;
  }

  #writeOf(action: EtcdAction): readonly Step[] {
    if (action.type === 'range') return [];
    const { key } = action;
    const write = action.type === 'put' ? ['w', key, action.value] : ['delete', key];
    if (!this.#counted.has(key)) return [write];
    return [write, action.type === 'put' ? ['inc', versionKey(key), 1] : ['delete', versionKey(key)]];
  }

  /** A true comparison of a revision reads the value that was put at that revision. A false one reads any other. */
  #comparisonOf({ key, field, expected }: EtcdCondition, isTrue: boolean): Step[] {
    const f = isTrue ? 'r' : 'not';
    if (field === 'version') return [[f, versionKey(key), expected]];
    if (expected === 0) return [[f, key, null]];
    const { revision, value } = this.#revisions.keyAt(key, expected);
    if (revision !== expected) return [];
    // If several requests put this value, the key may hold it at another revision.
    const isUnique = (): boolean => this.#puts.get(key)!.filter((put) => put.value === value).length === 1;
    return value !== '' && (isTrue || isUnique()) ? [[f, key, value]] : [];
  }

  /**
   * Each revision that a response shows, but no response claims, gets a transaction that makes it, and deletes the keys
   * whose lease was revoked then. The nth of all such revisions can't precede the call of the nth request that may have made one.
   */
  #gapRecords(): readonly PlacedRecord[] {
    const shown = new Set([FIRST_REVISION]);
    for (const { request } of this.#requests) {
      const revision = request.response?.revision;
      if (revision !== undefined) shown.add(revision).add(revision - Number(performedBy(request).some(isEtcdChange)));
    }
    const requestsAt = Map.groupBy(this.#requests, ({ request }) => request.response?.revision);
    const sorted = [...shown].sort((a, b) => a - b);
    return sorted.flatMap((revision, i) => {
      const gaps = this.#revisions.gapsUpTo(revision);
      const cause = this.#undated[gaps - 1];
      if (cause === undefined || !this.#revisions.isGap(revision)) return [];
      const deletes = (requestsAt.get(revision) ?? []).flatMap(
        ({ request }) => this.#revisions.deletesOf(request).certain,
      );
      const raise = ['cas', REVISION_KEY, storedRevision(sorted[i - 1]!), revision];
      const value = [raise, ...deletes.flatMap((action) => this.#writeOf(action))];
      return {
        record: { process: `revision ${revision}`, call: cause.record['call'], f: 'txn', value },
        line: cause.line,
      };
    });
  }
}

/** Like every key, the revision is missing until its first change. */
function storedRevision(revision: number): number | null {
  return revision === FIRST_REVISION ? null : revision;
}

/** A range that hit its limit ends just after its last row. A row without its value shows only that the key exists. */
function readsOfRange(
  { key: start, end, limit, isSingle, isKeysOnly }: EtcdRange,
  { rows, count }: EtcdResult,
): readonly Step[] {
  if (isSingle)
    return [isKeysOnly && rows[0]?.value === '' ? ['not', start, null] : ['r', start, rows[0]?.value ?? null]];
  const until = rows.length >= limit && count !== rows.length ? `${rows.at(-1)!.key}\0` : end;
  // An end before the start makes a range empty.
  const rangeOf = (from: string, to: string | null, pairs: readonly Step[]): Step => [
    'range',
    from,
    to !== null && to < from ? from : to,
    pairs,
  ];
  if (!isKeysOnly)
    return [
      rangeOf(
        start,
        until,
        rows.map(({ key, value }) => [key, value]),
      ),
    ];
  const starts = [start, ...rows.map(({ key }) => `${key}\0`)];
  const between = starts.map((from, i) => rangeOf(from, rows[i]?.key ?? until, []));
  return [...rows.map(({ key }) => ['not', key, null]), ...between];
}
