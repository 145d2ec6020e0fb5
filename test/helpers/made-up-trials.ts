// Trials from short forms. Requests are written as `pay0 cancel1:409`: operation, caller, and any status of failure or `timeout`.
import { History } from '../../src/history/history.ts';
import type { Accepted } from '../../src/services/atomicity/checker/accept.ts';
import { atomicity } from '../../src/services/atomicity/checker/atomicity.ts';
import { inOrder, plainActor } from '../../src/services/atomicity/checker/experiment.ts';
import {
  EXPERIMENTER,
  FIRST_TRIAL,
  LAST_TRIAL,
  repliesOf,
  type Reply,
  type Row,
  type RowChange,
  type TestScope,
  TRIAL,
  type Trial,
  type TrialCall,
  type TrialLimits,
} from '../../src/services/atomicity/checker/trial.ts';
import { sqlRequest } from '../../src/services/stores/sql/statement.ts';
import { operationsOf } from './operations.ts';

export const inserted = (table: string, after: Row): RowChange => ({ table, key: ['id'], before: null, after });

/** An update of columns that were 0. */
export function updated(table: string, values: Row, id = 1): RowChange {
  const before = { id, ...Object.fromEntries(Object.keys(values).map((column) => [column, 0])) };
  return { table, key: ['id'], before, after: { id, ...values } };
}

/** Each trial takes place ten seconds after the previous one, and draws from a sequence that `nextId` advances. */
const state = { nowMillis: Date.UTC(2040, 0, 1), firstId: 1_000, nextId: 1_000 };

export const nextId = (): number => state.nextId++;
export const nowMillis = (): number => state.nowMillis;

/** It reads all tables that it changes, except `log`. */
export function serial(text: string, changes: readonly RowChange[]): Trial {
  const replies = [...text.matchAll(/([a-z]+)(\d)(?::(\w+))?/g)].map(([, operation, caller, end]): Reply => {
    const status = Number(end);
    const outcome = end === undefined ? 'ok' : end === 'timeout' ? end : status < 500 ? 'refused' : 'error';
    return {
      operation: operation!,
      caller: Number(caller),
      instance: 0,
      outcome,
      ...(status && { status }),
      body: null,
      methods: ['POST'],
    };
  });
  const trial: Trial = {
    experiment: inOrder(...replies.map(plainActor)),
    actors: replies.map((reply, i) => ({
      ...reply,
      turns: [i + 1, i + 1],
      accesses: [],
      hasWritten: changes.length > 0,
    })),
    changes,
    sequenceRanges: [[state.firstId, state.nextId - 1]],
    startMillis: state.nowMillis,
    endMillis: state.nowMillis + 20,
    reads: changes.map(({ table }) => table).filter((table) => table !== 'log'),
  };
  state.nowMillis += 10_000;
  state.firstId = state.nextId;
  return trial;
}

const COMMIT = { name: 'COMMIT', occurrence: 0 };

/** The first request is preempted while the others run. */
export function race(text: string, changes: readonly RowChange[], calls: readonly TrialCall[] = []): Trial {
  const trial = serial(text, changes);
  const { actors, experiment } = trial;
  const steps = experiment.steps.with(0, { actor: 0, until: COMMIT });
  return {
    ...trial,
    wasPreempted: true,
    calls,
    actors: actors.with(0, { ...actors[0]!, turns: [1, actors.length + 1], heldTurn: 1 }),
    experiment: { ...experiment, kind: 'race', subjects: [...actors.keys()], steps },
  };
}

/** The first request loses a call, and any further request is its retry. */
export function interruption(text: string, changes: readonly RowChange[], calls: readonly TrialCall[] = []): Trial {
  const trial = serial(text, changes);
  const actors = trial.experiment.actors.slice(0, 1);
  const steps = [{ actor: 0, until: COMMIT, loses: 'call' }] as const;
  return { ...trial, wasPreempted: true, calls, experiment: { kind: 'interruption', actors, subjects: [0], steps } };
}

/** Sets further fields of the replies, in their order. */
export function withReplies(trial: Trial, ...fields: readonly Partial<Reply>[]): Trial {
  return { ...trial, actors: trial.actors.map((reply, i) => ({ ...reply, ...fields[i] })) };
}

export const times = (count: number, make: (i: number) => Trial): Trial[] =>
  Array.from({ length: count }, (_, i) => make(i));

/** Two runs of each serial order of two requests, and of each alone. */
export function serialRuns(text: string, changesOf: (callers: readonly number[]) => readonly RowChange[]): Trial[] {
  const requests = text.split(' ');
  return [[0], [1], [0, 1], [1, 0]].flatMap((callers) =>
    times(2, () => serial(callers.map((caller) => requests[caller]).join(' '), changesOf(callers))),
  );
}

export function statement(actor: number, sql: string, fields: Partial<TrialCall> = {}): TrialCall {
  return {
    from: 'api',
    to: 'db',
    connection: actor,
    actor,
    turn: 0,
    occurrence: 0,
    reply: { text: '', rows: 1 },
    ...sqlRequest(sql, 'postgres'),
    ...fields,
  };
}

interface Options extends Partial<Accepted> {
  readonly scope?: Partial<TestScope>;
  readonly limits?: Partial<TrialLimits>;
  readonly isCutOff?: boolean;
}

export function checkTrials(trials: readonly Trial[], { scope, limits, isCutOff = false, ...accepted }: Options = {}) {
  const operations = [...new Set(trials.flatMap(repliesOf).map(({ operation }) => operation))];
  const entries: (readonly [string, unknown])[] = [
    [
      FIRST_TRIAL,
      {
        operations,
        omitted: [],
        readers: [],
        tablesChangedWhileIdle: [],
        hasInterruptions: true,
        hasSlowCalls: true,
        isCase: false,
        ...scope,
      },
    ],
    ...trials.map((trial) => [TRIAL, trial] as const),
    ...(isCutOff ? [] : [[LAST_TRIAL, { gaps: [], untested: [], skipped: 0, rareJobs: [], ...limits }] as const]),
  ];
  const history = new History(operationsOf(...entries.map(([f, value]) => [EXPERIMENTER, 'info', f, value] as const)));
  const guarantee = atomicity({ accept: [], ...accepted });
  const result = guarantee.check(history);
  const anomalies = result.verdict === 'violated' ? result.anomalies : [];
  return {
    verdict: result.verdict,
    anomalies,
    kinds: anomalies.map(({ kind }) => kind),
    notes: guarantee.notes!(history).join('\n'),
    analysis: guarantee.analyze(history)!,
  };
}
