import {
  cite,
  compareEffects,
  fieldsOf,
  Findings,
  groupBy,
  type Guarantee,
  type History,
  type Invocation,
  readFields,
  resultOf,
  type Sentence,
  sentence,
  type Verdict,
  verdictOf,
  withEvidence,
} from 'capcheck/unstable/checkers';
import { isSameEntry, type Journal, type JournalEntry, longestOf, readJournals, sumOf } from './journals.ts';
import { checkLedgerReadings } from './ledger-readings.ts';
import { MOVING, type NetworkEntry, readMovements, readPaymentKeys } from './payments.ts';

export const LEDGER_AGREEMENT: Guarantee = {
  name: 'ledger-agreement',
  promise:
    'The ledger is append-only, balanced and in real-time order. Every read returns a state that existed ' +
    "during the read, and the final ledger matches the card network's.",
  evidence: 'white-box',
  anomalies: {
    'unbalanced-entry': 'A ledger entry does not add up to zero: money was created or lost.',
    'unbalanced-reading': 'The balances do not add up to zero: money was created or lost.',
    'rewritten-ledger': 'Two reads of the ledger have different entries at the same position.',
    'stale-ledger':
      'A read of the ledger or the balances lacks a payment that was acknowledged or read before it began.',
    'early-entry': 'A read of the ledger or the balances includes a payment that had not been requested yet.',
    'unlike-ledger': 'A client read balances that match no state of the ledger.',
    'order-against-time': 'A payment that succeeded before another began comes after it in the ledger.',
    'duplicate-entry': 'The ledger has the same payment twice.',
    'lost-charge': 'A successful payment is missing from the final ledger.',
    'missing-entry': 'The card network moved money, but the final ledger has no entry for it.',
    'entry-without-capture': 'The ledger has a payment for which the card network moved no money.',
    'wrong-entry': 'The ledger and the card network have different amounts for one payment.',
  },
  check: checkLedgerAgreement,
};

/**
 * Checks the double-entry ledger as clients read it:
 * - Every entry, and every read of the balances, adds up to zero.
 * - Later reads extend earlier reads, and each read shows a state that existed while the read was running.
 * - If one payment was acknowledged before another began, they appear in that order.
 * - The last read has exactly one entry for each money movement that the card network had reported by then.
 *
 * O(entries × reads + card network entries).
 */
export function checkLedgerAgreement(history: History): Verdict {
  const journals = history.view(readJournals);
  const last = journals.at(-1);
  const longest = longestOf(journals);
  const balances = history.of('balances').filter(({ outcome }) => outcome === 'ok');
  const exercised = {
    entries: last?.entries.length ?? 0,
    journals: journals.length,
    balanceReads: balances.length,
  };
  const findings = new Findings();
  for (const read of balances) checkBalances(read, findings);
  if (last !== undefined && longest !== undefined) {
    compareJournals(journals, longest, findings);
    for (const entry of longest.entries) checkEntry(longest, entry, findings);
    checkLedgerReadings(history, journals, longest, findings);
    const reads = [{ by: last.read, ids: last.entries.map(({ reference }) => reference), isComplete: true }];
    const kinds = { reordered: 'order-against-time', duplicate: 'duplicate-entry', lost: 'lost-charge' };
    const attempts = history.of(...MOVING).map((operation) => {
      return { operation, id: readFields(operation.invoke, { key: 'string' }).key };
    });
    compareEffects({ attempts, reads, order: 'real-time', kinds, words: { noun: sentence`payment` } }, findings);
    compareWithNetwork(history, last, findings);
  }
  return verdictOf(
    findings.all(),
    exercised,
    exercised.entries === 0 ? 'no read of the ledger shows an entry' : undefined,
  );
}

function checkBalances(read: Invocation, findings: Findings): void {
  const sum = sumOf(Object.values(fieldsOf(resultOf(read), '{ account: cents, … }')) as number[]);
  if (sum === 0) return;
  findings.add(
    'unbalanced-reading',
    () => sentence`${read} returned balances that add up to ${cite.count(sum, 'cent')} instead of 0.`,
  );
}

function checkEntry({ read }: Journal, { reference, postings }: JournalEntry, findings: Findings): void {
  const sum = sumOf(postings.map(([, cents]) => cents));
  if (sum === 0) return;
  findings.add(
    'unbalanced-entry',
    () => sentence`${read} found an entry for ${reference} whose postings add up to ${sum} instead of 0.`,
  );
}

/** Checks that each read is a prefix of the longest one, because a ledger is append-only. */
function compareJournals(journals: readonly Journal[], longest: Journal, findings: Findings): void {
  for (const journal of journals) {
    const at = journal.entries.findIndex((entry, i) => !isSameEntry(entry, longest.entries[i]));
    if (at < 0) continue;
    const [earlier, later] =
      journal.read.invoke.index < longest.read.invoke.index ? [journal, longest] : [longest, journal];
    findings.add(
      'rewritten-ledger',
      () =>
        sentence`${earlier.read} found ${describeEntry(earlier.entries[at]!)} at position ${at} of the ledger, but ${later.read}, which began later, found ${describeEntry(later.entries[at]!)} there.`,
    );
  }
}

function describeEntry({ charge, reference, postings }: JournalEntry): Sentence {
  return sentence`${reference} of charge ${charge} with postings ${cite.value(postings)}`;
}

/** The account that tracks how much the card network owes. */
const NETWORK_ACCOUNT = 'card-network';

/** Checks that the ledger and the card network list the same payments with the same amounts. */
function compareWithNetwork(history: History, { read, entries }: Journal, findings: Findings): void {
  const moved = groupBy(readMovements(history), ({ reference }) => reference);
  for (const { reference, postings } of entries) {
    const movement = moved.get(reference)?.[0];
    const booked = postings.find(([account]) => account === NETWORK_ACCOUNT)?.[1];
    if (movement === undefined)
      findings.add(
        'entry-without-capture',
        () => sentence`${read} found an entry for ${reference}, for which the card network moved no money.`,
      );
    else if (booked !== expectedFor(movement))
      findings.add(
        'wrong-entry',
        () =>
          sentence`${read} found ${cite.value(booked)} booked for ${reference}, but the card network has ${expectedFor(movement)}${cite.entries(movement.report)}.`,
      );
  }
  for (const { reference } of entries) moved.delete(reference);
  for (const [key, movements] of moved) {
    const { type, amount, report } = movements[0]!;
    const attempts = history.view(readPaymentKeys).get(key);
    // Skip acknowledged payments, which have already been reported as `lost-charge`.
    const isLost = attempts?.some((attempt) => attempt.outcome === 'ok' && resultOf(attempt).index < read.invoke.index);
    if (attempts === undefined || isLost === true || report.index > read.invoke.index) continue;
    findings.add('missing-entry', () =>
      withEvidence(
        sentence`The card network recorded the ${type} of ${cite.count(amount, 'cent')} for ${key}${cite.entries(report)}, but ${read}, which began later, found no entry for it.`,
        report,
        ...attempts,
      ),
    );
  }
}

/** Amount that the card network owes for an entry of its ledger; negative for a refund. */
function expectedFor({ type, amount }: NetworkEntry): number {
  return type === 'refund' ? -amount : amount;
}
