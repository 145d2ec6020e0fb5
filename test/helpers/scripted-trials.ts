// Trials with jobs, whose turns and accesses follow from a list of calls.
import {
  type Actor,
  type Experiment,
  inOrder,
  isJob,
  type ScheduleStep,
} from '../../src/services/atomicity/checker/experiment.ts';
import type { FinishedActor, RowChange, Trial, TrialCall } from '../../src/services/atomicity/checker/trial.ts';
import { serial, statement } from './made-up-trials.ts';

export const A = { operation: 'a', caller: 0, instance: 0 } as const;
export const B = { operation: 'b', caller: 1, instance: 0 } as const;
export const JOB = { job: 'work', caller: 0 } as const;
export const POLL = { job: 'poll', caller: 0, isPoller: true } as const;

/** Each call takes one turn, and all requests succeed. A call with a `fate` makes the trial a race or an interruption. */
export function scripted(
  actors: readonly Actor[],
  script: readonly TrialCall[],
  changes: readonly RowChange[] = [],
): Trial {
  const calls = script.map((call, i) => ({ ...call, turn: i + 1 }));
  const experiment = experimentOf(actors, calls);
  const finished = actors.map((actor, i) =>
    finish(
      actor,
      calls.filter((call) => call.actor === i),
    ),
  );
  return {
    ...serial('', changes),
    experiment,
    actors: finished,
    calls,
    ...(experiment.kind !== 'serial' && { wasPreempted: true }),
  };
}

export function withActor(trial: Trial, position: number, fields: Partial<FinishedActor>): Trial {
  return { ...trial, actors: trial.actors.with(position, { ...trial.actors[position]!, ...fields }) };
}

function experimentOf(actors: readonly Actor[], calls: readonly TrialCall[]): Experiment {
  const order = inOrder(...actors);
  const disturbed = calls.find(({ fate }) => fate);
  if (disturbed === undefined) return order;
  const { actor, name, occurrence, fate } = disturbed;
  const step: ScheduleStep = {
    actor,
    until: { name, occurrence },
    ...(fate === 'lost' && { loses: 'call' }),
    ...(fate === 'slow' && { delayMillis: 5_000 }),
  };
  const steps = order.steps.with(actor, step);
  return fate === 'held'
    ? { kind: 'race', actors, subjects: [actor, actors.length - 1], steps }
    : { kind: 'interruption', actors, subjects: [actor], steps };
}

function finish(actor: Actor, calls: readonly TrialCall[]): FinishedActor {
  const heldTurn = calls.find((_, i) => calls[i + 1]?.fate)?.turn;
  return {
    ...(isJob(actor) ? actor : { ...actor, outcome: 'ok', body: null, methods: ['POST'] }),
    ...(calls[0] && { turns: [calls[0].turn, calls.at(-1)!.turn] }),
    ...(heldTurn && { heldTurn }),
    accesses: calls.map(({ reads, writes }) => ({ reads, writes, count: 1 })),
    hasWritten: calls.some(({ kind, fate }) => kind === 'write' && fate !== 'lost'),
  };
}

export const HELD = { fate: 'held' } as const;

export function read(actor: number, table: string, fields?: Partial<TrialCall>): TrialCall {
  return statement(actor, `SELECT n FROM ${table}`, fields);
}

export function write(actor: number, table: string, fields?: Partial<TrialCall>): TrialCall {
  return statement(actor, `UPDATE ${table} SET n = 1`, fields);
}
