// Exactly-once charging, for a table with a row for each stored charge or for each request.
import { assume } from '../../history/assumption.ts';
import { canonicalText } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import { show } from '../../history/history-error.ts';
import { ONLY_SENT } from '../../history/mapping/payment-rows.ts';
import { isFlagSet } from '../../history/mapping/record-outcomes.ts';
import type { Status } from '../../history/payment-names.ts';
import { listText } from '../../history/text/plain-text.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { type Fields, plainValue } from '../../history/text/values.ts';
import { withAssumptions } from '../core/assumptions.ts';
import { Findings, withEvidence } from '../core/findings.ts';
import { valueError } from '../core/operations/values.ts';
import type { Verdict } from '../core/verdict.ts';
import { unitsOf } from './amounts.ts';
import { isName, NO_INSTALMENTS, orderIn, type PaymentDesign, paymentStatus } from './payment-values.ts';

/** A row that has moved money, or may yet. */
interface Row {
  readonly call: Invocation;
  readonly payment: Fields;
  readonly status: Status;
  readonly isRefund: boolean;
  /** Its amount, without a sign. */
  readonly size: bigint;
  /** The amount in its column `refunded`. */
  readonly returned: bigint | undefined;
  readonly key: string | undefined;
  /** Its order and its terms. Undefined if it names no order. */
  readonly purchase: string | undefined;
  /** What a retry has in common with it: its key, or else its purchase. */
  readonly identity: string | undefined;
}

interface Refund extends Row {
  /** The charge that it names, or else those of its order. */
  readonly sources: readonly Row[];
}

/** The findings, by what they take for granted. */
type TableFindings = Readonly<Record<'certain' | 'ifNoInstalments' | 'ifMade' | 'ifComplete', Findings>>;

const NOT_PAID = assume.guessed(
  'a payment that is pending, or has an unknown outcome, will be made',
  'Export the table again once it is settled, or rename its status to failed',
  'holds',
);

const HAS_ALL_CHARGES = assume.guessed(
  'the table has the charge of every refund',
  'Export the earlier charges too, and map the column that names the refunded charge to charge',
  'holds',
);

/** Numbers from here on are times, in seconds since 1970 or a finer unit. */
const MIN_TIME = unitsOf(1e9)!;

/** @throws HistoryError for a charge with neither a key nor an order, unless the other rows show a violation */
export function checkPaymentTable(history: History, design: PaymentDesign): Verdict {
  const rows = history.invocations.flatMap((call) => rowOf(call, design) ?? []);
  const chargeRows = rows.filter(({ isRefund }) => !isRefund);
  const charges = distinctPayments(chargeRows, design);
  const refunds = linkRefunds(rows, charges, design);
  const findings = {
    certain: new Findings(),
    ifNoInstalments: new Findings(),
    ifMade: new Findings(),
    ifComplete: new Findings(),
  };
  const refundsOf = new Map<Row, Refund[]>();
  for (const refund of refunds) for (const source of refund.sources) refundsOf.getOrInsert(source, []).push(refund);
  findDuplicates(charges, refundsOf, design, findings);
  findWrongRefunds(charges, refunds, refundsOf, findings);

  const exercised = {
    rows: history.invocations.length,
    charges: charges.length,
    ...(refunds.length > 0 && { refunds: refunds.length }),
  };
  const verdict = findings.certain.verdict(exercised, whyUntested(rows, design));
  if (verdict.verdict === 'violated') return verdict;
  const unnamed = chargeRows.find(({ identity }) => identity === undefined);
  if (unnamed !== undefined)
    throw valueError(
      unnamed.call.invoke,
      'nothing says what this payment is for; map a column to idempotencyKey or to order',
    );
  for (const [doubtful, guess] of [
    [findings.ifNoInstalments, NO_INSTALMENTS],
    [findings.ifMade, NOT_PAID],
    [findings.ifComplete, HAS_ALL_CHARGES],
  ] as const)
    if (doubtful.counts.size > 0) return withAssumptions(doubtful.verdict(exercised), [guess]);
  const unseen =
    design.rows === 'charges' ? 'requests were retried, and no charge is missing' : 'the replies name every charge';
  return withAssumptions(verdict, assume.declaredBy(design, 'rows', `${unseen}, which a table cannot show`));
}

/** Charges are duplicates if they have one key. Of those for one purchase, all but one must have been refunded. */
function findDuplicates(
  all: readonly Row[],
  refundsOf: ReadonlyMap<Row, readonly Refund[]>,
  design: PaymentDesign,
  findings: TableFindings,
): void {
  // A request whose reply names no charge may have got the same one as another.
  const charges = all.filter(({ payment }) => design.rows === 'charges' || isName(payment['id']));
  for (const [key, alike] of Map.groupBy(charges, (row) => row.key))
    if (key !== undefined) reportRepeat(alike, 1, 'idempotencyKey', findings.certain, findings);
  for (const [purchase, alike] of Map.groupBy(charges, (row) => row.purchase)) {
    if (purchase === undefined || alike.length === 1) continue;
    const { size } = alike[0]!;
    const kept = alike.filter(({ status }) => status !== 'refunded');
    const refunds = [...new Set(alike.flatMap((charge) => refundsOf.get(charge) ?? []))];
    // A refund that has just the amount of another part of the order is for that part.
    const own = refunds.filter((one) => one.size === size || one.sources.every((source) => source.size !== one.size));
    const repaid = size === 0n ? 0 : Number(totalOf(own) / size);
    const unmarked = Math.max(0, repaid - (alike.length - kept.length));
    const mayBeInstalments = kept.some(({ key }) => key !== undefined) && !design.oneChargePerOrder;
    reportRepeat(kept, 1 + unmarked, 'order', mayBeInstalments ? findings.ifNoInstalments : findings.certain, findings);
  }
}

function reportRepeat(
  alike: readonly Row[],
  allowed: number,
  shared: 'idempotencyKey' | 'order',
  ifSettled: Findings,
  { ifMade }: TableFindings,
): void {
  if (alike.length <= allowed) return;
  const made = alike.filter(isMade);
  const repeats = made.length > allowed ? made : alike;
  const { payment, isRefund } = repeats[0]!;
  const name = cite.value(shared === 'order' ? orderIn(payment) : payment[shared]);
  const times = repeats.length === 2 ? 'twice' : `${repeats.length} times`;
  (made.length > allowed ? ifSettled : ifMade).add('duplicate', () =>
    citing(
      sentence`${shared === 'order' ? 'order' : 'key'} ${name} was ${isRefund ? 'refunded' : 'charged'} ${times}: ${rowsText(repeats)}.`,
      repeats,
    ),
  );
}

/** No more may be refunded than was charged, and no refund may be made twice. */
function findWrongRefunds(
  charges: readonly Row[],
  refunds: readonly Refund[],
  refundsOf: ReadonlyMap<Row, readonly Refund[]>,
  findings: TableFindings,
): void {
  for (const charge of charges)
    if ((charge.returned ?? 0n) > charge.size)
      findings.certain.add('over-refund', () =>
        citing(sentence`${cite.value(charge.payment['refunded'])} was refunded of ${rowsText([charge])}.`, [charge]),
      );
  for (const alike of Map.groupBy(refunds, ({ sources }) => sources.map(lineOf).join()).values()) {
    const sources = new Set(alike[0]!.sources);
    if (sources.size === 0) {
      for (const refund of alike)
        findings.ifComplete.add('refund-without-charge', () =>
          citing(sentence`No charge in the table belongs to the refund ${rowsText([refund])}.`, [refund]),
        );
      continue;
    }
    const related = new Set([...sources].flatMap((charge) => refundsOf.get(charge)!));
    const own = [...related].filter((refund) => refund.sources.every((charge) => sources.has(charge)));
    const charged = totalOf([...sources]);
    if (totalOf(own) <= charged) continue;
    const text = sentence`More was refunded than charged. Charged: ${rowsText([...sources])}. Refunded: ${rowsText(own)}.`;
    const kept = totalOf(own.filter(isMade)) > charged ? findings.certain : findings.ifMade;
    kept.add('over-refund', () => citing(text, [...sources, ...own]));
  }
  // The parts of a refund may all carry the key of their charge.
  const keysOfCharges = new Set(charges.map(({ key }) => key));
  for (const [key, alike] of Map.groupBy(refunds, (row) => row.key))
    if (key !== undefined && !keysOfCharges.has(key))
      reportRepeat(alike, 1, 'idempotencyKey', findings.certain, findings);
}

/** @throws HistoryError for a row without an amount */
function rowOf(call: Invocation, { rows, keysPerAccount }: PaymentDesign): Row | undefined {
  const { invoke, completion, outcome } = call;
  if (invoke.f !== 'charge' && invoke.f !== 'refund')
    throw valueError(invoke, `a row is a charge or a refund, not ${show(invoke.f)}`);
  const payment = completion!.value as Fields;
  const stated = outcome === 'ok' ? paymentStatus(payment, completion!) : outcome === 'info' ? 'pending' : 'failed';
  if (stated === 'failed') return undefined;
  const { idempotencyKey = null, account, amount = null, currency, refunded = null } = payment;
  const units = unitsOf(amount);
  if (units === undefined)
    throw valueError(invoke, `${show(amount)} is not an amount; expected a number in the column amount`);
  const order = orderIn(payment);
  const size = units < 0n ? -units : units;
  const purchase =
    order === undefined
      ? undefined
      : canonicalText([order, account ?? null, String(size), String(currency).toLowerCase()]);
  const key = idempotencyKey === null ? undefined : canonicalText([idempotencyKey, keysPerAccount ? account : null]);

  // Only a refund in full lets an order be paid again. A column may give its amount, its time, or just say yes.
  const number = refunded === 1 ? undefined : unitsOf(refunded);
  const returned = number !== undefined && number >= MIN_TIME && size < MIN_TIME ? undefined : number;
  const isPartial =
    /^partial/i.test(String(payment['status'])) || (returned !== undefined && returned > 0n && returned < size);
  const isRefunded = rows === 'charges' && !isPartial && (stated === 'refunded' || isFlagSet(refunded));
  const status = isRefunded ? 'refunded' : stated === 'refunded' ? 'succeeded' : stated;
  const isRefund = invoke.f === 'refund' || units < 0n;
  return { call, payment, status, isRefund, size, returned, key, purchase, identity: key ?? purchase };
}

/**
 * Every stored row is a payment. Requests show one by its id, which the reply to a retry repeats. Those that never got
 * an id count once.
 *
 * @param otherIds ids that don't tell these rows apart
 * @throws HistoryError if two stored payments have one id
 */
function distinctPayments(rows: readonly Row[], design: PaymentDesign, otherIds?: ReadonlyMap<string, unknown>): Row[] {
  const isStored = design.rows === 'charges';
  const answered = new Set(rows.filter(({ payment }) => isName(payment['id'])).map(({ identity }) => identity));
  const distinct = new Map<unknown, Row>();
  for (const row of rows) {
    const { id } = row.payment;
    const hasId = isName(id) && !(isStored && otherIds?.has(plainValue(id)));
    if (!isStored && !hasId && answered.has(row.identity)) continue;
    const name = isStored && !hasId ? row : canonicalText([hasId ? id : null, row.identity ?? null]);
    if (isStored && distinct.has(name))
      throw valueError(row.call.invoke, `two rows have the id ${show(id)}, so they are not stored charges`);
    if (distinct.get(name)?.status !== 'succeeded') distinct.set(name, row);
  }
  return [...distinct.values()];
}

/** A refund names its charge in `charge`, or shares its id, its key or its order. */
function linkRefunds(rows: readonly Row[], charges: readonly Row[], design: PaymentDesign): readonly Refund[] {
  const refunds = rows.filter(({ isRefund }) => isRefund);
  if (refunds.length === 0) return [];
  // The columns of a table may differ in type, so names are compared as texts.
  const namesOf = ({ payment }: Row) =>
    [payment['charge'], payment['id'], payment['idempotencyKey']].filter(isName).map((name) => plainValue(name));
  const orderOf = ({ payment }: Row) => (orderIn(payment) === undefined ? undefined : plainValue(orderIn(payment)));
  const byName = new Map<string, Row[]>();
  for (const charge of charges) for (const name of new Set(namesOf(charge))) byName.getOrInsert(name, []).push(charge);
  const byOrder = Map.groupBy(charges, orderOf);
  byOrder.delete(undefined);

  return distinctPayments(refunds, design, byName).map((refund) => {
    const [name = '', ...others] = namesOf(refund);
    const candidates = isName(refund.payment['charge'])
      ? byName.get(name)
      : (byOrder.get(orderOf(refund)) ?? [name, ...others].map((one) => byName.get(one)).find(Boolean));
    return { ...refund, sources: (candidates ?? []).filter((charge) => haveSameTerms(charge, refund)) };
  });
}

function haveSameTerms(charge: Row, refund: Row): boolean {
  return ['account', 'currency'].every((field) => {
    const terms = [charge.payment[field], refund.payment[field]].filter(isName);
    return new Set(terms.map((term) => plainValue(term).toLowerCase())).size < 2;
  });
}

function whyUntested(rows: readonly Row[], design: PaymentDesign): string | undefined {
  const made = rows.filter(isMade);
  const hasIds =
    rows.some(({ payment }) => isName(payment['id'])) && made.every(({ payment }) => isName(payment['id']));
  if (design.rows === 'requests' && rows.length > 0 && !hasIds)
    return 'the requests lack the ids of their charges, so a second charge would look like a repeated reply. Map that column to id';
  if (made.every(({ isRefund }) => isRefund)) return 'no row is a payment that was made';
  if (design.rows === 'charges') return undefined;
  // A log may have one line for a request, and another for its reply.
  const requests = rows.map(({ identity, isRefund, call }) =>
    [identity, isRefund, call.completion!.error === ONLY_SENT].join(),
  );
  return new Set(requests).size < rows.length ? undefined : 'no request was repeated, so none could be charged twice';
}

const isMade = ({ status }: Row): boolean => status !== 'pending';
const totalOf = (rows: readonly Row[]): bigint => rows.reduce((sum, { size }) => sum + size, 0n);
const lineOf = ({ call }: Row): string => plainValue(call.invoke['client'] ?? call.invoke.process);

const MAX_ROWS_CITED = 4;

/** For example, `19.99 EUR with id ch_1 on line 2 and 19.99 EUR with id ch_2 on line 3`. */
function rowsText(rows: readonly Row[]): string {
  const texts = rows.slice(0, MAX_ROWS_CITED).map((row) => {
    const { amount, currency, id } = row.payment;
    const money = [amount, currency].filter(isName).map((part) => plainValue(part).replace(/^-/, ''));
    return `${money.join(' ')}${isName(id) ? ` with id ${plainValue(id)}` : ''} on ${lineOf(row)}`;
  });
  return listText(rows.length > texts.length ? [...texts, `${rows.length - texts.length} more`] : texts);
}

function citing(text: Sentence, rows: readonly Row[]): Sentence {
  return withEvidence(text, ...rows.slice(0, MAX_ROWS_CITED).map(({ call }) => call.invoke));
}
