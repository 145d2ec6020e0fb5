// Decides whether a service is atomic by running all its interleavings in memory. It shares no code with capcheck.
import { isReader, type Service, type Step, type Table } from './service.ts';

/** Steps that no other actor can come between, or the call that queues the job. */
type Action = readonly Step[] | 'enqueue';

interface Actor {
  /** What its writes add: a power of two, which in a set stands for one member. */
  readonly amount: number;
  readonly remaining: readonly Action[];
  readonly seen: readonly number[];
}

interface State {
  /** A table that still has its initial value is missing. */
  readonly values: Readonly<Partial<Record<Table, number>>>;
  readonly hasAlarm: boolean;
  /** The requests, and then the jobs in the order of their queue. */
  readonly actors: readonly Actor[];
  /** For each request that has started, the requests that had ended by then. */
  readonly predecessors: readonly (readonly number[] | undefined)[];
  /** The actor that has made the last call, unless it has ended. Running any other actor is a preemption. */
  readonly running: number | undefined;
  readonly preemptionsLeft: number;
}

const ONE_REQUEST = [[0], [1]];
const withOneMore = (requests: readonly number[]) => ONE_REQUEST.map((last) => [...requests, ...last]);
const TWO_REQUESTS = ONE_REQUEST.flatMap(withOneMore);
const THREE_REQUESTS = TWO_REQUESTS.flatMap(withOneMore);

/**
 * `violated` for a shallow bug, and `holds` if no interleaving of up to three requests shows any bug. Otherwise undefined,
 * since a bounded search may or may not report the service.
 */
export function decide(service: Service): 'holds' | 'violated' | undefined {
  if (hasShallowBug(service)) return 'violated';
  const all = [...ONE_REQUEST, ...TWO_REQUESTS, ...THREE_REQUESTS];
  return all.some((requests) => hasBug(service, requests, Infinity)) ? undefined : 'holds';
}

/** Whether at most two requests and one preemption show a bug, whichever request has which caller. */
export function hasShallowBug(service: Service): boolean {
  // With SKIP LOCKED, jobs may take their rows in any order, so the order of the SQL queue alone does not prove a bug.
  const unordered: Service = { ...service, ...(service.job && { job: { ...service.job, queue: 'notify' } }) };
  return [...ONE_REQUEST, ...TWO_REQUESTS].some((requests) =>
    [requests, requests.toReversed()].every((order) => hasBug(service, order, 1, unordered)),
  );
}

/**
 * @param requests the operation of each request; their callers are 0, 1 and 0
 * @param reference the service whose serial schedules give the allowed outcomes
 */
function hasBug(service: Service, requests: readonly number[], preemptions: number, reference = service): boolean {
  const outcomeOf = ({ values, hasAlarm, actors }: State): string => {
    const replies = requests.map((operation, i) => isReader(service, operation) && actors[i]!.seen);
    return JSON.stringify([Object.entries(values).map(String).sort(), hasAlarm, replies]);
  };
  const serial = finalStates(reference, requests, 0).map((state) => ({ ...state, outcome: outcomeOf(state) }));
  return finalStates(service, requests, preemptions).some((race) => {
    // A difference that the watcher's next round may remove need not be found.
    if (preemptions < Infinity && isAlarmDue(service, race)) return false;
    const outcome = outcomeOf(race);
    return !serial.some((state) => state.outcome === outcome && keepsRealTimeOrder(state, race));
  });
}

function keepsRealTimeOrder(serial: State, race: State): boolean {
  return race.predecessors.every((ended, i) => ended!.every((request) => serial.predecessors[i]!.includes(request)));
}

function finalStates(service: Service, requests: readonly number[], preemptionsLeft: number): readonly State[] {
  const initial: State = {
    values: {},
    hasAlarm: false,
    actors: requests.map((operation, i) => newActor(service, operation, i % 2)),
    predecessors: requests.map(() => undefined),
    running: undefined,
    preemptionsLeft,
  };
  const states = new Map([[JSON.stringify(initial), initial]]);
  for (const state of states.values())
    for (const next of successors(service, state)) states.set(JSON.stringify(next), next);
  return [...states.values()].filter(({ actors }) => actors.every(hasEnded));
}

/** @param routine the index of an operation; the job follows the last one */
function newActor({ operations, job }: Service, routine: number, caller: number): Actor {
  const { steps, isLocked } = operations[routine] ?? job!;
  const remaining: Action[] = isLocked ? [steps] : steps.map((step) => [step]);
  if (routine === 0 && job?.queued === 'before') remaining.unshift('enqueue');
  if (routine === 0 && job?.queued === 'after') remaining.push('enqueue');
  return { amount: 2 ** (2 * routine + caller), remaining, seen: [] };
}

/** Claiming a job is not an action: a job may wait just after its claim, so it starts with its first step. */
function* successors(service: Service, state: State): Generator<State> {
  const { actors, running, predecessors } = state;
  const preemptionsLeft = state.preemptionsLeft - Number(running !== undefined);
  const switched = { ...state, running: undefined, preemptionsLeft };
  if (running !== undefined) yield advance(service, state, running);
  if (preemptionsLeft < 0) return;
  if (isAlarmDue(service, state)) yield { ...switched, hasAlarm: true };
  for (const [i, actor] of actors.entries()) {
    const waitsForPoller = service.job?.queue === 'table' && !actors.slice(predecessors.length, i).every(hasEnded);
    if (i !== running && !hasEnded(actor) && !waitsForPoller) yield advance(service, switched, i);
  }
}

/** Performs the next action of one actor. */
function advance(service: Service, state: State, index: number): State {
  const { actors, predecessors } = state;
  const action = actors[index]!.remaining[0]!;
  const { actor, values } = perform(action === 'enqueue' ? [] : action, actors[index]!, state.values);
  const jobs = action === 'enqueue' ? [newActor(service, service.operations.length, index % 2)] : [];
  const ended = [...predecessors.keys()].filter((i) => hasEnded(actors[i]!));
  return {
    ...state,
    values,
    actors: [...actors.with(index, actor), ...jobs],
    predecessors: predecessors.map((known, i) => (i === index ? (known ?? ended) : known)),
    running: hasEnded(actor) ? undefined : index,
  };
}

function perform(steps: readonly Step[], actor: Actor, before: State['values']) {
  const { amount } = actor;
  const values = { ...before };
  const seen = [...actor.seen];
  let remaining = actor.remaining.slice(1);
  for (const { verb, table } of steps) {
    const current = values[table] ?? 0;
    if (verb === 'read' || verb === 'check') seen.push(current);
    else {
      const base = { add: current, set: 0, store: seen.at(-1)! }[verb];
      values[table] = table === 'members' || table === 'flags' ? base | amount : base + amount;
    }
    if (verb === 'check' && current !== 0) {
      remaining = remaining.filter((action) => action === 'enqueue');
      break;
    }
  }
  return { actor: { amount, remaining, seen }, values };
}

function isAlarmDue({ watcher }: Service, { values, hasAlarm }: State): boolean {
  return watcher !== undefined && !hasAlarm && watcher.changed in values && !(watcher.unchanged in values);
}

function hasEnded({ remaining }: Actor): boolean {
  return remaining.length === 0;
}
