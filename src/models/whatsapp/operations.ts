import { countOf, durationText, type Fields, found, phrase, type Vocabulary } from 'capcheck/checkers';
import { LEASE } from 'capcheck/parts';

export const VOCABULARY: Vocabulary = {
  operations: {
    send: { access: 'write', describe: describeSend, keyFields: ['from', 'to'] },
    open: {
      access: 'local',
      describe: (chat: Fields) => phrase`opening of the chat with ${chat['with']}`,
      describeResult: ({ bodies }: Fields) => found(bodies),
    },
    look: {
      access: 'local',
      describe: () => 'inbox check',
      describeResult: ({ shown }: Fields) => `${countOf(Number(shown), 'message')} displayed so far`,
    },
    offline: {
      access: 'local',
      describe: ({ micros }: Fields) => `loss of connectivity for ${durationText(Number(micros))}`,
    },
    sleep: { access: 'local', describe: () => 'suspension of the app' },
    garble: { access: 'local', describe: () => 'malformed frame' },
  },
  observations: {
    lease: LEASE,
    tick: { describe: ({ body, tick }: Fields) => phrase`sees ${body} marked as ${tick}` },
    displayed: { describe: ({ body, from }: Fields) => phrase`displays ${body} from ${from}` },
    radio: { describe: ({ isOn }: Fields) => (isOn === true ? 'is back online' : 'goes offline') },
    session: {
      describe: ({ session, user, event }: Fields) => phrase`records session ${session} of ${user} as ${event}`,
    },
    'open-sessions': { describe: ({ sessions }: Fields) => phrase`has the open sessions ${sessions}` },
    'hung-up': { describe: ({ session }: Fields) => phrase`stops using session ${session}` },
    'signed-off': { describe: ({ session }: Fields) => phrase`stops delivering to session ${session}` },
    waiting: { describe: describeWaiting },
  },
};

/** Longer lists show only the first and the last message. */
const MAX_BODIES = 4;

function describeSend({ to, bodies }: { to: string; bodies: readonly string[] }): string {
  if (bodies.length > MAX_BODIES) return phrase`burst of messages ${bodies[0]} … ${bodies.at(-1)} to ${to}`;
  return bodies.length === 1 ? phrase`message ${bodies} to ${to}` : phrase`batch of messages ${bodies} to ${to}`;
}

function describeWaiting({ items }: { items: readonly Record<'what' | 'from' | 'to' | 'queue', string>[] }): string {
  const queued = items.map(({ what, from, to, queue }) => `${what} from ${from} to ${to} in ${queue}`);
  return `still has ${queued.join('; ') || 'nothing queued'}`;
}
