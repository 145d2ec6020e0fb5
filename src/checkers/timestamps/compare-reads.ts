import { identityOf } from '../../history/canonical.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import type { Findings } from '../core/findings.ts';
import type { KeyState, UnknownCommits, Version } from './key-state.ts';
import {
  indexOf,
  introduceTimestamped,
  type KeyAccess,
  name,
  type TimestampedOperation,
  type Writers,
} from './timestamped.ts';

export interface ReadContext {
  readonly writers: Writers;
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
  readonly own: readonly KeyAccess[];
  readonly state: KeyState;
}

/**
 * Reports an anomaly of a read, citing the operation whose write it missed or saw.
 *
 * @param focus position of the element that must be shown if the list is shortened
 */
function report(
  { findings }: ReadContext,
  kind: string,
  { operation, key, value }: TimestampedRead,
  other: TimestampedOperation | undefined,
  what: () => Sentence,
  focus?: number,
): void {
  findings.add(kind, () => ({
    ...sentence`${introduceTimestamped(operation)} read key ${cite.key(key)} as ${cite.literal(value, focus)}, ${what()}`,
    operations:
      other === undefined || other === operation ? [indexOf(operation)] : [indexOf(other), indexOf(operation)],
  }));
}

function reportMissing(context: ReadContext, read: TimestampedRead, { value, by }: Version, focus?: number): void {
  const what = (): Sentence =>
    sentence`which is missing the value ${cite.literal(value)} that ${introduceTimestamped(by)} committed before that read's timestamp`;
  report(context, 'missing-commit', read, by, what, focus);
}

/** Compares reads of registers with the newest commit below their bound. */
export class RegisterReadCheck {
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
        report(
          this.#context,
          'internal',
          read,
          undefined,
          () => sentence`although it had written ${cite.literal(written[2])} itself`,
        );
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
    if (value === null || value === undefined) return reportMissing(this.#context, read, newest!);
    const writer = this.#context.writers.find(key, value);
    if (writer === undefined && this.#context.writers.forgets && newest !== undefined)
      return reportMissing(this.#context, read, newest);
    if (writer === undefined)
      return report(this.#context, 'thin-air', read, undefined, () => sentence`which nobody wrote`);
    if (writer.outcome === 'fail')
      return report(
        this.#context,
        'aborted-read',
        read,
        writer,
        () => sentence`which ${introduceTimestamped(writer)} wrote`,
      );
    if (writer.outcome === 'ok') {
      if (newest !== undefined && writer !== operation && writer.timestamp < bound)
        return reportMissing(this.#context, read, newest);
      return report(
        this.#context,
        'future-commit',
        read,
        writer,
        () => sentence`which ${introduceTimestamped(writer)} had not committed at that read's timestamp`,
      );
    }
    if (state.versions.some((version) => version.by === writer)) return reportMissing(this.#context, read, newest!);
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

  #impossible(read: TimestampedRead, writer: TimestampedOperation, after: number): void {
    report(
      this.#context,
      'missing-commit',
      read,
      writer,
      () =>
        sentence`which ${introduceTimestamped(writer)} wrote; other reads and real time place that commit above ${writer.scale.cite(after)}, so either ${name(writer)} is too new for this read or a newer write is missing`,
    );
  }

  /**
   * Reports a read that missed a write with an unknown outcome. The write must be visible if reads of other keys prove
   * that it committed after everything this read saw, and before this read's bound.
   */
  #checkRequired(read: TimestampedRead, version: Version, newest: Version | undefined): void {
    const window = this.#context.unknown.seen(version.by);
    if (window === undefined || window.before > read.bound) return;
    const seen = newest === undefined ? -Infinity : newest.by.outcome === 'ok' ? newest.by.timestamp : Infinity;
    if (seen <= window.after) reportMissing(this.#context, read, version);
  }
}

/** Checks list reads. A read must return every append that committed below its bound, in timestamp order. */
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
      report(
        this.#context,
        'internal',
        read,
        undefined,
        () => sentence`which does not end in its own appends ${cite.literal(ownElements)}`,
      );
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
        report(
          this.#context,
          'duplicate-elements',
          read,
          undefined,
          () => sentence`which contains ${cite.literal(element)} more than once`,
          i,
        );
      else shown.set(identity, i);
    });
    const expected = new Set(state.elements.map(identityOf));
    for (const [identity, i] of shown) if (!expected.has(identity)) this.#explainExtra(read, list, i);
    let last = -1;
    for (const { value, by } of state.versions) {
      const at = shown.get(identityOf(value));
      if (at === undefined) reportMissing(this.#context, read, { value, by }, Math.max(0, last));
      else if (at < last) this.#disordered(read, list, at, by);
      else last = at;
    }
    for (const { value, by } of state.required) {
      const window = this.#context.unknown.seen(by);
      if (window !== undefined && window.before <= read.bound && !shown.has(identityOf(value)))
        reportMissing(this.#context, read, { value, by });
    }
  }

  #explainExtra(read: TimestampedRead, list: readonly unknown[], i: number): void {
    const { key, operation, bound } = read;
    const element = list[i];
    const writer = this.#context.writers.find(key, element);
    if (writer === undefined)
      return report(
        this.#context,
        'thin-air',
        read,
        undefined,
        () => sentence`but nobody appended ${cite.literal(element)}`,
        i,
      );
    if (writer.outcome === 'fail')
      return report(
        this.#context,
        'aborted-read',
        read,
        writer,
        () => sentence`which includes ${cite.literal(element)} from ${introduceTimestamped(writer)}`,
        i,
      );
    if (writer.outcome === 'ok') {
      if (writer === operation || writer.timestamp >= bound)
        return report(
          this.#context,
          'future-commit',
          read,
          writer,
          () =>
            sentence`which includes ${cite.literal(element)} from ${introduceTimestamped(writer)}, not yet committed at that read's timestamp`,
          i,
        );
      return this.#disordered(read, list, i, writer);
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
    const includes = (): Sentence =>
      sentence`which includes ${cite.literal(list[i])} from ${introduceTimestamped(writer)}`;
    if (window.after >= window.before) {
      const what = (): Sentence =>
        sentence`${includes()}; the reads require a commit timestamp below ${writer.scale.cite(window.before)} for it, but other reads and real time require one above ${writer.scale.cite(window.after)}`;
      return report(this.#context, 'future-commit', read, writer, what, i);
    }
    if (earlier !== undefined && index < state.longestLength)
      report(
        this.#context,
        'missing-commit',
        read,
        earlier,
        () => sentence`${includes()} at a position where ${introduceTimestamped(earlier)} did not see it`,
        i,
      );
  }

  /** Index in the known order right after the last known element of a list. */
  #indexAfter({ state }: TimestampedRead, list: readonly unknown[]): number {
    const shown = new Set(list.map(identityOf));
    return state.elements.findLastIndex((element) => shown.has(identityOf(element))) + 1;
  }

  #disordered(read: TimestampedRead, list: readonly unknown[], i: number, by: TimestampedOperation): void {
    const what = (): Sentence =>
      sentence`in which ${cite.literal(list[i])} from ${introduceTimestamped(by)} is out of commit timestamp order`;
    report(this.#context, 'commit-order', read, by, what, i);
  }
}

function sameElements(a: readonly unknown[], b: readonly unknown[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = a.length - 1; i >= 0; i--) if (a[i] !== b[i] && identityOf(a[i]) !== identityOf(b[i])) return false;
  return true;
}
