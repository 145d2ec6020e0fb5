import type { Bug } from './bug.ts';

export const EVCACHE: readonly Bug[] = [
  {
    bug: 'the confirmation of a write releases a newer one from the journal',
    file: 'evcache/servers/server.ts',
    right: ' && !isLater(held.version, version)',
    wrong: '',
  },
  {
    bug: 'a warm-up uses the first copy that arrives',
    file: 'evcache/servers/server.ts',
    right: 'others.length, SERVER_MICROS, () => true);\n    if (answers.accepted.length === others.length)',
    wrong: '1, SERVER_MICROS, () => true);\n    if (answers.accepted.length >= 1)',
  },
  {
    bug: 'the lifetime of entries is read in the wrong unit',
    file: 'evcache/servers/config.ts',
    right: '    waitsForQuorum: settings',
    wrong: "    lifeMicros: 1_000 * Number(settings['lifeMicros']),\n    waitsForQuorum: settings",
  },
  {
    bug: 'of two writes at the same time, each zone keeps the first to arrive',
    file: 'evcache/servers/messages.ts',
    right: 'a.at === b.at ? a.writer > b.writer : ',
    wrong: '',
  },
  {
    bug: 'a cold server gives a copy without saying that it is cold',
    set: 'recovery',
    file: 'evcache/servers/cache.ts',
    right: 'forgottenUntil: Math.max(this.#forgottenUntil, this.#coldUntil)',
    wrong: 'forgottenUntil: this.#forgottenUntil',
  },
  {
    bug: "a warm-up ignores the server's own journal",
    set: 'recovery',
    file: 'evcache/servers/server.ts',
    right: 'cache.warm(copies, own)',
    wrong: 'cache.warm(copies)',
  },
];
