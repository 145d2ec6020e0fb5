import { Findings } from '../../../checkers/core/findings.ts';
import type { Guarantee } from '../../../checkers/core/guarantee.ts';
import { verdictOf } from '../../../checkers/core/verdict.ts';
import { cite, sentence } from '../../../history/text/sentence.ts';
import { MALFORMED_REPLY } from './replies.ts';

const PREFIX = `${MALFORMED_REPLY}: `;

/** Other guarantees treat a malformed reply as an unknown outcome, so this guarantee has to report it. */
export const VALID_REPLIES: Guarantee = {
  name: 'valid-replies',
  promise: 'Each reply has the type and the fields that the workload specifies.',
  evidence: 'black-box',
  isPrefixClosed: true,
  anomalies: { 'malformed-reply': 'A node sent a reply that does not follow the protocol.' },
  check(history) {
    const findings = new Findings();
    for (const operation of history.invocations) {
      const { completion } = operation;
      const error = completion?.error;
      if (typeof error === 'string' && error.startsWith(PREFIX))
        findings.add(
          'malformed-reply',
          () =>
            sentence`${operation} had a malformed reply${cite.entries(completion!)}: ${error.slice(PREFIX.length)}.`,
        );
    }
    const replies = history.invocations.filter(({ outcome }) => outcome === 'ok').length;
    return verdictOf(findings.all(), { replies }, replies === 0 ? 'no operation succeeded' : undefined);
  },
};
