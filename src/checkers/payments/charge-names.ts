// A refund may name its charge by key in one place and by id in another. The checks see only the key.
import { canonicalText } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { LIST_OF } from '../../history/payment-names.ts';
import { type Fields, isFields } from '../../history/text/values.ts';
import { type IncrementalCheck, overriding } from '../core/online/incremental-check.ts';
import { askedIn } from './ledger.ts';
import type { MutableCall } from './normalizing.ts';
import { isName, paymentsIn, paymentStatus } from './payment-values.ts';

/**
 * Replaces the ids of charges in refunds with their keys. The history may show an id only after a refund has used it, so
 * an entry with an unknown name waits for it, and holds up the entries that follow.
 */
export function namingChargesByKey(check: IncrementalCheck): IncrementalCheck {
  const names = new ChargeNames();
  const waiting: { readonly isReady: () => boolean; readonly pass: () => void }[] = [];
  const add = (isReady: () => boolean, pass: () => void): void => {
    waiting.push({ isReady, pass });
    while (waiting[0]?.isReady() === true) waiting.shift()!.pass();
  };
  return overriding(check, {
    invoke(call) {
      const shown: MutableCall = { invoke: call.invoke, completion: undefined, outcome: 'info' };
      let complete: (() => void) | undefined;
      const isReady = (entry: Operation | undefined) => () => call.outcome === 'fail' || names.knowsAllIn(call, entry);
      names.addRequest(call);
      add(isReady(call.invoke), () => {
        shown.invoke = names.byKey(call, call.invoke);
        complete = check.invoke(shown);
      });
      return () => {
        const { completion, outcome } = call;
        const result = outcome === 'ok' ? completion : undefined;
        if (result !== undefined) names.addResult(call, result);
        add(isReady(result), () => {
          shown.outcome = outcome;
          shown.completion = result === undefined ? completion : names.byKey(call, result);
          complete?.();
        });
      };
    },
    observe: (entry) =>
      add(
        () => true,
        () => check.observe?.(entry),
      ),
    end(hasFinalMarks) {
      for (const { pass } of waiting.splice(0)) pass();
      return check.end(hasFinalMarks);
    },
  });
}

/** Names are local to an account, so each is stored as the text of both. */
class ChargeNames {
  readonly #keys = new Set<string>();
  readonly #keyOfId = new Map<string, unknown>();
  readonly #keysWithId = new Set<string>();
  /** For each refund, the name in its latest request. */
  readonly #requested = new Map<string, unknown>();

  addRequest(call: Invocation): void {
    const { idempotencyKey, charge } = askedIn(call);
    if (call.invoke.f === 'charge') this.#keys.add(textOf(call, idempotencyKey));
    if (call.invoke.f === 'refund') this.#requested.set(textOf(call, idempotencyKey), charge);
  }

  addResult(call: Invocation, result: Operation): void {
    if (result.f !== 'charge' && result.f !== LIST_OF.charge) return;
    for (const charge of paymentsIn(result)) {
      if (!isName(charge['id']) || paymentStatus(charge, result) === 'failed') continue;
      const key = askedIn(call)['idempotencyKey'] ?? charge['idempotencyKey'];
      this.#keyOfId.set(textOf(call, charge['id']), key);
      this.#keysWithId.add(textOf(call, key));
    }
  }

  knowsAllIn(call: Invocation, entry: Operation | undefined): boolean {
    return refundsIn(entry).every(({ charge }) =>
      [this.#keys, this.#keyOfId].some((known) => known.has(textOf(call, charge))),
    );
  }

  /** @throws HistoryError if the history does not show which charge is meant */
  byKey(call: Invocation, entry: Operation): Operation {
    const refunds = new Set<unknown>(refundsIn(entry));
    if (refunds.size === 0) return entry;
    const rename = (one: unknown): unknown =>
      isFields(one) && refunds.has(one) ? { ...one, charge: this.#keyIn(one, call, entry) } : one;
    return { ...entry, value: Array.isArray(entry.value) ? entry.value.map(rename) : rename(entry.value) };
  }

  #keyIn({ charge: name, idempotencyKey }: Fields, call: Invocation, { index, type }: Operation): unknown {
    const refusal = (problem: string): HistoryError => new HistoryError(problem, { operation: index, field: 'value' });
    const text = textOf(call, name);
    const key = this.#keyOfId.get(text);
    if (this.#keys.has(text)) {
      if (key === undefined || textOf(call, key) === text) return name;
      throw refusal(`${show(name)} is the key of one charge and the id of another; give the keys a prefix`);
    }
    if (key !== undefined || type === 'invoke') return key ?? name;
    const asked = askedIn(call)['charge'] ?? this.#requested.get(textOf(call, idempotencyKey));
    if (!this.#keys.has(textOf(call, asked)) || this.#keysWithId.has(textOf(call, asked))) return name;
    throw refusal(
      `${show(name)} may be the id of the charge ${show(asked)}, or of another one. Record the "id" of each charge in its reply or its row`,
    );
  }
}

function textOf(call: Invocation, name: unknown): string {
  return canonicalText([askedIn(call)['account'], name]);
}

/** The refunds in an entry that name a charge. */
function refundsIn(entry: Operation | undefined): readonly Fields[] {
  if (entry?.f !== 'refund' && entry?.f !== LIST_OF.refund) return [];
  return paymentsIn(entry).filter(({ charge }) => isName(charge));
}
