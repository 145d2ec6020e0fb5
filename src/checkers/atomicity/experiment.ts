// The experiments of an atomicity test. All of this is plain data.

/** One execution of an operation. */
export interface Request {
  readonly operation: string;
  /** 0, 1 or 2. It identifies the request in its experiment. The operation sees it modulo 2. */
  readonly caller: number;
  /** The position of the host that `pick` returns, in a role with several. */
  readonly instance: number;
}

/** Calls for which no reply waits: a job that a request has caused, or one round of a poller. */
export interface Job {
  /** The role that runs it and the name of its first call, as in `worker: SELECT * FROM outbox`. */
  readonly job: string;
  /** The caller of the request that gave it its work. */
  readonly caller: number;
  /** The number of earlier jobs with the same name and caller, unless that is 0. */
  readonly copy?: number;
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

/** One choice of a schedule: an actor runs until it ends, blocks, or reaches the call `until`, where it is preempted. */
export interface Step {
  /** An index into `actors`. */
  readonly actor: number;
  readonly until?: CallPoint;
  /** Set if the call passes, and its reply is held instead. */
  readonly holdsReply?: true;
  /** Set if the call passes, and its store holds it at this stall point, counted from 1. */
  readonly stallPoint?: number;
  /** Set if the call is slow: this much time passes while it is held, and background work goes on. */
  readonly delayMillis?: number;
  /** Set if the connection is then reset, before the call or in place of its reply. A request that fails is retried. */
  readonly loses?: 'call' | 'reply';
  /** Set if the call is released together with the other held call, so that they overlap within their store. */
  readonly overlaps?: true;
}

/**
 * Some actors and their schedule. It begins in the state that the test's `setup` has left. After its steps, the preempted actors
 * finish, and then any further jobs run one at a time. Pollers run only if they are listed.
 */
export interface Experiment {
  /** A `serial` order defines a correct outcome. A `race` has preemptions, and an `interruption` has only a fault. */
  readonly kind: 'serial' | 'race' | 'interruption';
  readonly actors: readonly Actor[];
  /** The indexes of the actors that are raced or interrupted. The other actors prepare their work. */
  readonly subjects: readonly number[];
  readonly steps: readonly Step[];
  /** If set, this much time passes at the end, during which all background work runs. */
  readonly repairMillis?: number;
  /** An actor's concurrent branches, as in `Promise.all`, run one after the other unless they are `interleaved`. */
  readonly branches?: 'reversed' | 'interleaved';
  /** Set if the services are restarted first. */
  readonly isCold?: true;
}

/** The serial order in which each actor begins after the previous one has ended. */
export function inOrder(...actors: readonly Actor[]): Experiment {
  return { kind: 'serial', actors, subjects: [], steps: actors.map((_, actor) => ({ actor })) };
}

export function isRequest<One extends Actor>(actor: One): actor is Extract<One, Request> {
  return 'operation' in actor;
}

export function isJob<One extends Actor>(actor: One): actor is Extract<One, Job> {
  return 'job' in actor;
}

export function isPoll(actor: Actor): boolean {
  return isJob(actor) && actor.isPoller === true;
}

/** The name of an operation or a job. Actors of one kind run the same code. */
export function kindOf(actor: Actor): string {
  return isJob(actor) ? actor.job : actor.operation;
}

/** Copies the fields that identify an actor, without its results. */
export function plainActor(actor: Actor): Actor {
  if (isRequest(actor)) return { operation: actor.operation, caller: actor.caller, instance: actor.instance };
  const { job, caller, copy, isPoller } = actor;
  return { job, caller, ...(copy && { copy }), ...(isPoller && { isPoller }) };
}

/** The step that delays or loses a call, if any. */
export function faultOf({ steps }: Experiment): Step | undefined {
  return steps.find(({ loses, delayMillis }) => loses ?? delayMillis);
}

/** For each subject of a race, the serial order that lacks the other subjects, and the requests of their jobs. */
export function ordersAlone({ actors, subjects }: Experiment): readonly Experiment[] {
  return subjects.map((own) => {
    const others = subjects.flatMap((i) => (i === own ? [] : [actors[i]!]));
    const isForOther = ({ caller }: Actor): boolean =>
      caller !== actors[own]!.caller && others.some((other) => other.caller === caller);
    return inOrder(...actors.filter((actor, i) => i === own || !(subjects.includes(i) || isForOther(actor))));
  });
}

/** The names of the operations, sorted. */
export function operationsOf(experiment: Experiment): readonly string[] {
  const requests = experiment.actors.filter(isRequest);
  return requests.map(({ operation }) => operation).sort();
}

/** Such as `pay`, `job of pay` or `poller`. */
export function nameActor(actor: Actor, others: readonly Actor[]): string {
  if (isRequest(actor)) return actor.operation;
  if (actor.isPoller) return 'poller';
  const cause = others.filter(isRequest).find(({ caller }) => caller === actor.caller);
  return cause === undefined ? 'job' : `job of ${cause.operation}`;
}

/** Such as `cancel + job of pay`, `pay interrupted`, `list + list after a restart`, or `pay, then cancel`. */
export function nameExperiment(experiment: Experiment): string {
  const { kind, actors, subjects, steps, isCold } = experiment;
  const nameAt = (position: number): string => nameActor(actors[position]!, actors);
  const ending = isCold ? ' after a restart' : '';
  if (kind === 'serial') return (steps.map(({ actor }) => nameAt(actor)).join(', then ') || 'no request') + ending;
  const names = subjects.map(nameAt).sort().join(' + ');
  if (faultOf(experiment)?.delayMillis !== undefined) return `${names} with a slow call`;
  if (experiment.branches === 'interleaved') return `concurrent parts of ${names}`;
  return kind === 'race' ? names + ending : `${names} interrupted`;
}
