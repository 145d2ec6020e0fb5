// Exactly-once charging, for a table with a row for each stored charge or for each request.
import { assume } from '../../history/assumption.ts';
import { canonicalText } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import { show } from '../../history/history-error.ts';
import type { Status } from '../../history/payment-names.ts';
import { isFlagSet } from '../../history/mapping/record-outcomes.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import type { Fields } from '../../history/text/values.ts';
import { withAssumptions } from '../core/assumptions.ts';
import { Findings } from '../core/findings.ts';
import { valueError } from '../core/operations/values.ts';
import type { Verdict } from '../core/verdict.ts';
import { unitsOf } from './amounts.ts';
import { NO_INSTALMENTS, orderIn, type PaymentDesign, paymentStatus } from './payment-values.ts';

/** A row that has moved money, or may yet. */
interface Row {
  readonly call: Invocation;
  readonly payment: Fields;
  readonly status: Status;
  readonly isRefund: boolean;
  /** What a retry has in common with it: its key, or else its purchase. */
  readonly identity: string;
  /** Its order and its terms. Undefined if it names no order. */
  readonly purchase: string | undefined;
}

const NOT_PAID = assume.guessed(
  'a payment that is pending, or has an unknown outcome, will be made',
  'Export the table again once it is settled, or rename its status to failed',
  'holds',
);

/** Charges are duplicates if they have one key. Of those for one purchase, all but one must have been refunded. */
export function checkPaymentTable(history: History, design: PaymentDesign): Verdict {
  const rows = history.invocations.flatMap((call) => rowOf(call, design) ?? []);
  const charges = distinctCharges(rows, design);
  const refunds = Map.groupBy(
    rows.filter(({ isRefund }) => isRefund),
    ({ purchase }) => purchase,
  );
  const [certain, ifMade, ifNoInstalments] = [new Findings(), new Findings(), new Findings()];
  const report = (alike: readonly Row[], allowed: number, findings: Findings): void => {
    const made = alike.filter(({ status }) => status !== 'pending');
    if (alike.length <= allowed) return;
    const [first, second] = made.length > allowed ? made : alike;
    (made.length > allowed ? findings : ifMade).add('duplicate', () => {
      const name = findings === ifNoInstalments ? undefined : first!.payment['idempotencyKey'];
      return sentence`${cite.value(name ?? orderIn(first!.payment))} was charged twice: by ${first!.call} and by ${second!.call}.`;
    });
  };
  for (const alike of Map.groupBy(charges, ({ identity }) => identity).values())
    if (alike[0]!.identity !== alike[0]!.purchase) report(alike, 1, certain);
  for (const [purchase, alike] of Map.groupBy(charges, (row) => row.purchase)) {
    const kept = alike.filter(({ status }) => status !== 'refunded');
    const unmarked = Math.max(0, (refunds.get(purchase)?.length ?? 0) - (alike.length - kept.length));
    const hasKeys = kept.some(({ identity }) => identity !== purchase);
    if (purchase !== undefined)
      report(kept, 1 + unmarked, hasKeys && !design.oneChargePerOrder ? ifNoInstalments : certain);
  }

  const exercised = { rows: history.invocations.length, charges: charges.length };
  const verdict = certain.verdict(exercised, whyUntested(rows, charges, design));
  if (verdict.verdict === 'violated') return verdict;
  if (ifNoInstalments.has('duplicate')) return withAssumptions(ifNoInstalments.verdict(exercised), [NO_INSTALMENTS]);
  if (ifMade.has('duplicate')) return withAssumptions(ifMade.verdict(exercised), [NOT_PAID]);
  const unseen =
    design.rows === 'charges' ? 'requests were retried, and no charge is missing' : 'the replies name every charge';
  return withAssumptions(verdict, assume.declaredBy(design, 'rows', `${unseen}, which a table cannot show`));
}

/** @throws HistoryError for a row without an amount, or with neither a key nor an order */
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
  if (idempotencyKey === null && order === undefined)
    throw valueError(invoke, 'nothing says what this payment is for; map a column to idempotencyKey or to order');
  const size = units < 0n ? -units : units;
  const purchase =
    order === undefined
      ? undefined
      : canonicalText([order, account ?? null, String(size), String(currency).toLowerCase()]);
  const identity =
    idempotencyKey === null ? purchase! : canonicalText([idempotencyKey, keysPerAccount ? account : null]);

  // Only a refund in full lets an order be paid again. A column may give its amount, or just say yes.
  const returned = unitsOf(refunded);
  const isPartial =
    /^partial/i.test(String(payment['status'])) ||
    (returned !== undefined && returned > 0n && returned < size && refunded !== 1);
  const isRefunded = rows === 'charges' && !isPartial && (stated === 'refunded' || isFlagSet(refunded));
  const status = isRefunded ? 'refunded' : stated === 'refunded' ? 'succeeded' : stated;
  return { call, payment, status, isRefund: invoke.f === 'refund' || units < 0n, identity, purchase };
}

/**
 * Every stored row is a charge. Requests show a charge by its id, which the reply to a retry repeats.
 *
 * @throws HistoryError if two stored charges have one id
 */
function distinctCharges(rows: readonly Row[], design: PaymentDesign): readonly Row[] {
  const byId = new Map<unknown, Row>();
  for (const row of rows.filter(({ isRefund }) => !isRefund)) {
    const { id = null } = row.payment;
    const key = id === null ? row : canonicalText([id, row.identity]);
    if (design.rows === 'charges' && byId.has(key))
      throw valueError(row.call.invoke, `two rows have the id ${show(id)}, so they are not stored charges`);
    if (design.rows === 'charges' || (id !== null && byId.get(key)?.status !== 'succeeded')) byId.set(key, row);
  }
  return [...byId.values()];
}

function whyUntested(rows: readonly Row[], charges: readonly Row[], design: PaymentDesign): string | undefined {
  if (!rows.some(({ status, isRefund }) => status !== 'pending' && !isRefund))
    return 'no row is a payment that was made';
  if (design.rows === 'charges') return undefined;
  if (charges.length === 0 || rows.some(({ status, payment }) => status === 'succeeded' && payment['id'] === undefined))
    return 'the requests lack the ids of their charges, so a second charge would look like a repeated reply. Map that column to id';
  const isRepeated = new Set(rows.map(({ identity }) => identity)).size < rows.length;
  return isRepeated ? undefined : 'no request was repeated, so none could be charged twice';
}
