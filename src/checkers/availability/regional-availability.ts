import type { History } from '../../history/history.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { checkOptions, is } from '../../support/options.ts';
import { affects, disruptionsDuring } from '../core/cluster/fault-spans.ts';
import { clientOf, readTopology } from '../core/cluster/topology.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { type Anomaly, type Verdict, verdictOf } from '../core/verdict.ts';
import { isAnswered } from './answers.ts';

/**
 * Checks that regions fail independently. A client's region is the quorum that serves it. A request must be answered if
 * its region had no fault during the request or in the preceding `settleMicros`, which allows time for leader
 * elections. A partition between two regions doesn't count as a fault in either. O(operations × faults).
 */
export function regionalAvailability(options: { readonly settleMicros: number }): Guarantee {
  checkOptions('regionalAvailability()', options, { settleMicros: is.required(is.nonNegative) });
  const { settleMicros } = options;
  return {
    name: 'regional-availability',
    promise: 'A healthy region serves every request from its clients, whatever happens to other regions.',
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

function check(history: History, settleMicros: number): Verdict {
  const topology = readTopology(history);
  const exercised = { operations: 0, duringOutageElsewhere: 0 };
  if (topology === undefined) return verdictOf([], exercised, 'the history records no topology');
  const anomalies: Anomaly[] = [];
  for (const invocation of history.invocations) {
    const { invoke } = invocation;
    const region = topology.quorums[clientOf(topology, invoke.process)];
    const servers = topology.servers.filter(({ quorum }) => quorum === region).map(({ name }) => name);
    const met = disruptionsDuring(history, invocation, settleMicros * 1000);
    if (invoke.time < settleMicros * 1000 || met.some((fault) => affects(fault, servers))) continue;
    exercised.operations++;
    if (disruptionsDuring(history, invocation).length > 0) exercised.duringOutageElsewhere++;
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
      ? 'no request reached a healthy region while another region had an outage'
      : undefined,
  );
}
