import { clientOf, readTopology, type RecordedTopology } from '../cluster/topology.ts';
import { describeInvocation, describeOutcome, indicesOf } from '../describe.ts';
import type { Guarantee } from '../guarantee.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import { isAnswered } from './asking.ts';
import { faultEventOf } from '../../history/fault-event.ts';
import type { History, Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { Cluster } from '../cluster/cluster.ts';
import { isUndisturbed, statedNanos } from '../cluster/first-disruption.ts';
import { fieldsOf, resultOf } from '../values.ts';
import { mayBeRefused } from './strong-operations.ts';
import { groupBy } from '../../group-by.ts';

export const REGIONAL_AVAILABILITY: Guarantee = {
  name: 'regional-availability',
  promise: 'A region that no fault touches serves every request of its clients, whatever happens to other regions.',
  anomalies: {
    'region-refused': 'A request was not served, although nothing was wrong in its own region.',
  },
  check: checkRegionalAvailability,
};

/** Time that a region may need to elect its leaders after a fault and after the start. */
const SETTLE_NANOS = 3_000_000_000;

/** An interval in which a fault was active. */
interface Trouble {
  readonly from: number;
  until: number;
  /** The affected regions; undefined for all. */
  readonly regions: ReadonlySet<string | undefined> | undefined;
}

/**
 * Checks that regions are independent. A region is the quorum that serves a client. A request must be answered if no
 * fault affected its region from the settling time before its invocation until its completion. A partition between
 * regions affects neither of them. O(operations × faults).
 */
export function checkRegionalAvailability(history: History): Verdict {
  const topology = readTopology(history);
  const exercised = { operations: 0, whileOthersInTrouble: 0 };
  if (topology === undefined)
    return {
      verdict: 'vacuous',
      exercised,
      reason: 'the history records no topology',
    };
  const troubles = readTroubles(history, topology);
  const anomalies: Anomaly[] = [];
  for (const invocation of history.invocations) {
    const { invoke, completion } = invocation;
    const region = topology.quorums[clientOf(topology, invoke.process)];
    const from = invoke.time - SETTLE_NANOS;
    const met = troubles.filter((trouble) => trouble.from <= (completion?.time ?? Infinity) && trouble.until >= from);
    if (from < 0 || met.some(({ regions }) => regions === undefined || regions.has(region))) continue;
    exercised.operations++;
    if (met.some(({ until }) => until >= invoke.time)) exercised.whileOthersInTrouble++;
    if (!isAnswered(invocation)) anomalies.push(describeRefusal(invocation, region));
  }
  return verdictOf(
    anomalies,
    exercised,
    exercised.whileOthersInTrouble === 0 ? 'no region was whole while another one was in trouble' : undefined,
  );
}

function readTroubles(history: History, topology: RecordedTopology): readonly Trouble[] {
  const troubles: Trouble[] = [];
  const active = new Map<string, Trouble>();
  for (const event of history.nemesis()) {
    const fault = faultEventOf(event);
    if (fault?.isStart === true) {
      const trouble = {
        from: event.time,
        until: Infinity,
        regions: regionsTouched(event, topology),
      };
      troubles.push(trouble);
      active.set(fault.key, trouble);
    } else if (fault !== undefined) {
      const trouble = active.get(fault.key);
      if (trouble !== undefined) trouble.until = event.time;
    }
  }
  return troubles;
}

/** The regions that a fault affects. A fault without a list of servers may affect all of them. */
function regionsTouched({ value }: Operation, { servers }: RecordedTopology): Trouble['regions'] {
  const {
    targets,
    deaf,
  }: {
    targets?: readonly string[];
    deaf?: Readonly<Record<string, readonly string[]>>;
  } = value ?? {};
  const regionOf = (name: string): string | undefined => servers.find((server) => server.name === name)?.quorum;
  if (deaf === undefined) return targets && new Set(targets.map(regionOf));
  const cut = Object.entries(deaf).filter(([to, unheard]) => unheard.some((from) => regionOf(from) === regionOf(to)));
  return new Set(cut.map(([to]) => regionOf(to)));
}

function describeRefusal(invocation: Invocation, region: string | undefined): Anomaly {
  return {
    kind: 'region-refused',
    message: `${describeInvocation(invocation)} ${describeOutcome(invocation)}, although no fault had touched ${region ?? 'its region'}.`,
    operations: indicesOf(invocation),
  };
}

export const TIMELY_EVACUATION: Guarantee = {
  name: 'timely-evacuation',
  promise: 'Clients whose zone or region has failed are served within a stated time, if another region is healthy.',
  anomalies: {
    'late-evacuation': 'A client whose server had failed was not served in time, although another region was healthy.',
  },
  check: checkTimelyEvacuation,
};

/** Faults that the check accounts for, or that delay no answer. */
const PLAIN_FAULTS = [
  'partition',
  'crash',
  'power-loss',
  'pause',
  'bad-configuration',
  'clock-offset',
  'clock-drift',
  'hot-key',
];

/**
 * Judges requests that begin while the client's own server is down or has had a bad configuration, and throughout which
 * all voters of some region run and are linked to the client. O(operations × faults).
 */
function checkTimelyEvacuation(history: History): Verdict {
  const cluster = Cluster.of(history);
  const limit = statedNanos(history, 'evacuationMicros');
  const exercised = { requests: 0, fromFailedRegions: 0 };
  if (cluster === undefined || limit === Infinity)
    return verdictOf([], exercised, 'no server states a time to evacuate');
  const { servers, homes } = cluster.topology;
  const regions = [
    ...groupBy(
      [...servers.keys()].filter((nth) => servers[nth]!.votes),
      (nth) => servers[nth]!.region,
    ).values(),
  ];
  const mistakes = history.nemesis().filter(({ f }) => f === 'start-bad-configuration');
  const brokenAt = servers.map(
    ({ name }) =>
      mistakes.find((start) => [fieldsOf(start, '{ targets }')['targets']].flat().includes(name))?.index ?? Infinity,
  );
  const anomalies: Anomaly[] = [];
  for (const request of history.invocations.filter(isUndisturbed(history, 0, PLAIN_FAULTS))) {
    const home = servers.findIndex(({ name }) => name === homes[cluster.clientOf(request)]);
    const states = cluster.statesDuring(request);
    const hasFailed = (nth: number): boolean => states[0]?.live[nth] === 0 || brokenAt[nth]! < request.invoke.index;
    const isHealthy = (nth: number): boolean =>
      brokenAt[nth]! > resultOf(request).index &&
      states.every(
        ({ live, links }) =>
          live[nth] === 1 && links[home * servers.length + nth] === 1 && links[nth * servers.length + home] === 1,
      );
    if (mayBeRefused(request) || !hasFailed(home) || !regions.some((region) => region.every(isHealthy))) continue;
    exercised.requests++;
    if (regions.some((region) => region.includes(home) && region.every(hasFailed))) exercised.fromFailedRegions++;
    if (isAnswered(request) && resultOf(request).time - request.invoke.time <= limit) continue;
    anomalies.push({
      kind: 'late-evacuation',
      message: `${describeInvocation(request)} was not served within ${limit / 1e9} s, although another region was healthy.`,
      operations: indicesOf(request),
    });
  }
  return verdictOf(
    anomalies,
    exercised,
    exercised.requests === 0 ? 'no server failed while another region was healthy' : undefined,
  );
}
