import {
  compareEffects,
  type Effects,
  Findings,
  type Guarantee,
  type History,
  type Sentence,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';
import { attemptsOf, type NetworkEntry, readNetworkEntries } from './payments.ts';

export const EXACTLY_ONCE_CHARGE: Guarantee = {
  name: 'exactly-once-charge',
  promise:
    'Each idempotency key is charged at most once, and for the requested amount: exactly once if a client saw ' +
    'success, and never if every request was rejected.',
  evidence: 'white-box',
  anomalies: {
    'double-capture': 'A customer was charged more than once for one payment.',
    'no-capture': 'A payment was reported as successful, but no money had been captured.',
    'phantom-capture': 'Money was captured that no client had requested.',
    'refused-but-captured': 'Money was captured although every attempt was rejected.',
    'wrong-amount': 'The captured amount or its merchant differs from the request.',
  },
  check: (history) =>
    checkMovements(history, ['charge', 'capture'], 'capture', sentence`captured by the card network`, {
      duplicate: 'double-capture',
      lost: 'no-capture',
      phantom: 'phantom-capture',
      failed: 'refused-but-captured',
      altered: 'wrong-amount',
    }),
};

export const EXACTLY_ONCE_REFUND: Guarantee = {
  name: 'exactly-once-refund',
  promise:
    'Each refund is paid at most once, and for the requested amount: exactly once if a client saw success, and ' +
    'never if every request was rejected.',
  evidence: 'white-box',
  anomalies: {
    'double-refund': 'One refund was paid more than once.',
    'no-refund': 'A refund was reported as successful, but no money had been returned.',
    'phantom-refund': 'Money was refunded that no client had requested.',
    'refused-but-refunded': 'Money was refunded although every attempt was rejected.',
    'wrong-refund': 'The refunded amount or its merchant differs from the request.',
  },
  check: (history) =>
    checkMovements(history, ['refund'], 'refund', sentence`refunded by the card network`, {
      duplicate: 'double-refund',
      lost: 'no-refund',
      phantom: 'phantom-refund',
      failed: 'refused-but-refunded',
      altered: 'wrong-refund',
    }),
};

/** The effect of a request is an entry in the card network's own ledger, which must exist before a success is returned. */
function checkMovements(
  history: History,
  operations: readonly string[],
  type: NetworkEntry['type'],
  verb: Sentence,
  kinds: Effects['kinds'],
): Verdict {
  const attempts = attemptsOf(history, operations);
  const deliveries = history
    .view(readNetworkEntries)
    .filter((entry) => entry.type === type)
    .map(({ report, reference, merchant, amount }) => ({
      by: report,
      ids: [reference],
      contents: [{ amount, merchant }],
    }));
  const words = { noun: sentence`payment`, verb };
  const findings = new Findings();
  const counts = compareEffects({ attempts, deliveries, due: 'immediately', kinds, words }, findings);
  const exercised = {
    keys: counts.requests,
    attempts: attempts.length,
    [`${type}s`]: counts.effects,
    repeatedKeys: counts.retried,
    unknownOutcomes: attempts.filter(({ operation }) => operation.outcome === 'info').length,
  };
  return verdictOf(findings.all(), exercised, counts.effects === 0 ? `the card network made no ${type}` : undefined);
}
