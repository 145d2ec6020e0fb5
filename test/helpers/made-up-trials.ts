// Trials from short forms. Requests are written as `pay0 cancel1:refused`: operation, caller, and an outcome other than ok.
import { atomicity } from '../../src/checkers/atomicity/atomicity.ts';
import {
  type Baseline,
  BASELINE,
  EXPERIMENTER,
  LAST_TRIAL,
  type Reply,
  type Row,
  type RowChange,
  TRIAL,
  type Trial,
  type TrialCall,
} from '../../src/checkers/atomicity/experiment.ts';
import type { AtomicityOptions } from '../../src/checkers/atomicity/options.ts';
import { History } from '../../src/history/history.ts';
import { sqlRequest } from '../../src/stores/sql/statement.ts';
import { operationsOf } from './operations.ts';

export const inserted = (table: string, after: Row): RowChange => ({ table, key: ['id'], before: null, after });

/** An update of columns that were 0. */
export function updated(table: string, values: Row, id = 1): RowChange {
  const before = { id, ...Object.fromEntries(Object.keys(values).map((column) => [column, 0])) };
  return { table, key: ['id'], before, after: { id, ...values } };
}

/** It reads all tables that it changes, except `log`. */
export function serial(text: string, changes: readonly RowChange[]): Trial {
  const replies = [...text.matchAll(/([a-z]+)(\d)(?::(\w+))?/g)].map(
    ([, operation, caller, outcome = 'ok']) =>
      ({ operation, caller: Number(caller), instance: 0, outcome, text: outcome }) as Reply,
  );
  const requests = replies.map(({ operation, caller, instance }) => ({ operation, caller, instance }));
  const writes = changes.map(({ table }) => table).filter((table) => !/^effect:|^heartbeats$/.test(table));
  const reads = writes.filter((table) => table !== 'log');
  return { experiment: { kind: 'serial', requests }, replies, changes, isSerial: true, reads, writes };
}

export function race(text: string, changes: readonly RowChange[], calls: readonly TrialCall[] = []): Trial {
  const trial = serial(text, changes);
  return {
    ...trial,
    isSerial: false,
    calls,
    experiment: {
      kind: 'race',
      requests: trial.experiment.requests,
      steps: [{ request: 0, until: { name: 'COMMIT', occurrence: 0 } }],
    },
  };
}

export function interruption(text: string, changes: readonly RowChange[], calls: readonly TrialCall[] = []): Trial {
  const trial = race(text, changes, calls);
  const requests = trial.experiment.requests.slice(0, 1);
  return {
    ...trial,
    experiment: { kind: 'interruption', requests, at: { name: 'COMMIT', occurrence: 0 }, loses: 'call' },
  };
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

export function statement(request: number, sql: string, fields: Partial<TrialCall> = {}): TrialCall {
  return {
    from: 'api',
    to: 'db',
    connection: request,
    request,
    reply: { text: '', rows: 1 },
    ...sqlRequest(sql, 'postgres'),
    ...fields,
  };
}

export function checkTrials(
  trials: readonly Trial[],
  {
    baseline,
    isCutOff = false,
    ...options
  }: AtomicityOptions & { baseline?: Partial<Baseline>; isCutOff?: boolean } = {},
) {
  const entries: (readonly [string, unknown])[] = [
    [BASELINE, { reads: [], writes: [], changed: [], nowMillis: Date.UTC(2030, 0, 1), isCase: false, ...baseline }],
    ...trials.map((trial) => [TRIAL, trial] as const),
    ...(isCutOff ? [] : [[LAST_TRIAL, []] as const]),
  ];
  const history = new History(operationsOf(...entries.map(([f, value]) => [EXPERIMENTER, 'info', f, value] as const)));
  const guarantee = atomicity(
    [...new Set(trials.flatMap(({ replies }) => replies.map(({ operation }) => operation)))],
    options,
  );
  const result = guarantee.check(history);
  const kinds = result.verdict === 'violated' ? result.anomalies.map(({ kind }) => kind) : [];
  return { verdict: result.verdict, kinds, notes: guarantee.notes!(history).join('\n') };
}
