// Proposes `--map` and `--rename` for a table or a log, from the names and contents of its fields.
import { parseDate, withYearFirst } from '../../history/dates.ts';
import { errorName } from '../../history/error-names.ts';
import type { Fix } from '../../history/history-error.ts';
import { outcomeOfWord } from '../../history/outcome-words.ts';
import { PAYMENT_FIELDS } from '../../history/payment-names.ts';
import { FIELDS, type ForeignNames } from '../../history/rename-fields.ts';
import type { Fields } from '../../history/text/values.ts';
import { usualField } from '../../history/usual-names.ts';

/** Names for one operation. If a check has several of a line, the first is meant. */
const SYNONYMS: readonly (readonly string[])[] = [
  'read get select load fetch r list smembers',
  'write put set update store upsert w',
  'cas compareandset compareandswap',
  'add insert sadd increment incr incrby inc',
  'delete remove del srem',
  'enqueue lpush rpush produce',
  'dequeue lpop rpop consume',
  'acquire lock',
  'release unlock',
  'charge pay payment',
  'list-charges list statement',
  'txn transaction tx',
].map((line) => line.split(' '));

const COMPLETION = /return|end|response|reply|complet|finish|done|rec(?:ei)?v|^res/i;
const INVOCATION = /invo|call|start|begin|req|sen[td]/i;
const ERROR = /fail|err|time/i;

/** @param operations the names that the check knows */
export function suggestNames(records: readonly Fields[], given: ForeignNames, operations: readonly string[]): Fix {
  const names = [...new Set(records.flatMap(Object.keys))];
  const isPayments = operations.includes('charge');
  const map = new Map<string, string>();
  const fieldOf = (name: string): string => given.fields?.get(name) ?? map.get(name) ?? name;
  const nameOf = (field: string): string | undefined => names.find((name) => fieldOf(name) === field);
  const isFree = (name: string): boolean => fieldOf(name) === name && (name === 'type' || !FIELDS.includes(name));
  const choose = (field: string, fits = (name: string): boolean => usualField(name) === field): void => {
    const name = nameOf(field) === undefined ? names.find((one) => isFree(one) && fits(one)) : undefined;
    if (name !== undefined) map.set(name, field);
  };

  choose('f', (name) => wordsIn(records, name).some((word) => operationFor(word, operations) !== undefined));
  choose('f');
  // The other records are messages.
  const calls = records.filter((record) => (nameOf('f') ?? names[0]!) in record);
  choose('type', (name) => {
    const types = wordsIn(calls, name).map(typeFor);
    return types.includes('invoke') && types.length > 1 && !types.includes(undefined);
  });

  const types = wordsIn(calls, nameOf('type') ?? '').filter((word) => given.words?.has(word) !== true);
  const hasInvocations =
    types.some((word) => typeFor(word) === 'invoke') || [...(given.words?.values() ?? [])].includes('invoke');
  const isDate = (name: string): boolean =>
    wordsIn(calls, name).some((word) => parseDate(withYearFirst(word, 'dmy')) ?? parseDate(withYearFirst(word, 'mdy')));
  const times = hasInvocations ? ['time'] : ['call', 'return'];
  for (const field of times) choose(field);
  if (times.length === 1 || nameOf('return') !== undefined) choose(times[0]!, (name) => usualField(name) === 'time');
  if (names.filter(isDate).length >= times.length) for (const field of times) choose(field, isDate);

  // A call with only one time is a completion.
  if (nameOf('call') === undefined) choose('time');

  const isBank = operations.includes('transfer');
  if (isBank && names.includes('amount') && fieldOf('amount') === 'amount') map.set('amount', 'value.amount');
  const data = isPayments ? PAYMENT_FIELDS : isBank ? ['value.from', 'value.to'] : ['key', 'value'];
  for (const field of ['process', 'error', ...data]) choose(field);
  if (isPayments) choose('idempotencyKey', (name) => usualField(name) === 'key');
  // With two rows for an operation, the completion's value is the result.
  const result = names.find((name) => isFree(name) && usualField(name) === 'result');
  if (result !== undefined && (hasInvocations || nameOf('result') === undefined))
    map.set(result, hasInvocations ? 'value' : 'result');

  // What an update returns may only say whether it succeeded.
  const answered = calls.filter(({ result: answer = null }) => answer !== null);
  const isSuccess = (call: Fields): boolean =>
    typeof call['result'] === 'boolean' && !['read', 'get', 'contains'].includes(call[nameOf('f') ?? ''] as string);
  if (nameOf('type') === undefined && answered.length > 0 && answered.every(isSuccess)) map.set('result', 'type');

  const fs = wordsIn(calls, nameOf('f') ?? '').filter((word) => given.words?.has(word) !== true);
  const words = [
    ...fs.map((word) => [word, operationFor(word, operations)]),
    ...types.map((word) => [word, outcomeOfWord(word) === undefined ? typeFor(word) : word]),
  ];
  const rename = words.filter(([word, ours]) => ours !== undefined && ours !== word);
  // A column may be named in any case, but the same field in a list of payments may not.
  const inLists = records
    .flatMap(Object.values)
    .flatMap((cell) => (Array.isArray(cell) ? Object.keys(Object(cell[0]) as object) : []));
  const pairs = [...map].map(
    ([name, field]) => `${inLists.find((one) => one.toLowerCase() === name.toLowerCase()) ?? name}=${field}`,
  );
  return { flags: { map: pairs, rename: rename.map((pair) => pair.join('=')) } };
}

function wordsIn(records: readonly Fields[], name: string): readonly string[] {
  return [...new Set(records.map((record) => record[name]).filter((word) => typeof word === 'string'))];
}

function operationFor(word: string, operations: readonly string[]): string | undefined {
  const plain = errorName(word);
  const synonyms = SYNONYMS.filter((line) => line.includes(plain)).flat();
  return operations.find((f) => errorName(f) === plain) ?? synonyms.find((f) => operations.includes(f));
}

function typeFor(word: string): string | undefined {
  if (outcomeOfWord(word) !== undefined) return outcomeOfWord(word);
  if (ERROR.test(word)) return 'info';
  if (COMPLETION.test(word) && !/send/i.test(word)) return 'ok';
  return INVOCATION.test(word) ? 'invoke' : undefined;
}
