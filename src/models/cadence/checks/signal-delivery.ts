import {
  compareEffects,
  Findings,
  type Guarantee,
  type History,
  readFields,
  resultOf,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';
import { readFinalWorkflows, runsOf, seenIn, type WorkflowEvent } from './workflow-history.ts';

export const SIGNAL_DELIVERY: Guarantee = {
  name: 'signal-delivery',
  promise:
    'An accepted signal or cancellation reaches its workflow exactly once, and the workflow does not end before handling it.',
  evidence: 'black-box',
  anomalies: {
    'lost-signal': 'A signal was accepted, but its workflow never received it.',
    'repeated-signal': 'A workflow received the same signal more than once.',
    'unseen-signal': 'A workflow went to sleep or ended without handling a signal.',
  },
  check: checkSignalDelivery,
};

/**
 * Looks up each signal in the final read of its workflow's history. A decision's `seen` can only prove that a signal was
 * not handled; `workflow-results` checks that it had its effect. O(signals + events).
 */
export function checkSignalDelivery(history: History): Verdict {
  const readings = [...readFinalWorkflows(history).values()];
  const attempts = history.of('signal-workflow', 'cancel-workflow').map((operation) => {
    const { workflow, request } = readFields(operation.invoke, { workflow: 'string', request: 'unknown' });
    return { operation, id: idOf(workflow, request), scope: workflow };
  });
  const reads = readings.map(({ read, workflow, events }) => ({
    by: read,
    scope: workflow,
    ids: signalsIn(events).map((request) => idOf(workflow, request)),
    isComplete: true,
  }));
  const findings = new Findings();
  const kinds = { lost: 'lost-signal', duplicate: 'repeated-signal' };
  const { expected } = compareEffects({ attempts, reads, kinds, words: { noun: sentence`signal` } }, findings);
  for (const { read, workflow, events } of readings)
    for (const request of runsOf(events).flatMap((run) => signalsIn(run.slice(seenIn(run))))) {
      const signal = attempts.find(({ id }) => id === idOf(workflow, request))?.operation;
      if (signal !== undefined && resultOf(signal).index < read.invoke.index)
        findings.add(
          'unseen-signal',
          () => sentence`${signal} reached its workflow, but ${read} shows no decision that handled it.`,
        );
    }
  return verdictOf(
    findings.all(),
    { signals: expected, workflows: readings.length },
    expected === 0 ? 'no workflow with an accepted signal was read in the final phase' : undefined,
  );
}

/** Request ids are unique only within a workflow. */
function idOf(workflow: string, request: unknown): string {
  return `${workflow}/${String(request)}`;
}

function signalsIn(events: readonly WorkflowEvent[]): readonly unknown[] {
  return events.filter(({ type }) => type === 'signaled' || type === 'cancel-requested').map(({ request }) => request);
}
