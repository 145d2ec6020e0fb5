import { type History, oneOf, type Operation, readFields } from 'capcheck/unstable/checkers';

/** An entry of a caller's access log, which it reports as `dependency-call`. */
export interface CallEvent {
  readonly call: number;
  /** A call is `sent`, possibly `retried`, and ends as `answered` or `unanswered`. A `rejected` call is never sent. */
  readonly what: 'sent' | 'retried' | 'answered' | 'unanswered' | 'rejected';
  /** Time of the caller's clock, in microseconds. */
  readonly at: number;
  /** How many calls were in flight just before this entry. */
  readonly pending: number;
  readonly line: Operation;
}

/** The calls from one caller to one service, between two restarts of the caller. */
export interface DependencyCalls {
  readonly caller: string;
  readonly dependency: string;
  readonly events: CallEvent[];
}

const ENTRY = {
  dependency: 'string',
  restarts: 'number',
  call: 'number',
  what: oneOf('sent', 'answered', 'unanswered', 'rejected'),
  at: 'number',
} as const;

/** @throws HistoryError for a malformed entry */
export function readDependencyCalls(history: History): readonly DependencyCalls[] {
  const logs = new Map<string, DependencyCalls & { readonly open: Set<number> }>();
  for (const line of history.observations('dependency-call')) {
    const { dependency, restarts, call, what, at } = readFields(line, ENTRY);
    const caller = String(line.process);
    const key = `${caller} ${restarts} ${dependency}`;
    const log = logs.get(key) ?? { caller, dependency, events: [], open: new Set<number>() };
    logs.set(key, log);
    const { events, open } = log;
    events.push({ call, what: what === 'sent' && open.has(call) ? 'retried' : what, at, pending: open.size, line });
    if (what === 'sent') open.add(call);
    else open.delete(call);
  }
  return [...logs.values()];
}
