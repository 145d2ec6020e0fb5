import {
  type Anomaly,
  Cluster,
  fieldsOf,
  type Guarantee,
  type History,
  type Invocation,
  sentence,
  serversInReach,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';

/**
 * Trips into an unreachable region must be refused. The generic `minorityRefuses` looks only at the client's region,
 * not the destination, so it would miss the `booked-blindly` variant.
 */
export const REGIONAL_REFUSAL: Guarantee = {
  name: 'regional-refusal',
  promise: 'A trip into an unreachable region is refused, not booked.',
  evidence: 'black-box',
  anomalies: {
    'blind-booking': 'A trip was booked into a region that was unreachable.',
  },
  check: checkRegionalRefusal,
};

/**
 * Checks that a `travel` operation does not succeed if its client had no two-way connection to the destination region
 * from invocation to completion. The region of a server is its `quorum` in the topology. Sound but incomplete: a link
 * that worked at any moment counts as working throughout.
 */
export function checkRegionalRefusal(history: History): Verdict {
  const cluster = Cluster.of(history);
  const journeys = history.of('travel');
  const cutOff = journeys.filter((journey) => cluster !== undefined && isCutOff(cluster, journey));
  const refused = cutOff.filter(({ outcome }) => outcome !== 'ok').length;
  const exercised = { journeys: journeys.length, intoCutOffRegions: cutOff.length, refused };
  return verdictOf(
    cutOff.filter(({ outcome }) => outcome === 'ok').map(describeBooking),
    exercised,
    cutOff.length === 0 ? 'no trip was requested into a region that was cut off' : undefined,
  );
}

function isCutOff(cluster: Cluster, journey: Invocation): boolean {
  const { topology } = cluster;
  const home = topology.homes[cluster.clientOf(journey)];
  if (home === undefined) return false;
  const { to } = fieldsOf(journey.invoke, '{ trip, from, to }');
  const reached = serversInReach(topology, cluster.statesDuring(journey), home);
  return !reached.some((server) => topology.servers[server]?.quorum === to);
}

function describeBooking(journey: Invocation): Anomaly {
  return {
    kind: 'blind-booking',
    ...sentence`${journey} succeeded, although its client was cut off from every server of that region.`,
  };
}
