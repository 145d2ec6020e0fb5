// Gives the calls of a history the form that the checks compare, and the outcomes that their replies mean.
import { canonicalText, sameValue } from '../../history/canonical.ts';
import { isErrorAmong } from '../../history/error-names.ts';
import type { Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { LIST_OF } from '../../history/payment-names.ts';
import { type Fields, isFields } from '../../history/text/values.ts';
import { UsageError } from '../../support/errors.ts';
import { type IncrementalCheck, type OpenCall, overriding } from '../core/online/incremental-check.ts';
import { endOf, startOf } from '../core/operations/precedence.ts';
import { REPEATED_REQUEST } from '../exactly-once/repeats.ts';
import { KEYED_BY_ORDER } from './order-keys.ts';
import { DECLINED, hasField, ORDER_FIELDS, outcomeOfReply, paymentsIn, paymentStatus } from './payment-values.ts';

/** A copy of a call for an inner check, which is filled in when the call completes. */
export type MutableCall = OpenCall['call'];

/**
 * Normalizes the calls for a check. A reply that reports a decline becomes a failure, and one that is marked as replayed
 * tells the check that the charge was repeated.
 */
export function normalizing(
  check: IncrementalCheck,
  normalize: (value: unknown, entry: Operation) => unknown,
): IncrementalCheck {
  const normalized = (entry: Operation): Operation => {
    const value = normalize(entry.value, entry);
    return value === entry.value ? entry : { ...entry, value };
  };
  const isPlainSuccess = ({ invoke, completion, outcome }: Invocation): boolean =>
    outcome === 'ok' &&
    Object.hasOwn(LIST_OF, invoke.f) &&
    (!isFields(completion!.value) || paymentStatus(completion!.value, completion!) === 'succeeded') &&
    normalized(invoke) === invoke &&
    normalized(completion!) === completion;
  const pending = new PendingPayments();
  return overriding(check, {
    invoke(call) {
      // The checks keep every attempt, so don't copy one that is known to need no change.
      if (isPlainSuccess(call)) return check.invoke(call);
      const shown: MutableCall = { invoke: normalized(call.invoke), completion: undefined, outcome: 'info' };
      const complete = check.invoke(shown);
      return () => {
        const { completion, outcome } = call;
        shown.outcome = outcome;
        shown.completion = completion && normalized(completion);
        if (completion !== undefined && Object.hasOwn(LIST_OF, completion.f)) {
          const reply = outcome === 'ok' && isFields(completion.value) ? completion.value : {};
          if (outcome === 'ok') shown.outcome = outcomeOfReply(reply, completion);
          if (shown.outcome !== outcome) shown.completion = { ...completion, type: shown.outcome };
          if (shown.outcome === 'fail' && outcome === 'ok')
            shown.completion = { ...shown.completion!, error: DECLINED };
          pending.add(shown, reply);
          // A decline is final for its key. An order may still be paid with another card.
          if (
            shown.outcome === 'fail' &&
            call.invoke[KEYED_BY_ORDER] === true &&
            isErrorAmong(shown.completion!.error, [DECLINED])
          )
            shown.completion = { ...shown.completion!, error: 'declined' };
          if (completion.f === 'charge' && reply['replayed'] === true)
            check.observe?.({ ...completion, process: 'service', f: REPEATED_REQUEST, value: shown.invoke.value });
        }
        complete?.();
      };
    },
  });
}

/** An attempt, and the id in its reply. */
type Answered = readonly [attempt: MutableCall, id: unknown];

/**
 * A pending payment may still fail. If a retry reports that, the pending reply promised nothing, so its attempt gets the
 * outcome `info`. The decline remains final.
 */
class PendingPayments {
  readonly #byRequest = new Map<string, { readonly accepted: Answered[]; readonly declined: Answered[] }>();

  add(attempt: MutableCall, reply: Fields): void {
    const { invoke, outcome } = attempt;
    const completion = attempt.completion!;
    const isDeclined = outcome === 'fail' && isErrorAmong(completion.error, [DECLINED]);
    if (!isDeclined && !(outcome === 'ok' && paymentStatus(reply, completion) === 'pending')) return;
    const request = canonicalText([invoke.f, invoke.value]);
    const { accepted, declined } = this.#byRequest.get(request) ?? { accepted: [], declined: [] };
    this.#byRequest.set(request, { accepted, declined });
    (isDeclined ? declined : accepted).push([attempt, reply['id']]);
    for (const one of accepted) if (declined.some((decline) => mayEnd(decline, one))) one[0].outcome = 'info';
  }
}

/** A decline that came first, or that has another id, is not the end of a pending payment. */
function mayEnd([decline, declinedId]: Answered, [accepted, id]: Answered): boolean {
  return startOf(accepted) < endOf(decline) && sameValue(id ?? declinedId, declinedId ?? id);
}

/**
 * Notices an ignored field that no payment has, which may be misspelled. One run of a test need not show every field, so
 * there it is enough that some run of the search does.
 *
 * @throws UsageError at the end of a history that is not a run
 */
export function requiringFields(check: IncrementalCheck, names: readonly string[]): IncrementalCheck {
  if (names.length === 0) return check;
  const absent = new Set(names);
  let isRun = false;
  const look = ({ invoke, completion }: Invocation): void => {
    const payments = absent.size === 0 ? [] : [invoke, completion ?? invoke].flatMap(paymentsIn);
    for (const name of absent) {
      const paths = name === 'order' ? ORDER_FIELDS : [name];
      if (paths.some((path) => hasField(payments, path))) absent.delete(name);
    }
  };
  const problemWith = (name: string): string =>
    `no payment has the field "${name}". Correct it in --ignore-field (\`ignoreFields\`), or leave it out`;
  return overriding(check, {
    invoke(call) {
      const complete = check.invoke(call);
      look(call);
      return () => {
        look(call);
        complete?.();
      };
    },
    observe(entry) {
      isRun ||= entry.process === 'nemesis' && entry.f === 'topology';
      check.observe?.(entry);
    },
    end(hasFinalMarks) {
      const [first] = absent;
      if (first !== undefined && !isRun) throw new UsageError(`${problemWith(first)}.`);
      const verdict = check.end(hasFinalMarks);
      if (!isRun || verdict.verdict === 'violated' || verdict.verdict === 'unknown') return verdict;
      const reads = names.map((name) => [`field ${name}`, !absent.has(name) || problemWith(name)] as const);
      return { ...verdict, reads: Object.fromEntries(reads) };
    },
  });
}
