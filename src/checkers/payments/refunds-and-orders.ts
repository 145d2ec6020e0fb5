// The rules that relate several payments: a charge and its refunds, and the charges for one order.
import { canonicalText, sameValue, ValueTable } from '../../history/canonical.ts';
import { isErrorAmong } from '../../history/error-names.ts';
import type { Invocation } from '../../history/history.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import type { Fields } from '../../history/text/values.ts';
import { membersIn } from '../core/few.ts';
import type { Findings } from '../core/findings.ts';
import { endOf, startOf } from '../core/operations/precedence.ts';
import { unitsOf } from './amounts.ts';
import { askedIn, type FindFinalList, firstShown, type Ledger, type Payment, possibleCausesOf } from './ledger.ts';
import { isAsAsked, DECLINED, ORDER_FIELDS } from './payment-values.ts';

/** A payment that is known to have happened. */
interface Proven {
  readonly payment: Payment;
  /** The first attempt that may have caused it. */
  readonly attempt: Invocation;
  /** The index of the entry that proved it. */
  readonly at: number;
}

/** For each charge, the refunds that name it, each as its attempts that may have moved money. */
type RefundsOf = ReadonlyMap<Payment | undefined, readonly (readonly Invocation[])[]>;

/**
 * Reports refunds that no charge covers, and orders that were charged twice.
 *
 * @param findFinalList undefined while the history is being recorded, so that a charge may yet get an id or be listed
 * @param instalments receives the second charges that were no retries, since the first had been acknowledged
 */
export function checkRefundsAndOrders(
  charges: Ledger,
  refunds: Ledger,
  findFinalList: FindFinalList | undefined,
  findings: Findings,
  instalments: Findings,
): void {
  const isPrefix = findFinalList === undefined;
  const chargeOf = (refund: Invocation): Payment | undefined =>
    charges.requested(askedIn(refund)['account'], askedIn(refund)['charge'] ?? null, refund.invoke);
  const possible = refunds.payments.flatMap((refund) => [...Map.groupBy(undeclinedCausesOf(refund), chargeOf)]);
  const refundsOf: RefundsOf = new Map(
    [...Map.groupBy(possible, ([charge]) => charge)].map(([charge, own]) => [
      charge,
      own.map(([, attempts]) => attempts),
    ]),
  );
  const termsOf = (attempt: Invocation): unknown => {
    const { account, amount, currency } = askedIn(attempt);
    return [account, amount, currency, chargeOf(attempt)?.key];
  };
  const proven = Map.groupBy(provenIn(refunds.payments, termsOf), ({ attempt }) => chargeOf(attempt));
  for (const [charge, own] of proven)
    if (charge !== undefined || !isPrefix) checkRefunds(charge, own, findFinalList, findings);
  if (isPrefix && refunds.payments.length > 0) return;
  for (const charge of charges.payments) {
    const list = charge.refundedIn;
    if (list === undefined) continue;
    if (!refundsOf.get(charge)?.some((attempts) => attempts.some((attempt) => startOf(attempt) < endOf(list))))
      findings.add('wrong-status', () => {
        return sentence`${list} lists ${cite.value(charge.key)} as refunded, but no refund of it can have happened by then.`;
      });
  }
  if (!charges.hasOrders) return;
  // An order may be paid again once its charge is refunded in full.
  const mayPrecede = ({ payment, attempt }: Proven, { at }: Proven): boolean =>
    startOf(attempt) < at && mayAddUpTo(amountOf(attempt), proven.get(payment) ?? [], refundsOf.get(payment) ?? [], at);
  checkOrders(provenIn(sharingOrders(charges.payments), purchaseOf, proven), mayPrecede, findings, instalments);
}

/**
 * The payments that are known to have happened, in the order of their proofs. If attempts with unknown outcomes differ in
 * what `termsOf` selects, and no list tells which of them took effect, then nothing follows from the payment.
 *
 * @param refundsOf the proven refunds of each charge, which prove the charge too
 */
function provenIn(
  payments: readonly Payment[],
  termsOf: (attempt: Invocation, payment: Payment) => unknown,
  refundsOf?: ReadonlyMap<Payment | undefined, readonly Proven[]>,
): readonly Proven[] {
  return payments
    .flatMap((payment) => {
      const { provenBy } = payment;
      const at = Math.min(provenBy ? endOf(provenBy) : Infinity, refundsOf?.get(payment)?.[0]?.at ?? Infinity);
      const causes = at === Infinity ? [] : possibleCausesOf(payment).filter((cause) => startOf(cause) <= at);
      const [attempt] = causes;
      if (attempt === undefined) return [];
      const isAlike = (cause: Invocation): boolean =>
        cause === attempt || sameValue(termsOf(cause, payment), termsOf(attempt, payment));
      return causes.every(isAlike) ? [{ payment, attempt, at }] : [];
    })
    .sort((a, b) => a.at - b.at);
}

/** A decline is final, so it also rules out the same request's attempts with unknown outcomes. */
function undeclinedCausesOf(payment: Payment): readonly Invocation[] {
  const declined = membersIn(payment.attempts).filter(
    ({ outcome, completion }) => outcome === 'fail' && isErrorAmong(completion?.error, [DECLINED]),
  );
  return possibleCausesOf(payment).filter(
    (cause) => !declined.some((other) => sameValue(askedIn(other), askedIn(cause))),
  );
}

function amountOf(attempt: Invocation): bigint {
  return unitsOf(askedIn(attempt)['amount']) ?? 0n;
}

/** @param findFinalList undefined while it is not known which lists are final */
function checkRefunds(
  charge: Payment | undefined,
  refunds: readonly Proven[],
  findFinalList: FindFinalList | undefined,
  findings: Findings,
): void {
  let causes = charge === undefined ? [] : undeclinedCausesOf(charge);
  let total = 0n;
  for (const [i, { attempt, at }] of refunds.entries()) {
    const { account, currency, charge: name } = askedIn(attempt);
    const refunded = sentence`${attempt} refunded ${cite.value(name)}`;
    causes = causes.filter((cause) => startOf(cause) <= at && isAsAsked({ account, currency }, askedIn(cause)));
    const list = charge && findFinalList?.(charge, account, at);
    const [cause] = causes;
    if (cause === undefined || list !== undefined)
      return findings.add('refund-without-charge', () =>
        cause !== undefined && list !== undefined
          ? sentence`${refunded}, but ${list}, which began later, does not list that charge.`
          : sentence`${refunded}, but no such charge, with the same account and currency, can have happened by then.`,
      );
    total += amountOf(attempt);
    causes = causes.filter((one) => amountOf(one) >= total);
    if (causes.length > 0) continue;
    const amount = (one: Invocation) => cite.value(askedIn(one)['amount']);
    const parts = refunds.slice(0, i + 1).map((one) => sentence`${one.attempt} refunded ${amount(one.attempt)}`);
    return findings.add('over-refund', () => sentence`${cause} charged ${amount(cause)}, but ${cite.list(parts)}.`);
  }
}

/** Whether the proven refunds of a charge, plus some of the possible ones, can add up to `amount` before an index. */
function mayAddUpTo(
  amount: bigint,
  proven: readonly Proven[],
  possible: readonly (readonly Invocation[])[],
  before: number,
): boolean {
  if (proven.some(({ attempt }) => startOf(attempt) > before)) return false;
  let sums = [proven.reduce((sum, { attempt }) => sum + amountOf(attempt), 0n)];
  for (const attempts of possible) {
    if (proven.some(({ attempt }) => attempts.includes(attempt))) continue;
    const amounts = attempts.filter((attempt) => startOf(attempt) < before).map(amountOf);
    const greater = sums.flatMap((sum) => amounts.map((one) => sum + one)).filter((sum) => sum <= amount);
    sums = [...new Set([...sums, ...greater])];
  }
  return sums.includes(amount);
}

/** The charges that name an order which another charge names too. */
function sharingOrders(charges: readonly Payment[]): readonly Payment[] {
  const orders = new ValueTable();
  const firstOf: Payment[] = [];
  const sharing = new Set<Payment>();
  for (const charge of charges)
    for (const attempt of membersIn(charge.attempts)) {
      const order = orderOf(attempt, charge) ?? '';
      const first = order === '' ? charge : (firstOf[orders.idOf(order)] ??= charge);
      if (first !== charge) sharing.add(first).add(charge);
    }
  return charges.filter((charge) => sharing.has(charge));
}

function fieldOf(attempt: Invocation, payment: Payment, name: string): unknown {
  return askedIn(attempt)[name] ?? firstShown(payment, name)?.value;
}

function orderOf(attempt: Invocation, payment: Payment): unknown {
  return ORDER_FIELDS.reduce((order: unknown, name) => order ?? fieldOf(attempt, payment, name), undefined);
}

/** What a charge pays for. Charges of different amounts may be parts of one order's price, so they are not alike. */
function purchaseOf(attempt: Invocation, payment: Payment): Fields {
  const field = (name: string): unknown => fieldOf(attempt, payment, name);
  const order = orderOf(attempt, payment);
  return { order, account: field('account'), amount: field('amount'), currency: field('currency') };
}

function isAnsweredBefore({ payment }: Proven, { attempt }: Proven): boolean {
  return membersIn(payment.attempts).some((one) => one.outcome === 'ok' && endOf(one) < startOf(attempt));
}

function checkOrders(
  charges: readonly Proven[],
  mayPrecede: (first: Proven, second: Proven) => boolean,
  findings: Findings,
  instalments: Findings,
): void {
  const purchase = ({ attempt, payment }: Proven): Fields => purchaseOf(attempt, payment);
  const ordered = charges.filter((charge) => (purchase(charge)['order'] ?? '') !== '');
  for (const alike of Map.groupBy(ordered, (charge) => canonicalText(purchase(charge))).values())
    alike.forEach((charge, i) => {
      const others = alike.filter((one, j) => j < i && !mayPrecede(one, charge) && !mayPrecede(charge, one));
      const retried = others.find((one) => !isAnsweredBefore(one, charge) && !isAnsweredBefore(charge, one));
      const other = retried ?? others[0];
      if (other === undefined) return;
      (retried === undefined ? instalments : findings).add('duplicate', () => {
        const both = [other, charge].map((one) => sentence`by ${one.attempt}`);
        return sentence`Order ${cite.value(purchase(charge)['order'])} was charged twice under different keys: ${cite.list(both)}.`;
      });
    });
}
