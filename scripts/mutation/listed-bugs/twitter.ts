import type { Bug } from './bug.ts';

export const TWITTER: readonly Bug[] = [
  {
    bug: 'a restarted server forgets the worker ids that it granted',
    file: 'twitter/servers/id-worker.ts',
    right: 'for (const grant of host.read<Grant>(GRANTED)) this.#grants.set(grant.number, grant);',
    wrong: '',
  },
  {
    bug: 'a timeline removes duplicates by author and text',
    file: 'twitter/servers/home-timelines.ts',
    right: 'return tweets.sort(',
    wrong: 'return [...new Map(tweets.map((tweet) => [tweet.author + tweet.text, tweet])).values()].sort(',
  },
  {
    bug: 'a deletion hides all tweets with the same text',
    file: 'twitter/servers/tweet-store.ts',
    right: 'return this.#deleted.has(id) ? undefined',
    wrong:
      'return [...this.#deleted].some((other) => this.tweets.get(other)?.text === this.tweets.get(id)?.text) ? undefined',
  },
  {
    bug: 'a worker id is granted before the grant is durable',
    set: 'recovery',
    file: 'twitter/servers/id-worker.ts',
    right: 'yield* this.#host.sync(GRANTED);',
    wrong: '',
  },
  {
    bug: 'a rebuilt timeline keeps its postponed authors, also unfollowed ones',
    set: 'recovery',
    file: 'twitter/servers/home-timelines.ts',
    right: 'this.#postponed.delete(user);\n    return list;',
    wrong: 'return list;',
  },
];
