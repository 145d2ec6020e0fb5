import { arrayOf, type History, type Invocation, readFields, resultOf } from 'capcheck/unstable/checkers';

const SHAPE = { entries: arrayOf({ charge: 'string', reference: 'string', postings: isPostings }) };

/** An entry of the ledger, as a client read it. */
export interface JournalEntry {
  readonly charge: string;
  readonly reference: string;
  readonly postings: readonly (readonly [account: string, cents: number])[];
}

/** A successful read of the whole ledger. */
export interface Journal {
  readonly read: Invocation;
  readonly entries: readonly JournalEntry[];
}

/** Successful reads of the ledger, in the order of their invocations. */
export function readJournals(history: History): readonly Journal[] {
  const reads = history.of('journal').filter(({ outcome }) => outcome === 'ok');
  return reads.map((read) => ({ read, entries: readFields(resultOf(read), SHAPE).entries }));
}

/** Returns the ledger read with the most entries. In a tie, the first read wins. */
export function longestOf(journals: readonly Journal[]): Journal | undefined {
  return journals.reduce<Journal | undefined>(
    (max, journal) => (journal.entries.length > (max?.entries.length ?? -1) ? journal : max),
    undefined,
  );
}

function isPostings(value: unknown): value is JournalEntry['postings'] {
  return Array.isArray(value);
}

export function sumOf(cents: readonly number[]): number {
  return cents.reduce((sum, amount) => sum + amount, 0);
}

/** Whether two entries are equal in all fields. */
export function isSameEntry(a: JournalEntry, b: JournalEntry | undefined): boolean {
  if (a === b) return true;
  if (b === undefined || a.charge !== b.charge || a.reference !== b.reference) return false;
  return (
    a.postings.length === b.postings.length &&
    a.postings.every(([account, cents], i) => account === b.postings[i]?.[0] && cents === b.postings[i][1])
  );
}
