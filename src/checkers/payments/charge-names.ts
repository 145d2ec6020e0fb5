// A refund may name its charge by key in one place and by id in another. The checks see only the key.
import { identityOf, narrow } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import { show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { LIST_OF } from '../../history/payment-names.ts';
import { type Fields, isFields } from '../../history/text/values.ts';
import { type IncrementalCheck, overriding } from '../core/online/incremental-check.ts';
import { resultOf, valueError } from '../core/operations/values.ts';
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
  let passed = 0;
  const add = (pass: () => void, isReady = (): boolean => true): void => {
    waiting.push({ isReady, pass });
    while (waiting[passed]?.isReady() === true) waiting[passed++]!.pass();
    if (passed === waiting.length) waiting.length = passed = 0;
  };
  return overriding(check, {
    invoke(call) {
      names.addRequest(call);
      if (waiting.length === 0 && !isAboutRefunds(call.invoke)) {
        const complete = check.invoke(call);
        return () => {
          names.addResult(call);
          if (waiting.length === 0) complete?.();
          else add(() => complete?.());
        };
      }
      const shown: MutableCall = { invoke: call.invoke, completion: undefined, outcome: 'info' };
      let complete: (() => void) | undefined;
      const isReady = (entry: Operation | undefined) => () => call.outcome === 'fail' || names.knowsAllIn(call, entry);
      add(() => {
        shown.invoke = names.byKey(call, call.invoke);
        complete = check.invoke(shown);
      }, isReady(call.invoke));
      return () => {
        const { completion, outcome } = call;
        const result = outcome === 'ok' ? completion : undefined;
        names.addResult(call);
        add(() => {
          shown.outcome = outcome;
          shown.completion = result === undefined ? completion : names.byKey(call, result);
          complete?.();
        }, isReady(result));
      };
    },
    observe: (entry) => add(() => check.observe?.(entry)),
    end(hasFinalMarks) {
      for (const { pass } of waiting.splice(0).slice(passed)) pass();
      return check.end(hasFinalMarks);
    },
  });
}

/** The names in one account, by their identities. */
interface Account {
  readonly keys: Set<unknown>;
  readonly keyOfId: Map<unknown, unknown>;
  readonly keysWithId: Set<unknown>;
  /** For each refund, the name in its latest request. */
  readonly requested: Map<unknown, unknown>;
}

/** Allows for a final list from each of several servers. */
const MAX_ROWS_PER_REQUEST = 8;

/** Names are local to an account. Only refunds need them, so they are collected when one asks. */
class ChargeNames {
  readonly #accounts = new Map<unknown, Account>();
  /** The calls whose names have not been collected yet. */
  readonly #requests: Invocation[] = [];
  readonly #results: Invocation[] = [];
  #rows = 0;

  addRequest(call: Invocation): void {
    if (call.invoke.f === 'charge' || call.invoke.f === 'refund') this.#requests.push(call);
  }

  addResult(call: Invocation): void {
    const { f, value } = call.completion ?? call.invoke;
    if (call.outcome !== 'ok' || (f !== 'charge' && f !== LIST_OF.charge)) return;
    this.#results.push(call);
    if (Array.isArray(value)) this.#rows += value.length;
    // The checks keep every request anyway, but not every list.
    if (this.#rows > MAX_ROWS_PER_REQUEST * this.#requests.length) this.#collect();
  }

  knowsAllIn(call: Invocation, entry: Operation | undefined): boolean {
    return refundsIn(entry).every(({ charge }) => {
      this.#collect();
      const { keys, keyOfId } = this.#accountOf(call);
      return keys.has(nameOf(charge)) || keyOfId.has(nameOf(charge));
    });
  }

  /** @throws HistoryError if the history does not show which charge is meant */
  byKey(call: Invocation, entry: Operation): Operation {
    const refunds = new Set<unknown>(refundsIn(entry));
    if (refunds.size === 0) return entry;
    this.#collect();
    const rename = (one: unknown): unknown =>
      isFields(one) && refunds.has(one) ? { ...one, charge: this.#keyIn(one, call, entry) } : one;
    return { ...entry, value: Array.isArray(entry.value) ? entry.value.map(rename) : rename(entry.value) };
  }

  #keyIn({ charge: name, idempotencyKey }: Fields, call: Invocation, entry: Operation): unknown {
    const { keys, keyOfId, keysWithId, requested } = this.#accountOf(call);
    const key = keyOfId.get(nameOf(name));
    if (keys.has(nameOf(name))) {
      if (key === undefined || nameOf(key) === nameOf(name)) return name;
      throw valueError(entry, `${show(name)} is the key of one charge and the id of another; give the keys a prefix`);
    }
    if (key !== undefined || entry.type === 'invoke') return key ?? name;
    const asked = askedIn(call)['charge'] ?? requested.get(nameOf(idempotencyKey));
    if (!keys.has(nameOf(asked)) || keysWithId.has(nameOf(asked))) return name;
    throw valueError(
      entry,
      `${show(name)} may be the id of the charge ${show(asked)}, or of another one. Record the "id" of each charge in its reply or its row`,
    );
  }

  #collect(): void {
    for (const call of this.#requests.splice(0)) {
      const { idempotencyKey, charge } = askedIn(call);
      const { keys, requested } = this.#accountOf(call);
      if (call.invoke.f === 'charge') keys.add(nameOf(idempotencyKey));
      else requested.set(nameOf(idempotencyKey), charge);
    }
    for (const call of this.#results.splice(0)) {
      const { keyOfId, keysWithId } = this.#accountOf(call);
      for (const charge of paymentsIn(resultOf(call))) {
        if (!isName(charge['id']) || paymentStatus(charge, resultOf(call)) === 'failed') continue;
        const key = askedIn(call)['idempotencyKey'] ?? charge['idempotencyKey'];
        keyOfId.set(nameOf(charge['id']), key);
        keysWithId.add(nameOf(key));
      }
    }
    this.#rows = 0;
  }

  #accountOf(call: Invocation): Account {
    const create = (): Account => ({
      keys: new Set(),
      keyOfId: new Map(),
      keysWithId: new Set(),
      requested: new Map(),
    });
    return this.#accounts.getOrInsertComputed(nameOf(askedIn(call)['account']), create);
  }
}

function nameOf(value: unknown): unknown {
  return typeof value === 'bigint' ? narrow(value) : identityOf(value ?? null);
}

function isAboutRefunds({ f }: Operation): boolean {
  return f === 'refund' || f === LIST_OF.refund;
}

/** The refunds in an entry that name a charge. */
function refundsIn(entry: Operation | undefined): readonly Fields[] {
  if (entry === undefined || !isAboutRefunds(entry)) return [];
  return paymentsIn(entry).filter(({ charge }) => isName(charge));
}
