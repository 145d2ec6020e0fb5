import { fieldsOf, type History, invalidValue, type Operation } from 'capcheck/checkers';

/** The thresholds for calls to a service. A caller reports them as `dependency` at every start. */
export interface DependencyRules {
  readonly windowMicros: number;
  readonly leastCalls: number;
  readonly failurePercent: number;
  readonly sleepMicros: number;
}

/** An event of a call, which the caller reports as `dependency-call`. */
export interface CallEvent {
  readonly call: number;
  readonly what: 'refused' | 'admitted' | 'succeeded' | 'failed';
  /** Time of the caller's clock, in microseconds. */
  readonly at: number;
  /** Number of attempts of a call that has ended. */
  readonly attempts: number;
  readonly line: Operation;
}

/** The calls of a caller to one service, between two restarts. */
export interface DependencyCalls {
  readonly caller: string;
  readonly dependency: string;
  readonly rules: DependencyRules;
  readonly events: CallEvent[];
}

const RULES = [
  'windowMicros',
  'leastCalls',
  'failurePercent',
  'sleepMicros',
] as const satisfies readonly (keyof DependencyRules)[];
const RULES_SHAPE = `{ dependency, ${RULES.join(', ')} }`;
const CALL_SHAPE = '{ dependency, call, what, at }, with attempts where what is succeeded or failed';
const EVENTS: readonly unknown[] = ['refused', 'admitted', 'succeeded', 'failed'];

/** Reads all reported calls, except those without thresholds. @throws HistoryError for a malformed report. */
export function readDependencyCalls(history: History): readonly DependencyCalls[] {
  const all: DependencyCalls[] = [];
  const current = new Map<string, DependencyCalls>();
  for (const line of history.operations) {
    const caller = line.process;
    if (typeof caller !== 'string' || (line.f !== 'dependency' && line.f !== 'dependency-call')) continue;
    const value = fieldsOf(line, line.f === 'dependency' ? RULES_SHAPE : CALL_SHAPE);
    const dependency = String(value['dependency']);
    if (line.f === 'dependency-call') {
      current.get(`${caller} ${dependency}`)?.events.push(eventOf(line, value));
      continue;
    }
    if (!RULES.every((name) => typeof value[name] === 'number')) throw invalidValue(line, RULES_SHAPE);
    const calls = { caller, dependency, rules: value as unknown as DependencyRules, events: [] };
    all.push(calls);
    current.set(`${caller} ${dependency}`, calls);
  }
  return all;
}

function eventOf(line: Operation, { call, what, at, attempts = 0 }: Readonly<Record<string, unknown>>): CallEvent {
  if (typeof call !== 'number' || typeof at !== 'number' || typeof attempts !== 'number' || !EVENTS.includes(what))
    throw invalidValue(line, CALL_SHAPE);
  return { call, what: what as CallEvent['what'], at, attempts, line };
}
