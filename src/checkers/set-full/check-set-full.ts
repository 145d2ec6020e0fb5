import { identityOf } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { NANOS_PER_MILLI } from '../../support/units.ts';
import { HINT_ON_FAIL } from '../core/describe.ts';
import { Findings } from '../core/findings.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { checkedOnline, ifViolated, type IncrementalCheck } from '../core/online/incremental-check.ts';
import { hasFinalMarks, HINT_ON_FINAL, isMarkedFinal } from '../core/operations/final-reads.ts';
import { listOf, resultOf, withOtherType } from '../core/operations/values.ts';
import { type Anomaly, type Verdict, verdictOf, type Violated } from '../core/verdict.ts';

const MAX_LISTED = 5;

/**
 * Jepsen's `set-full`, for a set or for messages spread by gossip: `add` or `broadcast` of an element, and `read` of all
 * elements. Reads may be stale, but an element that was acknowledged or read must be in every later final read (see
 * `finalReads`). If no read is marked `final?`, only the last read of the history is final, as in Jepsen.
 * O(elements × reads).
 *
 * `check` throws a HistoryError if a read did not return a list.
 */
export const SET_FULL: Guarantee = {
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
  ...checkedOnline('every element, with its additions, and the latest read', () => new SetCheck()),
};

/** The part of an entry that is needed to cite it. The entry of a read holds the whole set. */
type Moment = Pick<Operation, 'index' | 'time' | 'process' | 'f'>;

interface Element {
  readonly value: unknown;
  /** In the order of their invocations. */
  readonly adds: Invocation[];
  /** The addition that was acknowledged first. */
  acknowledged: Invocation | undefined;
  /** The first completion that proved that the element exists: an acknowledgement or a read. */
  proof: Moment | undefined;
  /** The invocation of the latest read that lacked it after its proof, and the earliest such read that is marked final. */
  missedBy: Moment | undefined;
  lostIn: Invocation | undefined;
  /** The first read that returned it while all of its additions could still fail. Later reads have no fewer sources. */
  doubt: Invocation | undefined;
}

/** An element of a read that is wrong by itself. */
interface WrongElement {
  readonly kind: 'duplicate' | 'unexpected' | 'aborted-read';
  readonly read: Invocation;
  readonly value: unknown;
}

class SetCheck implements IncrementalCheck {
  readonly #elements = new Map<unknown, Element>();
  readonly #wrong: WrongElement[] = [];
  #isLost = false;
  #hasMarks = false;
  #hasTimes = false;
  #reads = 0;
  #markedReads = 0;
  /** Of the successful reads, the one that began last, and the invocation of the last marked one. */
  #lastRead: Invocation | undefined;
  #lastMarked = -1;

  invoke(call: Invocation): (() => void) | undefined {
    const { f, value, index, time } = call.invoke;
    this.#hasTimes ||= time !== index;
    if (f === 'read') {
      this.#hasMarks ||= hasFinalMarks([call]);
      return () => this.#completeRead(call);
    }
    if (f !== 'add' && f !== 'broadcast') return undefined;
    const unproven = { acknowledged: undefined, proof: undefined, missedBy: undefined, lostIn: undefined };
    const known = this.#elements.get(identityOf(value));
    const element = known ?? { value, adds: [call], ...unproven, doubt: undefined };
    if (known === undefined) this.#elements.set(identityOf(value), element);
    else known.adds.push(call);
    return () => this.#completeAddition(call, element);
  }

  violation(): Violated | undefined {
    // The last read of a history without marks is final only at the end.
    return this.#wrong.length > 0 || this.#isLost ? ifViolated(this.end(true)) : undefined;
  }

  end(hasMarksElsewhere = false): Verdict {
    const isMarked = this.#hasMarks || hasMarksElsewhere;
    const unmarkedFinal = isMarked ? undefined : this.#lastRead;
    const lastFinal = unmarkedFinal?.invoke.index ?? this.#lastMarked;
    const lost = new Map<Invocation, Element[]>();
    const counts = { checkedElements: 0, staleElements: 0, millisecondsUntilStable: 0 };
    const added = { elements: 0, acknowledged: 0 };
    for (const element of this.#elements.values()) {
      const { adds, acknowledged, proof, missedBy, lostIn } = element;
      if (adds.some(({ outcome }) => outcome !== 'fail')) added.elements++;
      if (acknowledged !== undefined) added.acknowledged++;
      if (proof === undefined || proof.index > lastFinal) continue;
      counts.checkedElements++;
      if (missedBy === undefined) continue;
      const final = missedBy.index === unmarkedFinal?.invoke.index ? unmarkedFinal : lostIn;
      if (final !== undefined) {
        if (!lost.has(final)) lost.set(final, []);
        lost.get(final)!.push(element);
      } else {
        counts.staleElements++;
        const millis = Math.ceil((missedBy.time - proof.time) / NANOS_PER_MILLI);
        if (this.#hasTimes) counts.millisecondsUntilStable = Math.max(counts.millisecondsUntilStable, millis);
      }
    }
    const findings = new Findings();
    for (const wrong of this.#wrong) findings.add(wrong.kind, () => describeWrong(wrong, this.#elements));
    const finalReads = unmarkedFinal === undefined ? this.#markedReads : 1;
    const verdict = verdictOf(
      [...findings.all(), ...[...lost].map(([read, missing]) => describeLoss(read, missing))],
      { ...added, reads: this.#reads, finalReads, ...counts },
      added.acknowledged === 0
        ? 'no add or broadcast was acknowledged'
        : counts.checkedElements === 0
          ? 'no final read succeeded after an acknowledged addition'
          : undefined,
    );
    const hints = [
      ...(findings.has('aborted-read') ? [HINT_ON_FAIL] : []),
      ...(lost.size > 0 && !isMarked ? [HINT_ON_FINAL] : []),
    ];
    return verdict.verdict === 'violated' && hints.length > 0 ? { ...verdict, hints } : verdict;
  }

  #completeAddition(add: Invocation, element: Element): void {
    if (add.outcome === 'ok') {
      element.acknowledged ??= add;
      element.proof ??= resultOf(add);
    }
    const { doubt } = element;
    element.doubt = undefined;
    if (doubt !== undefined) this.#checkSource(doubt, element);
  }

  #completeRead(read: Invocation): void {
    this.#hasMarks ||= hasFinalMarks([read]);
    if (read.outcome !== 'ok') return;
    const { invoke } = read;
    const isFinal = isMarkedFinal(read);
    this.#reads++;
    if (invoke.index > (this.#lastRead?.invoke.index ?? -1)) this.#lastRead = read;
    if (isFinal) this.#markedReads++;
    if (isFinal) this.#lastMarked = Math.max(this.#lastMarked, invoke.index);
    const found = this.#scan(read);
    const start = momentOf(invoke);
    for (const [identity, element] of this.#elements) {
      if ((element.proof?.index ?? Infinity) > invoke.index || found.has(identity)) continue;
      if (invoke.index > (element.missedBy?.index ?? -1)) element.missedBy = start;
      if (isFinal && invoke.index < (element.lostIn?.invoke.index ?? Infinity)) element.lostIn = read;
      this.#isLost ||= isFinal;
    }
  }

  /** Checks what one read shows by itself, and returns the identities of its elements. */
  #scan(read: Invocation): ReadonlySet<unknown> {
    const found = new Set<unknown>();
    const end = momentOf(resultOf(read));
    for (const value of listOf(resultOf(read))) {
      const identity = identityOf(value);
      const element = this.#elements.get(identity);
      if (found.has(identity)) this.#wrong.push({ kind: 'duplicate', read, value });
      else if (element === undefined) this.#wrong.push({ kind: 'unexpected', read, value });
      else if (element.acknowledged === undefined) {
        element.proof ??= end;
        this.#checkSource(read, element);
      }
      found.add(identity);
    }
    return found;
  }

  /** Checks that an addition which began before a read returned did not fail. */
  #checkSource(read: Invocation, element: Element): void {
    const end = resultOf(read).index;
    const possible = element.adds.filter(({ invoke, outcome }) => invoke.index < end && outcome !== 'fail');
    if (possible.length === 0) {
      this.#wrong.push({ kind: 'aborted-read', read, value: element.value });
      if (element.proof?.index === end) element.proof = element.missedBy = element.lostIn = undefined;
    } else if (possible.every(({ completion }) => completion === undefined)) element.doubt ??= read;
  }
}

function momentOf({ index, time, process, f }: Operation): Moment {
  return { index, time, process, f };
}

function describeWrong({ kind, read, value }: WrongElement, elements: ReadonlyMap<unknown, Element>): Sentence {
  if (kind === 'duplicate') return sentence`${read} returned ${cite.value(value)} more than once.`;
  const adds = elements.get(identityOf(value))?.adds;
  if (adds === undefined) return describeUnexpected(read, value, elements);
  if (kind === 'unexpected') return sentence`${read} returned ${cite.value(value)} before ${adds[0]!} began.`;
  const add = adds.findLast(({ invoke }) => invoke.index < resultOf(read).index)!;
  return sentence`${read} returned ${cite.value(value)}, although ${add} ${cite.outcome(add)}.`;
}

function describeUnexpected(read: Invocation, value: unknown, elements: ReadonlyMap<unknown, Element>): Sentence {
  const alike = elements.get(identityOf(withOtherType(value)));
  return alike === undefined
    ? sentence`${read} returned ${cite.value(value)}, which no client added.`
    : sentence`${read} returned ${cite.literal(value)}, which no client added; ${alike.acknowledged ?? alike.adds[0]!} differs only in its type.`;
}

function describeLoss(read: Invocation, missing: readonly Element[]): Anomaly {
  const { value, acknowledged, proof } = missing[0]!;
  const values = cite.list(
    missing.map((element) => cite.value(element.value)),
    MAX_LISTED,
  );
  const reason =
    proof!.f === 'read'
      ? sentence`an earlier read had returned ${cite.value(value)}${cite.entries(proof!)}`
      : sentence`${acknowledged!} had been acknowledged${cite.entries(proof!)}`;
  return {
    kind: 'lost',
    ...sentence`${read} is a final read and is missing ${values}, although ${reason}.`,
    occurrences: [resultOf(read).index],
  };
}
