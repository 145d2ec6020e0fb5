import type { Operation } from '../history/operation.generated.ts';
import { CHAT_STATEMENTS } from './chat-sentence.ts';
import { placeInLog } from './log-sentence.ts';
import { countOf, listText, stampText, words } from './plain-text.ts';
import { levelsText } from './reservation-sentence.ts';
import { RING_STATEMENTS } from './trip-sentence.ts';
import { CALL_STATEMENTS } from './viewing-sentence.ts';
import { type Fields, found, isFields, isNamedIn, plainValue, shown } from './values.ts';

const SENTENCES: Readonly<Record<string, (value: Fields, about: string) => string | undefined>> = {
  lease: ({ group, ballot, from, until, released }) => {
    const claim = released === true ? 'gives up the lease of group' : 'claims to lead group';
    const span = `from ${stampText(Number(from))} to ${stampText(Number(until))}`;
    return `${claim} ${shown(group)} ${span}, under ballot ${shown(ballot)}`;
  },
  'network-entry': ({ type, amount, reference, merchant }) =>
    networkSentence(type, shown(amount), `for ${shown(reference)} of merchant ${shown(merchant)}`),
  'event-applied': ({ type, reference, sequence }) =>
    `applies event ${shown(sequence)} (${shown(type)}) of ${shown(reference)}`,
  'replica-state': ({ keys }, about) => (isFields(keys) ? replicaSentence(keys, about) : undefined),
  cached: ({ entries }, about) => (isFields(entries) ? cacheSentence(entries, about) : undefined),
  'stock-levels': ({ levels }, about) =>
    Array.isArray(levels) ? `states that ${levelsText(levels, about)}` : undefined,
  expired: ({ reservation, units, item }) =>
    `takes back ${countOf(Number(units), 'unit')} of ${shown(item)} from reservation ${shown(reservation)}, whose time is over`,
  'in-sync-replicas': ({ partition, inSync }) =>
    Array.isArray(inSync) ? `counts ${listText(inSync.map(shown))} in sync for ${shown(partition)}` : undefined,
  backlog: ({ queue, pending }) => `has ${countOf(Number(pending), 'event')} waiting in its ${shown(queue)}`,
  payment: ({ workflow }) => `takes the money for ${shown(workflow)}`,
  replayed: ({ workflow }) => `runs the code of ${shown(workflow)} again`,
  triggered: ({ row, column, ref }) => `runs a trigger for ${shown(row)}/${shown(column)}/${shown(ref)}`,
  ...CHAT_STATEMENTS,
  ...RING_STATEMENTS,
  ...CALL_STATEMENTS,
  'replica-log': ({ partitions }, about) => (isFields(partitions) ? logSentence(partitions, about) : undefined),
};

/**
 * The predicate of a sentence about an observation. From a long observation, it selects the part that `about`, the
 * checker's message, names.
 */
export function observedSentence(line: Operation, about: string): string {
  const { f, value } = line;
  const told = isFields(value) && Object.hasOwn(SENTENCES, f) ? SENTENCES[f]?.(value, about) : undefined;
  return told ?? `states ${words(f)} ${observedText(line, about)}`;
}

/** Values and owners of the keys that the checker names. */
function replicaSentence(keys: Fields, about: string): string | undefined {
  const named = Object.entries(keys).filter(([key]) => isNamedIn(about, key));
  if (named.length === 0) return undefined;
  return listText(
    named.map(([key, held]) => {
      if (!isFields(held)) return `holds ${found(held)} for ${shown(key)}`;
      const { owners, siblings } = held;
      const who =
        Array.isArray(owners) && about.includes('belongs to')
          ? `, and takes ${listText(owners.map(shown))} for its owners`
          : '';
      return `holds ${heldText(siblings)} for ${shown(key)}${who}`;
    }),
  );
}

/** Cache entries of the keys that the checker names. */
function cacheSentence(entries: Fields, about: string): string | undefined {
  const named = Object.entries(entries).filter(([key]) => isNamedIn(about, key));
  if (named.length === 0) return undefined;
  const held = named.map(([key, entry]) => `${found(isFields(entry) ? entry['value'] : entry)} for ${shown(key)}`);
  return `holds ${listText(held)}`;
}

/** Several siblings, separated by `beside`, since each can be a list itself. */
function heldText(siblings: unknown): string {
  if (!Array.isArray(siblings) || siblings.length === 0) return 'nothing';
  return siblings.map(found).join(' beside ');
}

/** The records around the offset that the checker names. */
function logSentence(partitions: Fields, about: string): string | undefined {
  const place = placeInLog(partitions, about);
  if (place === undefined) return undefined;
  const neighbours = `after ${place.before.join(', ') || 'nothing'} and before ${place.after.join(', ') || 'nothing'}`;
  return `holds ${place.record} at ${place.where}, ${neighbours}`;
}

/**
 * An observation as text. From an observation of many keys (`{ keys: { … } }`), it selects those that the checker's
 * message names, if any.
 */
function observedText({ value }: Operation, sentence: string): string {
  const keys = keysOf(value);
  const named = Object.entries(keys ?? {}).filter(([key]) => isNamedIn(sentence, key));
  return plainValue(named.length === 0 ? value : Object.fromEntries(named));
}

function keysOf(value: unknown): Readonly<Record<string, unknown>> | undefined {
  if (typeof value !== 'object' || value === null || !('keys' in value)) return undefined;
  const { keys } = value;
  return typeof keys === 'object' && keys !== null ? { ...keys } : undefined;
}

function networkSentence(type: unknown, amount: string, why: string): string {
  switch (type) {
    case 'authorization':
      return `holds ${amount} on the card ${why}`;
    case 'void':
    case 'reversal':
      return `holds nothing on the card any more ${why}`;
    case 'refund':
      return `gives ${amount} back to the card ${why}`;
    default:
      return `takes ${amount} from the card ${why}`;
  }
}
