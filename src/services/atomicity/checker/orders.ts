// The serial orders that could explain a trial.
import { canonicalText } from '../../../history/canonical.ts';
import { EXCEPTIONS } from './exceptions.ts';
import {
  type CallPoint,
  type Experiment,
  faultOf,
  isJob,
  isPoll,
  isRequest,
  kindOf,
  plainActor,
} from './experiment.ts';
import { dataCallsOf, type FinishedActor, type Trial } from './trial.ts';

export interface SerialCandidate {
  readonly order: Experiment;
  /** The names of the exceptions that allow this order. */
  readonly exceptions: readonly string[];
}

/** A whole actor, or its part before or after a call where it is allowed to wait. */
interface Part {
  readonly actor: FinishedActor;
  readonly turns: readonly [first: number, last: number];
  readonly until?: CallPoint;
}

/** One way in which some actors can appear in an order. */
interface Form extends Pick<SerialCandidate, 'exceptions'> {
  readonly parts: readonly Part[];
}

const known = {
  all: new WeakMap<Trial, readonly SerialCandidate[]>(),
  writers: new WeakMap<Trial, readonly SerialCandidate[]>(),
};

/** The job kinds that the experiment does not list and that changed nothing in the trial. */
export function idleJobsOf({ actors, experiment }: Trial): readonly string[] {
  const busy = actors.filter((actor, i) => actor.hasWritten || i < experiment.actors.length).map(kindOf);
  return actors.filter(isJob).flatMap(({ job }) => (busy.includes(job) ? [] : [job]));
}

/**
 * Lists the serial orders that respect real time: an actor that ended before another began comes first. Clients cannot
 * see when jobs run, so each job may also directly follow its request. Orders that need no exception come first.
 *
 * @param jobs with `writers`, idle jobs (see `idleJobsOf`) are left out of the orders and run whenever they are due
 */
export function candidatesOf(trial: Trial, jobs: 'all' | 'writers' = 'all'): readonly SerialCandidate[] {
  if (known[jobs].has(trial)) return known[jobs].get(trial)!;
  const omitted = jobs === 'all' ? [] : idleJobsOf(trial);
  const positions = trial.actors.flatMap((actor, i) => (omitted.includes(kindOf(actor)) ? [] : [i]));
  let forms: readonly Form[] = [{ parts: [], exceptions: [] }];
  for (const position of positions)
    forms = formsOf(trial, position).flatMap((own) =>
      forms.map(({ parts, exceptions }) => ({
        parts: [...parts, ...own.parts],
        exceptions: [...new Set([...exceptions, ...own.exceptions])],
      })),
    );
  const distinct = new Map<string, SerialCandidate>();
  for (const { parts, exceptions } of forms.toSorted((a, b) => a.exceptions.length - b.exceptions.length)) {
    const sequences = linearizations(parts);
    for (const order of [...sequences, ...sequences.map(withJobsAtOnce)].flatMap((one) => ordersFor(trial, one)))
      if (!distinct.has(orderKey(order))) distinct.set(orderKey(order), { order, exceptions });
  }
  return known[jobs].set(trial, [...distinct.values()]).get(trial)!;
}

/** Returns a map key that identifies a serial order. */
export function orderKey({ actors, steps, repairMillis = 0, isCold, branches }: Experiment): string {
  // The rounds of a poller are interchangeable.
  const names = actors.map((actor) => (isJob(actor) && actor.isPoller ? actor.job : actor));
  return canonicalText([names, steps, repairMillis, isCold === true, branches === 'reversed']);
}

function formsOf(trial: Trial, position: number): readonly Form[] {
  const actor = trial.actors[position]!;
  const { turns } = actor;
  const absent: Form = { parts: [], exceptions: [] };
  if (turns === undefined) return [absent];
  const forms: Form[] = [{ parts: [{ actor, turns }], exceptions: [] }];
  // Work that ran while time passed usually runs unlisted. But a job that overtook a sibling needs its place in the order.
  if (actor.ranOnTimer && isJob(actor)) return hasOvertaken(trial, actor) ? [absent, ...forms] : [absent];
  // Whether a failed request may be missing is decided when its reply is compared.
  if (isRequest(actor) && actor.outcome !== 'ok') forms.unshift(absent);
  const calls = dataCallsOf(trial, position);
  for (const { name, allowsAbsence, allowsWaitAfter } of EXCEPTIONS) {
    if (allowsAbsence?.(trial, position)) forms.push({ parts: [], exceptions: [name] });
    for (const last of allowsWaitAfter?.(trial, position) ?? []) {
      const next = calls[calls.indexOf(last) + 1];
      if (next === undefined) continue;
      const until = { name: next.name, occurrence: next.occurrence };
      const start: Part = { actor, turns: [turns[0], last.turn], until };
      forms.push({ parts: [start, { actor, turns: [next.turn, turns[1]] }], exceptions: [name] });
    }
  }
  return forms;
}

/** Whether a job was already queued when a slow call began, and ran before that call. */
function hasOvertaken({ experiment, actors }: Trial, job: FinishedActor): boolean {
  const fault = faultOf(experiment);
  const slow = fault?.delayMillis === undefined ? undefined : actors[fault.actor]!;
  return (
    slow?.turns !== undefined &&
    job.hasWritten &&
    job.readyTurn !== undefined &&
    !isPoll(job) &&
    job.turns![0] < slow.turns[1]
  );
}

function linearizations(parts: readonly Part[]): readonly (readonly Part[])[] {
  if (parts.length === 0) return [[]];
  const isFirst = (part: Part): boolean =>
    parts.every((other) => other.turns[1] >= part.turns[0] && (isPoll(part.actor) || !causes(other, part)));
  return parts
    .filter(isFirst)
    .flatMap((first) => linearizations(parts.filter((one) => one !== first)).map((rest) => [first, ...rest]));
}

function causes(request: Part, { actor, turns }: Part): boolean {
  return (
    isRequest(request.actor) && isJob(actor) && actor.caller === request.actor.caller && request.turns[0] < turns[0]
  );
}

function withJobsAtOnce(parts: readonly Part[]): readonly Part[] {
  const rankOf = (part: Part): number =>
    isRequest(part.actor) ? parts.indexOf(part) : parts.findLastIndex((other) => causes(other, part));
  return parts.toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** After a slow call, the outcome may also match a serial order that is given the same extra time. */
function ordersFor(trial: Trial, sequence: readonly Part[]): readonly Experiment[] {
  const { isCold, repairMillis = 0 } = trial.experiment;
  const parts = withoutDefaultEnd(trial, sequence).filter(
    ({ actor, until }, i, all) => until === undefined || all[i + 1]?.actor !== actor,
  );
  const actors = [...new Set(parts.map(({ actor }) => actor))];
  const orders = [repairMillis, repairMillis + (faultOf(trial.experiment)?.delayMillis ?? 0)].map(
    (millis): Experiment => ({
      kind: 'serial',
      actors: actors.map(plainActor),
      subjects: [],
      steps: parts.map(({ actor, until }) => ({ actor: actors.indexOf(actor), ...(until && { until }) })),
      ...(millis > 0 && { repairMillis: millis }),
      ...(isCold && { isCold }),
    }),
  );
  return trial.experiment.branches ? [...orders, { ...orders[0]!, branches: 'reversed' }] : orders;
}

/** Unlisted jobs run last by default, in request order. Omitting them lets us reuse an earlier run of the order. */
function withoutDefaultEnd({ actors, experiment }: Trial, parts: readonly Part[]): readonly Part[] {
  const isUnlisted = ({ actor }: Part): boolean =>
    isJob(actor) && !actor.isPoller && actors.indexOf(actor) >= experiment.actors.length;
  const listed = parts.slice(0, parts.findLastIndex((part) => !isUnlisted(part)) + 1);
  const ranks = parts.slice(listed.length).map((job) => listed.findIndex((part) => causes(part, job)));
  return listed.every(({ actor }) => isRequest(actor)) && ranks.every((rank, i) => rank >= (ranks[i - 1] ?? -1))
    ? listed
    : parts;
}
