import type { Guarantee } from '../guarantee.ts';
import { checkLinearizability, type LinearizabilityOptions } from './check-linearizability.ts';
import { REGISTER_ANOMALIES } from './linearizable-registers.ts';
import { onlineLinearizability } from './online/online-linearizability.ts';

const ANOMALIES: Guarantee['anomalies'] = {
  ...REGISTER_ANOMALIES,
  'thin-air': 'An operation returned an item that nobody had added.',
  duplicate: 'An item was returned more often than it was added.',
  'incompatible-order': 'Two reads disagree about the order in which entries were appended.',
  'out-of-order': 'An item was returned out of order.',
  'empty-read': 'A collection was reported empty while it held an item.',
  'lost-item': 'An acknowledged item is missing from all later reads.',
  'duplicate-id': 'The same id was issued more than once.',
  'double-grant': 'Two clients held one lock at the same time.',
  'release-without-hold': 'A client released a lock that it did not hold.',
  'duplicate-token': 'Two leases had the same fencing token.',
  'phantom-token': 'A fencing token was accepted that had never been issued.',
  'fenced-token-used': 'A fencing token was accepted after a higher one.',
  'impossible-rejection': 'A request was rejected for a reason that contradicts the other operations.',
  'duplicate-version': 'Two writes got the same version.',
};

/** {@link checkLinearizability} as a guarantee, named `linearizable-SPEC`. */
export function linearizable(options: LinearizabilityOptions & { readonly independent?: boolean }): Guarantee {
  const { spec } = options;
  return {
    name: `linearizable-${typeof spec === 'string' ? spec : spec.name}`,
    promise: 'Each operation behaves as if it took effect at one instant between its call and its return.',
    evidence: 'black-box',
    // Every read must be as current as a final one.
    fields: ['final?'],
    anomalies: ANOMALIES,
    check: (history) => checkLinearizability(history, options),
    online: onlineLinearizability(options),
  };
}
