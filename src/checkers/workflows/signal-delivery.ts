import type { History } from '../../history/history.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { fieldsOf, resultOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { readFinalWorkflows, runsOf } from './workflow-history.ts';

export const SIGNAL_DELIVERY: Guarantee = {
  name: 'signal-delivery',
  promise:
    'A signal or cancellation that was accepted reaches its workflow once, and the workflow does not end before it has seen it.',
  anomalies: {
    'lost-signal': 'A signal was accepted, and its workflow never got it.',
    'repeated-signal': 'A workflow got one signal more than once.',
    'unseen-signal': 'A workflow went to sleep or ended without looking at a signal.',
  },
  check: checkSignalDelivery,
};

/** Looks up each acknowledged signal in the last read of its workflow's history. O(signals + events). */
export function checkSignalDelivery(history: History): Verdict {
  const findings = new Findings();
  const received = new Map(
    [...readFinalWorkflows(history)].map(([workflow, { read, events }]) => {
      /** By request: for each of its events, whether a decision saw it. */
      const places = new Map<unknown, boolean[]>();
      for (const run of runsOf(events)) {
        const seen = Math.max(0, ...run.map((event) => (typeof event['seen'] === 'number' ? event['seen'] : 0)));
        run.forEach(({ type, request }, at) => {
          if (type === 'signaled' || type === 'cancel-requested')
            places.set(request, [...(places.get(request) ?? []), at < seen]);
        });
      }
      return [workflow, { read, places }] as const;
    }),
  );
  let signals = 0;
  for (const signal of history.of('signal-workflow', 'cancel-workflow')) {
    const { workflow, request } = fieldsOf(signal.invoke, '{ workflow, request, … }');
    const found = received.get(String(workflow));
    if (found === undefined || found.read.invoke.index < resultOf(signal).index) continue;
    const places = found.places.get(request) ?? [];
    const operations = indicesOf(signal, found.read);
    const story = describeInvocation(signal);
    const shown = `as ${describeInvocation(found.read)} shows`;
    if (signal.outcome === 'ok') signals++;
    if (signal.outcome === 'ok' && places.length === 0)
      findings.add('lost-signal', () => ({ message: `${story} was accepted and is lost, ${shown}.`, operations }));
    if (places.length > 1)
      findings.add('repeated-signal', () => ({
        message: `${story} arrived ${places.length} times, ${shown}.`,
        operations,
      }));
    if (places.includes(false))
      findings.add('unseen-signal', () => ({ message: `${story} was seen by no decision, ${shown}.`, operations }));
  }
  const exercised = { signals, workflows: received.size };
  return verdictOf(
    findings.all(),
    exercised,
    signals === 0 ? 'no accepted signal was looked up at the end' : undefined,
  );
}
