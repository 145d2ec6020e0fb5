import type { History, Invocation } from '../../../src/history/history.ts';
import type { Operation } from '../../../src/history/operation.generated.ts';

interface Charge {
  readonly key: string;
  readonly amount: number;
}

interface Capture {
  readonly entry: number;
  readonly reference: string;
  readonly amount: number;
}

interface Applied {
  readonly entry: number;
  readonly event: string;
  readonly charge: string;
  readonly sequence: number;
}

interface Entry {
  readonly charge: string;
  readonly reference: string;
  readonly postings: readonly (readonly [string, number])[];
}

const end = ({ completion }: Invocation): number => completion?.index ?? Infinity;
const askedFor = ({ invoke }: Invocation): Charge => invoke.value as Charge;
const entriesOf = ({ invoke, completion }: Invocation): readonly Entry[] =>
  ((completion ?? invoke).value as { entries: Entry[] }).entries;
const text = (value: unknown): string => JSON.stringify(value);

/** Observations of a name, without those that repeat an earlier one's number. */
function stated<Value extends { readonly entry: number }>(
  history: History,
  f: string,
): readonly (Operation & { value: Value })[] {
  const all = history.operations.filter((operation) => operation.f === f) as (Operation & { value: Value })[];
  return all.filter((one, i) => !all.slice(0, i).some((earlier) => earlier.value.entry === one.value.entry));
}

/** Straight from the definition: some key, or some capture, is wrong. */
export function chargesWrongly(history: History): boolean {
  const captures = stated<Capture>(history, 'network-entry');
  const attempts = history.of('charge');
  const of = (key: string): readonly Invocation[] => attempts.filter((attempt) => askedFor(attempt).key === key);
  const twice = captures.some((a) => captures.some((b) => a !== b && a.value.reference === b.value.reference));
  const phantom = captures.some(({ index, value }) => !of(value.reference).some(({ invoke }) => invoke.index < index));
  const refused = captures.some(({ index, value }) =>
    of(value.reference).every(({ outcome, invoke }) => outcome === 'fail' || invoke.index > index),
  );
  const wrong = captures.some(({ index, value }) => {
    const isLike = (attempt: Invocation): boolean => askedFor(attempt).amount === value.amount;
    const attempted = of(value.reference).filter(({ outcome }) => outcome !== 'fail');
    const succeeded = attempted.filter(({ outcome }) => outcome === 'ok');
    const earlier = attempted.filter(({ invoke }) => invoke.index < index);
    return !earlier.some(isLike) || (succeeded.length > 0 && !succeeded.some(isLike));
  });
  const missing = attempts.some(
    (attempt) =>
      attempt.outcome === 'ok' &&
      !captures.some(({ index, value }) => value.reference === askedFor(attempt).key && index < end(attempt)),
  );
  return twice || phantom || refused || wrong || missing;
}

/** After some entry, the refunds of its charge are more than its captures. */
export function refundsTooMuch(history: History): boolean {
  const entries = stated<Capture & { readonly type: string; readonly order?: string }>(history, 'network-entry');
  return entries.some(({ value: { type, order } }, i) => {
    if (type !== 'refund') return false;
    const before = entries.slice(0, i + 1).map(({ value }) => value);
    const sum = (amounts: readonly number[]): number => amounts.reduce((total, amount) => total + amount, 0);
    const refunds = before.filter((entry) => entry.type === 'refund' && entry.order === order);
    const capture = before.find((entry) => entry.type === 'capture' && entry.reference === order);
    return sum(refunds.map(({ amount }) => amount)) > (capture?.amount ?? 0);
  });
}

/** Some order is captured before or beyond its authorization, captured and voided, authorized twice, or answered wrongly. */
export function capturesTooMuch(history: History): boolean {
  const entries = stated<Capture & { readonly type: string; readonly order: string }>(history, 'network-entry').map(
    ({ value }) => value,
  );
  const sum = (amounts: readonly Capture[]): number => amounts.reduce((total, { amount }) => total + amount, 0);
  return entries.some((entry, i) => {
    const about = entries.slice(0, i + 1).filter(({ order }) => order === entry.order);
    const of = (type: string): readonly Capture[] => about.filter((other) => other.type === type);
    const captures = of('capture').filter(({ reference }) => reference !== entry.order);
    const isBeyond = entry.type === 'capture' && captures.length > 0 && sum(captures) > sum(of('authorization'));
    const attempts = history.of('authorize').filter((attempt) => askedFor(attempt).key === entry.order);
    if (entry.type === 'reversal' && attempts.some(({ outcome }) => outcome === 'ok')) return true;
    const isReleased = entries
      .slice(i)
      .some(({ type, order }) => order === entry.order && ['void', 'reversal'].includes(type));
    const isDeclined = attempts.some(({ completion }) => completion?.error === 'card declined');
    if (entry.type === 'authorization' && isDeclined && !isReleased) return true;
    return (
      isBeyond ||
      (captures.length > 0 && of('void').length + of('reversal').length > 0) ||
      of('authorization').length > 1
    );
  });
}

/** Whether a reply contradicts its request, or two successes under one key differ in request or reply. */
export function repliesDiffer(history: History): boolean {
  const successes = history.of('charge').filter(({ outcome }) => outcome === 'ok');
  const unlike = successes.some((one) => {
    const answered = one.completion?.value as Charge;
    return answered.key !== askedFor(one).key || answered.amount !== askedFor(one).amount;
  });
  if (unlike) return true;
  return successes.some((a) =>
    successes.some(
      (b) =>
        askedFor(a).key === askedFor(b).key &&
        (text(a.invoke.value) !== text(b.invoke.value) || text(a.completion?.value) !== text(b.completion?.value)),
    ),
  );
}

/** Some reading of the ledger is wrong: by itself, beside another, beside the card network, or against real time. */
export function ledgerIsWrong(history: History): boolean {
  const captures = stated<Capture>(history, 'network-entry');
  const reads = history.of('journal').filter(({ outcome }) => outcome === 'ok');
  const last = reads.at(-1);
  if (last === undefined) return false;
  const whole = entriesOf(reads.find((a) => reads.every((b) => entriesOf(b).length <= entriesOf(a).length)) ?? last);
  const rewritten = reads.some((a) => entriesOf(a).some((entry, i) => text(entry) !== text(whole[i])));
  const misplaced = readsAtAnotherMoment(history, reads, whole);
  const entries = entriesOf(last);
  const unbalanced = entries.some(({ postings }) => postings.reduce((sum, [, cents]) => sum + cents, 0) !== 0);
  const twice = entries.some((a, i) => entries.some((b, other) => i !== other && a.reference === b.reference));
  const unmatched = entries.some(({ reference, postings }) => {
    const captured = captures.find(({ value }) => value.reference === reference);
    return captured === undefined || postings.find(([, cents]) => cents > 0)?.[1] !== captured.value.amount;
  });
  const isBooked = (key: string): boolean => entries.some(({ reference }) => reference === key);
  const attempts = history.of('charge');
  const lost = attempts.some(
    (attempt) => attempt.outcome === 'ok' && end(attempt) < last.invoke.index && !isBooked(askedFor(attempt).key),
  );
  const missing = captures.some(
    ({ index, value }) =>
      index < last.invoke.index &&
      attempts.some((attempt) => askedFor(attempt).key === value.reference) &&
      !isBooked(value.reference),
  );
  const firstOf = (key: string): Invocation | undefined => {
    const own = attempts.filter((attempt) => askedFor(attempt).key === key);
    return own.find(({ outcome }) => outcome !== 'fail') ?? own[0];
  };
  const disordered = entries.some((early, i) =>
    entries.slice(i + 1).some((late) => {
      const begun = firstOf(early.reference)?.invoke.index ?? -1;
      return attempts.some(
        (attempt) => askedFor(attempt).key === late.reference && attempt.outcome === 'ok' && end(attempt) < begun,
      );
    }),
  );
  return rewritten || misplaced || unbalanced || twice || unmatched || lost || missing || disordered;
}

/**
 * Whether a read lacks something acknowledged or read before it began, or has something not requested before it ended.
 */
function readsAtAnotherMoment(history: History, reads: readonly Invocation[], whole: readonly Entry[]): boolean {
  const attempts = history.of('charge');
  return reads.some((read) => {
    const { length } = entriesOf(read);
    const lacks = whole
      .slice(length)
      .some(({ reference }) =>
        attempts.some(
          (attempt) =>
            attempt.outcome === 'ok' && askedFor(attempt).key === reference && end(attempt) < read.invoke.index,
        ),
      );
    const shrank = reads.some((other) => end(other) < read.invoke.index && entriesOf(other).length > length);
    const early = whole.slice(0, length).some(({ reference }) => {
      const own = attempts.filter((attempt) => askedFor(attempt).key === reference);
      return own.length > 0 && own.every(({ invoke }) => invoke.index > end(read));
    });
    return lacks || shrank || early;
  });
}

/** Some event is lost, applied twice, out of order, or reports a charge that the ledger doesn't have. */
export function eventsAreWrong(history: History): boolean {
  const events = stated<Applied>(history, 'event-applied');
  const last = history.of('journal').findLast(({ outcome }) => outcome === 'ok');
  const twice = events.some((a) => events.some((b) => a !== b && a.value.event === b.value.event));
  const disordered = events.some((a, i) =>
    events.slice(i + 1).some((b) => a.value.charge === b.value.charge && a.value.sequence > b.value.sequence),
  );
  if (last === undefined) return twice || disordered;
  const entries = entriesOf(last);
  const lost = entries.some(({ charge }) =>
    [1, 2].some((sequence) => !events.some(({ value }) => value.event === `${charge}/${sequence}`)),
  );
  const phantom = events.some(
    ({ index, value }) =>
      value.sequence === 2 && index < last.invoke.index && !entries.some(({ charge }) => charge === value.charge),
  );
  return twice || disordered || lost || phantom;
}
