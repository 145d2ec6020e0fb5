// The experiments of an atomicity test. All of this is plain data.

/** One execution of an operation. */
export interface Request {
  readonly operation: string;
  /** 0 or 1. An operation may send different data for each. */
  readonly caller: number;
  /** The position of the host that `pick` returns, in a role with several. */
  readonly instance: number;
}

/** Calls for which no reply waits: a job that a request has caused, or one round of a poller. */
export interface Job {
  /** The role that runs it and the name of its first call, as in `worker: SELECT * FROM outbox`. */
  readonly job: string;
  /** That of the request which has caused it. */
  readonly caller: number;
  /** Set if it also runs without any request. */
  readonly isPoller?: true;
}

/** A unit of work that must appear to run at one instant. */
export type Actor = Request | Job;

/** A call of an actor: the one with this name that has this many predecessors of the same name. */
export interface CallPoint {
  readonly name: string;
  readonly occurrence: number;
}

/** One actor runs until it reaches a call, which is held; or until it ends or blocks. */
export interface ScheduleStep {
  /** An index into `actors`. */
  readonly actor: number;
  readonly until?: CallPoint;
  /** Set if the call passes, and its reply is held instead. */
  readonly holdsReply?: true;
  /** Set if the call passes, and its store holds it at this stall point, counted from 1. */
  readonly stallPoint?: number;
}

interface Actors {
  /** Any other jobs that the requests cause run at the end, one at a time. Any other pollers are paused. */
  readonly actors: readonly Actor[];
  /** If set, all background work runs freely for this long at the end. */
  readonly repairMillis?: number;
}

/** Each actor begins after the previous one has ended. */
export interface SerialOrder extends Actors {
  readonly kind: 'serial';
}

/** Two actors take turns. If the last step holds one of them, both then continue at once. */
export interface Race extends Actors {
  readonly kind: 'race';
  /** Requests that run first, to cause the jobs among the two. */
  readonly before: readonly Request[];
  /** Set if the second of those runs only after the first step, so that its job can overtake the held one. */
  readonly isStaggered?: true;
  readonly steps: readonly ScheduleStep[];
}

/** One request loses a connection, before a call or in place of its reply. It is retried if it fails. */
export interface Interruption extends Actors {
  readonly kind: 'interruption';
  readonly at: CallPoint;
  readonly loses: 'call' | 'reply';
}

/** Every experiment begins in the state that the test's `setup` has left. */
export type Experiment = SerialOrder | Race | Interruption;

export function isRequest<One extends Actor>(actor: One): actor is Extract<One, Request> {
  return 'operation' in actor;
}

export function isJob<One extends Actor>(actor: One): actor is Extract<One, Job> {
  return 'job' in actor;
}

/** All actors that an experiment lists. */
export function actorsOf(experiment: Experiment): readonly Actor[] {
  return experiment.kind === 'race' ? [...experiment.before, ...experiment.actors] : experiment.actors;
}

/** The names of the operations, sorted. */
export function operationsOf(experiment: Experiment): readonly string[] {
  const requests = actorsOf(experiment).filter(isRequest);
  return requests.map(({ operation }) => operation).sort();
}

/** Such as `pay`, `job of pay` or `poller`. */
export function nameActor(actor: Actor, others: readonly Actor[]): string {
  if (isRequest(actor)) return actor.operation;
  if (actor.isPoller) return 'poller';
  const cause = others.filter(isRequest).find(({ caller }) => caller === actor.caller);
  return cause === undefined ? 'job' : `job of ${cause.operation}`;
}

/** Such as `cancel + pay`, `cancel + job of pay`, `pay interrupted`, or `pay, then cancel`. */
export function nameExperiment(experiment: Experiment): string {
  const names = experiment.actors.map((actor) => nameActor(actor, actorsOf(experiment)));
  if (experiment.kind === 'serial') return names.join(', then ') || 'no request';
  return experiment.kind === 'race' ? names.sort().join(' + ') : `${names[0]} interrupted`;
}
