import type { History, Invocation } from '../../../src/history/history.ts';
import { hasExecution, hasMarks, isMarked } from './executions.ts';

interface State {
  readonly log: readonly number[];
  /** For each process, the number of items behind it; `null` if it may be anywhere. */
  readonly positions: Readonly<Record<string, number | null>>;
  /** The length of the log up to the last item that a client has been told about. */
  readonly known: number;
  /** For each process, `known` at its latest invocation. */
  readonly required: Readonly<Record<string, number>>;
}

type Seek = { readonly after?: number | null; readonly from?: 'start' | 'end' } | null;

/** Whether a log with one cursor for each consumer can produce the history. Its replicas may lag. */
export function isValidStream(history: History, atLeastOnce: boolean): boolean {
  const fetches = history.of('fetch');
  const isFinal = (fetch: Invocation): boolean =>
    hasMarks(fetches)
      ? isMarked(fetch)
      : fetches.findLast(({ invoke }) => invoke.process === fetch.invoke.process) === fetch &&
        history.of('publish').every(({ invoke, completion }) => (completion ?? invoke).index < fetch.invoke.index);
  const crashes = history.invocations.filter(
    ({ invoke, completion }) =>
      completion?.type === 'info' && fetches.some((fetch) => fetch.invoke.process === invoke.process),
  );

  function recorded(state: State, call: Invocation, entry: 'invocation' | 'completion'): State {
    const { process, f, value, index } = call.invoke;
    if (entry === 'invocation') {
      const initial = crashes.some(({ completion }) => completion!.index < index) ? null : 0;
      const positions = { [process]: initial, ...state.positions };
      return { ...state, positions, required: { ...state.required, [process]: state.known } };
    }
    if (call.outcome !== 'ok')
      return f === 'fetch' && value !== null ? { ...state, positions: { ...state.positions, [process]: null } } : state;
    const told = f === 'publish' ? [value] : [(value as Seek)?.after, ...(call.completion!.value as number[])];
    return { ...state, known: Math.max(state.known, ...told.map((item) => state.log.indexOf(item as number) + 1)) };
  }

  function apply(state: State, call: Invocation): readonly State[] {
    const { log } = state;
    const { process, f, value } = call.invoke;
    if (f === 'publish') return [log.includes(value as number) ? state : { ...state, log: [...log, value as number] }];
    if (call.outcome !== 'ok') return [];
    const items = call.completion!.value as number[];
    return startsOf(log, value as Seek, state.positions[process]!).flatMap((start) => {
      let position = start;
      for (const item of items)
        if (log[position] === item) position++;
        else if (!atLeastOnce || !log.slice(0, position).includes(item)) return [];
      if (items.length === 0 && isFinal(call) && position < state.required[process]!) return [];
      return [{ ...state, positions: { ...state.positions, [process]: position } }];
    });
  }

  return hasExecution(history, { initial: { log: [], positions: {}, known: 0, required: {} }, recorded, apply });
}

function startsOf(log: readonly number[], seek: Seek, position: number | null): readonly number[] {
  if (seek?.from === 'start' || seek?.after === null) return [0];
  if (seek?.after !== undefined) return log.includes(seek.after) ? [log.indexOf(seek.after) + 1] : [];
  return seek === null && position !== null ? [position] : [0, ...log.map((_, i) => i + 1)];
}
