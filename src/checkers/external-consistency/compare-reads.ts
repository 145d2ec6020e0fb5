import { show } from '../isolation/describe.ts';
import type { KeyState, UnknownCommits, Version } from './sweep.ts';
import { type Access, indexOf, introduce, name, type TimestampedOperation, type WriterIndex } from './timestamped.ts';
import type { Findings } from '../findings.ts';
import { identityOf } from '../../history/canonical.ts';

export interface ReadContext {
  readonly writers: WriterIndex;
  readonly unknown: UnknownCommits;
  readonly findings: Pick<Findings, 'add'>;
  /** Called when a read has seen a write of unknown outcome: later reads must see the writer's other keys as well. */
  readonly requireOthers: (writer: TimestampedOperation) => void;
}

/** A read of one key in the sweep. It must see the commits below `bound` and the operation's own earlier writes. */
interface TimestampedRead {
  readonly operation: TimestampedOperation;
  readonly key: unknown;
  readonly value: unknown;
  readonly bound: number;
  readonly own: readonly Access[];
  readonly state: KeyState;
}

/** Reports an anomaly of a read, citing the operation whose write it missed or saw. */
function report(
  { findings }: ReadContext,
  kind: string,
  { operation, key, value }: TimestampedRead,
  other: TimestampedOperation | undefined,
  what: string,
): void {
  findings.add(kind, () => ({
    message: `${introduce(operation)} read key ${show(key)} as ${show(value)}, ${what}`,
    operations:
      other === undefined || other === operation ? [indexOf(operation)] : [indexOf(other), indexOf(operation)],
  }));
}

/** Compares reads of registers with the newest commit below their bound. */
export class RegisterReads {
  readonly #context: ReadContext;

  constructor(context: ReadContext) {
    this.#context = context;
  }

  /** @returns the timestamp of the newest commit that the read certainly saw */
  check(read: TimestampedRead): number {
    const { value, own, state } = read;
    const written = own.at(-1);
    if (written !== undefined) {
      if (identityOf(written[2]) !== identityOf(value))
        report(this.#context, 'internal', read, undefined, `although it had itself written ${show(written[2])} before`);
      return -Infinity;
    }
    const newest = state.newest;
    if (identityOf(newest?.value ?? null) !== identityOf(value ?? null)) {
      this.#explainOther(read, newest);
      return -Infinity;
    }
    for (const version of state.required) this.#checkRequired(read, version, newest);
    return newest === undefined || newest.by.outcome !== 'ok' ? -Infinity : newest.by.timestamp;
  }

  #explainOther(read: TimestampedRead, newest: Version | undefined): void {
    const { operation, key, value, bound, state } = read;
    if (value === null || value === undefined) return this.#missing(read, newest!);
    const writer = this.#context.writers.find(key, value);
    if (writer === undefined && this.#context.writers.forgets && newest !== undefined)
      return this.#missing(read, newest);
    if (writer === undefined) return report(this.#context, 'thin-air', read, undefined, 'which nobody ever wrote');
    if (writer.outcome === 'fail')
      return report(this.#context, 'aborted-read', read, writer, `which ${introduce(writer)} wrote`);
    if (writer.outcome === 'ok') {
      if (writer !== operation && writer.timestamp < bound) return this.#missing(read, newest!);
      return report(
        this.#context,
        'future-commit',
        read,
        writer,
        `which ${introduce(writer)} wrote: not below its timestamp`,
      );
    }
    if (state.versions.some((version) => version.by === writer)) return this.#missing(read, newest!);
    const after = newest === undefined ? -Infinity : this.#lowest(newest.by);
    const window = this.#context.unknown.narrow(writer, after, bound);
    if (window.after >= window.before) return this.#impossible(read, writer, window.after);
    state.push(value, writer);
    this.#context.requireOthers(writer);
  }

  #lowest(operation: TimestampedOperation): number {
    return operation.outcome === 'ok'
      ? operation.timestamp
      : (this.#context.unknown.seen(operation)?.after ?? -Infinity);
  }

  #missing(read: TimestampedRead, { value, by }: Version): void {
    report(
      this.#context,
      'missing-commit',
      read,
      by,
      `which misses ${show(value)} of ${introduce(by)}, committed below ${by.scale.show(read.bound)}`,
    );
  }

  #impossible(read: TimestampedRead, writer: TimestampedOperation, after: number): void {
    report(
      this.#context,
      'missing-commit',
      read,
      writer,
      `which ${introduce(writer)} wrote; other reads and real time place that commit above ${writer.scale.show(after)}, so ${name(writer)} is too new ` +
        `for it or something newer is missing`,
    );
  }

  /**
   * Reports a missed write of unknown outcome: another key proved it committed, above everything that this read saw and
   * below its bound.
   */
  #checkRequired(read: TimestampedRead, version: Version, newest: Version | undefined): void {
    const window = this.#context.unknown.seen(version.by);
    if (window === undefined || window.before > read.bound) return;
    const seen = newest === undefined ? -Infinity : newest.by.outcome === 'ok' ? newest.by.timestamp : Infinity;
    if (seen <= window.after) this.#missing(read, version);
  }
}

/** Compares reads of lists with the commits below their bound. A list contains all of them, in timestamp order. */
export class ListReads {
  readonly #context: ReadContext;

  constructor(context: ReadContext) {
    this.#context = context;
  }

  /** @returns the timestamp of the newest commit that the read certainly saw */
  check(read: TimestampedRead): number {
    const { own, state, operation } = read;
    const value: readonly unknown[] = Array.isArray(read.value) ? read.value : [];
    const ownElements = own.map((access) => access[2]);
    const list = own.length === 0 ? value : value.slice(0, Math.max(0, value.length - own.length));
    if (own.length > 0 && !sameElements(value.slice(list.length), ownElements)) {
      report(this.#context, 'internal', read, undefined, `which does not end in its own appends ${show(ownElements)}`);
      return -Infinity;
    }
    if (state.required.length > 0 || !sameElements(list, state.elements)) this.#compare(read, list);
    if (list.length >= state.longestLength) {
      state.longestLength = list.length;
      state.longestRead = operation;
    }
    const newest = state.newest?.by;
    return newest === undefined || newest.outcome !== 'ok' ? -Infinity : newest.timestamp;
  }

  #compare(read: TimestampedRead, list: readonly unknown[]): void {
    const { state } = read;
    const shown = new Map<unknown, number>();
    list.forEach((element, i) => {
      const identity = identityOf(element);
      if (shown.has(identity))
        report(this.#context, 'duplicate-elements', read, undefined, `in which ${show(element)} stands twice`);
      else shown.set(identity, i);
    });
    const expected = new Set(state.elements.map(identityOf));
    for (const [identity, i] of shown) if (!expected.has(identity)) this.#explainExtra(read, list, i);
    let last = -1;
    for (const { value, by } of state.versions) {
      const at = shown.get(identityOf(value));
      if (at === undefined) this.#missing(read, value, by);
      else if (at < last) this.#disordered(read, list[last], by);
      else last = at;
    }
    for (const { value, by } of state.required) {
      const window = this.#context.unknown.seen(by);
      if (window !== undefined && window.before <= read.bound && !shown.has(identityOf(value)))
        this.#missing(read, value, by);
    }
  }

  #explainExtra(read: TimestampedRead, list: readonly unknown[], i: number): void {
    const { key, operation, bound } = read;
    const element = list[i];
    const writer = this.#context.writers.find(key, element);
    if (writer === undefined)
      return report(this.#context, 'thin-air', read, undefined, `but nobody ever appended ${show(element)}`);
    if (writer.outcome === 'fail')
      return report(this.#context, 'aborted-read', read, writer, `with ${show(element)} of ${introduce(writer)}`);
    if (writer.outcome === 'ok') {
      if (writer === operation || writer.timestamp >= bound)
        return report(
          this.#context,
          'future-commit',
          read,
          writer,
          `with ${show(element)} of ${introduce(writer)}: not below its timestamp`,
        );
      return this.#disordered(read, element, writer);
    }
    this.#place(read, list, i, writer);
  }

  /** Places an append of unknown outcome when a read first returns it. Its neighbours bound its commit timestamp. */
  #place(read: TimestampedRead, list: readonly unknown[], i: number, writer: TimestampedOperation): void {
    const { state, bound } = read;
    const index = this.#indexAfter(read, list.slice(0, i));
    const before = state.versions.slice(0, index).findLast(({ by }) => by.outcome === 'ok');
    const after = state.versions.slice(index).find(({ by }) => by.outcome === 'ok');
    const window = this.#context.unknown.narrow(
      writer,
      before?.by.timestamp ?? -Infinity,
      after?.by.timestamp ?? bound,
    );
    const earlier = state.longestRead;
    state.insert(index, list[i], writer);
    this.#context.requireOthers(writer);
    if (window.after >= window.before) {
      const what = `with ${show(list[i])} of ${introduce(writer)} before what was committed at ${writer.scale.show(window.before)}; other reads and real `;
      return report(
        this.#context,
        'future-commit',
        read,
        writer,
        `${what}time place that commit above ${writer.scale.show(window.after)}`,
      );
    }
    if (earlier !== undefined && index < state.longestLength)
      report(
        { ...this.#context },
        'missing-commit',
        read,
        earlier,
        `with ${show(list[i])} of ${name(writer)} at a place where ${introduce(earlier)} did not see it`,
      );
  }

  /** Index in the known order right after the last known element of a list. */
  #indexAfter({ state }: TimestampedRead, list: readonly unknown[]): number {
    const shown = new Set(list.map(identityOf));
    return state.elements.findLastIndex((element) => shown.has(identityOf(element))) + 1;
  }

  #missing(read: TimestampedRead, value: unknown, by: TimestampedOperation): void {
    report(
      this.#context,
      'missing-commit',
      read,
      by,
      `which misses ${show(value)} of ${introduce(by)}, committed below ${by.scale.show(read.bound)}`,
    );
  }

  #disordered(read: TimestampedRead, earlier: unknown, by: TimestampedOperation): void {
    report(
      this.#context,
      'commit-order',
      read,
      by,
      `in which ${show(earlier)} stands out of the order of commit timestamps with ${introduce(by)}`,
    );
  }
}

function sameElements(a: readonly unknown[], b: readonly unknown[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = a.length - 1; i >= 0; i--) if (a[i] !== b[i] && identityOf(a[i]) !== identityOf(b[i])) return false;
  return true;
}
