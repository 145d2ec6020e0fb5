import type { ServiceCall } from '../../definition/calls/call.ts';
import { isIdentifier } from '../../definition/calls/identifiers.ts';
import { changesOfTable } from '../../definition/nodes/snapshot.ts';
import { FINISHED_JOBS, JOBS, REMOVED, type Row, type RowChange } from '../checker/trial.ts';
import { parseIfJson } from '../checker/values.ts';
import type { JobQueue, JobTable } from './job-queue.ts';
import { KNOWN_QUEUES, MAY_DROP_FAILED_JOBS } from './known-queues.ts';

const WORDS = /[\w…-]+/g;

/** A call that touches only the data of job queues. */
export interface QueueCall {
  /** The table in which the queue's jobs are compared. */
  readonly table: string;
  /** A `lookup` reads jobs, and is bookkeeping unless a request sends it. A `use`, such as adding a job, is raced. */
  readonly role: 'use' | 'lookup' | 'bookkeeping' | 'dequeue';
  /** The plain words in the call's values, such as the name of the polled queue. */
  readonly words: string;
}

/** A service's job queues: the declared ones, plus known queues detected by their signatures. */
export class Queues {
  /** Declared queues that have not matched any call or row yet. */
  readonly unmatched: Set<JobQueue>;
  /** Calls that belong to no queue, with one example per call name. */
  readonly otherCalls: Map<string, ServiceCall> = new Map();
  /** Set when a named queue receives its first job. Its polls are held from then on. */
  hasNewPolls = false;
  readonly #sought: readonly JobQueue[];
  readonly #inUse: QueueInUse[];
  readonly #calls = new WeakMap<ServiceCall, QueueCall | undefined>();

  constructor(declared: readonly JobQueue[]) {
    this.unmatched = new Set(declared);
    this.#sought = [...declared, ...KNOWN_QUEUES].filter(({ prefix }) => prefix === undefined);
    this.#inUse = declared.flatMap((layout) =>
      layout.prefix === undefined ? [] : new QueueInUse(layout, layout.prefix),
    );
  }

  /** Classifies a queue call. Returns undefined if the call touches any of the service's own data. */
  classify(call: ServiceCall): QueueCall | undefined {
    if (!this.#calls.has(call)) this.#calls.set(call, this.#classify(call));
    return this.#calls.get(call);
  }

  /** Whether a call belongs to a queue in which every failed job leaves a trace. */
  listsFailures(call: ServiceCall): boolean {
    const table = this.classify(call)?.table;
    const layout = this.#inUse.find(({ label }) => JOBS + label.toLowerCase() === table)?.layout;
    if (layout === undefined || MAY_DROP_FAILED_JOBS.includes(layout.name)) return false;
    return layout.jobs?.some(({ states }) => states?.failed ?? states?.retrying) ?? false;
  }

  isWorkerKey(name: string): boolean {
    return this.#inUse.some((queue) => queue.isWorkerKey(name));
  }

  owns(change: RowChange): boolean {
    return this.#inUse.some((queue) => queue.isNamedBy(nameOf(change)));
  }

  /** Replaces each queue's row changes with job changes. */
  withoutRecords(changes: readonly RowChange[]): readonly RowChange[] {
    const rest = new Set(changes);
    const jobs = this.#inUse.flatMap((queue) => {
      const own = queue.ownAmong([...rest]);
      for (const change of own) rest.delete(change);
      if (own.length > 0) this.unmatched.delete(queue.layout);
      if (queue.learnNames(own)) this.hasNewPolls = true;
      return queue.jobsIn(own);
    });
    return [...rest, ...jobs];
  }

  #classify(call: ServiceCall): QueueCall | undefined {
    const names = fullNamesOf(call);
    const description = [call.name, ...names].join(' ');
    if (names.length === 0) return undefined;
    this.#recognize(description);
    const owners = names.map((name) => this.#inUse.find((one) => one.isNamedBy(name)));
    const [queue] = owners;
    if (queue === undefined || owners.includes(undefined)) return void this.otherCalls.set(call.name, call);
    this.otherCalls.delete(call.name);
    const { layout, label } = queue;
    this.unmatched.delete(layout);
    const polledName = layout.polledName?.exec(call.text)?.[1];
    const words = polledName ?? plainWordsOf(call);
    const isAmong = (patterns: readonly RegExp[] = []): boolean =>
      patterns.some((pattern) => pattern.test(`${description} ${words}`));
    queue.hasSeenFailure ||= isAmong(layout.failures);
    const roleOf = (): QueueCall['role'] => {
      if (isAmong(layout.dequeues)) return 'dequeue';
      if (!isAmong(layout.bookkeeping))
        return polledName === undefined || queue.hasHadJob(polledName) ? 'use' : 'dequeue';
      return call.kind === 'read' && names.some((name) => queue.hasJobsIn(name)) ? 'lookup' : 'bookkeeping';
    };
    return { table: JOBS + label.toLowerCase(), role: roleOf(), words };
  }

  #recognize(description: string): void {
    for (const layout of this.#sought) {
      const prefix = layout.signature!.exec(description)?.[1];
      if (prefix !== undefined && !this.#inUse.some((one) => one.prefix === prefix && one.layout.name === layout.name))
        this.#inUse.push(new QueueInUse(layout, prefix));
    }
  }
}

function plainWordsOf({ name, text }: ServiceCall): string {
  const fixed = new Set(name.match(WORDS));
  // The first word is the command. A name may end with a small number, as `shard2` does.
  const words = new Set(text.match(WORDS)?.slice(1));
  return [...words]
    .filter((word) => !fixed.has(word) && !isIdentifier(word.replace(/(?<=[a-z]{2})[-_]?\d$/, '')))
    .join(' ');
}

export function fullNamesOf({ kind, fullNames, reads, writes }: ServiceCall): readonly string[] {
  return kind === 'commit' ? [] : (fullNames ?? [...new Set([...reads, ...writes])]);
}

/** A job queue under one prefix. All names are full names, as in `ServiceCall.fullNames`. */
class QueueInUse {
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
      new RegExp(`^${RegExp.escape(prefix + table).replaceAll('\\*', '.*')}$`, 's');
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
      ...changesOfTable(JOBS + this.label, [], open('before'), [
        ...open('after'),
        ...(isDeleted ? [{ '(state)': 'failed', [REMOVED]: true }] : []),
      ]),
      ...changesOfTable(FINISHED_JOBS + this.label, [], [], finished),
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
