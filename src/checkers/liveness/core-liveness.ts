import { faultEventOf } from '../../history/fault-event.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { History, Invocation } from '../../history/history.ts';
import { isOfCore } from '../cluster/core.ts';
import { finalInvocations, finalPhaseStart } from '../cluster/final-phase.ts';
import { describeInvocation, describeOutcome, indicesOf } from '../describe.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import { explainWait, readWaitGraphs } from './wait-graph.ts';

/**
 * Checks liveness if only a core of the cluster healed while other servers stay faulty. Operations of clients local to
 * the core must complete before the time to recover is over, and succeed from then on. A stuck or refused operation is
 * excused in two cases: its chain of waiting tasks ends at servers outside of the core, or such a server may hold the
 * last copy of durable data.
 *
 * The idea is TigerBeetle's liveness mode, which also asks whether a cluster that does not converge could have.
 * O(operations + recorded tasks).
 */
export function checkCoreLiveness(history: History, core: ReadonlySet<string>): Verdict {
  const start = finalPhaseStart(history) ?? Infinity;
  const owed = history.invocations.filter(isOfCore(history));
  const final = finalInvocations(history);
  const overdue = owed.filter(
    ({ invoke, completion }) => completion === undefined || (invoke.index < start && completion.index > start),
  );
  const failed = final.filter(({ completion, outcome }) => completion !== undefined && outcome !== 'ok');
  const isExcused = hasCopyOutside(history, core);
  const anomalies = isExcused ? [] : [...judgeStuck(history, overdue, core), ...failed.map(describeFailure)];
  const exercised = {
    operations: owed.length,
    finalOperations: final.length,
    stayingFaults: stayingFaults(history),
    excused: overdue.length + failed.length - anomalies.length,
  };
  if (anomalies.length > 0) return verdictOf(anomalies, exercised);
  if (final.every(({ outcome }) => outcome !== 'ok'))
    return { verdict: 'vacuous', exercised, reason: 'nobody was served after the core had healed' };
  return verdictOf(
    [],
    exercised,
    exercised.stayingFaults === 0 ? 'no fault outlasted the heal of the core' : undefined,
  );
}

/** Reports overdue operations whose wait is not excused, each with its chain of waiting tasks. */
function judgeStuck(history: History, overdue: readonly Invocation[], core: ReadonlySet<string>): readonly Anomaly[] {
  const graphs = readWaitGraphs(history);
  return overdue.flatMap((invocation): readonly Anomaly[] => {
    const explained = graphs.flatMap((graph) => {
      const task = graph.byOperation.get(invocation.invoke.index);
      return task === undefined ? [] : [explainWait(graph, task, core)];
    });
    if (explained.length > 0 && explained.every(({ isLegitimate }) => isLegitimate)) return [];
    const unjust = explained.find(({ isLegitimate }) => !isLegitimate);
    return [
      {
        kind: 'stuck',
        message: `${describeInvocation(invocation)} had not ended when the time to recover was over, although ${[...core].join(', ')} were whole and it waits for nobody else.`,
        operations: indicesOf(invocation),
        ...(unjust === undefined ? {} : { steps: unjust.chain }),
      },
    ];
  });
}

function describeFailure(invocation: Invocation): Anomaly {
  return {
    kind: 'not-recovered',
    message: `${describeInvocation(invocation)} ${describeOutcome(invocation)}, although its client's server had healed with enough others and the time to recover had passed.`,
    operations: indicesOf(invocation),
  };
}

/**
 * Whether a server outside of the core may hold the last copy of durable data, as core servers report. A system that
 * prefers waiting to data loss has to wait for it.
 *
 * @throws HistoryError if the copies are not names
 */
function hasCopyOutside(history: History, core: ReadonlySet<string>): boolean {
  const stated = history.nemesis().filter(({ f }) => f === 'last-copies');
  return stated.some(({ index, value }) => {
    const { servers }: { servers?: unknown } = value ?? {};
    if (Array.isArray(servers) && servers.every((name) => typeof name === 'string'))
      return servers.some((name) => !core.has(name));
    throw new HistoryError(`${show(value)} is no value of "last-copies"; expected { servers: [name, …] }`, {
      operation: index,
      field: 'value',
    });
  });
}

/** Number of faults that began and never ended. */
function stayingFaults(history: History): number {
  const active = new Set<string>();
  for (const event of history.nemesis()) {
    const fault = faultEventOf(event);
    if (fault?.isStart === true) active.add(fault.key);
    else if (fault !== undefined) active.delete(fault.key);
  }
  return active.size;
}
