import { assume, type Declared } from '../../history/assumption.ts';
import { identityOf } from '../../history/canonical.ts';
import { effectF } from '../../history/effects.ts';
import type { History, Invocation } from '../../history/history.ts';
import { show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { LIST_OF } from '../../history/payment-names.ts';
import { listText } from '../../history/text/plain-text.ts';
import { sentence } from '../../history/text/sentence.ts';
import { type Fields, isFields } from '../../history/text/values.ts';
import { UsageError } from '../../support/errors.ts';
import { withAssumptions } from '../core/assumptions.ts';
import { membersIn } from '../core/few.ts';
import { Findings } from '../core/findings.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { checkedOnline, ifViolated, type IncrementalCheck, overriding } from '../core/online/incremental-check.ts';
import { startsFinalPhase } from '../core/operations/final-reads.ts';
import { type CallRules, validated } from '../core/operations/validated.ts';
import { valueError } from '../core/operations/values.ts';
import { type Exercised, type Verdict, verdictOf, type Violated, withHints } from '../core/verdict.ts';
import { exactlyOnce, startExactlyOnce } from '../exactly-once/exactly-once.ts';
import { NEWS_PER_COMPARISON } from '../exactly-once/exactly-once-check.ts';
import { idempotentReplies } from '../exactly-once/idempotent-replies.ts';
import type { ExactlyOnceOptions } from '../exactly-once/options.ts';
import { namingChargesByKey } from './charge-names.ts';
import { askedIn, type FindFinalList, type IdOf, Ledger } from './ledger.ts';
import { type MutableCall, normalizing, requiringFields } from './normalizing.ts';
import { keyingByOrder } from './order-keys.ts';
import { checkPaymentTable } from './payment-table.ts';
import {
  ADVICE_ON_NAMES,
  hasAskedTerms,
  isAsAsked,
  isName,
  DECLINED,
  LIST_SHAPES,
  normalizePayment,
  NO_INSTALMENTS,
  ORDER_FIELDS,
  type PaymentDesign,
  REQUEST_SHAPES,
  paymentStatus,
  termsOf,
} from './payment-values.ts';
import { checkRefundsAndOrders } from './refunds-and-orders.ts';

const REQUEST_RULES: CallRules = {
  insteadOfKey: 'a payment specifies its account in the value',
  readOnly: Object.values(LIST_OF),
  shapes: REQUEST_SHAPES,
};

const IN_WORDS_OF_PAYMENTS = {
  lost: 'A payment was acknowledged or listed, but its charge is missing.',
  duplicate: 'A payment was charged more than once.',
  phantom: 'A charge appeared that no client had requested.',
  failed: 'A payment was charged although it was reported as failed.',
  misplaced: 'A payment was charged to another account than the one requested.',
  altered: 'A charge differs from what its client requested.',
};

const ANOMALIES = {
  'wrong-status': 'A payment is listed with a status that contradicts what its client asked for or was told.',
  'shared-id': 'Two different payments were given the same id.',
  'refund-without-charge': 'A charge was refunded that had not happened.',
  'over-refund': 'The refunds of a charge add up to more than its amount.',
};

const HINT_ON_KEYS =
  'a key was used in several accounts. If that is allowed, use --keys-per-account (`keysPerAccount`)';

/**
 * The guarantees of the `payments` workload. See docs/reference/exactly-once.md.
 *
 * @param hasProvider whether to check the charges that the payment provider received, too
 * @throws UsageError if `ignoreFields` has a field that the checks need
 */
export function paymentGuarantees(design: PaymentDesign, hasProvider: boolean): readonly Guarantee[] {
  const { keysPerAccount = false, ignoreFields = [] } = design;
  const needed = ignoreFields.find((name) => ['idempotencyKey', 'account', 'amount', 'charge'].includes(name));
  if (needed !== undefined) throw new UsageError(`the field ${needed} of a payment cannot be ignored.`);
  const idOf: IdOf = (payment, entry) => {
    if (!isFields(payment) || payment['idempotencyKey'] === undefined) throw missingKey(payment, entry);
    return keysPerAccount ? [payment['account'], payment['idempotencyKey']] : payment['idempotencyKey'];
  };
  const charges = ofCharges(exactlyOnce(listedOnce('charge', idOf, design)));
  if (design.rows !== undefined) {
    const { name, property } = charges;
    const anomalies = { ...charges.anomalies, ...ANOMALIES };
    const promise = 'No payment is charged more than once, and no more is refunded than was charged.';
    const check = (history: History): Verdict => checkPaymentTable(history, design);
    return [{ name, promise, evidence: 'black-box', anomalies, property: property!, check }];
  }
  const listed: Guarantee = {
    ...charges,
    anomalies: { ...charges.anomalies, ...ANOMALIES },
    ...checkedOnline(charges.online!.keeps, () => new PaymentCheck(idOf, design)),
  };
  const replies = idempotentReplies({
    f: Object.keys(LIST_OF),
    key: (payment: Fields, entry: Operation) => {
      const id = idOf(payment, entry);
      // A refund may have the key of a charge. Most keys are those of charges, and a name is quicker to look up.
      return entry.f === 'charge' && isName(id) ? id : [entry.f, id];
    },
    finalErrors: [DECLINED],
    matches: isAsAsked,
    isResultListed: true,
  });
  const provided = exactlyOnce({
    name: 'charged-once',
    requests: { f: 'charge', id: 'amount', finalErrors: [DECLINED] },
    deliveries: { f: effectF('charge'), observed: true, id: 'amount' },
    requireRepeat: true,
    words: { noun: sentence`a payment of`, verb: sentence`charged` },
  });
  // A status may be allowed to differ between replies, but it always says whether money moved.
  const ignored = ignoreFields.flatMap((name) => (name === 'order' ? ORDER_FIELDS : name === 'status' ? [] : [name]));
  return [listed, replies, ...(hasProvider ? [ofCharges(provided)] : [])].map((guarantee) => {
    const { keeps, start } = guarantee.online!;
    const normalize = (payment: unknown, entry: Operation): unknown => {
      const normalized = normalizePayment(payment, ignored);
      return guarantee === replies ? asSettled(normalized, entry, ignoreFields.includes('status')) : normalized;
    };
    const checked = checkedOnline(keeps, () =>
      requiringFields(keyingByOrder(namingChargesByKey(normalizing(start(), normalize))), ignoreFields),
    );
    const shapes = { ...REQUEST_SHAPES, ...(guarantee === listed && LIST_SHAPES) };
    return validated({ ...guarantee, ...checked, mentions: [] }, { ...REQUEST_RULES, shapes });
  });
}

function missingKey(payment: unknown, entry: Operation): Error {
  return valueError(entry, `invalid value ${show(payment)}: ${entry.f} takes an "idempotencyKey". ${ADVICE_ON_NAMES}`);
}

function ofCharges(guarantee: Guarantee): Guarantee {
  const anomalies = { ...guarantee.anomalies, ...IN_WORDS_OF_PAYMENTS };
  return { ...guarantee, anomalies, property: { name: 'exactly-once-charging', of: 'charges' } };
}

function listedOnce(f: keyof typeof LIST_OF, idOf: IdOf, design: PaymentDesign): ExactlyOnceOptions {
  const { lastReadsFinal, allowUnreadWrites } = design;
  // The content is the whole payment, since a copy of the terms of every request and row would take much memory.
  const fields = { id: idOf, content: (payment: Fields) => payment, scope: 'account' };
  return {
    requests: { f, ...fields, finalErrors: [DECLINED] },
    reads: { f: LIST_OF[f], ...fields },
    matches: (asked, found) => hasAskedTerms(asked as Fields, found as Fields),
    requireRepeat: f === 'charge',
    lastReadsFinal,
    allowUnreadWrites,
    words: { noun: f === 'charge' ? sentence`charge` : sentence`refund` },
  };
}

/** Lets the reply to a retry report that a pending payment has succeeded since. */
function asSettled(reply: unknown, entry: Operation, isStatusIgnored: boolean): unknown {
  if (entry.type !== 'ok' || !Object.hasOwn(LIST_OF, entry.f) || !isFields(reply) || !('status' in reply)) return reply;
  if (reply['status'] === 'succeeded') return reply;
  const status = paymentStatus(reply, entry);
  return isStatusIgnored || status === 'pending' || status === 'succeeded' ? { ...reply, status: 'succeeded' } : reply;
}

/** Fills a ledger with the charges or the refunds, and checks that the rows which moved money appear exactly once. */
function checkingLedger(f: keyof typeof LIST_OF, idOf: IdOf, design: PaymentDesign): [Ledger, IncrementalCheck] {
  const check = startExactlyOnce({ ...listedOnce(f, idOf, design), shownOf: (payment) => termsOf(payment as Fields) });
  const ledger = new Ledger(idOf, check.ids, design);
  const filling = overriding(check, {
    invoke(call) {
      if (call.invoke.f === f) {
        const complete = check.invoke(call);
        const payment = ledger.addAttempt(call);
        return () => {
          ledger.finals.addUpdate(call, askedIn(call)['account']);
          if (call.outcome === 'ok') ledger.addSuccess(payment, call);
          // A decline has ended a pending payment. The rows that stood for it had moved no money.
          if (payment.acceptedBy?.outcome === 'info') {
            payment.acceptedBy = undefined;
            if (payment.provenBy === undefined) check.forgetListings(idOf(askedIn(call), call.invoke));
          }
          complete?.();
        };
      }
      if (call.invoke.f !== LIST_OF[f]) return check.invoke(call);
      const shown: MutableCall = { ...call };
      const complete = check.invoke(shown);
      ledger.addList(call);
      return () => {
        const value = ledger.addList(call);
        shown.outcome = call.outcome;
        shown.completion = call.completion && { ...call.completion, value };
        complete?.();
      };
    },
  });
  return [ledger, filling];
}

class PaymentCheck implements IncrementalCheck {
  readonly #charges: Ledger;
  readonly #refunds: Ledger;
  readonly #chargesOnce: IncrementalCheck;
  readonly #refundsOnce: IncrementalCheck;
  readonly #ignored: readonly Declared[];
  readonly #oneChargePerOrder: boolean;
  /** The number of completions since the ledgers were last checked. */
  #news = 0;

  constructor(idOf: IdOf, design: PaymentDesign) {
    [this.#charges, this.#chargesOnce] = checkingLedger('charge', idOf, design);
    [this.#refunds, this.#refundsOnce] = checkingLedger('refund', idOf, design);
    const { ignoreFields = [] } = design;
    const text = `differences in ${listText(ignoreFields)} do not matter`;
    this.#ignored = ignoreFields.length === 0 ? [] : assume.declaredBy(design, 'ignoreFields', text);
    this.#oneChargePerOrder = design.oneChargePerOrder ?? false;
  }

  invoke(call: Invocation): () => void {
    const isRefund = call.invoke.f === 'refund' || call.invoke.f === LIST_OF.refund;
    const complete = (isRefund ? this.#refundsOnce : this.#chargesOnce).invoke(call);
    return () => {
      this.#news++;
      complete?.();
    };
  }

  observe(entry: Operation): void {
    this.#chargesOnce.observe?.(entry);
    if (!startsFinalPhase(entry)) return;
    this.#refundsOnce.observe?.(entry);
    this.#charges.finals.observe(entry);
  }

  violation(isThorough: boolean): Violated | undefined {
    const violation = this.#chargesOnce.violation(isThorough) ?? this.#refundsOnce.violation(isThorough);
    const kept = this.#charges.payments.length + this.#refunds.payments.length;
    if (violation !== undefined || this.#news <= (isThorough ? 0 : NEWS_PER_COMPARISON * kept)) return violation;
    this.#news = 0;
    return ifViolated(verdictOf(this.#checkLedgers(undefined).all(), { requests: kept }));
  }

  end(): Verdict {
    this.#charges.settle();
    this.#refunds.settle();
    const charges = this.#chargesOnce.end();
    const refunds = this.#refundsOnce.end();
    const { requests = 0, acknowledged = 0 } = refunds.exercised;
    const exercised = { ...charges.exercised, ...(requests > 0 && { refunds: requests }) };
    const related = this.#charges.finals.decide((unmarked) =>
      this.#checkLedgers(this.#charges.finalListsWith(unmarked)).verdict(exercised),
    );
    const parts = [charges, refunds, related, this.#doubtInstalments(exercised)];
    const violations = parts.flatMap((verdict) => ifViolated(verdict) ?? []);
    const undecided = parts.find((verdict) => verdict.verdict === 'unknown');
    if (undecided !== undefined && violations.length === 0) return { ...undecided, exercised };
    const anomalies = violations.flatMap((one) => one.anomalies);
    const untested =
      charges.verdict === 'vacuous'
        ? charges.reason
        : refunds.verdict === 'vacuous' && acknowledged > 0
          ? `not every refund was read back. End the test with a ${LIST_OF.refund} of each account`
          : undefined;
    const hints = new Set(violations.flatMap((one) => one.hints ?? []));
    if (anomalies.length > 0 && this.#sharesKeys()) hints.add(HINT_ON_KEYS);
    const found = verdictOf(anomalies, exercised, untested);
    const unchecked = [
      ...parts.flatMap((verdict) => ('reason' in verdict ? [] : (verdict.assumed ?? []))),
      ...this.#charges.describeUnchecked('charge').map(assume.implied),
      ...this.#refunds.describeUnchecked('refund').map(assume.implied),
      ...this.#ignored,
    ];
    return withAssumptions(withHints(found, [...hints]), [
      ...new Map(unchecked.map((one) => [one.text, one])).values(),
    ]);
  }

  /** An order that is charged again after its client knew of the first charge may be paid in instalments. */
  #doubtInstalments(exercised: Exercised): Verdict {
    const instalments = new Findings();
    if (!this.#oneChargePerOrder && this.#charges.hasOrders)
      checkRefundsAndOrders(this.#charges, this.#refunds, () => undefined, new Findings(), instalments);
    const verdict = instalments.verdict(exercised);
    return verdict.verdict === 'holds' ? verdict : withAssumptions(verdict, [NO_INSTALMENTS]);
  }

  #checkLedgers(findFinalList: FindFinalList | undefined): Findings {
    const findings = new Findings();
    this.#charges.findAnomalies(findings);
    this.#refunds.findAnomalies(findings);
    checkRefundsAndOrders(
      this.#charges,
      this.#refunds,
      findFinalList,
      findings,
      this.#oneChargePerOrder ? findings : new Findings(),
    );
    return findings;
  }

  /** Whether one key succeeded in several accounts. */
  #sharesKeys(): boolean {
    return this.#charges.payments.some((payment) => {
      const attempts = membersIn(payment.attempts);
      if (attempts.length < 2) return false;
      const accepted = attempts.filter(({ outcome }) => outcome !== 'fail');
      return new Set(accepted.map((attempt) => identityOf(askedIn(attempt)['account']))).size > 1;
    });
  }
}
