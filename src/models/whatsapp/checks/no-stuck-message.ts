import {
  arrayOf,
  cite,
  Findings,
  type Guarantee,
  type History,
  readFields,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';

export const NO_STUCK_MESSAGE: Guarantee = {
  name: 'no-stuck-message',
  promise: 'Once the system has recovered, no message or receipt is still waiting to be delivered.',
  evidence: 'white-box',
  anomalies: {
    'stuck-message': 'A message or receipt was still queued after the recovery time.',
  },
  check: checkNoStuckMessage,
};

/** `for` is the server or device that must act next. */
const SHAPE = { items: arrayOf({ queue: 'string', what: 'string', from: 'string', to: 'string', for: 'string' }) };

/**
 * Checks that no item is still undelivered once the time to recover has passed, as servers and devices report in
 * `waiting`. O(observations + items).
 */
export function checkNoStuckMessage(history: History): Verdict {
  const reports = history.observations('waiting');
  const findings = new Findings();
  for (const report of reports)
    for (const { queue, what, from, to, for: awaited } of readFields(report, SHAPE).items)
      findings.add(
        'stuck-message',
        () =>
          sentence`After the recovery time, ${what} from ${from} to ${to} was still in ${queue} on ${cite.node(report.process)}${cite.entries(report)}, waiting for ${awaited}.`,
      );
  const exercised = { reports: reports.length };
  return verdictOf(findings.all(), exercised, reports.length === 0 ? 'no node reported its queues' : undefined);
}
