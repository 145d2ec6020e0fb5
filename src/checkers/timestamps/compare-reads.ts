import { identityOf } from '../../history/canonical.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import type { Findings } from '../core/findings.ts';
import { isSame } from '../isolation/micro-operations.ts';
import type { KeyState, KeyObservation, Version } from './key-state.ts';
import type { TimestampEvent } from './events.ts';
import {
  indexOf,
  introduceTimestamped,
  type KeyAccess,
  ownWrites,
  sameElements,
  type TimestampedOperation,
  type Writers,
} from './timestamped.ts';
import type { UnknownCommits } from './unknown-commits.ts';

export interface ReadContext {
  readonly writers: Writers;
  readonly unknown: UnknownCommits;
  readonly findings: Pick<Findings, 'add'>;
  /** Whether the positions of different clients' operations can be compared (see `History.hasRealTime`). */
  readonly hasRealTime: boolean;
  /** Picks one of several writes that a read may have seen, by position. Undefined leaves the read unchecked. */
  readonly choose: (count: number) => number | undefined;
}

/** A read of one key in the sweep. It must see the commits before its event and the operation's own earlier writes. */
interface TimestampedRead {
  readonly operation: TimestampedOperation;
  readonly key: unknown;
  readonly value: unknown;
  readonly event: TimestampEvent;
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

/** Whether an acknowledged transaction committed before a read. */
function isVisible(writer: TimestampedOperation, { operation, event }: TimestampedRead): boolean {
  return writer !== operation && (event.isSnapshot ? writer.timestamp <= event.at : writer.timestamp < event.at);
}

function observationOf(read: TimestampedRead, sources: KeyObservation['sources']): KeyObservation {
  return { at: read.event.at, reader: read.operation, key: read.key, value: read.value, sources };
}

function beganAfter({ hasRealTime }: ReadContext, writer: TimestampedOperation, read: TimestampedRead): boolean {
  return hasRealTime && writer.invokedAt > read.operation.completedAt;
}

/**
 * Checks that the writers of unknown outcome that a value depends on had begun when a read of it completed. The first
 * read in timestamp order is not always the first to complete.
 */
function checkBegun(context: ReadContext, read: TimestampedRead): void {
  const { youngest } = read.state;
  if (youngest === undefined || !beganAfter(context, youngest, read)) return;
  const what = (): Sentence =>
    sentence`which depends on ${introduceTimestamped(youngest)}, but completed before that began`;
  report(context, 'future-commit', read, youngest, what);
}

function addDependency(state: KeyState, writer: TimestampedOperation): void {
  if (writer.invokedAt > (state.youngest?.invokedAt ?? -1)) state.youngest = writer;
}

/** The values that a transaction writes to a key. */
function writtenBy({ accesses }: TimestampedOperation, key: unknown): readonly unknown[] {
  return ownWrites(accesses, accesses.length, key).map(([, , value]) => value);
}

function pick({ choose }: ReadContext, candidates: readonly unknown[]): number | undefined {
  return candidates.length === 1 ? 0 : choose(candidates.length);
}

/** Compares reads of registers with the newest commit before them. */
export class RegisterReadCheck {
  readonly #context: ReadContext;

  constructor(context: ReadContext) {
    this.#context = context;
  }

  /** @returns the commit that the read saw */
  check(read: TimestampedRead): TimestampedOperation | undefined {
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
      return undefined;
    }
    // Only the commits of unknown outcome are ever compared with past reads.
    if (!state.hasUnknownWriter && isSame(state.current, value ?? null)) return state.newest?.by;
    const sources = this.#findSources(read);
    if (sources === undefined) return undefined;
    const observation = observationOf(read, sources);
    const [source] = sources;
    const isUnknown = source !== state.newest?.by;
    if (sources.at(-1) !== state.observations.at(-1)?.sources[0]) state.youngest = undefined;
    if (isUnknown) this.#commit(observation, state);
    checkBegun(this.#context, read);
    for (const writer of state.required) this.#context.unknown.precedes(writer, observation);
    if (state.required.length > 0) state.required = isUnknown && source !== undefined ? [source] : [];
    state.observe(observation);
    return source;
  }

  /** See `KeyObservation.sources`. Returns undefined if the read is reported, or left unchecked. */
  #findSources(read: TimestampedRead): KeyObservation['sources'] | undefined {
    const sources: (TimestampedOperation | undefined)[] = [];
    for (let value: unknown = read.value ?? null; ;) {
      const candidates = this.#findCandidates(read, value, sources);
      if (candidates.length === 0) return void this.#explain(read, value, sources.at(-1));
      const picked = pick(this.#context, candidates);
      if (picked === undefined) return undefined;
      const source = candidates[picked];
      sources.push(source);
      // A `cas` that took effect found its expected value, so that value needs a writer too.
      const isNew =
        source !== undefined && source !== read.state.newest?.by && !this.#context.unknown.windows.get(source);
      const expected = isNew ? expectedBy(source) : undefined;
      if (expected === undefined) return sources;
      value = expected[2] ?? null;
    }
  }

  /** The commits that may have left a value, likeliest first. Undefined stands for the initial value. */
  #findCandidates(read: TimestampedRead, value: unknown, taken: KeyObservation['sources']): KeyObservation['sources'] {
    const { newest, required } = read.state;
    const known = isSame(read.state.current, value) ? [newest?.by] : [];
    const { unknown } = this.#context;
    const all = unknown.writersOf(read.key, value);
    if (all.length === 0) return known;
    const writers = all.filter(
      (writer) =>
        !taken.includes(writer) &&
        !beganAfter(this.#context, writer, read) &&
        isSame(writtenBy(writer, read.key).at(-1) ?? null, value),
    );
    const possible = writers.filter((writer) =>
      unknown.mayCommitIn(writer, newest?.by.timestamp ?? -Infinity, read.event.at),
    );
    const current = possible.filter((writer) => required.includes(writer));
    const unseen = possible.filter((writer) => unknown.windows.get(writer) === undefined);
    const candidates = [...current, ...known, ...unseen];
    // The others are ruled out. Trying one of them shows why.
    return candidates.length > 0 ? candidates : writers.slice(-1);
  }

  /** Places the sources of a read in their order, after the newest acknowledged commit. */
  #commit(observation: KeyObservation, state: KeyState): void {
    const newest = state.newest?.by;
    const { unknown } = this.#context;
    let previous = newest;
    for (const source of observation.sources.toReversed()) {
      if (source === undefined || source === newest) continue;
      unknown.commit(source, observation);
      addDependency(state, source);
      if (previous !== undefined) unknown.follows(source, previous, observation);
      previous = source;
    }
  }

  /** @param cas the operation that expected the value, if the read did not return it itself */
  #explain(read: TimestampedRead, value: unknown, cas: TimestampedOperation | undefined): void {
    const { newest, initial } = read.state;
    const explain = (kind: string, other: TimestampedOperation | undefined, what: () => Sentence): void =>
      report(this.#context, kind, read, other, what);
    if (cas !== undefined)
      return explain(
        'missing-commit',
        cas,
        () =>
          sentence`which ${introduceTimestamped(cas)} wrote only if it found ${cite.literal(value)}, a value that the key did not have`,
      );
    const writer = this.#context.writers.find(read.key, value);
    const isOld = value === null || isSame(value, initial) || (writer === undefined && this.#context.writers.forgets);
    if (newest !== undefined && (isOld || (writer?.outcome === 'ok' && isVisible(writer, read))))
      return reportMissing(this.#context, read, newest);
    if (value === null)
      return explain('thin-air', undefined, () => sentence`although its initial value is ${cite.literal(initial)}`);
    if (writer === undefined) return explain('thin-air', undefined, () => sentence`which nobody wrote`);
    const by = (): Sentence => introduceTimestamped(writer);
    if (writer.outcome === 'fail') return explain('aborted-read', writer, () => sentence`which ${by()} wrote`);
    if (writer.outcome === 'ok')
      return explain('future-commit', writer, () => sentence`which ${by()} had not committed at that read's timestamp`);
    if (beganAfter(this.#context, writer, read))
      return explain('future-commit', writer, () => sentence`and completed before ${by()}, which wrote it, began`);
    explain('intermediate-read', writer, () => sentence`which ${by()} overwrote before it committed`);
  }
}

/** The read of a `cas`, whose value is known without a reply. */
function expectedBy({ invoke, accesses }: TimestampedOperation): KeyAccess | undefined {
  return invoke.f === 'cas' && accesses !== invoke.value ? accesses[0] : undefined;
}

/** Checks list reads. A read must return every append that committed below its bound, in timestamp order. */
export class ListReads {
  readonly #context: ReadContext;
  #reports = 0;

  constructor(context: ReadContext) {
    const add: Findings['add'] = (kind, witness) => {
      this.#reports++;
      context.findings.add(kind, witness);
    };
    this.#context = { ...context, findings: { add } };
  }

  /** @returns the newest commit that the read saw */
  check(read: TimestampedRead): TimestampedOperation | undefined {
    const { own, state, operation } = read;
    const value: readonly unknown[] = Array.isArray(read.value) ? read.value : [];
    if (value !== read.value && (read.value ?? null) !== null)
      report(this.#context, 'thin-air', read, undefined, () => sentence`which is not a list`);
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
      return undefined;
    }
    const observation = observationOf(read, []);
    if (list.length > state.elements.length && !state.isUndecided) this.#insertUnknown(read, list, observation);
    if (state.isUndecided) return undefined;
    if (sameElements(list, state.elements)) checkBegun(this.#context, read);
    else this.#compare(read, list);
    for (const writer of state.required.splice(0)) this.#context.unknown.missedBy(writer, observation);
    state.observe(observation);
    if (list.length >= state.longestLength) {
      state.longestLength = list.length;
      state.longestRead = operation;
    }
    return state.newest?.by;
  }

  /** Inserts the appends of unknown outcome that a read is the first to return. Their neighbours bound their timestamps. */
  #insertUnknown(read: TimestampedRead, list: readonly unknown[], observation: KeyObservation): void {
    const { state, key } = read;
    const { unknown } = this.#context;
    const { versions } = state;
    for (let i = Math.min(state.longestLength, versions.length); i < list.length && versions.length < list.length;) {
      const next = versions[i];
      const writers = unknown.writersOf(key, list[i]).filter((writer) => this.#fits(writer, read, list, i));
      const candidates = next !== undefined && isSame(next.value, list[i]) ? [next.by, ...writers] : writers;
      if (candidates.length === 0) return;
      const picked = pick(this.#context, candidates);
      state.isUndecided = picked === undefined;
      const writer = picked === undefined ? undefined : candidates[picked];
      if (writer === undefined) return;
      if (writer === next?.by) {
        i++;
        continue;
      }
      unknown.commit(writer, observation);
      addDependency(state, writer);
      state.required = state.required.filter((other) => other !== writer);
      const previous = versions[i - 1];
      if (previous !== undefined) unknown.follows(writer, previous.by, observation);
      if (next !== undefined) unknown.follows(next.by, writer, observation);
      for (const element of writtenBy(writer, key)) state.insert(i++, element, writer);
    }
  }

  /** Whether a list has all the appends of a transaction at a position, and may be the first to have them. */
  #fits(writer: TimestampedOperation, read: TimestampedRead, list: readonly unknown[], i: number): boolean {
    const elements = writtenBy(writer, read.key);
    const isNew = this.#context.unknown.windows.get(writer) === undefined || read.state.required.includes(writer);
    return (
      isNew && !beganAfter(this.#context, writer, read) && sameElements(list.slice(i, i + elements.length), elements)
    );
  }

  /** Reports how a list differs from the commits before it. */
  #compare(read: TimestampedRead, list: readonly unknown[]): void {
    const { state } = read;
    const reports = this.#reports;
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
    // The comparisons above identify an element by its value, which misleads them if it was appended twice.
    if (this.#reports === reports)
      report(
        this.#context,
        'missing-commit',
        read,
        undefined,
        () => sentence`but the commits before it appended ${cite.literal(state.elements)}`,
      );
  }

  #explainExtra(read: TimestampedRead, list: readonly unknown[], i: number): void {
    const writer = this.#context.writers.find(read.key, list[i]);
    const element = (): Sentence => cite.literal(list[i]);
    if (writer === undefined)
      return report(this.#context, 'thin-air', read, undefined, () => sentence`but nobody appended ${element()}`, i);
    const explain = (kind: string, other: TimestampedOperation, what: () => Sentence): void => {
      const includes = (): Sentence =>
        sentence`which includes ${element()} from ${introduceTimestamped(writer)}${what()}`;
      report(this.#context, kind, read, other, includes, i);
    };
    if (writer.outcome === 'fail') return explain('aborted-read', writer, () => sentence``);
    if (writer.outcome === 'ok')
      return isVisible(writer, read)
        ? this.#disordered(read, list, i, writer)
        : explain('future-commit', writer, () => sentence`, not yet committed at that read's timestamp`);
    const { longestRead, longestLength } = read.state;
    const elements = writtenBy(writer, read.key);
    const start = i - elements.findIndex((one) => isSame(one, list[i]));
    if (beganAfter(this.#context, writer, read))
      explain('future-commit', writer, () => sentence`, a transaction that began after that read completed`);
    else if (start < 0 || !sameElements(list.slice(start, start + elements.length), elements))
      explain(
        'intermediate-read',
        writer,
        () => sentence`, but not all of its appends ${cite.literal(elements)} in a row`,
      );
    else if (longestRead !== undefined && i < longestLength)
      explain(
        'missing-commit',
        longestRead,
        () => sentence` at a position where ${introduceTimestamped(longestRead)} did not see it`,
      );
    // Otherwise, the element is in order, and the list differs from the commits in another place.
  }

  #disordered(read: TimestampedRead, list: readonly unknown[], i: number, by: TimestampedOperation): void {
    const what = (): Sentence =>
      sentence`in which ${cite.literal(list[i])} from ${introduceTimestamped(by)} is out of commit timestamp order`;
    report(this.#context, 'commit-order', read, by, what, i);
  }
}
