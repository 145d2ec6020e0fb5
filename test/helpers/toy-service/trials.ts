// Runs hand-written schedules on a toy service.
import type {
  Actor,
  Experiment,
  RequestActor,
  ScheduleStep,
} from '../../../src/services/atomicity/checker/experiment.ts';
import { repliesOf } from '../../../src/services/atomicity/checker/trial.ts';
import { findPollers } from '../../../src/services/atomicity/scheduler/background.ts';
import { Scheduler } from '../../../src/services/atomicity/scheduler/scheduler.ts';
import { runTrial } from '../../../src/services/atomicity/scheduler/trial-run.ts';
import type { Database } from './database.ts';
import { withToy } from './environment.ts';
import type { Toy } from './toy.ts';

const COUNTERS = { counters: [1, 2].map((id) => ({ id, n: 0 })) };
export const READ = { name: 'SELECT * FROM counters WHERE id = ?', occurrence: 0 };
export const WRITE = { name: 'UPDATE counters SET n = ? WHERE id = ?', occurrence: 0 };
export const ADD = { name: 'UPDATE counters SET n = n + ? WHERE id = ?', occurrence: 0 };

/** Adds to the first counter with a `READ` and a `WRITE`, and returns its old value. */
export async function increase(db: Database, amount: number, lock?: 'FOR UPDATE'): Promise<number> {
  const [{ n }] = await db.select('counters', { id: 1 }, lock);
  await db.update('counters', { id: 1 }, { n: n + amount });
  return n;
}

export function request(operation: string, caller = 0): RequestActor {
  return { operation, caller, instance: 0 };
}

export function race(actors: readonly Actor[], ...steps: readonly ScheduleStep[]): Experiment {
  return { kind: 'race', actors, subjects: [actors.length - 2, actors.length - 1], steps };
}

/** Runs the actors in order, with a fault in the last one. */
export function interruption(actors: readonly Actor[], fault: Omit<ScheduleStep, 'actor'>): Experiment {
  const last = actors.length - 1;
  const steps = actors.map((_, actor) => ({ actor, ...(actor === last && fault) }));
  return { kind: 'interruption', actors, subjects: [last], steps };
}

/** Gives `use` a scheduler that has saved the toy's data and found its pollers. The toy also gets `COUNTERS`. */
export function withScheduler<T>(toy: Toy, use: (scheduler: Scheduler) => Promise<T>): Promise<T> {
  return withToy({ ...toy, tables: { ...COUNTERS, ...toy.tables } }, async (service) => {
    const scheduler = new Scheduler(service);
    await scheduler.actorTable.runFreely(() => service.save());
    await findPollers(scheduler);
    return use(scheduler);
  });
}

/** Runs the experiments in order, and describes the last trial. The earlier ones let the scheduler learn. */
export function trialOf(toy: Toy, ...experiments: readonly Experiment[]) {
  return withScheduler(toy, async (scheduler) => {
    for (const experiment of experiments.slice(0, -1)) await runTrial(scheduler, experiment);
    const { trial, runs } = await runTrial(scheduler, experiments.at(-1)!);
    const rowsOf = (table: string) => trial.changes.flatMap((one) => (one.table === table ? [one.after!] : []));
    return {
      trial,
      runs,
      scheduler,
      rowsOf,
      /** Each call's actor, first word and fate: `0 SELECT, 1 SELECT, 0 UPDATE held`. */
      calls: trial.calls!.map(({ actor, name, fate }) => [actor, name.split(' ')[0], fate].join(' ').trim()).join(', '),
      outcomes: repliesOf(trial).map(({ outcome }) => outcome),
      bodies: repliesOf(trial).map(({ body }) => body),
      /** The final value of the first counter. */
      n: rowsOf('counters').find(({ id }) => id === 1)?.['n'] ?? 0,
    };
  });
}
