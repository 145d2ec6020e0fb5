import { canonicalText, identityOf, sameValue, setOwn, type ValueTable } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { listText } from '../../history/text/plain-text.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { type Fields, isFields } from '../../history/text/values.ts';
import { type Few, membersIn, withMember } from '../core/few.ts';
import type { Findings } from '../core/findings.ts';
import { type FinalReadOptions, FinalReads, isMarkedFinal } from '../core/operations/final-reads.ts';
import { endOf, startOf } from '../core/operations/precedence.ts';
import { resultOf } from '../core/operations/values.ts';
import { isAsAsked, ORDER_FIELDS, type Status, paymentStatus } from './payment-values.ts';

/** Selects what identifies a payment. */
export type IdOf = (payment: Fields, entry: Operation) => unknown;

/** What the history says about one charge or refund. Few payments get the optional fields, so they take no room. */
export interface Payment {
  readonly key: unknown;
  attempts: Few<Invocation> | undefined;
  /** The first successful attempt, or list, which proves that money moved. */
  provenBy: Invocation | undefined;
  /** The first successful attempt and its reply, unless a list had shown the payment before. */
  answeredBy: Invocation | undefined;
  reply: Fields | undefined;
  /** The row, if the proof is a list. */
  provenAs?: Fields;
  /** The first successful attempt whose reply says that it is pending, so that it may still fail. */
  acceptedBy?: Invocation | undefined;
  /** Whether a list shows that it failed after it was accepted. */
  hasFailed?: true;
  /** The first list that shows it as refunded. */
  refundedIn?: Invocation;
  /** The first value that a reply or a list gave for each of the `FIXED_FIELDS` that `reply` lacks. */
  shown?: ShownFields;
}

/** A field of a reply or a row. */
interface ShownField {
  readonly name: string;
  readonly value: unknown;
  readonly by: Invocation;
}

/** A linked list, which for one or two fields is much smaller than a map. */
interface ShownFields extends ShownField {
  readonly next: ShownFields | undefined;
}

/** A listed row that says that no money has moved. */
interface UnpaidRow {
  readonly payment: Payment;
  readonly row: Fields;
  readonly status: Status;
  /** The number of such rows in the list. */
  readonly copies: number;
  readonly list: Invocation;
}

/** A list, and the payments that it shows. */
export type ShownList = readonly [Invocation, readonly Payment[]];

export type FindFinalList = (without: Payment, account: unknown, after: number) => Invocation | undefined;

/** A server may choose these fields, but a payment with a different value is a different payment. */
const FIXED_FIELDS: readonly string[] = ['id', 'currency', ...ORDER_FIELDS];

export function askedIn({ invoke }: Invocation): Fields {
  return isFields(invoke.value) ? invoke.value : {};
}

export function firstShown({ answeredBy, reply, shown }: Payment, name: string): ShownField | undefined {
  const value = reply?.[name];
  if (value !== undefined && value !== null) return { name, value, by: answeredBy! };
  let field = shown;
  while (field !== undefined && field.name !== name) field = field.next;
  return field;
}

/** The charges of a history, or its refunds. */
export class Ledger {
  readonly payments: Payment[] = [];
  readonly #ids: ValueTable;
  /** The payments by the numbers of their ids. */
  readonly #byId: (Payment | undefined)[] = [];
  readonly #idOf: IdOf;
  /** The names of all fields in requests. */
  readonly #parameters = new Set(['idempotencyKey', 'account', 'amount']);
  /** The names of all fields in rows. */
  readonly #columns = new Set<string>();
  /** The `FIXED_FIELDS` that have been shown. */
  readonly #shownNames = new Set<string>();
  /** The first payment that a reply or a row gave each `id`, in any account. */
  readonly #owners = new Map<unknown, Payment>();
  /** For each payment that was given the id of another, that one and the operation. */
  readonly #sharedIds = new Map<Payment, { readonly owner: Payment; readonly id: unknown; readonly by: Invocation }>();
  readonly #unpaid = new Map<string, UnpaidRow>();
  readonly #changes = new Map<Payment, ShownField>();
  /** For each account, the lists that are marked as final. */
  readonly #marked = new Map<unknown, ShownList[]>();
  readonly finals: FinalReads<ShownList>;

  /** @param ids shared with the check that each payment appears once, to save a table */
  constructor(idOf: IdOf, ids: ValueTable, options: FinalReadOptions) {
    this.#ids = ids;
    this.#idOf = idOf;
    this.finals = new FinalReads('completeness', options);
  }

  addAttempt(attempt: Invocation): Payment {
    const payment = this.#paymentOf(askedIn(attempt), attempt.invoke);
    payment.attempts = withMember(payment.attempts, attempt);
    for (const name in askedIn(attempt)) this.#parameters.add(name);
    return payment;
  }

  addSuccess(payment: Payment, attempt: Invocation): void {
    const result = resultOf(attempt);
    const reply = isFields(result.value) ? result.value : {};
    if (payment.answeredBy === undefined && payment.shown === undefined) {
      payment.answeredBy = attempt;
      payment.reply = reply;
    }
    if (paymentStatus(reply, result) === 'pending') payment.acceptedBy ??= attempt;
    else payment.provenBy ??= attempt;
    this.#show(payment, reply, attempt);
    this.#claimId(payment, reply, attempt);
  }

  /**
   * Takes a list when it begins and when it has completed. Returns the rows that moved money or stand for an accepted
   * payment, with only the fields that requests have.
   *
   * @throws HistoryError for a row with an unknown status
   */
  addList(list: Invocation): readonly Fields[] {
    this.finals.noteMarks(list);
    if (list.outcome !== 'ok') return [];
    const { account } = askedIn(list);
    const result = resultOf(list);
    const rows = (Array.isArray(result.value) ? (result.value as Fields[]) : []).map((given) => {
      const row: Fields = 'account' in given ? given : { account, ...given };
      return { row, payment: this.#paymentOf(row, result), status: paymentStatus(row, result) };
    });
    const paid: Fields[] = [];
    const listed: Payment[] = [];
    for (const [payment, own] of Map.groupBy(rows, (one) => one.payment)) {
      const live = own.filter(({ status }) => status !== 'failed').length;
      // An accepted payment must be listed, whatever has become of it.
      let accepted = payment.provenBy === undefined ? payment.acceptedBy : undefined;
      for (const { row, status } of own) {
        const asked = this.#parametersIn(row);
        // A pending payment may still be declined, unless it is known to have happened. Two of them are one too many.
        if (status === 'failed' || (status === 'pending' && live === 1 && payment.provenBy === undefined)) {
          const copies = own.filter((other) => other.status === status && isAsAsked(asked, other.row)).length;
          const text = canonicalText([account, asked, status, copies]);
          if (!this.#unpaid.has(text)) this.#unpaid.set(text, { payment, row: asked, status, copies, list });
          if (accepted === undefined) continue;
          if (status === 'failed') {
            if (live > 0 || !isAsAsked(askedIn(accepted), row)) continue;
            payment.hasFailed = true;
            accepted = undefined;
            paid.push(asked);
            continue;
          }
        } else if (payment.provenBy === undefined) {
          payment.provenBy = list;
          payment.provenAs = live === 1 ? asked : {};
        }
        // The rows of a duplicate have different ids, which is no further anomaly.
        if (live === 1) this.#show(payment, row, list);
        if (status === 'refunded') payment.refundedIn ??= list;
        this.#claimId(payment, row, list);
        listed.push(payment);
        paid.push(asked);
      }
    }
    this.finals.addRead(list, [list, listed], account);
    if (isMarkedFinal(list)) this.#marked.getOrInsertComputed(identityOf(account), () => []).push([list, listed]);
    return paid;
  }

  /** The payment that was requested with a key in an account. */
  requested(account: unknown, idempotencyKey: unknown, entry: Operation): Payment | undefined {
    const payment = this.#byId[this.#ids.idOf(this.#idOf({ account, idempotencyKey }, entry))];
    const isInAccount = (attempt: Invocation): boolean => sameValue(askedIn(attempt)['account'], account);
    return membersIn(payment?.attempts).some(isInAccount) ? payment : undefined;
  }

  /** Whether any request, reply or row has named an order. */
  get hasOrders(): boolean {
    return ORDER_FIELDS.some((name) => this.#parameters.has(name) || this.#shownNames.has(name));
  }

  /** Returns a function that finds a final list of an account that began after an index, and lacks a payment. */
  finalListsWith(unmarked: readonly ShownList[]): FindFinalList {
    const byAccount = Map.groupBy(unmarked, ([list]) => identityOf(askedIn(list)['account']));
    const sets = new Map<readonly Payment[], ReadonlySet<Payment>>();
    const shownIn = (listed: readonly Payment[]) => sets.getOrInsertComputed(listed, () => new Set(listed));
    return (payment, account, after) => {
      const lists = byAccount.get(identityOf(account)) ?? this.#marked.get(identityOf(account));
      return lists?.find(([list, listed]) => startOf(list) > after && !shownIn(listed).has(payment))?.[0];
    };
  }

  /** Counts the accepted payments as made, unless they are known to have failed. Call it when the history has ended. */
  settle(): void {
    for (const payment of this.payments)
      if (payment.acceptedBy !== undefined && !payment.hasFailed) payment.provenBy ??= payment.acceptedBy;
  }

  /** Names the fields that only requests or only rows have. Either kind may be the other under a different name. */
  describeUnchecked(noun: string): readonly string[] {
    if (this.#columns.size === 0) return [];
    const unlisted = [...this.#parameters].filter((name) => !this.#columns.has(name));
    const unread = [...this.#columns].filter(
      (name) => name !== 'status' && !this.#parameters.has(name) && !FIXED_FIELDS.includes(name),
    );
    return [
      ...(unlisted.length === 0 ? [] : [`each ${noun} has the requested ${listText(unlisted)}, which no list shows`]),
      ...(unread.length === 0 ? [] : [`a listed ${noun} may have any ${listText(unread)}, which no request has`]),
    ];
  }

  /** Reports the rows that no attempt explains, and the ids and currencies that changed. */
  findAnomalies(findings: Findings): void {
    for (const { payment, row, status, copies, list } of this.#unpaid.values()) {
      const begun = membersIn(payment.attempts).filter((attempt) => {
        const request = askedIn(attempt);
        return startOf(attempt) < endOf(list) && isAsAsked(request, row) && isAsAsked(request, askedIn(list));
      });
      const accepted = payment.provenBy === undefined ? payment.acceptedBy : undefined;
      const causes = begun.filter(
        (attempt) => status === 'pending' || attempt.outcome !== 'ok' || attempt === accepted,
      );
      if (causes.length >= copies) continue;
      findings.add(begun.length === 0 ? 'phantom' : 'wrong-status', () => {
        const times = copies === 1 ? sentence`` : sentence` ${cite.count(copies, 'time')}`;
        const outcomes = begun.map((attempt) => sentence`${attempt} ${cite.outcome(attempt)}`);
        const reason = begun.length === 0 ? sentence`no client had requested ${cite.value(row)}` : cite.list(outcomes);
        return sentence`${list} lists ${cite.value(payment.key)} as ${status}${times}, but ${reason}.`;
      });
    }
    for (const [{ key }, { owner, id, by }] of this.#sharedIds)
      findings.add('shared-id', () => {
        const first = firstShown(owner, 'id');
        const where =
          first !== undefined && first.by !== by && sameValue(first.value, id) ? sentence` in ${first.by}` : sentence``;
        return sentence`${by} gives ${cite.value(key)} the id ${cite.value(id)}, which another payment, ${cite.value(owner.key)}, has${where}.`;
      });
    for (const [payment, { name, value, by }] of this.#changes) {
      const first = firstShown(payment, name)!;
      findings.add('altered', () => {
        return sentence`${first.by} gives ${cite.value(payment.key)} the ${name} ${cite.value(first.value)}, but ${by} gives it ${cite.value(value)}.`;
      });
    }
  }

  #parametersIn(row: Fields): Fields {
    const asked: Record<string, unknown> = {};
    // Messages show the account first.
    asked['account'] = row['account'];
    for (const name in row) {
      this.#columns.add(name);
      if (name !== 'status' && this.#parameters.has(name)) setOwn(asked, name, row[name]);
    }
    return asked;
  }

  #paymentOf(fields: Fields, entry: Operation): Payment {
    const id = this.#ids.idOf(this.#idOf(fields, entry));
    const known = this.#byId[id];
    if (known !== undefined) return known;
    const payment: Payment = {
      key: fields['idempotencyKey'],
      attempts: undefined,
      provenBy: undefined,
      answeredBy: undefined,
      reply: undefined,
    };
    this.#byId[id] = payment;
    this.payments.push(payment);
    return payment;
  }

  #claimId(payment: Payment, { id = null }: Fields, by: Invocation): void {
    if (id === null) return;
    const owner = this.#owners.getOrInsert(identityOf(id), payment);
    if (owner !== payment) this.#sharedIds.getOrInsert(payment, { owner, id, by });
  }

  #show(payment: Payment, fields: Fields, by: Invocation): void {
    for (const name of FIXED_FIELDS) {
      const value = fields[name];
      if (value === undefined || value === null) continue;
      this.#shownNames.add(name);
      const first = firstShown(payment, name);
      if (first === undefined) payment.shown = { name, value, by, next: payment.shown };
      if (first === undefined || sameValue(first.value, value)) continue;
      // Other checks compare two replies, and anything that was requested.
      const attempts = membersIn(payment.attempts);
      if (attempts.includes(by) && attempts.includes(first.by)) continue;
      if (attempts.some((attempt) => (askedIn(attempt)[name] ?? null) !== null)) continue;
      if (!this.#changes.has(payment)) this.#changes.set(payment, { name, value, by });
    }
  }
}

/** The attempts that may have moved the money of a payment. Once the payment is proven, this list can only shrink. */
export function possibleCausesOf({ attempts, provenBy, provenAs }: Payment): readonly Invocation[] {
  const possible = membersIn(attempts).filter(({ outcome }) => outcome !== 'fail');
  if (provenBy === undefined) return possible;
  const begun = possible.filter((attempt) => startOf(attempt) <= endOf(provenBy));
  if (provenAs === undefined) return begun.filter((attempt) => sameValue(askedIn(attempt), askedIn(provenBy)));
  return begun.filter((attempt) => isAsAsked(askedIn(attempt), provenAs));
}
