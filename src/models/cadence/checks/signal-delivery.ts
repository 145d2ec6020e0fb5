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

// Leave rejections to `truthful-replies`. A signal rejected with "no such workflow" may still take effect through a
// delayed duplicate.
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
 * Extends `exactlyOnce` by checking that the workflow also saw every recorded signal. Seeing a signal does not prove
 * that the workflow acted on it, so `workflow-results` checks that separately. O(signals + events).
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
