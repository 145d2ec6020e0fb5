import type { Guarantee } from '../guarantee.ts';
import type { History, Invocation } from '../../history/history.ts';
import { finalInvocations } from '../cluster/final-phase.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import { checkCoreLiveness } from './core-liveness.ts';
import { readCore } from '../cluster/core.ts';
import { explainWait, readWaitGraphs, type WaitGraph } from './wait-graph.ts';
import { cite, sentence } from '../../text/sentence.ts';

export const LIVENESS: Guarantee = {
  name: 'liveness',
  promise: 'Every operation completes, and every operation succeeds once the system has had time to recover.',
  evidence: 'black-box',
  anomalies: {
    stuck: 'A request never got an answer, not even an error.',
    'not-recovered': 'Requests still failed after all faults had ended and the recovery time had passed.',
  },
  check: checkLiveness,
};

/**
 * Checks that nothing waits forever: every operation completes before the history ends, and every operation succeeds
 * once the system had time to recover. If only a core of the cluster healed, see `checkCoreLiveness`.
 */
export function checkLiveness(history: History): Verdict {
  const core = readCore(history);
  if (core !== undefined) return checkCoreLiveness(history, core);
  const final = finalInvocations(history);
  const graphs = readWaitGraphs(history);
  const stuck = history.invocations.filter(({ completion }) => completion === undefined);
  const failed = final.filter(({ completion, outcome }) => completion !== undefined && outcome !== 'ok');
  const exercised = { operations: history.invocations.length, finalOperations: final.length };
  const anomalies = [...stuck.map((invocation) => describeStuck(invocation, graphs)), ...failed.map(describeFailure)];
  return verdictOf(
    anomalies,
    exercised,
    final.length === 0 ? 'no operation was invoked after the recovery time' : undefined,
  );
}

function describeStuck(invocation: Invocation, graphs: readonly WaitGraph[]): Anomaly {
  const [chain] = graphs.flatMap((graph) => {
    const task = graph.byOperation.get(invocation.invoke.index);
    return task === undefined ? [] : [explainWait(graph, task, undefined).chain];
  });
  return {
    kind: 'stuck',
    ...sentence`${invocation} had not completed when the run ended.`,
    ...(chain === undefined ? {} : { steps: chain }),
  };
}

function describeFailure(invocation: Invocation): Anomaly {
  return {
    kind: 'not-recovered',
    ...sentence`${invocation} ${cite.outcome(invocation)}, although all faults had ended and the recovery time had passed.`,
  };
}
