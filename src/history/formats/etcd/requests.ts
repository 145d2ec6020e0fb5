// Reads the requests and responses in a report of etcd's robustness tests. Their fields are those of the Go types in
// etcd's tests/robustness/model/types.go.
import { isPlainObject } from '../../canonical.ts';
import { HistoryError, show } from '../../history-error.ts';
import type { Fields } from '../../text/values.ts';

/** A key in a reply. Older reports lack its version. */
export interface EtcdRow {
  readonly key: string;
  readonly value: unknown;
  readonly revision: number | undefined;
  readonly version: number | undefined;
}

/** The result of one action. etcd's tests use this form for all kinds, and leave the fields of the others empty. */
export interface EtcdResult {
  readonly rows: readonly EtcdRow[];
  readonly count: number | undefined;
  readonly deleted: number | undefined;
}

export interface EtcdRange {
  readonly type: 'range';
  readonly key: string;
  /** Excluded from the range. Null if the range is unbounded. */
  readonly end: string | null;
  readonly isSingle: boolean;
  readonly limit: number;
  readonly isKeysOnly: boolean;
}

export type EtcdAction =
  | EtcdRange
  | { readonly type: 'put'; readonly key: string; readonly value: unknown; readonly lease: unknown }
  | { readonly type: 'delete'; readonly key: string };

/** A transaction's condition on one key. A missing key has the revision and version 0. */
export interface EtcdCondition {
  readonly key: string;
  readonly field: 'revision' | 'version';
  readonly expected: number;
}

export interface EtcdResponse {
  /** The store's revision after the request. */
  readonly revision: number | undefined;
  readonly succeeded: boolean;
  readonly results: readonly EtcdResult[];
}

/** Any request, as a transaction. */
export interface EtcdRequest {
  readonly conditions: readonly EtcdCondition[];
  readonly onSuccess: readonly EtcdAction[];
  readonly onFailure: readonly EtcdAction[];
  /** Set if a range asks for this past revision. */
  readonly readsAt?: number | undefined;
  /** Set if the request revokes this lease. */
  readonly revokes?: unknown;
  /** Undefined if the client got an error, so that the request may or may not have taken effect. */
  readonly response: EtcdResponse | undefined;
}

const BODIES = ['Range', 'Txn', 'LeaseGrant', 'LeaseRevoke', 'Defragment', 'Compact'];
const RANGE_FIELDS = ['Start', 'End', 'Limit', 'KeysOnly'];
const TYPES = ['range', 'txn', 'leaseGrant', 'leaseRevoke', 'defragment', 'compact'];
const EMPTY: readonly unknown[] = [null, '', 0, false];

/** Whether a record is an operation of etcd's robustness tests: a request and its response, nested in Porcupine's fields. */
export function isEtcdOperation({ Input: input, Call: call }: Fields): boolean {
  return call !== undefined && isPlainObject(input) && typeof input['Type'] === 'string' && 'Txn' in input;
}

/**
 * Returns undefined for a compaction or a defragmentation, whose response tells nothing about keys or the revision.
 *
 * @throws HistoryError for an unknown type of request, an invalid field, or an unknown field that is set
 */
export function parseEtcdRequest(record: Fields): EtcdRequest | undefined {
  const input = objectIn(record, 'Input', ['Type', ...BODIES]);
  const outputFields = [...BODIES, 'Revision', 'Error', 'ClientError', 'member-id'];
  const output = (record['Output'] ?? null) === null ? {} : objectIn(record, 'Output', outputFields);
  const type = input['Type'];
  if (type === 'compact' || type === 'defragment') return undefined;
  const responseIn = (field: string, known: readonly string[], resultsIn: (body: Fields) => readonly Fields[]) => {
    if ((output[field] ?? null) === null || (output['Error'] ?? '') !== '') return undefined;
    const body = objectIn(output, field, known);
    const results = resultsIn(body).map(parseResult);
    return { revision: integerIn(output, 'Revision'), succeeded: body['Failure'] !== true, results };
  };
  const plain = { conditions: [], onSuccess: [], onFailure: [] };
  if (type === 'leaseGrant') return { ...plain, response: responseIn('LeaseGrant', ['LeaseID'], () => []) };
  if (type === 'leaseRevoke') {
    const revokes = objectIn(input, 'LeaseRevoke', ['LeaseID'])['LeaseID'];
    return { ...plain, revokes, response: responseIn('LeaseRevoke', [], () => []) };
  }
  if (type === 'range') {
    const range = objectIn(input, 'Range', [...RANGE_FIELDS, 'Revision']);
    const revision = integerIn(range, 'Revision') ?? 0;
    const response = responseIn('Range', ['KVs', 'Count'], (body) => [body]);
    return { ...plain, onSuccess: [parseRange(range)], readsAt: revision > 0 ? revision : undefined, response };
  }
  if (type !== 'txn')
    throw new HistoryError(`unknown request ${show(type)}; expected ${TYPES.join(', ')}`, { field: 'Input.Type' });
  const txn = objectIn(input, 'Txn', ['Conditions', 'OperationsOnSuccess', 'OperationsOnFailure']);
  const actionsIn = (field: string): readonly EtcdAction[] =>
    listIn(txn, field, ['Type', 'Range', 'Put', 'Delete']).map(parseAction);
  return {
    conditions: listIn(txn, 'Conditions', ['Key', 'ExpectedRevision', 'ExpectedVersion']).map(parseCondition),
    onSuccess: actionsIn('OperationsOnSuccess'),
    onFailure: actionsIn('OperationsOnFailure'),
    response: responseIn('Txn', ['Failure', 'Results'], (body) => listIn(body, 'Results', ['KVs', 'Count', 'Deleted'])),
  };
}

function parseCondition(condition: Fields): EtcdCondition {
  const key = keyIn(condition);
  const version = integerIn(condition, 'ExpectedVersion') ?? 0;
  if (version > 0) return { key, field: 'version', expected: version };
  return { key, field: 'revision', expected: integerIn(condition, 'ExpectedRevision') ?? 0 };
}

function parseAction(operation: Fields): EtcdAction {
  const type = operation['Type'];
  if (type === 'range-operation') return parseRange(objectIn(operation, 'Range', RANGE_FIELDS));
  if (type === 'delete-operation') return { type: 'delete', key: keyIn(objectIn(operation, 'Delete', ['Key'])) };
  if (type !== 'put-operation') throw invalid(operation, 'Type', 'range-operation, put-operation or delete-operation');
  const put = objectIn(operation, 'Put', ['Key', 'Value', 'LeaseID']);
  return { type: 'put', key: keyIn(put), value: valueIn(put), lease: put['LeaseID'] ?? 0 };
}

/** In etcd, an empty end asks for a single key, and an end of `\0` means unbounded. */
function parseRange(range: Fields): EtcdRange {
  const key = keyIn(range, 'Start');
  const isSingle = (range['End'] ?? '') === '';
  const end = isSingle ? `${key}\0` : keyIn(range, 'End');
  const limit = integerIn(range, 'Limit') ?? 0;
  const options = { limit: limit > 0 ? limit : Infinity, isKeysOnly: range['KeysOnly'] === true };
  return { type: 'range', key, end: end === '\0' && !isSingle ? null : end, isSingle, ...options };
}

function parseResult(result: Fields): EtcdResult {
  const rows = listIn(result, 'KVs', ['Key', 'Value', 'ModRevision', 'Version']).map((row) => ({
    key: keyIn(row),
    value: valueIn(row),
    revision: integerIn(row, 'ModRevision'),
    version: integerIn(row, 'Version'),
  }));
  return { rows, count: integerIn(result, 'Count'), deleted: integerIn(result, 'Deleted') };
}

/** A value, or its hash if the value was too long for the report to store. */
function valueIn(fields: Fields): unknown {
  const { Value: value = '', Hash: hash = 0 } = objectIn(fields, 'Value', ['Value', 'Hash']);
  return hash === 0 ? value : hash;
}

function keyIn(fields: Fields, field = 'Key'): string {
  const found = fields[field];
  if (found === undefined) throw new HistoryError('is missing; expected a key', { field });
  if (typeof found !== 'string') throw invalid(fields, field, 'a key');
  return found;
}

function integerIn(fields: Fields, field: string): number | undefined {
  const found = fields[field];
  if (found !== undefined && !Number.isSafeInteger(found)) throw invalid(fields, field, 'an integer');
  return found as number | undefined;
}

function objectIn(fields: Fields, field: string, known: readonly string[]): Fields {
  const found = fields[field];
  if (!isPlainObject(found)) throw invalid(fields, field, 'an object');
  return withOnly(known, found, field);
}

/** Reads a list field. Null counts as empty, because Go encodes nil slices that way. */
function listIn(fields: Fields, field: string, known: readonly string[]): readonly Fields[] {
  const found = fields[field] ?? [];
  if (!Array.isArray(found) || !found.every(isPlainObject)) throw invalid(fields, field, 'a list of objects');
  return found.map((item) => withOnly(known, item, field));
}

/** Go writes every field, so an option that etcd's tests have gained matters only in the requests that set it. */
function withOnly(known: readonly string[], fields: Fields, parent: string): Fields {
  const other = Object.keys(fields).find((name) => !known.includes(name) && !EMPTY.includes(fields[name]));
  if (other === undefined) return fields;
  const problem = `is ${show(fields[other])}, but capcheck doesn't know what that means, so it can't check this report`;
  throw new HistoryError(problem, { field: `${parent}.${other}` });
}

function invalid(fields: Fields, field: string, expected: string): HistoryError {
  return new HistoryError(`${show(fields[field] ?? null)} is not valid in an etcd report; expected ${expected}`, {
    field,
  });
}

/** The actions of the branch that was taken, each with its result. Empty if there was no response. */
export function performedBy({ onSuccess, onFailure, response }: EtcdRequest): readonly PerformedAction[] {
  if (response === undefined) return [];
  const none = { rows: [], count: undefined, deleted: undefined };
  return (response.succeeded ? onSuccess : onFailure).map((action, i) => ({
    action,
    result: response.results[i] ?? none,
  }));
}

export interface PerformedAction {
  readonly action: EtcdAction;
  readonly result: EtcdResult;
}

/** Whether an action changed its key, and so raised the store's revision. */
export function isEtcdChange({ action, result }: PerformedAction): boolean {
  return action.type === 'put' || (action.type === 'delete' && result.deleted !== 0);
}
