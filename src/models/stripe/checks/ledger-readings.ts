import {
  canonicalText,
  cite,
  endOf,
  fieldsOf,
  type Findings,
  type History,
  type Invocation,
  resultOf,
  sentence,
} from 'capcheck/unstable/checkers';
import { type Journal, type JournalEntry, sumOf } from './journals.ts';
import { type PaymentKeys, readMovements, readPaymentKeys } from './payments.ts';

/**
 * A read, with the ledger lengths that are consistent with its result. The same balances can occur at several lengths.
 */
interface Reading {
  readonly read: Invocation;
  readonly lengths: readonly number[];
}

/** The maximum number of entries that a read can have seen, and the entry that follows them. */
interface Limit {
  readonly length: number;
  readonly next: JournalEntry | undefined;
}

/** Evidence that the ledger has at least `length` entries from history index `from` onwards. */
interface Known {
  readonly from: number;
  readonly length: number;
  readonly by: Invocation;
}

/**
 * Checks that every read of the ledger or the balances shows the ledger at one moment during the read. Balances must
 * match some prefix of the ledger. Entries that were acknowledged or read before the read began must be included;
 * entries whose first request came after the read completed must not. O(entries × reads).
 */
export function checkLedgerReadings(
  history: History,
  journals: readonly Journal[],
  longest: Journal,
  findings: Findings,
): void {
  const keys = history.view(readPaymentKeys);
  const ledger = longest.entries;
  const requestedAt = ledger.map(({ reference }) => keys.get(reference)?.[0]?.invoke.index ?? -1);
  const balances = readBalances(history, ledger, longest.read, findings);
  const all = [...journals.map(({ read, entries }) => ({ read, lengths: [entries.length] })), ...balances];
  const readings = all.toSorted((a, b) => a.read.invoke.index - b.read.invoke.index);
  const known = [...knownByCharges(ledger, keys), ...readings.flatMap(knownByReading)];
  const byTime = known.toSorted((a, b) => a.from - b.from);
  let next = 0;
  let max: Known | undefined;
  for (const reading of readings) {
    for (let fact = byTime[next]; fact !== undefined && fact.from < reading.read.invoke.index; fact = byTime[++next])
      if (max === undefined || fact.length > max.length) max = fact;
    const unrequested = requestedAt.findIndex((at) => at > endOf(reading.read));
    checkReading(
      reading,
      max,
      { length: unrequested < 0 ? Infinity : unrequested, next: ledger[unrequested] },
      findings,
    );
  }
}

function checkReading({ read, lengths }: Reading, max: Known | undefined, limit: Limit, findings: Findings): void {
  const known = max?.length ?? 0;
  if (lengths.some((length) => length >= known && length <= limit.length)) return;
  if (max !== undefined && lengths.every((length) => length < known))
    findings.add(
      'stale-ledger',
      () =>
        sentence`${read} reflects ${cite.count(Math.max(...lengths), 'entry')} of the ledger, but ${max.by} completed before it began and implies at least ${known}.`,
    );
  else
    findings.add(
      'early-entry',
      () =>
        sentence`${read} reflects the entry for ${cite.value(limit.next?.reference)}, which was first requested after the read had completed.`,
    );
}

/** Derives lower bounds on the ledger's length from acknowledged payments, which must be in the ledger. */
function knownByCharges(ledger: readonly JournalEntry[], keys: PaymentKeys): readonly Known[] {
  return ledger.flatMap(({ reference }, i) => {
    const success = keys.get(reference)?.filter(({ outcome }) => outcome === 'ok') ?? [];
    return success.map((by) => ({ from: endOf(by), length: i + 1, by }));
  });
}

function knownByReading({ read, lengths }: Reading): readonly Known[] {
  return [{ from: endOf(read), length: Math.min(...lengths), by: read }];
}

/**
 * Matches each balance read to the ledger prefixes that produce those balances. Skips balances that may be newer than
 * every ledger read, and balances that do not add up to zero.
 */
function readBalances(
  history: History,
  ledger: readonly JournalEntry[],
  longest: Invocation,
  findings: Findings,
): readonly Reading[] {
  const prefixes = balancesOfPrefixes(ledger);
  const booked = new Set(ledger.map(({ reference }) => reference));
  const unbooked = readMovements(history).filter(({ reference }) => !booked.has(reference));
  return history.of('balances').flatMap((read): readonly Reading[] => {
    if (read.outcome !== 'ok') return [];
    const balances = Object.entries(fieldsOf(resultOf(read), '{ account: cents, … }'));
    if (sumOf(balances.map(([, cents]) => cents as number)) !== 0) return [];
    const lengths = prefixes.get(textOf(balances));
    if (lengths !== undefined) return [{ read, lengths }];
    const isAhead = endOf(read) > longest.invoke.index && unbooked.some(({ report }) => report.index < endOf(read));
    if (!isAhead)
      findings.add('unlike-ledger', () => sentence`${read} returned balances that match no prefix of the ledger.`);
    return [];
  });
}

/** Maps each set of balances to the lengths of the ledger prefixes that produce it. */
function balancesOfPrefixes(ledger: readonly JournalEntry[]): ReadonlyMap<string, readonly number[]> {
  const balances = new Map<string, number>();
  const prefixes = new Map<string, number[]>([[textOf([]), [0]]]);
  ledger.forEach(({ postings }, i) => {
    for (const [account, cents] of postings) balances.set(account, (balances.get(account) ?? 0) + cents);
    const text = textOf([...balances]);
    const known = prefixes.get(text);
    if (known === undefined) prefixes.set(text, [i + 1]);
    else known.push(i + 1);
  });
  return prefixes;
}

/** Formats balances as canonical text. Accounts with a zero balance are omitted. */
function textOf(balances: readonly (readonly [account: string, cents: unknown])[]): string {
  return canonicalText(Object.fromEntries(balances.filter(([, cents]) => cents !== 0)));
}
