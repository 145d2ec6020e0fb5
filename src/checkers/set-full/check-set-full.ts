import { identityOf } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { operationNoun } from '../../history/text/operation-sentence.ts';
import { countOf } from '../../history/text/plain-text.ts';
import { type Citable, cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { NANOS_PER_MILLI } from '../../support/units.ts';
import { withAssumptions } from '../core/assumptions.ts';
import { HINT_ON_FAIL } from '../core/describe.ts';
import { Findings } from '../core/findings.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { checkedOnline, ifViolated, type IncrementalCheck } from '../core/online/incremental-check.ts';
import { type FinalReadOptions, FinalReads, isMarkedFinal, unreadWrites } from '../core/operations/final-reads.ts';
import { resultOf, returnedList, withOtherType } from '../core/operations/values.ts';
import { type Anomaly, type Verdict, verdictOf, type Violated, withHints } from '../core/verdict.ts';

const MAX_LISTED = 5;

/**
 * Jepsen's `set-full`, for a set or for messages spread by gossip: `add` or `broadcast` of an element, and `read` of all
 * elements. Reads may be stale, but an element that was acknowledged or read must be in every later final read.
 * O(elements × reads).
 *
 * `check` throws a HistoryError if a read did not return a list.
 */
export function setFull(options: FinalReadOptions = {}): Guarantee {
  return {
    name: 'set-full',
    promise:
      'Every acknowledged element is eventually in the set exactly once, and the set contains nothing that was not added.',
    evidence: 'black-box',
    fields: ['final?'],
    anomalies: {
      lost: 'An element that was acknowledged or read is missing at the end.',
      duplicate: 'A read returned an element more than once.',
      unexpected: 'A read returned an element that no client had added.',
      'aborted-read': 'A read returned an element although its addition failed.',
    },
    mayBeLate: ['lost'],
    ...checkedOnline('every element and the latest read of each node', () => new SetCheck(options)),
  };
}

/** Jepsen's `set-full`, as `workloads.set()` checks it. */
export const SET_FULL: Guarantee = setFull();

/**
 * What we know about one element. A set may have millions, so once an element is acknowledged we keep only a few
 * numbers rather than its history entries.
 */
interface Element {
  readonly value: unknown;
  /** `f`, `process` and `invokeIndex` describe the first attempt to add the element. */
  readonly f: string;
  readonly process: Operation['process'];
  readonly invokeIndex: number;
  /** The history index at which an add of this element first succeeded. */
  okIndex: number | undefined;
  /**
   * The history index at which the element was first known to exist, because an add succeeded or a read returned it.
   */
  proofIndex: number | undefined;
  proofNanos: number;
  /** The sequence number of the latest read that returned the element. */
  seenIn: number;
  /** Reads that missed the element after it was known to exist: the latest invocation, and the first final read. */
  missed: { latest: Operation; final?: Invocation } | undefined;
  /** The attempts to add the element. Dropped to save memory if there was only one attempt and it succeeded. */
  sources: Sources | undefined;
}

interface Sources {
  /** In invocation order. */
  readonly adds: Invocation[];
  /**
   * The first read that returned the element while its adds were still pending. If they all fail, this read is an
   * aborted read. Later reads needn't be kept, since any add that explains this read explains them too.
   */
  doubt: Invocation | undefined;
}

/** An element that makes a read wrong, regardless of other reads. */
type WrongElement = { readonly read: Invocation; readonly value: unknown } & (
  { readonly kind: 'duplicate' | 'unexpected' } | { readonly kind: 'aborted-read'; readonly add: Invocation }
);

class SetCheck implements IncrementalCheck {
  readonly #elements = new Map<unknown, Element>();
  readonly #wrong: WrongElement[] = [];
  readonly #options: FinalReadOptions;
  readonly #finals: FinalReads;
  #isLost = false;
  #hasTimes = false;
  #reads = 0;
  #markedReads = 0;
  /** The invocation index of the last successful read marked final. */
  #lastMarked = -1;

  constructor(options: FinalReadOptions) {
    this.#options = options;
    this.#finals = new FinalReads('completeness', options);
  }

  invoke(call: Invocation): (() => void) | undefined {
    const { f, value, index, time } = call.invoke;
    this.#hasTimes ||= time !== index;
    if (f === 'read') {
      this.#finals.noteMarks(call);
      return () => this.#completeRead(call);
    }
    if (f !== 'add' && f !== 'broadcast') return undefined;
    this.#finals.addUpdate(call);
    const identity = identityOf(value);
    const known = this.#elements.get(identity);
    const element = known ?? elementOf(call.invoke);
    if (known === undefined) {
      this.#elements.set(identity, element);
      // Keep this out of the element's object literal, or V8 would allocate these short-lived objects in the old
      // generation.
      element.sources = { adds: [call], doubt: undefined };
    } else known.sources?.adds.push(call);
    return () => this.#completeAddition(call, element);
  }

  observe(entry: Operation): void {
    this.#finals.observe(entry);
  }

  violation(): Violated | undefined {
    // Without `final?` marks, we only know which reads are final once the history ends.
    return this.#wrong.length > 0 || this.#isLost ? ifViolated(this.#verdict([])) : undefined;
  }

  end(hasMarksElsewhere = false): Verdict {
    this.#finals.hasMarks ||= hasMarksElsewhere;
    return this.#finals.decide((unmarked) => this.#verdict(unmarked));
  }

  /** @param unmarked the final reads that carry no mark, in the order of their invocations */
  #verdict(unmarked: readonly Invocation[]): Verdict {
    const lastFinal = unmarked.at(-1)?.invoke.index ?? this.#lastMarked;
    const findMiss = missesIn(unmarked);
    let unread = 0;
    const lost = new Map<Invocation, Element[]>();
    const counts = { checkedElements: 0, staleElements: 0, millisecondsUntilStable: 0 };
    const added = { elements: 0, acknowledged: 0 };
    for (const element of this.#elements.values()) {
      const { sources, okIndex, proofIndex, proofNanos, missed } = element;
      if (okIndex !== undefined || sources!.adds.some(({ outcome }) => outcome !== 'fail')) added.elements++;
      if (okIndex !== undefined) added.acknowledged++;
      if (okIndex !== undefined && okIndex > lastFinal && element.seenIn === 0) unread++;
      if (proofIndex === undefined || proofIndex > lastFinal) continue;
      counts.checkedElements++;
      if (missed === undefined) continue;
      const final = unmarked.length === 0 ? missed.final : findMiss(element);
      if (final !== undefined) lost.getOrInsertComputed(final, () => []).push(element);
      else {
        counts.staleElements++;
        const millis = Math.ceil((missed.latest.time - proofNanos) / NANOS_PER_MILLI);
        if (this.#hasTimes) counts.millisecondsUntilStable = Math.max(counts.millisecondsUntilStable, millis);
      }
    }
    const findings = new Findings();
    for (const wrong of this.#wrong) findings.add(wrong.kind, () => describeWrong(wrong, this.#elements));
    const finalReads = this.#markedReads + unmarked.length;
    const verdict = verdictOf(
      [...findings.all(), ...[...lost].map(([read, missing]) => describeLoss(read, missing))],
      { ...added, reads: this.#reads, finalReads, ...counts },
      added.acknowledged === 0
        ? 'no add or broadcast was acknowledged'
        : counts.checkedElements === 0
          ? 'no final read succeeded after an acknowledged addition'
          : undefined,
    );
    const what = `no final read followed ${countOf(unread, 'acknowledged element')}`;
    return withAssumptions(
      withHints(verdict, findings.has('aborted-read') ? [HINT_ON_FAIL] : []),
      unread === 0 ? [] : [unreadWrites(what, 'End the test with a final read', this.#options)],
    );
  }

  #completeAddition(add: Invocation, element: Element): void {
    this.#finals.addUpdate(add);
    if (add.outcome === 'ok') {
      element.okIndex ??= resultOf(add).index;
      prove(element, add);
      if (element.sources?.adds.length === 1) element.sources = undefined;
    }
    if (element.sources?.doubt === undefined) return;
    const { doubt } = element.sources;
    element.sources.doubt = undefined;
    this.#checkSource(doubt, element);
  }

  #completeRead(read: Invocation): void {
    this.#finals.noteMarks(read);
    if (read.outcome !== 'ok') return;
    const { invoke } = read;
    const isFinal = isMarkedFinal(read);
    this.#reads++;
    this.#finals.addRead(read, read);
    if (isFinal) this.#markedReads++;
    if (isFinal) this.#lastMarked = Math.max(this.#lastMarked, invoke.index);
    this.#scan(read);
    for (const element of this.#elements.values()) {
      if (element.seenIn === this.#reads || (element.proofIndex ?? Infinity) > invoke.index) continue;
      const missed = (element.missed ??= { latest: invoke });
      if (invoke.index > missed.latest.index) missed.latest = invoke;
      if (isFinal && invoke.index < (missed.final?.invoke.index ?? Infinity)) missed.final = read;
      this.#isLost ||= isFinal;
    }
  }

  /** Checks one read for duplicate, unexpected and aborted elements, and marks the elements it returned as seen. */
  #scan(read: Invocation): void {
    const unexpected = new Set<unknown>();
    for (const value of returnedList(resultOf(read))) {
      const identity = identityOf(value);
      const element = this.#elements.get(identity);
      if (element === undefined) {
        this.#wrong.push({ kind: unexpected.has(identity) ? 'duplicate' : 'unexpected', read, value });
        unexpected.add(identity);
        continue;
      }
      if (element.seenIn === this.#reads) this.#wrong.push({ kind: 'duplicate', read, value });
      else if (element.okIndex === undefined) {
        prove(element, read);
        this.#checkSource(read, element);
      }
      element.seenIn = this.#reads;
    }
  }

  /** Reports an aborted read if every add that could have supplied the element has failed. */
  #checkSource(read: Invocation, element: Element): void {
    const end = resultOf(read).index;
    const begun = element.sources!.adds.filter(({ invoke }) => invoke.index < end);
    const possible = begun.filter(({ outcome }) => outcome !== 'fail');
    if (possible.length === 0) {
      this.#wrong.push({ kind: 'aborted-read', read, value: element.value, add: begun.at(-1)! });
      if (element.proofIndex === end) element.proofIndex = element.missed = undefined;
    } else if (possible.every(({ completion }) => completion === undefined)) element.sources!.doubt ??= read;
  }
}

/** Returns a function that finds the first of these reads that lacks an element although it was known to exist. */
function missesIn(reads: readonly Invocation[]): (element: Element) => Invocation | undefined {
  const returned = new Map<Invocation, ReadonlySet<unknown>>();
  const elementsIn = (read: Invocation): ReadonlySet<unknown> => new Set(returnedList(resultOf(read)).map(identityOf));
  return ({ value, proofIndex, missed }) =>
    reads.find((read) => {
      const { index } = read.invoke;
      if (index < proofIndex! || index > missed!.latest.index) return false;
      return !returned.getOrInsertComputed(read, elementsIn).has(identityOf(value));
    });
}

function elementOf({ value, f, process, index }: Operation): Element {
  return {
    value,
    f,
    process,
    invokeIndex: index,
    okIndex: undefined,
    proofIndex: undefined,
    proofNanos: 0,
    seenIn: 0,
    missed: undefined,
    sources: undefined,
  };
}

function prove(element: Element, call: Invocation): void {
  if (element.proofIndex !== undefined) return;
  element.proofIndex = resultOf(call).index;
  element.proofNanos = resultOf(call).time;
}

/** Cites the element's first acknowledged add or, if none was acknowledged, its first add. */
function citeAddition({ value, f, process, invokeIndex: index, okIndex, sources }: Element): Citable {
  if (sources) return sources.adds.find((add) => resultOf(add).index === okIndex) ?? sources.adds[0]!;
  const invoke: Operation = { index, time: index, process, type: 'invoke', f, value };
  return { ...cite.operation(invoke, operationNoun({ invoke })), operations: [index, okIndex!] };
}

function describeWrong(wrong: WrongElement, elements: ReadonlyMap<unknown, Element>): Sentence {
  const { kind, read, value } = wrong;
  if (kind === 'duplicate') return sentence`${read} returned ${cite.value(value)} more than once.`;
  if (kind === 'aborted-read')
    return sentence`${read} returned ${cite.value(value)}, although ${wrong.add} ${cite.outcome(wrong.add)}.`;
  const element = elements.get(identityOf(value));
  const add = element && (element.sources?.adds[0] ?? citeAddition(element));
  if (add !== undefined) return sentence`${read} returned ${cite.value(value)} before ${add} began.`;
  const alike = elements.get(identityOf(withOtherType(value)));
  return alike === undefined
    ? sentence`${read} returned ${cite.value(value)}, which no client added.`
    : sentence`${read} returned ${cite.literal(value)}, which no client added; ${citeAddition(alike)} differs only in its type.`;
}

function describeLoss(read: Invocation, missing: readonly Element[]): Anomaly {
  const { value, process, okIndex, proofIndex } = missing[0]!;
  const proof = cite.entries({ index: proofIndex!, process });
  const values = missing.map((element) => cite.value(element.value));
  const reason =
    proofIndex === okIndex
      ? sentence`${citeAddition(missing[0]!)} had been acknowledged${proof}`
      : sentence`an earlier read had returned ${cite.value(value)}${proof}`;
  return {
    kind: 'lost',
    ...sentence`${read} is a final read and is missing ${cite.list(values, MAX_LISTED)}, although ${reason}.`,
    occurrences: [resultOf(read).index],
  };
}

/**
 * Computes the `stable-latencies` of Jepsen's `set-full` checker, in whole milliseconds, sorted ascending. An element's
 * latency starts when it is first acknowledged or read, and ends at the invocation of the last read that misses it. The
 * latency is 0 if no read misses the element. Elements that the final read misses never became stable and are left out.
 * O(elements × reads).
 */
export function stableLatencies(history: History): readonly number[] {
  const knownNanos = new Map<unknown, number>();
  const know = (element: unknown, nanos: number): void => {
    if (nanos < (knownNanos.get(element) ?? Infinity)) knownNanos.set(element, nanos);
  };
  for (const add of history.of('add', 'broadcast'))
    if (add.outcome === 'ok') know(identityOf(add.invoke.value), resultOf(add).time);
  const reads = history.of('read').filter(({ outcome }) => outcome === 'ok');
  for (const read of reads)
    for (const element of returnedList(resultOf(read))) know(identityOf(element), resultOf(read).time);

  const latencies: number[] = [];
  let stable: readonly unknown[] | undefined;
  for (const read of reads.toReversed()) {
    const found = new Set(returnedList(resultOf(read)).map(identityOf));
    stable = (stable ?? [...found]).filter((element) => {
      if (found.has(element)) return true;
      latencies.push(Math.max(0, Math.floor((read.invoke.time - knownNanos.get(element)!) / NANOS_PER_MILLI)));
      return false;
    });
  }
  return [...(stable ?? []).map(() => 0), ...latencies.sort((a, b) => a - b)];
}
