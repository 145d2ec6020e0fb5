import { anomalySentence, GUARANTEES } from '../../claims/guarantees.ts';
import { SCENARIOS } from '../../nemesis/scenario.ts';
import type { Claim } from '../../claims/vocabulary.ts';
import { nounsOfFault } from '../faults.ts';
import type { SystemFacts } from '../report-view.ts';
import { listText, words } from '../../text/plain-text.ts';
import { neededFaults, type ReportedFailure, type Witness, witnessOf } from './case-view.ts';

/**
 * The headline of a failing run, on its page and on the console: the violation, and the faults that it needs. Before
 * these are known, the incident that the run follows, if any.
 */
export function failureHeadline(failure: ReportedFailure, system: SystemFacts | undefined): string {
  const witness = witnessOf(failure, system);
  if (witness === undefined) return 'No guarantee was violated in this run.';
  const what = violationSentence(witness, system?.claim);
  const needed = neededFaults(failure);
  const cause = needed === undefined ? incidentText(failure.result) : causeText(failure, needed);
  return cause === undefined ? what : `${what.replace(/\.$/, '')}; ${cause}.`;
}

function incidentText({ preset, scenario }: ReportedFailure['result']): string | undefined {
  const incident = scenario ?? SCENARIOS.find(({ name }) => name === preset);
  return incident === undefined ? undefined : `the incident: ${incident.description.replace(/\.$/, '')}`;
}

/** The consequence of a violation for a user of the store. */
export function violationSentence(
  { guarantee, anomaly: { kind } }: Witness,
  claim: Pick<Claim, 'guarantees'> | undefined,
): string {
  return (
    anomalySentence(guarantee, kind, claim) ??
    (Object.hasOwn(WORKLOAD_ANOMALIES, kind) ? WORKLOAD_ANOMALIES[kind] : undefined) ??
    GUARANTEES.find(({ anomalies }) => Object.hasOwn(anomalies, kind))?.anomalies[kind] ??
    `${words(guarantee)} is violated: ${words(kind)}.`
  );
}

/** Sentences for anomalies that only `capcheck check` finds. The others are part of their guarantee. */
const WORKLOAD_ANOMALIES: Readonly<Record<string, string>> = {
  G2: 'Two transactions each inserted a row because neither saw the row of the other.',
  'causality-violation': 'A transaction saw a write, but not what its writer had seen or done before.',
  'fractured-read': 'A transaction saw one write of another transaction, and missed another one.',
  'non-monotonic-view':
    'A transaction saw a write of another transaction, and later missed one of the same transaction.',
  'no-version-order': 'No order of the writes explains all reads.',
  'causal-reverse': 'A read saw a write, but not another one that was acknowledged before that write began.',
  'long-fork': 'Two reads disagree about which of two writes came first (long fork).',
  'negative-balance': 'An account was overdrawn.',
  'out-of-order': 'An item came out before its turn.',
  'empty-read': 'A collection was found empty while something was in it.',
  'lost-item': 'What was acknowledged is missing from then on.',
  'duplicate-id': 'An id was given out more than once.',
  'double-grant': 'Two clients held one lock at the same time.',
  'release-without-hold': 'A client released a lock that it did not hold.',
  'duplicate-token': 'Two leases had the same fencing token.',
  'phantom-token': 'A fencing token was accepted that nobody had been given.',
  'duplicate-version': 'Two writes got the same version.',
  'read-your-writes': 'A client did not see its own write.',
  'monotonic-reads': 'A client read something older than it had read before.',
  'monotonic-writes': 'A write was seen without an earlier one of the same client.',
  'writes-follow-reads': 'A write was seen without what its client had read before.',
  lost: 'What was acknowledged is missing at the end.',
  duplicated: 'An item came out more often than it was put in.',
  unexpected: 'A read or a queue returned what nobody had put in.',
  aborted: 'An item came out although its enqueue is recorded as failed.',
  'repeated-id': 'An id was given out more than once.',
  'lost-addition': 'A counter was read as less than had been added.',
  excess: 'A counter was read as more than could have been added.',
  'other-accounts': 'A reading of all balances had other accounts than before.',
  'unexplained-balance': 'A balance was read to which no order of the transfers leads.',
};

/** Such as `a partition and 2 crashes led to it`. Without numbers if only the necessary kinds are known. */
function causeText({ run: { plan }, explanation, shrunk }: ReportedFailure, needed: ReadonlySet<number>): string {
  const isEachTried = explanation !== undefined || shrunk?.end === 'minimal';
  const counts = new Map<string, number>();
  for (const { id, kind } of plan.faults) if (needed.has(id)) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  const faults = [...counts].map(([kind, count]) => {
    const [one, several] = nounsOfFault(kind);
    if (count === 1) return `${/^[aeiou]/.test(one) ? 'an' : 'a'} ${one}`;
    return isEachTried ? `${count} ${several}` : several;
  });
  const conditions = (explanation?.conditions ?? []).filter(({ isNecessary }) => isNecessary).map(({ name }) => name);
  const causes = [...faults, ...conditions];
  return causes.length === 0 ? 'no fault was needed' : `${listText(causes)} led to it`;
}
