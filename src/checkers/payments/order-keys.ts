// A service without idempotency keys can tell a retry only by its order, so the order stands in for the key.
import type { Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { LIST_OF } from '../../history/payment-names.ts';
import { type Fields, isFields, plainValue } from '../../history/text/values.ts';
import { type IncrementalCheck, type OpenCall, overriding } from '../core/online/incremental-check.ts';
import { valueError } from '../core/operations/values.ts';
import { canonicalAmount } from './amounts.ts';
import { orderIn } from './payment-values.ts';

/** Marks the invocation of a charge whose key is made from its order. */
export const KEYED_BY_ORDER = 'isKeyedByOrder';

/** Gives keys to charges, their replies and their rows, if the first charge has none. */
export function keyingByOrder(check: IncrementalCheck): IncrementalCheck {
  let hasKeys: boolean | undefined;
  return overriding(check, {
    invoke(call) {
      const { invoke } = call;
      const isCharge = invoke.f === 'charge';
      if (isCharge && isFields(invoke.value)) hasKeys ??= (invoke.value['idempotencyKey'] ?? null) !== null;
      if (hasKeys === true) return check.invoke(call);
      if (hasKeys === false) requireKeyless(call);

      const keyed = isCharge ? { ...invoke, value: withKey(invoke.value), [KEYED_BY_ORDER]: true } : invoke;
      const shown: OpenCall['call'] = { invoke: keyed, completion: undefined, outcome: 'info' };
      const complete = check.invoke(shown);
      return () => {
        shown.outcome = call.outcome;
        shown.completion = hasKeys === true || call.outcome !== 'ok' ? call.completion : keyedResult(call.completion!);
        complete?.();
      };
    },
  });
}

/** @throws HistoryError for a refund, after which an order may be paid again, or for a charge with a key */
function requireKeyless({ invoke }: Invocation): void {
  if (invoke.f === 'refund')
    throw valueError(invoke, 'refunds can be checked only if charges have an "idempotencyKey"');
  if (invoke.f === 'charge' && isFields(invoke.value) && (invoke.value['idempotencyKey'] ?? null) !== null)
    throw valueError(invoke, 'the first charge has no "idempotencyKey". Record one for every charge, or for none');
}

function keyedResult(result: Operation): Operation {
  const { f, value } = result;
  if (f === LIST_OF.charge && Array.isArray(value)) return { ...result, value: value.map(withKey) };
  if (f !== 'charge' || !isFields(value)) return result;
  // Without a key, nobody has promised that a retry gets the same reply, only that it is the same payment.
  return { ...result, value: Object.fromEntries(Object.entries(value).filter(([name]) => SETTLED.includes(name))) };
}

const SETTLED: readonly string[] = ['id', 'status', 'amount', 'currency', 'replayed'];

/** Charges of different amounts may be parts of one order's price, so the amount belongs to the key. */
function withKey(payment: unknown): unknown {
  if (!isFields(payment) || orderIn(payment) === undefined) return payment;
  return { ...payment, idempotencyKey: keyOf(payment) };
}

function keyOf(payment: Fields): string {
  return `${plainValue(orderIn(payment))}/${plainValue(canonicalAmount(payment['amount']))}`;
}
