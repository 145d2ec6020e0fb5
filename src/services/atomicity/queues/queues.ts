import type { Call } from '../../definition/calls/call.ts';
import { isIdentifier } from '../../definition/calls/identifiers.ts';
import { JOBS, type RowChange } from '../checker/trial.ts';
import type { JobQueue } from './job-queue.ts';
import { KNOWN_QUEUES } from './known-queues.ts';
import { QueueInUse } from './queue-in-use.ts';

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
  readonly otherCalls: Map<string, Call> = new Map();
  /** Set when a named queue receives its first job. Its polls are held from then on. */
  hasNewPolls = false;
  readonly #sought: readonly JobQueue[];
  readonly #inUse: QueueInUse[];
  readonly #calls = new WeakMap<Call, QueueCall | undefined>();

  constructor(declared: readonly JobQueue[]) {
    this.unmatched = new Set(declared);
    this.#sought = [...declared, ...KNOWN_QUEUES].filter(({ prefix }) => prefix === undefined);
    this.#inUse = declared.flatMap((layout) =>
      layout.prefix === undefined ? [] : new QueueInUse(layout, layout.prefix),
    );
  }

  /** Classifies a queue call. Returns undefined if the call touches any of the service's own data. */
  classify(call: Call): QueueCall | undefined {
    if (!this.#calls.has(call)) this.#calls.set(call, this.#classify(call));
    return this.#calls.get(call);
  }

  isWorkerKey(name: string): boolean {
    return this.#inUse.some((queue) => queue.isWorkerKey(name));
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

  #classify(call: Call): QueueCall | undefined {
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

function plainWordsOf({ name, text }: Call): string {
  const fixed = new Set(name.match(WORDS));
  // The first word is the command. A name may end with a small number, as `shard2` does.
  const words = new Set(text.match(WORDS)?.slice(1));
  return [...words]
    .filter((word) => !fixed.has(word) && !isIdentifier(word.replace(/(?<=[a-z]{2})[-_]?\d$/, '')))
    .join(' ');
}

export function fullNamesOf({ kind, fullNames, reads, writes }: Call): readonly string[] {
  return kind === 'commit' ? [] : (fullNames ?? [...new Set([...reads, ...writes])]);
}
