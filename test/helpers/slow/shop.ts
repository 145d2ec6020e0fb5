import type { History, Invocation } from '../../../src/history/history.ts';
import { hasExecution, hasMarks, isMarked } from './executions.ts';

interface Payment {
  readonly idempotencyKey: string;
  readonly account: string;
  readonly amount: string | number;
  readonly currency: string;
  readonly order?: string;
  readonly charge?: string;
  readonly id?: string;
  readonly status?: string;
}

interface State {
  /** The charges and refunds that were made, each with its id once a client has seen that. */
  readonly ledger: readonly Payment[];
  readonly declined: readonly string[];
  /** The payments that a client has been told about, and for each process, those at its latest invocation. */
  readonly known: readonly string[];
  readonly required: Readonly<Record<string, readonly string[]>>;
}

const tenthsOf = ({ amount }: Payment): number => Math.round(Number(amount) * 10);
const termsOf = (one: Payment): string =>
  [one.idempotencyKey, one.account, tenthsOf(one), one.currency, one.order, one.charge].join();
const askedBy = ({ invoke }: Invocation): Payment => invoke.value as Payment;
const isList = ({ invoke }: Invocation): boolean => invoke.f.startsWith('list');
const isDeclined = ({ completion }: Invocation): boolean => completion?.error === 'card declined';

/** Whether a correct shop with refunds can produce the history. Only final reads may not lag. */
export function isValidShop(history: History, keysPerAccount: boolean): boolean {
  const nameOf = (account: string, key: string): string => (keysPerAccount ? `${account} ${key}` : key);
  const name = ({ account, idempotencyKey }: Payment): string => nameOf(account, idempotencyKey);

  function isFinal(read: Invocation): boolean {
    const reads = history.of(read.invoke.f);
    if (hasMarks(reads)) return isMarked(read);
    return reads.findLast((one) => one.outcome === 'ok' && askedBy(one).account === askedBy(read).account) === read;
  }

  function recorded(state: State, call: Invocation, entry: 'invocation' | 'completion'): State {
    if (entry === 'invocation')
      return { ...state, required: { ...state.required, [call.invoke.process]: state.known } };
    if (call.outcome !== 'ok') return state;
    const told = ([call.completion!.value].flat() as Payment[]).filter(({ status }) => status !== 'failed');
    // Whoever knows of a refund knows of its charge.
    const charges = told.flatMap(({ account, charge }) => (charge === undefined ? [] : [nameOf(account, charge)]));
    return { ...state, known: [...state.known, ...told.map(name), ...charges] };
  }

  function isAllowed(ledger: readonly Payment[], asked: Payment): boolean {
    const alike = ledger.filter(({ account, currency }) => account === asked.account && currency === asked.currency);
    const leftOf = (charge: Payment): number =>
      alike.reduce((left, one) => left - (one.charge === charge.idempotencyKey ? tenthsOf(one) : 0), tenthsOf(charge));
    if (asked.charge !== undefined)
      return alike.some((one) => one.idempotencyKey === asked.charge && leftOf(one) >= tenthsOf(asked));
    return asked.order === undefined || alike.every((one) => one.order !== asked.order || leftOf(one) === 0);
  }

  /** The state after a client has seen a payment; undefined if the ledger has no such payment. */
  function seeing(state: State, seen: Payment): State | undefined {
    const at = state.ledger.findIndex((one) => termsOf(one) === termsOf(seen) && (one.id ?? seen.id) === seen.id);
    const isTaken = state.ledger.some(
      (one, i) => i !== at && one.id === seen.id && 'charge' in one === 'charge' in seen,
    );
    return at < 0 || isTaken ? undefined : { ...state, ledger: state.ledger.with(at, seen) };
  }

  function pay(state: State, call: Invocation): State | undefined {
    const asked = askedBy(call);
    const terms = termsOf(asked);
    const earlier = state.ledger.find((one) => name(one) === name(asked));
    if (isDeclined(call))
      return earlier && termsOf(earlier) === terms ? undefined : { ...state, declined: [...state.declined, terms] };
    if (state.declined.includes(terms) || (earlier === undefined && !isAllowed(state.ledger, asked))) return undefined;
    const next = earlier === undefined ? { ...state, ledger: [...state.ledger, asked] } : state;
    if (call.outcome === 'info') return next;
    const reply = call.completion!.value as Payment;
    return termsOf(reply) === terms ? seeing(next, reply) : undefined;
  }

  function list(state: State, call: Invocation): State | undefined {
    if (call.outcome !== 'ok') return undefined;
    const rows = call.completion!.value as Payment[];
    // Each attempt that did not succeed may leave one failed row.
    const unsuccessful = history.invocations
      .filter((one) => !isList(one) && one.outcome !== 'ok' && one.invoke.index < call.completion!.index)
      .map((one) => termsOf(askedBy(one)));
    const shown: string[] = [];
    let next: State | undefined = state;
    for (const row of rows) {
      if (row.status === 'failed') {
        if (!unsuccessful.includes(termsOf(row))) return undefined;
        unsuccessful.splice(unsuccessful.indexOf(termsOf(row)), 1);
        continue;
      }
      if (shown.includes(name(row))) return undefined;
      shown.push(name(row));
      next = next && seeing(next, row);
    }
    const required = isFinal(call) ? state.required[call.invoke.process]! : [];
    const isOwn = (one: Payment): boolean =>
      one.account === askedBy(call).account && 'charge' in one === (call.invoke.f === 'list-refunds');
    return state.ledger.some((one) => isOwn(one) && required.includes(name(one)) && !shown.includes(name(one)))
      ? undefined
      : next;
  }

  const initial: State = { ledger: [], declined: [], known: [], required: {} };
  const apply = (state: State, call: Invocation) => [(isList(call) ? list : pay)(state, call) ?? []].flat();
  return hasExecution(history, { initial, recorded, apply }, isDeclined);
}
