import type { Bug } from './bug.ts';

export const TWITTER: readonly Bug[] = [
  {
    bug: 'a restarted server forgets the worker ids that it granted',
    file: 'twitter/worker-lease.ts',
    right: 'for (const grant of host.read<Grant>(GRANTED)) this.#grants.set(grant.number, grant);',
    wrong: '',
  },
];
