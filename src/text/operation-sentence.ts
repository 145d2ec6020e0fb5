import type { Invocation } from '../history/history.ts';
import { cellNoun, cellSentence } from './cell-sentence.ts';
import { chatNoun, chatSentence } from './chat-sentence.ts';
import { isLogOperations, logSentence, recordText } from './log-sentence.ts';
import { operationText } from './operation-text.ts';
import { clipped, countOf, durationText, listText, words } from './plain-text.ts';
import { reservationNoun, reservationSentence } from './reservation-sentence.ts';
import { timelineNoun, timelineSentence } from './timeline-sentence.ts';
import { tripNoun, tripSentence } from './trip-sentence.ts';
import { found, isFields, isMicroOperation, plainValue, shown, shownKey } from './values.ts';
import { viewingNoun, viewingSentence } from './viewing-sentence.ts';
import { workflowNoun, workflowSentence } from './workflow-sentence.ts';

const MOST_ENTRIES = 8;

/** The predicate of a sentence about an operation and its result, such as `writes 17 to register 3`. */
export function operationSentence(invocation: Invocation): string {
  const { invoke, completion, outcome } = invocation;
  const isKnown = outcome === 'ok' && completion !== undefined;
  const value = isKnown ? completion.value : invoke.value;
  if (isFields(value)) return fieldsSentence(invocation, value, isKnown);
  if (isLogOperations(value)) return logSentence(value, isKnown);
  if (!Array.isArray(value)) return plainSentence(invocation, value, isKnown);
  if (value.length > 0 && value.every(invoke.f === 'txn' ? Array.isArray : isMicroOperation)) {
    const parts = listText(value.map((micro) => microSentence(micro as readonly unknown[], isKnown)));
    if (invoke.f === 'txn') return `runs a transaction that ${parts}`;
    return `${invoke.f === 'snapshot' ? 'takes a snapshot that' : `runs a ${invoke.f} that`} ${parts}`;
  }
  if (invoke.f === 'assign') return `starts to read ${listText(value.map(shown))}`;
  // Without a key in the request, a list of two is not a key and its value.
  if (!Array.isArray(invoke.value)) return plainSentence(invocation, value, isKnown);
  return value.length === 2
    ? registerSentence(invoke.f, value[0], value[1], isKnown)
    : `does ${operationText(invocation)}`;
}

const LONGEST_ERROR = 260;
const NANOS_PER_MICRO = 1000;

/**
 * The outcome of an operation from the client's point of view, such as `Refused after 3 ms: sold out.`
 *
 * @param tookNanos undefined in a history without times
 */
export function outcomeSentence(invocation: Invocation, tookNanos: number | undefined): string {
  const { completion, outcome } = invocation;
  if (completion === undefined) return 'It never returned.';
  // An operation that took no time ran in the client alone, so no server acknowledged it.
  if (outcome === 'ok' && tookNanos !== undefined && tookNanos < NANOS_PER_MICRO) return '';
  const after = tookNanos === undefined ? '' : ` after ${durationText(Math.round(tookNanos / NANOS_PER_MICRO))}`;
  if (outcome === 'ok') return `${isReading(invocation) ? 'Answered' : 'Acknowledged'}${after}.`;
  const { error } = completion;
  const why = error === undefined ? '' : `: ${clipped(plainValue(error), LONGEST_ERROR)}`;
  return `${outcome === 'fail' ? 'Refused' : 'Its outcome stays unknown'}${after}${why}.`;
}

function isReading(invocation: Invocation): boolean {
  const { value } = invocation.invoke;
  if (Array.isArray(value) && value.length > 0 && value.every(isMicroOperation)) return value.every(([f]) => f === 'r');
  return /^(?:reads|looks|asks|polls)\b/.test(operationSentence(invocation));
}

function microSentence([f, key, value, last]: readonly unknown[], isKnown: boolean): string {
  if (f === 'range')
    return `reads the keys from ${shown(key ?? 'first')} to ${shown(value ?? 'last')}${rowsText(last, isKnown)}`;
  if (f === 'predicate') return `looks for values ${plainValue(key)}${rowsText(value, isKnown)}`;
  if (f === 'inc') return `adds ${shown(value)} to ${shownKey(key)}`;
  if (f === 'not') return `finds that ${shownKey(key)} is not ${shown(value ?? 'missing')}`;
  if (f === 'cas' || f === 'delete') return registerSentence(f, key, [value, last], isKnown);
  if (f === 'r' || f === 'read')
    return isKnown ? `reads ${shownKey(key)} and finds ${found(value)}` : `reads ${shownKey(key)}`;
  if (f === 'w' || f === 'write') return `writes ${shown(value)} to ${shownKey(key)}`;
  return f === 'append'
    ? `appends ${shown(value)} to ${shownKey(key)}`
    : `does ${shown(f)} ${shownKey(key)} ${shown(value)}`;
}

function rowsText(rows: unknown, isKnown: boolean): string {
  if (!isKnown || !Array.isArray(rows)) return '';
  return ` and finds ${rows.map((row) => [row].flat().map(shown).join(' = ')).join(', ') || 'nothing'}`;
}

function registerSentence(f: string, key: unknown, value: unknown, isKnown: boolean): string {
  if (f === 'write' || f === 'put') return `writes ${shown(value)} to ${shownKey(key)}`;
  if (f === 'delete') return `deletes ${shownKey(key)}`;
  if (f === 'cas' && Array.isArray(value)) {
    if (value[0] === null) return `writes ${shown(value[1])} to ${shownKey(key)} if that is empty`;
    return `changes ${shownKey(key)} from ${shown(value[0])} to ${shown(value[1])}`;
  }
  if (f === 'cas') return `changes ${shown(key)} to ${shown(value)}`;
  if (f !== 'read' && f !== 'get') return `does ${f} on ${shown(key)}: ${shown(value)}`;
  return isKnown ? `reads ${shownKey(key)} and finds ${found(value)}` : `reads ${shownKey(key)}`;
}

function fieldsSentence({ invoke }: Invocation, value: Readonly<Record<string, unknown>>, isKnown: boolean): string {
  if ('cart' in value) {
    if (invoke.f === 'add') return `adds ${shown(value['item'])} to ${shown(value['cart'])}`;
    if (invoke.f === 'remove') return `removes ${shown(value['item'])} from ${shown(value['cart'])}`;
    return isKnown
      ? `looks into ${shown(value['cart'])} and finds ${found(value['items'])}`
      : `looks into ${shown(value['cart'])}`;
  }
  if (isFields(invoke.value) && 'key' in invoke.value && 'amount' in invoke.value)
    return paymentSentence(invoke.f, invoke.value);
  if ('amount' in value && 'from' in value)
    return `moves ${shown(value['amount'])} from ${shown(value['from'])} to ${shown(value['to'])}`;
  if (invoke.f === 'move' && 'at' in value && 'from' in value)
    return `moves the replica of key ${shown(value['at'])} away from ${shown(value['from'])}`;
  const isBank = invoke.f === 'read' && invoke.value === null && Object.values(value).every(Number.isInteger);
  if (isBank) return `reads ${listText(Object.entries(value).map(([name, held]) => `${shown(held)} in ${name}`))}`;
  if (invoke.f === 'balances') {
    const total = Object.values(value).reduce((sum: number, balance) => sum + Number(balance), 0);
    return isKnown ? `reads all balances, ${total} in total` : 'reads all balances';
  }
  if (Array.isArray(value['entries'])) return entriesSentence(value['entries']);
  const special =
    reservationSentence(invoke.f, value) ??
    cellSentence(invoke.f, value, isKnown) ??
    tripSentence(invoke.f, value, isKnown) ??
    viewingSentence(invoke.f, value, isKnown) ??
    workflowSentence(invoke.f, value) ??
    timelineSentence(invoke.f, value, isKnown) ??
    chatSentence(invoke.f, value, isKnown);
  return special ?? `asks for ${words(invoke.f)}: ${plainValue(value)}`;
}

function paymentSentence(f: string, { key, order, amount, merchant, card }: Readonly<Record<string, unknown>>): string {
  const what = order === undefined ? '' : ` from ${shown(order)}`;
  const whom = merchant === undefined ? '' : `, for merchant ${shown(merchant)}`;
  const how = card === undefined || card === 'good' ? '' : `, by a card that is ${shown(card)}`;
  return `asks for a ${words(f)} of ${shown(amount)}${what} under the key ${shown(key)}${whom}${how}`;
}

function entriesSentence(entries: readonly unknown[]): string {
  if (entries.length === 0) return 'reads the whole ledger and finds no entry';
  const names = entries.slice(0, MOST_ENTRIES).map((entry) => (isFields(entry) ? found(entry['reference']) : '?'));
  const more = entries.length > MOST_ENTRIES ? ' …' : '';
  return `reads the whole ledger and finds ${countOf(entries.length, 'entry')}: ${names.join(', ')}${more}`;
}

/** Verbs of operations that are told by their argument: the answer may be no more than `OK`. */
const UPDATES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    write: 'writes',
    put: 'writes',
    append: 'appends',
    add: 'adds',
    broadcast: 'broadcasts',
    enqueue: 'enqueues',
    push: 'pushes',
  }),
);

function plainSentence({ invoke }: Invocation, value: unknown, isKnown: boolean): string {
  if (invoke.f === 'read' || invoke.f === 'get') return isKnown ? `reads ${found(value)}` : 'reads';
  if (UPDATES.has(invoke.f)) return `${UPDATES.get(invoke.f)} ${shown(invoke.value ?? value)}`;
  if (['dequeue', 'pop', 'drain'].includes(invoke.f)) return isKnown ? `${invoke.f}s ${found(value)}` : `${invoke.f}s`;
  if (invoke.f === 'generate')
    return `asks for an id${isKnown ? ` and gets ${[value].flat().map(shown).join('/')}` : ''}`;
  if (invoke.f === 'acquire' || invoke.f === 'release') return `${invoke.f}s the lock`;
  return `asks for ${words(invoke.f)}${value === null || value === undefined ? '' : ` ${shown(value)}`}`;
}

const NAMES: Readonly<Record<string, string>> = {
  txn: 'transaction',
  balances: 'reading of all balances',
  journal: 'reading of the ledger',
  process: 'turn of processing',
};

/** An operation as a noun, such as `transaction`, `write of 17 to x` or `charge of 1 for order-3`. */
export function operationNoun({ invoke }: Invocation): string {
  const { f, value } = invoke;
  if (Array.isArray(value)) return listNoun(f, value);
  if (isFields(value)) return fieldsNoun(f, value);
  return value === null || value === undefined ? nameOf(f) : `${nameOf(f)} of ${shown(value)}`;
}

function listNoun(f: string, value: readonly unknown[]): string {
  if (f === 'send' && value.every(isMicroOperation)) {
    const places = [...new Set(value.map(([, place]) => shown(place)))];
    return `send of ${listText(value.map(([, , record]) => recordText(record)))} to ${listText(places)}`;
  }
  if (isLogOperations(value) || value.every(isMicroOperation)) return nameOf(f);
  if (value.length !== 2 || f === 'txn') return nameOf(f);
  const [key, argument] = value as readonly [unknown, unknown];
  if (f === 'write' || f === 'put') return `write of ${shown(argument)} to ${shownKey(key)}`;
  if (f === 'cas' && Array.isArray(argument)) return `conditional write of ${shown(argument[1])} to ${shownKey(key)}`;
  if (f === 'cas' && typeof key === 'number') return `change from ${key} to ${shown(argument)}`;
  return `${f === 'get' ? 'read' : nameOf(f)} of ${shownKey(key)}`;
}

function fieldsNoun(f: string, value: Readonly<Record<string, unknown>>): string {
  if ('cart' in value) {
    if (f === 'add') return `addition of ${shown(value['item'])} to ${shown(value['cart'])}`;
    if (f === 'remove') return `removal of ${shown(value['item'])} from ${shown(value['cart'])}`;
    return `look into ${shown(value['cart'])}`;
  }
  if ('amount' in value && 'key' in value)
    return `${nameOf(f)} of ${shown(value['amount'])} for ${shown(value['key'])}`;
  if ('from' in value && 'to' in value && 'amount' in value)
    return `transfer of ${shown(value['amount'])} from ${shown(value['from'])} to ${shown(value['to'])}`;
  return (
    reservationNoun(f, value) ??
    cellNoun(f, value) ??
    tripNoun(f, value) ??
    viewingNoun(f, value) ??
    workflowNoun(f, value) ??
    timelineNoun(f, value) ??
    chatNoun(f, value) ??
    [nameOf(f), plainValue(value)].join(' of ').replace(/ of $/, '')
  );
}

function nameOf(f: string): string {
  return (Object.hasOwn(NAMES, f) ? NAMES[f] : undefined) ?? words(f);
}
