import { faultEventOf } from '../../history/fault-event.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { History, Invocation } from '../../history/history.ts';
import { isOfCore } from '../cluster/core.ts';
import { finalInvocations, finalPhaseStart } from '../cluster/final-phase.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import { explainWait, readWaitGraphs } from './wait-graph.ts';
import { cite, sentence } from '../../text/sentence.ts';

/**
 * Checks liveness if only a core of the cluster healed while other servers stay faulty. Operations of clients local to
 * the core must complete before the recovery time ends, and succeed from then on. A stuck or refused operation is
 * excused in two cases: its chain of waiting tasks ends at servers outside of the core, or such a server may hold the
 * last copy of durable data.
 *
 * The idea is TigerBeetle's liveness mode, which also checks whether a cluster that did not converge could have done
 * so. O(operations + recorded tasks).
 */
export function checkCoreLiveness(history: History, core: ReadonlySet<string>): Verdict {
  const start = finalPhaseStart(history) ?? Infinity;
  const expected = history.invocations.filter(isOfCore(history));
  const final = finalInvocations(history);
  const overdue = expected.filter(
    ({ invoke, completion }) => completion === undefined || (invoke.index < start && completion.index > start),
  );
  const failed = final.filter(({ completion, outcome }) => completion !== undefined && outcome !== 'ok');
  const isExcused = hasCopyOutside(history, core);
  const anomalies = isExcused ? [] : [...findStuck(history, overdue, core), ...failed.map(describeFailure)];
  const exercised = {
    operations: expected.length,
    finalOperations: final.length,
    remainingFaults: remainingFaults(history),
    excused: overdue.length + failed.length - anomalies.length,
  };
  if (anomalies.length > 0) return verdictOf(anomalies, exercised);
  if (final.every(({ outcome }) => outcome !== 'ok'))
    return { verdict: 'vacuous', exercised, reason: 'no request succeeded after the core had healed' };
  return verdictOf(
    [],
    exercised,
    exercised.remainingFaults === 0 ? 'no fault outlasted the heal of the core' : undefined,
  );
}

/** Reports overdue operations whose wait is not excused, each with its chain of waiting tasks. */
function findStuck(history: History, overdue: readonly Invocation[], core: ReadonlySet<string>): readonly Anomaly[] {
  const graphs = readWaitGraphs(history);
  return overdue.flatMap((invocation): readonly Anomaly[] => {
    const explained = graphs.flatMap((graph) => {
      const task = graph.byOperation.get(invocation.invoke.index);
      return task === undefined ? [] : [explainWait(graph, task, core)];
    });
    if (explained.length > 0 && explained.every(({ isLegitimate }) => isLegitimate)) return [];
    const unjustified = explained.find(({ isLegitimate }) => !isLegitimate);
    return [
      {
        kind: 'stuck',
        ...sentence`${invocation} had not completed by the end of the recovery time, although ${cite.list([...core].map(cite.node))} had healed and it depends on no other server.`,
        ...(unjustified === undefined ? {} : { steps: unjustified.chain }),
      },
    ];
  });
}

function describeFailure(invocation: Invocation): Anomaly {
  return {
    kind: 'not-recovered',
    ...sentence`${invocation} ${cite.outcome(invocation)}, although its local server and a quorum had healed and the recovery time had passed.`,
  };
}

/**
 * Whether a server outside of the core may hold the last copy of durable data, as core servers report. A system that
 * prefers waiting to data loss has to wait for it.
 *
 * @throws HistoryError if the copies are not names
 */
function hasCopyOutside(history: History, core: ReadonlySet<string>): boolean {
  const reports = history.nemesis().filter(({ f }) => f === 'last-copies');
  return reports.some(({ index, value }) => {
    const { servers }: { servers?: unknown } = value ?? {};
    if (Array.isArray(servers) && servers.every((name) => typeof name === 'string'))
      return servers.some((name) => !core.has(name));
    throw new HistoryError(`invalid value of "last-copies": ${show(value)}; expected { servers: [name, …] }`, {
      operation: index,
      field: 'value',
    });
  });
}

/** Number of faults that began and never ended. */
function remainingFaults(history: History): number {
  const active = new Set<string>();
  for (const event of history.nemesis()) {
    const fault = faultEventOf(event);
    if (fault?.isStart === true) active.add(fault.key);
    else if (fault !== undefined) active.delete(fault.key);
  }
  return active.size;
}
