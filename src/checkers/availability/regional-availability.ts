import { faultEventOf, recordedGrudge } from '../../history/fault-event.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { clientOf, readTopology, type RecordedTopology } from '../core/cluster/topology.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { type Anomaly, type Verdict, verdictOf } from '../core/verdict.ts';
import { isAnswered } from './answers.ts';

/**
 * Regions are independent. A region is the quorum that serves a client. A request must be answered if no fault affected
 * its region from `settleMicros` before its invocation until its completion; that is the time to elect leaders after a
 * fault or the start. A partition between regions affects neither of them. O(operations × faults).
 */
export function regionalAvailability({ settleMicros }: { readonly settleMicros: number }): Guarantee {
  return {
    name: 'regional-availability',
    promise: 'A healthy region serves every request of its clients, whatever happens to other regions.',
    evidence: 'black-box',
    parameters: { settleMicros },
    anomalies: { 'region-refused': 'A request was not served, although its own region was healthy.' },
    choice: {
      cap: 'AP',
      counter: 'duringOutageElsewhere',
      situation: 'while another region was faulty or cut off',
      outcome: 'all answered',
      covers: () => true,
    },
    check: (history) => check(history, settleMicros),
  };
}

/** An interval in which a fault was active. */
interface Outage {
  readonly from: number;
  until: number;
  /** The affected regions; undefined for all. */
  readonly regions: ReadonlySet<string | undefined> | undefined;
}

function check(history: History, settleMicros: number): Verdict {
  const topology = readTopology(history);
  const exercised = { operations: 0, duringOutageElsewhere: 0 };
  if (topology === undefined) return verdictOf([], exercised, 'the history records no topology');
  const outages = readOutages(history, topology);
  const anomalies: Anomaly[] = [];
  for (const invocation of history.invocations) {
    const { invoke, completion } = invocation;
    const region = topology.quorums[clientOf(topology, invoke.process)];
    const from = invoke.time - settleMicros * 1000;
    const met = outages.filter((outage) => outage.from <= (completion?.time ?? Infinity) && outage.until >= from);
    if (from < 0 || met.some(({ regions }) => regions === undefined || regions.has(region))) continue;
    exercised.operations++;
    if (met.some(({ until }) => until >= invoke.time)) exercised.duringOutageElsewhere++;
    if (isAnswered(history, invocation)) continue;
    anomalies.push({
      kind: 'region-refused',
      ...sentence`${invocation} ${cite.outcome(invocation)}, although no fault had affected ${region ?? sentence`its region`}.`,
    });
  }
  return verdictOf(
    anomalies,
    exercised,
    exercised.duringOutageElsewhere === 0
      ? 'no request reached a healthy region during an outage of another'
      : undefined,
  );
}

function readOutages(history: History, topology: RecordedTopology): readonly Outage[] {
  const outages: Outage[] = [];
  const active = new Map<string, Outage>();
  for (const event of history.nemesis()) {
    const fault = faultEventOf(event);
    if (fault?.isStart === true) {
      const outage = {
        from: event.time,
        until: Infinity,
        regions: regionsAffected(event, topology),
      };
      outages.push(outage);
      active.set(fault.key, outage);
    } else if (fault !== undefined) {
      const outage = active.get(fault.key);
      if (outage !== undefined) outage.until = event.time;
    }
  }
  return outages;
}

/** The regions that a fault affects. A fault without a list of servers may affect all of them. */
function regionsAffected({ value }: Operation, { servers }: RecordedTopology): Outage['regions'] {
  const { targets }: { targets?: readonly string[] } = value ?? {};
  const grudge = recordedGrudge(value) as Readonly<Record<string, readonly string[]>> | undefined;
  const regionOf = (name: string): string | undefined => servers.find((server) => server.name === name)?.quorum;
  if (grudge === undefined) return targets && new Set(targets.map(regionOf));
  const cut = Object.entries(grudge).filter(([to, unheard]) => unheard.some((from) => regionOf(from) === regionOf(to)));
  return new Set(cut.map(([to]) => regionOf(to)));
}
