import { countOf, durationText, listText, words } from './plain-text.ts';
import { type Fields, found, isFields, shown } from './values.ts';

/** With more messages than these, only the first and the last are named. */
const MOST_BODIES = 4;

const TICKS: Readonly<Record<string, string>> = {
  sent: 'the first tick (a server has it)',
  delivered: 'the second tick (the recipient’s device has it)',
  read: 'blue ticks (the recipient has opened the chat)',
};

const EVENTS: Readonly<Record<string, string>> = {
  started: 'has begun',
  closed: 'was closed',
  'timed-out': 'was closed, since its device was silent',
  crashed: 'has crashed',
  terminated: 'was ended by its supervisor',
};

/** The predicate of a sentence about a messenger user's operation; undefined for other operations. */
export function chatSentence(f: string, value: Fields, isKnown: boolean): string | undefined {
  if ('bodies' in value && 'to' in value) return `sends ${bodiesText(value['bodies'])} to ${shown(value['to'])}`;
  if ('with' in value) {
    const news = isKnown ? ` and finds ${found(value['bodies'])}` : '';
    return `opens the chat with ${shown(value['with'])}${news}`;
  }
  if (!('user' in value)) return undefined;
  if (f === 'offline') return `loses the network for ${durationText(Number(value['micros']))}`;
  if (f === 'sleep') return 'puts the app to sleep';
  if (f === 'garble') return 'sends a malformed frame';
  if (f !== 'look') return undefined;
  return isKnown
    ? `looks at the device, which has shown ${countOf(Number(value['shown']), 'message')} so far`
    : 'looks at the device';
}

const USER_NOUNS: Readonly<Record<string, string>> = {
  look: 'look at the device',
  offline: 'loss of the network',
  sleep: 'sleeping app',
  garble: 'malformed frame',
};

/** The same operation as a noun. */
export function chatNoun(f: string, value: Fields): string | undefined {
  if ('bodies' in value && 'to' in value) return `message to ${shown(value['to'])}`;
  if ('with' in value) return `look into the chat with ${shown(value['with'])}`;
  if (!('user' in value)) return undefined;
  return Object.hasOwn(USER_NOUNS, f) ? USER_NOUNS[f] : words(f);
}

/** Predicates for observations of devices and chat servers. */
export const CHAT_STATEMENTS: Readonly<Record<string, (value: Fields) => string | undefined>> = {
  tick: ({ body, tick }) => `sees ${TICKS[String(tick)] ?? `the tick ${shown(tick)}`} on ${shown(body)}`,
  displayed: ({ body, from }) => `shows ${shown(body)} from ${shown(from)}`,
  radio: ({ isOn }) => (isOn === true ? 'is back on the network' : 'is off the network'),
  session: ({ session, user, event }) =>
    `states that the session ${shown(session)} of ${shown(user)} ${EVENTS[String(event)] ?? `is ${shown(event)}`}`,
  'hung-up': ({ session }) => `stops using the session ${shown(session)}`,
  'signed-off': ({ session }) => `delivers no more to the session ${shown(session)}`,
  waiting: ({ items }) => (Array.isArray(items) ? `still has ${waitingText(items)}` : undefined),
};

function bodiesText(bodies: unknown): string {
  if (!Array.isArray(bodies)) return shown(bodies);
  if (bodies.length <= MOST_BODIES) return listText(bodies.map(shown));
  return `${countOf(bodies.length, 'message')}, ${shown(bodies[0])} to ${shown(bodies.at(-1))},`;
}

function waitingText(items: readonly unknown[]): string {
  if (items.length === 0) return 'nothing that waits';
  return items
    .filter(isFields)
    .map(
      (item) =>
        `${shown(item['what'])} from ${shown(item['from'])} to ${shown(item['to'])}, in ${String(item['queue'])}`,
    )
    .join('; ');
}
