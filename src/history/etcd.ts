import { groupBy } from '../support/group-by.ts';
import { isPlainObject } from './canonical.ts';
import { HistoryError, show } from './history-error.ts';

type Fields = Readonly<Record<string, unknown>>;
type MicroOperation = readonly unknown[];

/** Whether a record is an operation of etcd's robustness tests: a request and its response, nested in Porcupine's fields. */
export function isEtcdOperation({ Input: input, Call: call }: Fields): boolean {
  return call !== undefined && isPlainObject(input) && typeof input['Type'] === 'string' && 'Txn' in input;
}

/** Requests that neither read nor write keys. */
const WITHOUT_KEYS: readonly unknown[] = ['leaseGrant', 'defragment', 'compact'];

/** A key's last put revision, and its number of puts since creation. Both are 0 if the key doesn't exist. */
interface KeyState {
  readonly revision: number;
  readonly version: number;
}

/** A transaction's condition on one key. It tests the key's version, or its revision if `version` is 0. */
interface Condition extends KeyState {
  readonly key: unknown;
}

/** The conditions of a transaction that received a response. */
interface Comparison {
  readonly conditions: readonly Condition[];
  readonly succeeded: boolean;
  /** The store revision at which the conditions were evaluated. */
  readonly revision: number;
  readonly steps: MicroOperation[];
}

/** A put or a delete. Its revision is NaN if it got no response. */
interface Change {
  readonly key: unknown;
  readonly revision: number;
  readonly isPut: boolean;
  readonly steps: MicroOperation[];
}

/** A request to revoke a lease. */
interface Revocation {
  readonly lease: unknown;
  readonly call: unknown;
  readonly line: number;
}

/**
 * Translates etcd requests into transactions, made up of the reads, ranges, puts and deletes in the branch that was
 * taken. A successful revision comparison becomes a read of the key's value at that revision, and a failed comparison
 * becomes a read of any other value. Each key's version is modelled as a separate counter.
 */
export class EtcdTransactions {
  /** Values by key and revision, as writes and reads show them. */
  readonly #values = new Map<string, unknown>();
  readonly #comparisons: Comparison[] = [];
  readonly #changes: Change[] = [];
  /** How many requests might have written a value to a key. */
  readonly #writers = new Map<string, number>();
  /** The keys that may have been put with each lease. */
  readonly #leased = new Map<unknown, Set<unknown>>();
  readonly #revocations: Revocation[] = [];

  /**
   * Converts a request to a transaction, with call and return in one record. Returns undefined for a request that does
   * not observe the latest state, and for the revocation of a lease, which `finish` handles.
   *
   * @throws HistoryError for an unknown type of request
   */
  of(record: Fields, line: number): Fields | undefined {
    const input = record['Input'] as Fields;
    const output = (record['Output'] ?? {}) as Fields;
    const type = input['Type'];
    if (type === 'leaseRevoke') {
      this.#revocations.push({ lease: objectIn(input, 'LeaseRevoke')['LeaseID'], call: record['Call'], line });
      return undefined;
    }
    const range = type === 'range' ? objectIn(input, 'Range') : undefined;
    if (WITHOUT_KEYS.includes(type) || (range !== undefined && range['Revision'] !== 0)) return undefined;
    if (type !== 'range' && type !== 'txn')
      throw new HistoryError(
        `unknown request ${show(type)}; expected range, txn, leaseRevoke, ${WITHOUT_KEYS.join(', ')}`,
        {
          field: 'Input.Type',
        },
      );
    const response = output[type === 'range' ? 'Range' : 'Txn'] as Fields | null | undefined;
    const isKnown = isPlainObject(response) && (output['Error'] ?? '') === '';
    const request = range ?? objectIn(input, 'Txn');
    const steps = type === 'range' ? [rangeOf(request, response)] : stepsOf(request, response ?? {});
    for (const [f, key, value] of steps)
      if (f === 'w') this.#writers.set(nameOf(value, key), (this.#writers.get(nameOf(value, key)) ?? 0) + 1);
    if (isKnown) {
      this.#learn(type === 'range' ? [response] : listIn(response, 'Results'));
      for (const [f, key, value] of steps) if (f === 'w') this.#set(key, output['Revision'], value);
    }
    if (type === 'txn') this.#note(request, isKnown ? output : undefined, steps);
    return {
      process: record['ClientId'],
      call: record['Call'],
      return: record['Return'],
      type: isKnown ? 'ok' : 'info',
      f: 'txn',
      value: steps,
      result: steps,
    };
  }

  /**
   * Adds the reads of comparisons to their transactions, once all responses are known.
   *
   * @returns further transactions: the deletes that revoked leases may have caused
   */
  finish(): readonly { readonly record: Fields; readonly line: number }[] {
    // The report does not record which keys a lease still had, so each delete has an unknown outcome.
    const deletes = this.#revocations.flatMap(({ lease, call, line }) =>
      [...(this.#leased.get(lease) ?? [])].map((key) => {
        const steps: MicroOperation[] = [['delete', key]];
        this.#changes.push({ key, revision: NaN, isPut: false, steps });
        const process = `revocation ${this.#changes.length} of lease ${String(lease)}`;
        return { record: { process, call, f: 'txn', value: steps }, line };
      }),
    );
    const changes = groupBy(this.#changes, ({ key }) => key);
    const compared = this.#comparisons.flatMap(({ conditions }) => conditions);
    const counted = new Set(compared.filter(({ version }) => version > 0).map(({ key }) => key));
    for (const { key, isPut, steps } of this.#changes)
      if (counted.has(key)) steps.push(isPut ? ['inc', versionKey(key), 1] : ['delete', versionKey(key)]);
    for (const comparison of this.#comparisons) {
      const { conditions, succeeded, steps } = comparison;
      const decisive = succeeded || conditions.length === 1 ? conditions : failedAmong(comparison, changes);
      steps.unshift(...decisive.flatMap((condition) => this.#readsOf(condition, succeeded)));
    }
    return deletes;
  }

  #readsOf({ key, revision, version }: Condition, succeeded: boolean): readonly MicroOperation[] {
    const f = succeeded ? 'r' : 'not';
    if (version > 0) return [[f, versionKey(key), version]];
    const held = revision === 0 ? null : this.#values.get(nameOf(revision, key));
    // A failed comparison proves nothing about the value if several requests wrote it, since the key may hold the same
    // value at a different revision.
    const isAmbiguous = !succeeded && held !== null && (this.#writers.get(nameOf(held, key)) ?? 0) > 1;
    return held === undefined || isAmbiguous ? [] : [[f, key, held]];
  }

  #learn(responses: readonly Fields[]): void {
    for (const response of responses)
      for (const row of listIn(response, 'KVs')) this.#set(row['Key'], row['ModRevision'], valueOf(row));
  }

  #set(key: unknown, revision: unknown, value: unknown): void {
    this.#values.set(nameOf(revision, key), value);
  }

  /** Records the changes and leases of a transaction and, if it has a response, its conditions. */
  #note(request: Fields, output: Fields | undefined, steps: MicroOperation[]): void {
    const response = output?.['Txn'] as Fields | undefined;
    const results = listIn(response, 'Results');
    const revision = Number(output?.['Revision']);
    const changing = steps.filter(([f], i) => f === 'w' || (f === 'delete' && results[i]?.['Deleted'] !== 0));
    for (const [f, key] of changing) this.#changes.push({ key, revision, isPut: f === 'w', steps });
    for (const operation of branchOf(request, response ?? {})) {
      const { LeaseID: lease = 0, Key: key } = operation['Type'] === 'put-operation' ? objectIn(operation, 'Put') : {};
      if (lease !== 0) this.#leased.set(lease, (this.#leased.get(lease) ?? new Set()).add(key));
    }
    if (response === undefined) return;
    const conditions = listIn(request, 'Conditions').map((condition) => ({
      key: keyIn(condition),
      revision: Number(condition['ExpectedRevision'] ?? 0),
      version: Number(condition['ExpectedVersion'] ?? 0),
    }));
    const succeeded = response['Failure'] !== true;
    this.#comparisons.push({ conditions, succeeded, revision: changing.length > 0 ? revision - 1 : revision, steps });
  }
}

/** The key of a key's version counter. It is a list rather than a string, so that no range query includes it. */
function versionKey(key: unknown): unknown {
  return ['version', key];
}

/**
 * The response doesn't say which condition failed, so infer that from its revision. If all conditions were true at that
 * revision, returns them all, which makes the history contradictory.
 */
function failedAmong(
  { conditions, revision }: Comparison,
  changes: ReadonlyMap<unknown, readonly Change[]>,
): readonly Condition[] {
  const truths = conditions.map((expected) => {
    const field = expected.version > 0 ? 'version' : 'revision';
    const state = stateAt(revision, changes.get(expected.key) ?? []);
    return state && state[field] === expected[field];
  });
  return truths.every((truth) => truth === true) ? conditions : conditions.filter((_, i) => truths[i] === false);
}

/** A key's state at a revision, or undefined if one of its changes got no response. */
function stateAt(revision: number, changes: readonly Change[]): KeyState | undefined {
  if (Number.isNaN(revision) || changes.some((change) => Number.isNaN(change.revision))) return undefined;
  const earlier = changes.filter((change) => change.revision <= revision).sort((a, b) => a.revision - b.revision);
  const puts = earlier.slice(earlier.findLastIndex(({ isPut }) => !isPut) + 1);
  return { revision: puts.at(-1)?.revision ?? 0, version: puts.length };
}

function nameOf(value: unknown, key: unknown): string {
  return `${String(value)} ${String(key)}`;
}

function branchOf(request: Fields, response: Fields): readonly Fields[] {
  return listIn(request, response['Failure'] === true ? 'OperationsOnFailure' : 'OperationsOnSuccess');
}

function stepsOf(request: Fields, response: Fields): MicroOperation[] {
  const results = listIn(response, 'Results');
  return branchOf(request, response).map((operation, i) => {
    if (operation['Type'] === 'range-operation') return rangeOf(objectIn(operation, 'Range'), results[i]);
    if (operation['Type'] === 'delete-operation') return ['delete', keyIn(objectIn(operation, 'Delete'))];
    const put = objectIn(operation, 'Put');
    return ['w', keyIn(put), valueOf(put)];
  });
}

/**
 * Converts a range request to a step. If the request hit its limit, the range ends just after the last returned key. In
 * etcd, an end of `\0` means unbounded.
 */
function rangeOf(range: Fields, response: Fields | null | undefined): MicroOperation {
  const start = keyIn(range, 'Start');
  const end = range['End'];
  const rows = listIn(response, 'KVs').map((row) => [keyIn(row), valueOf(row)] as const);
  if ((end ?? '') === '') return ['r', start, rows[0]?.[1] ?? null];
  const isLimited = Number(response?.['Count'] ?? 0) > rows.length;
  if (isLimited) return ['range', start, `${String(rows.at(-1)?.[0] ?? start)}\0`, rows];
  // An end before the start makes the range empty.
  return ['range', start, end === '\0' ? null : String(end) < String(start) ? start : end, rows];
}

/** A row's value, or its hash if the value was too long for the report to store. */
function valueOf(row: Fields): unknown {
  const { Value: value = '', Hash: hash = 0 } = objectIn(row, 'Value');
  return hash === 0 ? value : hash;
}

function keyIn(fields: Fields, field = 'Key'): unknown {
  if (fields[field] === undefined) throw new HistoryError('is missing; expected a key', { field });
  return fields[field];
}

function objectIn(fields: Fields, field: string): Fields {
  const found = fields[field] ?? null;
  if (isPlainObject(found)) return found;
  throw new HistoryError(`${show(found)} is not valid in an etcd report; expected an object`, { field });
}

/** Reads a list field. Null counts as empty, because Go encodes nil slices that way. */
function listIn(fields: Fields | null | undefined, field: string): readonly Fields[] {
  const found = fields?.[field] ?? [];
  if (Array.isArray(found) && found.every(isPlainObject)) return found;
  throw new HistoryError(`${show(found)} is not valid in an etcd report; expected a list of objects`, { field });
}
