import {
  Cluster,
  type FaultState,
  type Guarantee,
  type Impairment,
  isTolerable,
  plannedSetting,
  totalAvailabilityWhere,
} from 'capcheck/unstable/checkers';
import { NO_ID } from '../operations.ts';

/** A renewal needs a round trip and a sync at a majority within 200 ms, so it tolerates less than a client does. */
const RENEWAL_TOLERANCE: Impairment = { loss: 0.1, delayMicros: 20_000, syncMicros: 100_000 };

/**
 * Total availability, except that a server may refuse to issue ids once it has been unable to reach a majority for half of
 * the plan's `leaseMicros`. A server that went on without its lease could repeat the ids of another.
 *
 * @param parameters the time with a majority in which a server must renew its lease
 */
export function leasedAvailability(parameters: { readonly renewalMicros: number }): Guarantee {
  const promise =
    'Every client that can reach a live server is served. A server may refuse tweets once it has been cut off from a majority for half of its worker id lease.';
  const guarantee = totalAvailabilityWhere(promise, (history, { invoke, completion }, server) => {
    if (completion?.error !== NO_ID) return true;
    // The server must have held its lease for the second half of the request.
    const middle = (invoke.time + completion.time) / 2;
    const oldest = completion.time - (plannedSetting(history, 'leaseMicros') / 2) * 1000;
    // The first lease is part of the deployment.
    let renewedBy = -Infinity;
    for (const state of Cluster.of(history)?.states ?? []) {
      if (!reachesMajority(state, server)) renewedBy = state.untilNanos + parameters.renewalMicros * 1000;
      else if (state.untilNanos > oldest && renewedBy <= Math.min(middle, state.untilNanos)) return true;
    }
    return false;
  });
  return { ...guarantee, parameters };
}

function reachesMajority({ live, links, impairments }: FaultState, server: number): boolean {
  const count = live.length;
  const canGrant = (peer: number): boolean =>
    live[peer] === 1 &&
    links[server * count + peer] === 1 &&
    links[peer * count + server] === 1 &&
    isTolerable(impairments[peer]!, RENEWAL_TOLERANCE);
  return canGrant(server) && 2 * [...live.keys()].filter(canGrant).length > count;
}
