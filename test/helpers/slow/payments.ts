import { isDeepStrictEqual } from 'node:util';
import type { History, Invocation } from '../../../src/history/history.ts';
import type { Charge } from '../../../src/workloads/catalogue/payments.ts';
import { hasExecution, hasMarks, isMarked } from './executions.ts';

interface State {
  /** The charges that were made, each with its reply once a client has received that. */
  readonly ledger: readonly { readonly charge: Charge; readonly reply?: object }[];
  readonly declined: readonly Charge[];
  /** The keys that a client has been told about, and for each process, those at its latest invocation. */
  readonly known: readonly string[];
  readonly required: Readonly<Record<string, readonly string[]>>;
}

/** Whether a ledger with one charge for each idempotency key can produce the history. Only final reads may not lag. */
export function isValidLedger(history: History): boolean {
  const reads = history.of('list-charges');
  const accountOf = ({ invoke }: Invocation): string => (invoke.value as Charge).account;
  const isFinal = (read: Invocation): boolean =>
    hasMarks(reads)
      ? isMarked(read)
      : reads.findLast((other) => other.outcome === 'ok' && accountOf(other) === accountOf(read)) === read;
  const isDeclined = ({ completion }: Invocation): boolean => completion?.error === 'card declined';

  function recorded(state: State, call: Invocation, entry: 'invocation' | 'completion'): State {
    const { process, f, value } = call.invoke;
    if (entry === 'invocation') return { ...state, required: { ...state.required, [process]: state.known } };
    if (call.outcome !== 'ok') return state;
    const told = (f === 'charge' ? [value] : call.completion!.value) as Charge[];
    return { ...state, known: [...state.known, ...told.map(({ idempotencyKey }) => idempotencyKey)] };
  }

  function charge(state: State, call: Invocation): readonly State[] {
    const asked = call.invoke.value as Charge;
    const others = state.ledger.filter((entry) => entry.charge.idempotencyKey !== asked.idempotencyKey);
    const earlier = state.ledger.find((entry) => !others.includes(entry));
    if (isDeclined(call))
      return isDeepStrictEqual(earlier?.charge, asked) ? [] : [{ ...state, declined: [...state.declined, asked] }];
    if (state.declined.some((one) => isDeepStrictEqual(one, asked))) return [];
    if (call.outcome === 'info') return earlier ? [] : [{ ...state, ledger: [...others, { charge: asked }] }];
    const reply = call.completion!.value as object;
    const isConsistent =
      isDeepStrictEqual({ ...reply, ...asked }, { ...asked, ...reply }) &&
      isDeepStrictEqual(earlier?.charge ?? asked, asked) &&
      isDeepStrictEqual(earlier?.reply ?? reply, reply);
    return isConsistent ? [{ ...state, ledger: [...others, { charge: asked, reply }] }] : [];
  }

  function list(state: State, call: Invocation): readonly State[] {
    if (call.outcome !== 'ok') return [];
    const account = accountOf(call);
    const unlisted = state.ledger.map((entry) => entry.charge).filter((one) => one.account === account);
    for (const listed of call.completion!.value as Partial<Charge>[]) {
      const position = unlisted.findIndex((one) => isDeepStrictEqual(one, { account, ...listed }));
      if (position < 0) return [];
      unlisted.splice(position, 1);
    }
    const required = isFinal(call) ? state.required[call.invoke.process]! : [];
    return unlisted.some(({ idempotencyKey }) => required.includes(idempotencyKey)) ? [] : [state];
  }

  const initial: State = { ledger: [], declined: [], known: [], required: {} };
  const apply = (state: State, call: Invocation) => (call.invoke.f === 'charge' ? charge : list)(state, call);
  return hasExecution(history, { initial, recorded, apply }, isDeclined);
}
