import { type Limitation, readTopology } from 'capcheck/unstable/checkers';
import { PAYMENTS } from './checks/payments.ts';

/** Such a server locks the key of each payment that it gets, but never learns that it has. */
export const DEAF_LOCK_HOLDER: Limitation = {
  description: 'a payment waits for the lock on its key while an API server reaches the database but gets no replies',
  source: 'B. Leach, "Implementing Stripe-like Idempotency Keys in Postgres", 2017',
  covers({ invoke }, { history, state: { live, links } }) {
    if (!PAYMENTS.includes(invoke.f)) return false;
    const { servers } = readTopology(history)!;
    const reaches = (from: number, to: number): boolean => links[from * servers.length + to] === 1;
    const isDeaf = (api: number): boolean =>
      servers.some(({ votes }, voter) => votes && reaches(api, voter) && !reaches(voter, api));
    return servers.some(({ role }, server) => role === 'api' && live[server] === 1 && isDeaf(server));
  },
};
