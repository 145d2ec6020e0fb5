import type { Invocation, Outcome } from '../history/history.ts';
import type { Operation } from '../history/operation.generated.ts';
import { isLogOperations, type LogOperation, logSentence } from './log-sentence.ts';
import { counterWords, listText, stampText } from './plain-text.ts';
import { type Fields, found, isFields, isMicroOperation, plainValue, shown, valueText } from './values.ts';

/** A client operation in short notation, with its result if known: `write 3 = 17`, `r 1 → [5 6], append 2 7`. */
export function operationText({ invoke, completion, outcome }: Invocation): string {
  const { f } = invoke;
  const isKnown = outcome === 'ok' && completion !== undefined;
  const value = isKnown ? completion.value : invoke.value;
  if (Array.isArray(value) && value.length > 0 && value.every(isMicroOperation))
    return value.map((micro) => microOperationText(micro, isKnown)).join(', ');
  if (isLogOperations(value)) return logSentence(value, isKnown);
  if (isFields(value) && 'cart' in value) return cartText(f, value, isKnown);
  if (isFields(value) && 'amount' in value && 'from' in value)
    return `${f} ${valueText(value['amount'])} from ${valueText(value['from'])} to ${valueText(value['to'])}`;
  if (isFields(value) && isFields(invoke.value) && f !== 'balances') return fieldsText(f, invoke.value, value);
  if (Array.isArray(invoke.value) && Array.isArray(value) && value.length === 2 && f !== 'txn')
    return registerText(f, value[0], value[1], isKnown);
  if (!isKnown || f === 'write' || f === 'put' || valueText(value) === valueText(invoke.value))
    return withArgument(f, invoke.value);
  return `${f} → ${isFields(value) ? plainValue(value) : valueText(value)}`;
}

/** A request without the names of its fields, and the answer: `locate d1 airport`, `trip t1 → status ended`. */
function fieldsText(f: string, asked: Fields, answered: Fields): string {
  const given = Object.values(asked).filter((field) => field !== null && typeof field !== 'object');
  const results = Object.entries(answered).filter(([name, field]) => field !== null && (asked[name] ?? null) === null);
  const told = results.length === 0 ? '' : ` → ${plainValue(Object.fromEntries(results))}`;
  return `${[f, ...given.map(shown)].join(' ')}${told}`;
}

function microOperationText([f, key, value]: readonly [string, unknown, unknown], isKnown: boolean): string {
  if (f === 'r') return `r ${valueText(key)}${resultText(value, isKnown)}`;
  if (f === 'w') return `w ${valueText(key)} = ${valueText(value)}`;
  return `${f} ${valueText(key)} ${valueText(value)}`;
}

function cartText(f: string, { cart, item, items }: Readonly<Record<string, unknown>>, isKnown: boolean): string {
  if (f === 'add') return `add ${valueText(item)} to ${valueText(cart)}`;
  if (f === 'remove') return `remove ${valueText(item)} from ${valueText(cart)}`;
  return `${f} ${valueText(cart)}${resultText(items, isKnown)}`;
}

function registerText(f: string, key: unknown, value: unknown, isKnown: boolean): string {
  if (f === 'write' || f === 'put') return `${f} ${valueText(key)} = ${valueText(value)}`;
  if (f === 'cas' && Array.isArray(value) && value.length === 2)
    return `cas ${valueText(key)} ${valueText(value[0])} → ${valueText(value[1])}`;
  return `${f} ${valueText(key)}${resultText(value, isKnown)}`;
}

/** Shows a known result even if it is empty, since this may be the anomaly. */
function resultText(value: unknown, isKnown: boolean): string {
  return isKnown ? ` → ${valueText(value)}` : '';
}

function withArgument(f: string, value: unknown): string {
  const isBlank = isFields(value) && Object.values(value).every((field) => field === null);
  return value === null || value === undefined || isBlank ? f : `${f} ${valueText(value)}`;
}

/** Signs and words of the outcomes, so that colour is not the only distinction. */
export const OUTCOME_TEXT: Readonly<Record<Outcome, { readonly sign: string; readonly word: string }>> = {
  ok: { sign: '●', word: 'ok' },
  fail: { sign: '×', word: 'fail' },
  info: { sign: '?', word: 'info' },
};

const STANDARD_FIELDS: ReadonlySet<string> = new Set(['index', 'time', 'process', 'type', 'f', 'value', 'error']);

/** Fields that Jepsen's format doesn't have, such as `commitTimestamp`; undefined if there are none. */
export function extraFields(operation: Operation): Readonly<Record<string, unknown>> | undefined {
  const extra = Object.entries(operation).filter(([name]) => !STANDARD_FIELDS.has(name));
  return extra.length === 0 ? undefined : Object.fromEntries(extra);
}

/** Such fields in words, for example `commit timestamp 5.852162 s, replica n3`. Omits false and empty ones. */
export function extraText(fields: Readonly<Record<string, unknown>>): string {
  return Object.entries(fields)
    .filter(([, value]) => value !== false && !(Array.isArray(value) && value.length === 0))
    .filter(([name, value]) => name !== 'client' && (name !== 'attempts' || value !== 1))
    .map(([name, value]) => {
      if (name === 'unasked') return 'its client had no connection';
      if (name === 'node') return `answered by ${shown(value)}`;
      if (name === 'isDegraded') return 'a degraded answer';
      if (name === 'attempts') return `after ${shown(value)} attempts`;
      if (name === 'underLease' && Array.isArray(value)) return `under ${listText(value.map(leaseText))}`;
      if (value === true) return counterWords(name).replace(/\?$/, '');
      if (name.endsWith('Timestamps') && Array.isArray(value))
        return `${counterWords(name)} ${listText(value.map(Number).map(stampText))}`;
      const isStamp = name.endsWith('Timestamp') && typeof value === 'number';
      return `${counterWords(name)} ${isStamp ? stampText(value) : found(value)}`;
    })
    .join(', ');
}

/** The lease of a leader's answer, such as `ballot 65 of g1`. */
function leaseText(lease: unknown): string {
  return isFields(lease) ? `ballot ${shown(lease['ballot'])} of ${shown(lease['group'])}` : shown(lease);
}

/**
 * The keys that a client operation reads or writes, as text: registers, carts, accounts, items, partitions, idempotency
 * keys.
 */
export function keysOf({ invoke, completion }: Invocation): readonly string[] {
  const value = invoke.value ?? completion?.value;
  if (isLogOperations(value)) return partitionsOf(isLogOperations(completion?.value) ? completion.value : value);
  if (Array.isArray(value)) return keysOfList(value);
  if (typeof value !== 'object' || value === null) return [];
  for (const name of ['cart', 'item', 'key', 'trip', 'driver', 'cell'] as const)
    if (name in value) return [nameOf((value as Fields)[name])];
  if ('from' in value && 'to' in value) return [nameOf(value.from), nameOf(value.to)];
  return invoke.f === 'balances' ? Object.keys(value) : [];
}

function partitionsOf(operations: readonly LogOperation[]): readonly string[] {
  const names = operations.flatMap(([f, what]) =>
    f === 'poll' ? (isFields(what) ? polledFrom(what) : []) : [nameOf(what)],
  );
  return [...new Set(names)];
}

/** The partitions from which a poll got records. The poll itself names all partitions. */
function polledFrom(partitions: Fields): readonly string[] {
  return Object.entries(partitions).flatMap(([name, records]) =>
    Array.isArray(records) && records.length > 0 ? [name] : [],
  );
}

function keysOfList(list: readonly unknown[]): readonly string[] {
  if (list.every(isMicroOperation)) return [...new Set(list.map(([, key]) => nameOf(key)))];
  return list.length === 2 && !Array.isArray(list[0]) ? [nameOf(list[0])] : [];
}

function nameOf(key: unknown): string {
  return typeof key === 'string' ? key : valueText(key);
}
