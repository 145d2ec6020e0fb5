import {
  exactlyOnce,
  type Fields,
  Findings,
  type Guarantee,
  type History,
  resultOf,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';
import { readFinalWorkflows, runsOf, seenIn, type WorkflowReading } from './workflow-history.ts';

const SIGNALS = ['signal-workflow', 'cancel-workflow'];

const RECORDED_ONCE = exactlyOnce({
  requests: { f: SIGNALS, id: idOf, scope: 'workflow' },
  reads: { f: 'read-history', items: signalsIn, scope: 'workflow' },
  words: { noun: sentence`signal` },
});

// A late copy of a request that found no workflow may still be accepted, so rejections are left to `truthful-replies`.
const { failed: _, ...ANOMALIES } = RECORDED_ONCE.anomalies;

export const SIGNAL_DELIVERY: Guarantee = {
  name: 'signal-delivery',
  property: { name: 'exactly-once', of: 'signals' },
  promise:
    'An accepted signal or cancellation reaches its workflow exactly once, and the workflow does not end before handling it.',
  evidence: 'black-box',
  fields: ['final?'],
  anomalies: {
    ...ANOMALIES,
    'unseen-signal': 'A workflow went to sleep or ended without handling a signal.',
  },
  check: checkSignalDelivery,
};

/**
 * Adds to `exactlyOnce` that recorded signals are also handled. A decision's `seen` can only prove that a signal was
 * not handled; `workflow-results` checks that it had its effect. O(signals + events).
 */
export function checkSignalDelivery(history: History): Verdict {
  const recorded = RECORDED_ONCE.check(history);
  if (recorded.verdict === 'unknown') return recorded;
  const found = recorded.verdict === 'violated' ? recorded.anomalies.filter(({ kind }) => kind in ANOMALIES) : [];
  const findings = new Findings();
  for (const { read, workflow, events } of readFinalWorkflows(history).values())
    for (const id of signalsIn({ workflow, events: runsOf(events).flatMap((run) => run.slice(seenIn(run))) })) {
      const signal = history.of(...SIGNALS).find(({ invoke }) => idOf(invoke.value as Fields) === id);
      if (signal !== undefined && resultOf(signal).index < read.invoke.index)
        findings.add(
          'unseen-signal',
          () => sentence`${signal} reached its workflow, but ${read} shows no decision that handled it.`,
        );
    }
  const untested = recorded.verdict === 'vacuous' ? recorded.reason : undefined;
  return verdictOf([...found, ...findings.all()], recorded.exercised, untested);
}

/** Request ids are unique only within a workflow. */
function idOf({ workflow, request }: Fields): string {
  return `${String(workflow)}/${String(request)}`;
}

function signalsIn({ workflow, events }: Omit<WorkflowReading, 'read'>): readonly string[] {
  const signals = events.filter(({ type }) => type === 'signaled' || type === 'cancel-requested');
  return signals.map(({ request }) => idOf({ workflow, request }));
}
