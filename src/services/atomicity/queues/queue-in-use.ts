import { compareRows } from '../../definition/nodes/snapshot.ts';
import { FINISHED_JOBS, JOBS, type Row, type RowChange } from '../checker/trial.ts';
import { parseIfJson } from '../checker/values.ts';
import type { JobQueue, JobTable } from './job-queue.ts';

/** A job queue under one prefix. All names are full names, as in `Call.fullNames`. */
export class QueueInUse {
  readonly layout: JobQueue;
  readonly prefix: string;
  /** The name used for the queue's job tables, such as `mails` for the prefix `bull:mails:`. */
  readonly label: string;
  /** Set if a call has marked a job as failed since the last call of `jobsIn`. */
  hasSeenFailure = false;
  readonly #jobs: readonly (JobTable & { readonly pattern: RegExp })[];
  readonly #records: readonly RegExp[];
  readonly #workerKeys: readonly RegExp[];
  /** Maps each polled queue name to whether any job has used it. */
  readonly #polledNames = new Map<unknown, boolean>();

  constructor(layout: JobQueue, prefix: string) {
    const { name, jobs = [], records = [], workerKeys = [] } = layout;
    const patternOf = (table: string): RegExp =>
      new RegExp(`^${(prefix + table).replaceAll(/[^\w*]/g, '\\$&').replaceAll('*', '.*')}$`, 's');
    this.layout = layout;
    this.prefix = prefix;
    this.label = /([^:*]+)[:._]$/.exec(prefix)?.[1] ?? name;
    this.#jobs = jobs.map((one) => ({ ...one, pattern: patternOf(one.table) }));
    this.#workerKeys = workerKeys.map(patternOf);
    this.#records = [...records.map(patternOf), ...this.#workerKeys];
  }

  hasJobsIn(name: string): boolean {
    return this.#jobs.some(({ pattern }) => pattern.test(name));
  }

  /** Also matches the bare prefix, since a script may receive only that and derive its keys from it. */
  isNamedBy(name: string): boolean {
    return this.#isRecord(name) || this.hasJobsIn(name) || [name, `${name}:`].includes(this.prefix);
  }

  #isRecord(name: string): boolean {
    return this.#records.some((pattern) => pattern.test(name));
  }

  isWorkerKey(name: string): boolean {
    return this.#workerKeys.some((pattern) => pattern.test(name));
  }

  /** See `JobQueue.polledName`. */
  hasHadJob(polledName: string): boolean {
    if (!this.#polledNames.has(polledName)) this.#polledNames.set(polledName, false);
    return this.#polledNames.get(polledName)!;
  }

  /** Returns whether any polled queue just received its first job. */
  learnNames(changes: readonly RowChange[]): boolean {
    const values = changes.flatMap((change) => Object.values(this.#jobOf(change, 'after') ?? {}));
    const names = values.filter((value) => this.#polledNames.get(value) === false);
    for (const name of names) this.#polledNames.set(name, true);
    return names.length > 0;
  }

  /** Selects the changes to this queue's jobs and records. */
  ownAmong(changes: readonly RowChange[]): readonly RowChange[] {
    const tableOf = (change: RowChange): JobTable | undefined =>
      this.#tableOf(nameOf(change), change.after ?? change.before!);
    const parts = new Set(
      changes.flatMap((change) => tableOf(change)?.suffixes?.map((suffix) => nameOf(change) + suffix) ?? []),
    );
    return changes.filter((change) => this.#isRecord(nameOf(change)) || parts.has(nameOf(change)) || tableOf(change));
  }

  /** Reduces the queue's row changes to the jobs that were added or removed. Finished jobs are only counted. */
  jobsIn(changes: readonly RowChange[]): readonly RowChange[] {
    const isFinished = (job: Row | undefined): boolean => job?.['(state)'] === 'finished';
    const open = (version: 'before' | 'after'): readonly Row[] =>
      changes.flatMap<Row>((change) => this.#jobOf(change, version) ?? []).filter((job) => !isFinished(job));
    const finished = changes
      .filter((change) => change.before === null && isFinished(this.#jobOf(change, 'after')))
      .map(() => ({ queue: this.label }));
    const isDeleted = this.hasSeenFailure && !open('after').some((job) => job['(state)'] === 'failed');
    this.hasSeenFailure = false;
    return [
      ...compareRows(JOBS + this.label, [], open('before'), [
        ...open('after'),
        ...(isDeleted ? [{ '(state)': 'failed' }] : []),
      ]),
      ...compareRows(FINISHED_JOBS + this.label, [], [], finished),
    ];
  }

  #tableOf(name: string, row: Row): JobTable | undefined {
    return this.#jobs.find(
      ({ pattern, where }) => pattern.test(name) && (where ? meets(row, where) : !this.#isRecord(name)),
    );
  }

  #jobOf(change: RowChange, version: 'before' | 'after'): Row | undefined {
    const row = change[version];
    if (row === null) return undefined;
    const table = this.#tableOf(nameOf(change), row);
    if (table === undefined) return undefined;
    const { columns, states } = table;
    const values = columns?.map((path) => [path.replaceAll('.', '/'), valueAt(row, path) ?? null] as const);
    const state = states && (Object.entries(states).find(([, where]) => meets(row, where))?.[0] ?? 'waiting');
    return { ...(values ? Object.fromEntries(values) : row), ...(state && { '(state)': state }) };
  }
}

function nameOf({ fullName, table }: RowChange): string {
  return fullName ?? table;
}

function meets(row: Row, condition: Readonly<Record<string, RegExp>>): boolean {
  return Object.entries(condition).every(([path, pattern]) => {
    const value = valueAt(row, path) ?? null;
    return value !== null && pattern.test(typeof value === 'string' ? value : JSON.stringify(value));
  });
}

function valueAt(row: Row, path: string): unknown {
  return path
    .split('.')
    .reduce<unknown>((value, field) => (parseIfJson(value) as Row | null | undefined)?.[field], row);
}
