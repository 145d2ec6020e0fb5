// The experiments of an atomicity test. All of this is plain data.

/** One execution of an operation. */
export interface RequestActor {
  readonly operation: string;
  /** Identifies the request within its experiment, from 0 to 4. The operation sees this value modulo 2. */
  readonly caller: number;
  /** The index of the host that `pick` returns, if the role has several hosts. */
  readonly instance: number;
  /** This much time passes before the first request that has this field, so that keys expire. */
  readonly waitMillis?: number;
}

/** Background work that no reply waits for: a job triggered by a request, or one round of a poller. */
export interface Job {
  /** The job's role and first call, as in `worker: SELECT * FROM outbox`. */
  readonly job: string;
  /** The caller of the request that triggered this job. */
  readonly caller: number;
  /** The number of earlier jobs with the same name and caller. Omitted if 0. */
  readonly copy?: number;
  /** Set if the job also runs when there are no requests. */
  readonly isPoller?: true;
}

/** A unit of work that must appear to run at one instant. */
export type Actor = RequestActor | Job;

/** Identifies an actor's call by its name and the number of earlier calls with that name. */
export interface CallPoint {
  readonly name: string;
  readonly occurrence: number;
}

/** One scheduling decision: run an actor until it ends, blocks, or is preempted at the `until` call. */
export interface ScheduleStep {
  /** An index into `actors`. */
  readonly actor: number;
  readonly until?: CallPoint;
  /** Lets the call through and holds its reply instead. */
  readonly holdsReply?: true;
  /** Lets the call through and has the store hold it at this stall point (1-based). */
  readonly stallPoint?: number;
  /** Makes the call slow: it is held for this long while background work continues. */
  readonly delayMillis?: number;
  /** Resets the connection, either before the call or in place of its reply. A failed request is retried. */
  readonly loses?: 'call' | 'reply';
  /** Releases the call together with the other held call, so that they overlap inside the store. */
  readonly overlaps?: true;
}

/**
 * A set of actors and their schedule, starting from the state left by the test's `setup`. After the last step,
 * preempted actors finish, and then any remaining jobs run one at a time. Pollers run only if they are listed.
 */
export interface Experiment {
  /** A `serial` order defines a correct outcome. A `race` has preemptions, and an `interruption` has only a fault. */
  readonly kind: 'serial' | 'race' | 'interruption';
  readonly actors: readonly Actor[];
  /** The indexes of the actors that are raced or interrupted. The other actors prepare their work. */
  readonly subjects: readonly number[];
  readonly steps: readonly ScheduleStep[];
  /** If set, this much time passes at the end, during which all background work runs. */
  readonly repairMillis?: number;
  /** Set if pollers change the job's tables during the repair time, so that only repeated work can be recognized. */
  readonly checksOnlyRepeats?: true;
  /** An actor's concurrent branches, as in `Promise.all`, run one after the other unless they are `interleaved`. */
  readonly branches?: 'reversed' | 'interleaved';
  /** Set if the services are restarted first. */
  readonly isCold?: true;
}

/** Builds the serial order that runs the actors one after another. */
export function inOrder(...actors: readonly Actor[]): Experiment {
  return { kind: 'serial', actors, subjects: [], steps: actors.map((_, actor) => ({ actor })) };
}

export function isRequest<One extends Actor>(actor: One): actor is Extract<One, RequestActor> {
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
  if (isRequest(actor)) {
    const { operation, caller, instance, waitMillis } = actor;
    return { operation, caller, instance, ...(waitMillis && { waitMillis }) };
  }
  const { job, caller, copy, isPoller } = actor;
  return { job, caller, ...(copy && { copy }), ...(isPoller && { isPoller }) };
}

/** The step that delays or loses a call, if any. */
export function faultOf({ steps }: Experiment): ScheduleStep | undefined {
  return steps.find(({ loses, delayMillis }) => loses ?? delayMillis);
}

/** How long an experiment waits for keys to expire; 0 if it does not. */
export function waitMillisOf({ actors }: Experiment): number {
  return Math.max(0, ...actors.filter(isRequest).map(({ waitMillis = 0 }) => waitMillis));
}

/** For each subject of a race, the serial order without the other subjects and the requests that triggered them. */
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

/** Formats an actor's name, for example `pay`, `job of pay` or `poller`. */
export function nameActor(actor: Actor, others: readonly Actor[]): string {
  if (isRequest(actor)) return actor.operation;
  if (actor.isPoller) return 'poller';
  const cause = others.filter(isRequest).find(({ caller }) => caller === actor.caller);
  return cause === undefined ? 'job' : `job of ${cause.operation}`;
}

/** For example, `cancel + job of pay`, `pay interrupted`, `list + list after a restart` or `pay, then cancel`. */
export function nameExperiment(experiment: Experiment): string {
  const { kind, actors, subjects, steps, isCold } = experiment;
  const nameAt = (position: number): string => nameActor(actors[position]!, actors);
  const ending = isCold ? ' after a restart' : waitMillisOf(experiment) > 0 ? ' after an expiry' : '';
  if (kind === 'serial') return (steps.map(({ actor }) => nameAt(actor)).join(', then ') || 'no request') + ending;
  const names = subjects.map(nameAt).sort().join(' + ');
  if (faultOf(experiment)?.delayMillis !== undefined) return `${names} with a slow call`;
  if (experiment.branches === 'interleaved') return `concurrent parts of ${names}`;
  return kind === 'race' ? names + ending : `${names} interrupted`;
}
