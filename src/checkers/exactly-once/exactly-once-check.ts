import { assume } from '../../history/assumption.ts';
import { canonicalText, identityOf, ValueTable } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import { show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { countOf, listText } from '../../history/text/plain-text.ts';
import { isFields } from '../../history/text/values.ts';
import { doubled } from '../../history/value-column.ts';
import { withAssumptions } from '../core/assumptions.ts';
import { Findings, isInvocation } from '../core/findings.ts';
import { ifViolated, type IncrementalCheck } from '../core/online/incremental-check.ts';
import { FinalReads, isMarkedFinal, unreadWrites } from '../core/operations/final-reads.ts';
import { startOf } from '../core/operations/precedence.ts';
import { resultOf, valueError } from '../core/operations/values.ts';
import { type Verdict, type Violated, withHints } from '../core/verdict.ts';
import { EffectComparison, type EffectCounts } from './compare-effects.ts';
import type { Attempt, Effects, Sighting } from './effects.ts';
import { access, type EffectSource, type ExactlyOnceOptions, type SightingSource } from './options.ts';
import { hasRepeat, reasonWithoutRepeat, REPEATED_REQUEST } from './repeats.ts';

/** A comparison takes time linear in the retained state, so wait until this fraction of entries is new. */
export const NEWS_PER_COMPARISON: number = 1 / 8;

const ADVICE_ON_END = 'End the test by reading or draining everything';

/** The counters that are summed over all sightings, and so need correcting when reads are reduced. */
const SUMS = ['effects', 'duplicates', 'expected'] as const;

export type CheckedOptions = ExactlyOnceOptions & Pick<Effects, 'shownOf'>;

/**
 * Collects requests and sightings for `compareEffects`. To save memory, a read that has been checked is reduced: only
 * the effects that it was the first to list are kept.
 */
export class ExactlyOnceCheck implements IncrementalCheck {
  /** Numbers the ids of requests. Others may add ids to it. */
  readonly ids: ValueTable = new ValueTable();
  readonly #options: CheckedOptions;
  readonly #kinds: Effects['kinds'];
  readonly #maxInDoubt: number;
  readonly #noRepeat: string | undefined;
  readonly #complete: NonNullable<NonNullable<ExactlyOnceOptions['reads']>['complete']>;
  readonly #finals: FinalReads<Sighting['by']>;
  readonly #attempts: Attempt[] = [];
  /** For each attempt, the number of its id. */
  #numbers = new Int32Array(16);
  readonly #deliveries: Sighting[] = [];
  readonly #deliveryIds = new Set<unknown>();
  /**
   * `#reduced` holds the reads that `#reduceReads` has trimmed. `#reads` holds the other reads, in completion order.
   */
  #reduced: Sighting[] = [];
  #reads: Sighting[] = [];
  /**
   * Maps each effect (its scope, id and content as canonical text) to the start index of the first completed read that
   * listed it.
   */
  readonly #listed = new Map<string, number>();
  /** How much each counter dropped when reads were reduced. These amounts are added back to the reported counts. */
  readonly #removed = { effects: 0, duplicates: 0, expected: 0 };
  /** The deliveries without a known outcome. */
  #inDoubt = 0;
  /** The identities of the requests that were observed to be repeated. */
  readonly #repeated = new Set<unknown>();
  readonly #names = new Set<string>();
  readonly #present = new Set<EffectSource>();
  /** The number of completions and effects since the last comparison. */
  #news = 0;
  /**
   * The scope of each request's first attempt. Tracked only if a read may count as complete before the history ends.
   */
  readonly #scopes = new Map<unknown, unknown>();
  /** The number of attempts that `#scopes` covers. */
  #tracked = 0;
  /**
   * Whether any request was retried in a different scope. If so, it is not known which reads must list that request
   * until later outcomes arrive.
   */
  #hasMovedRequest = false;

  constructor(options: CheckedOptions, kinds: Effects['kinds'], maxInDoubt: number) {
    this.#options = options;
    this.#kinds = kinds;
    this.#maxInDoubt = maxInDoubt;
    this.#noRepeat = reasonWithoutRepeat(options);
    this.#complete = options.reads?.complete ?? 'final';
    const lastReadsFinal = this.#complete === 'last' || options.lastReadsFinal;
    this.#finals = new FinalReads('completeness', { lastReadsFinal });
  }

  invoke(call: Invocation): () => void {
    const { requests, reads, deliveries } = this.#options;
    const { f } = call.invoke;
    this.#names.add(f);
    const attempts = this.#selects(requests, f, false) ? attemptsOf(call, requests) : [];
    for (const one of attempts) this.#addAttempt(one);
    this.#noteUpdates(attempts);
    const isRead = this.#selects(reads, f, false);
    const isDelivery = this.#selects(deliveries, f, false);
    if (isDelivery) this.#inDoubt++;
    if (isRead) this.#noteMarks(call);
    return () => {
      this.#news++;
      this.#noteUpdates(attempts);
      if (isRead) this.#noteMarks(call);
      if (isDelivery && call.outcome !== 'info') this.#inDoubt--;
      if (call.outcome === 'ok') this.#see(call, isRead, isDelivery);
    };
  }

  observe(entry: Operation): void {
    if (entry.process === 'nemesis') return this.#finals.observe(entry);
    const { requests, reads, deliveries } = this.#options;
    this.#names.add(entry.f);
    if (this.#noRepeat !== undefined && entry.f === REPEATED_REQUEST)
      this.#repeated.add(identityOf(access(requests.id, entry.value, entry, 'requests.id')));
    const isRead = this.#selects(reads, entry.f, true);
    if (isRead) this.#noteMarks(entry);
    this.#see(entry, isRead, this.#selects(deliveries, entry.f, true));
  }

  violation(isThorough: boolean): Violated | undefined {
    const kept = this.#attempts.length + this.#deliveries.length;
    if (this.#news === 0 || (!isThorough && this.#news < NEWS_PER_COMPARISON * kept)) return undefined;
    this.#news = 0;
    this.#trackScopes();
    const findings = new Findings();
    const counts = this.#compare(true, [], findings);
    const violation = ifViolated(findings.verdict(counts));
    // Ordering can depend on attempts that fail later, so keep all reads when order is checked.
    if (violation === undefined && this.#options.order === undefined && !this.#hasMovedRequest && this.#reduceReads()) {
      const after = this.#compare(true, [], new Findings());
      for (const name of SUMS) this.#removed[name] += counts[name] - after[name];
    }
    return violation;
  }

  end(hasMarksElsewhere = false): Verdict {
    this.#finals.hasMarks ||= hasMarksElsewhere && this.#complete === 'final';
    if (this.#complete !== 'final' && this.#complete !== 'last') return this.#verdict([]);
    return this.#finals.decide((unmarked) => this.#verdict(unmarked));
  }

  #verdict(unmarkedFinals: readonly Sighting['by'][]): Verdict {
    const findings = new Findings();
    const counts = this.#compare(false, unmarkedFinals, findings);
    const absent = this.#describeAbsent();
    const verdict = findings.verdict(counts, absent ?? this.#whyUntested(counts));
    if (verdict.verdict === 'violated') return withHints(verdict, absent === undefined ? [] : [absent]);
    if (counts.unchecked === 0) return verdict;
    const unchecked = countOf(counts.unchecked, 'acknowledged request');
    const isInDoubt = this.#inDoubt > 0 && counts.unchecked <= this.#inDoubt * this.#maxInDoubt;
    return withAssumptions(verdict, [
      isInDoubt
        ? assume.implied(`no loss among ${unchecked} that a delivery of unknown outcome may have consumed`)
        : unreadWrites(`no later read or delivery could confirm ${unchecked}`, ADVICE_ON_END, this.#options),
    ]);
  }

  #addAttempt(attempt: Attempt): void {
    const position = this.#attempts.push(attempt) - 1;
    if (position === this.#numbers.length) this.#numbers = doubled(this.#numbers);
    this.#numbers[position] = this.ids.idOf(attempt.id);
  }

  #noteMarks(read: Sighting['by']): void {
    if (this.#complete === 'final') this.#finals.noteMarks(read);
  }

  #noteUpdates(attempts: readonly Attempt[]): void {
    for (const { operation, scope } of attempts) this.#finals.addUpdate(operation, scope);
  }

  /** Takes a request out of the reads so far, because what they listed has turned out to be no effect. */
  forgetListings(id: unknown): void {
    const identity = identityOf(id);
    const without = (read: Sighting): Sighting => {
      const isKept = (_: unknown, i: number): boolean => identityOf(read.ids[i]) !== identity;
      const { ids, contents, scopes } = read;
      return {
        ...read,
        ids: ids.filter(isKept),
        ...(contents && { contents: contents.filter(isKept) }),
        ...(scopes && { scopes: scopes.filter(isKept) }),
      };
    };
    this.#reads = this.#reads.map(without);
    this.#reduced = this.#reduced.map(without);
  }

  #whyUntested({ acknowledged, expected, retried }: EffectCounts): string | undefined {
    if (expected === 0 && acknowledged === 0) return 'no request was acknowledged';
    if (expected === 0) return `no acknowledged request had to be visible yet. ${ADVICE_ON_END}`;
    if (this.#noRepeat === undefined) return undefined;
    if (retried === 0 && this.#repeated.size === 0) return this.#noRepeat;
    return hasRepeat(this.#followedAttempts(), this.#repeated) ? undefined : this.#noRepeat;
  }

  /** The attempts whose effects a later read or a delivery could show. */
  #followedAttempts(): IteratorObject<Attempt> {
    if (this.#options.deliveries !== undefined) return this.#attempts.values();
    const starts = new Map([...this.#lastReads()].map(({ by, scope }) => [identityOf(scope), startOf(by)]));
    const latest = [...starts.values()].reduce((a, b) => Math.max(a, b), -1);
    const ofAllScopes = starts.get(undefined) ?? -1;
    const lastReadOf = (scope: unknown): number =>
      scope === undefined ? latest : Math.max(starts.get(identityOf(scope)) ?? -1, ofAllScopes);
    return this.#attempts.values().filter(({ operation, scope }) => lastReadOf(scope) > startOf(operation));
  }

  /** Updates `#hasMovedRequest`, which only the check of an incomplete history needs. */
  #trackScopes(): void {
    if (this.#options.reads === undefined || this.#complete === 'last') return;
    for (; this.#tracked < this.#attempts.length; this.#tracked++) {
      const attempt = this.#attempts[this.#tracked]!;
      if (attempt.scope === undefined) continue;
      const id = identityOf(attempt.id);
      const scope = identityOf(attempt.scope);
      if (!this.#scopes.has(id)) this.#scopes.set(id, scope);
      this.#hasMovedRequest ||= this.#scopes.get(id) !== scope;
    }
  }

  #selects(source: SightingSource | undefined, f: string, isObservation: boolean): boolean {
    if (source === undefined || (source.observed === true) !== isObservation) return false;
    const isSelected = typeof source.f === 'string' ? source.f === f : source.f.includes(f);
    if (isSelected) this.#present.add(source);
    return isSelected;
  }

  #see(by: Invocation | Operation, isRead: boolean, isDelivery: boolean): void {
    const { reads, deliveries } = this.#options;
    const add = (sightings: Sighting[], sighting: Sighting): void => {
      sightings.push(sighting);
      this.#news += sighting.ids.length + 1;
    };
    if (isRead) {
      const read = sightingOf(by, reads!, 'reads', this.#complete);
      add(this.#reads, read);
      this.#finals.addRead(by, by, read.scope);
    }
    if (isDelivery && this.#isFirstRecord(isInvocation(by) ? resultOf(by) : by))
      add(this.#deliveries, sightingOf(by, deliveries!, 'deliveries', deliveries!.due));
  }

  #isFirstRecord(entry: Operation): boolean {
    const { distinctBy } = this.#options.deliveries!;
    if (distinctBy === undefined || (entry.value ?? null) === null) return true;
    const { size } = this.#deliveryIds;
    return (
      this.#deliveryIds.add(identityOf(access(distinctBy, entry.value, entry, 'deliveries.distinctBy'))).size > size
    );
  }

  #compare(isPrefix: boolean, unmarkedFinals: readonly Sighting['by'][], findings: Findings): EffectCounts {
    const { requests, reads, deliveries, order, words, matches, shownOf, atLeastOnce = false } = this.#options;
    const { due = 'end' } = deliveries ?? {};
    const last = new Set(unmarkedFinals);
    const marked = this.#reads.map((read) => ({
      ...read,
      isComplete: last.has(read.by) || (read.isComplete === true && !(isPrefix && this.#hasMovedRequest)),
    }));
    // The order may still change while the history is incomplete: an attempt that fails later can move its request, and
    // a pending delivery can turn out to be an item's first delivery.
    const isOrderFinal = !isPrefix || (order === 'real-time' && !(atLeastOnce && deliveries !== undefined));
    const counts = new EffectComparison(
      {
        attempts: this.#attempts,
        ...(reads && { reads: [...this.#reduced, ...marked] }),
        ...(deliveries && { deliveries: this.#deliveries }),
        ...(order && isOrderFinal && { order }),
        due: typeof due === 'string' ? due : 'drained',
        inDoubt: this.#inDoubt === 0 ? 0 : this.#inDoubt * this.#maxInDoubt,
        ...(requests.finalErrors && { finalErrors: requests.finalErrors }),
        ...(words && { words }),
        ...(matches && { matches }),
        ...(shownOf && { shownOf }),
        kinds: this.#kinds,
        isPrefix,
      },
      { ids: this.ids, numbers: this.#numbers },
      findings,
    ).run();
    for (const name of SUMS) counts[name] += this.#removed[name];
    return counts;
  }

  /** The reads that may be final, in the order of their invocations. */
  #lastReads(): ReadonlySet<Sighting> {
    const candidates = new Set(this.#finals.candidates);
    return new Set(this.#reads.filter(({ by }) => candidates.has(by)).sort((a, b) => startOf(a.by) - startOf(b.by)));
  }

  /**
   * Trims each read to the effects that it was the first to list, except for the last read of each scope. That is safe
   * because a later event can only reveal that an effect should never have been listed, which the first listing is
   * enough to prove. Returns whether any read was trimmed.
   */
  #reduceReads(): boolean {
    const last = this.#lastReads();
    const { shownOf = (content) => content } = this.#options;
    const reads = this.#reads;
    this.#reads = reads.filter((read) => last.has(read));
    for (const read of reads) {
      const { by, scope, ids, contents } = read;
      const isNew = ids.map((id, i) => {
        const text = canonicalText([scope, id, contents && shownOf(contents[i])]);
        if (!this.#listed.has(text)) this.#listed.set(text, startOf(by));
        return this.#listed.get(text) === startOf(by);
      });
      if (last.has(read) || !isNew.includes(true)) continue;
      this.#reduced.push({
        by: isInvocation(by) ? { ...by, completion: { ...resultOf(by), value: null } } : { ...by, value: null },
        scope,
        ids: ids.filter((_, i) => isNew[i]),
        ...(contents && { contents: contents.filter((_, i) => isNew[i]) }),
      });
    }
    return reads.length > this.#reads.length;
  }

  /** Reports a source whose names match no operation, which is usually a misspelling. */
  #describeAbsent(): string | undefined {
    const { requests, reads, deliveries } = this.#options;
    const absent = [requests, reads, deliveries].find((source) => source !== undefined && !this.#present.has(source));
    if (absent === undefined) return undefined;
    const noun = 'observed' in absent && absent.observed ? 'observation' : 'client operation';
    const names = [absent.f].flat().join(' or ');
    return `the history has no ${noun} named ${names}; it has ${listText([...this.#names]) || 'none'}`;
  }
}

/**
 * Extracts the attempts that a client operation made.
 * @throws HistoryError if an accessor finds nothing in the value
 */
function attemptsOf(operation: Invocation, source: ExactlyOnceOptions['requests']): readonly Attempt[] {
  const { invoke } = operation;
  const { content, scope, sender } = source;
  const items = source.items === undefined ? [invoke.value] : itemsOf(source, invoke, 'requests');
  return items.map((item) => ({
    operation,
    id: access(source.id, item, invoke, 'requests.id'),
    content: content && access(content, item, invoke, 'requests.content'),
    scope: scope && access(scope, invoke.value, invoke, 'requests.scope'),
    sender: sender && access(sender, invoke.value, invoke, 'requests.sender'),
  }));
}

/**
 * Extracts the effects that a read or delivery reported.
 * @param complete selects the sightings that count as complete. The caller must handle `last`, which depends on later
 *   sightings.
 * @throws HistoryError if an accessor finds nothing in the value
 */
function sightingOf(
  by: Invocation | Operation,
  source: SightingSource,
  option: 'reads' | 'deliveries',
  complete: string | ((entry: Operation) => boolean) | undefined,
): Sighting {
  const [start, entry] = isInvocation(by) ? [by.invoke, resultOf(by)] : [by, by];
  const isSingle = option === 'deliveries' && source.items === undefined;
  const items = isSingle ? [entry.value ?? null].filter((item) => item !== null) : itemsOf(source, entry, option);
  const select = (name: 'id' | 'content'): readonly unknown[] => {
    const path = `${option}.${name}`;
    return items.map((item) => access(source[name], item, entry, path));
  };
  const { scope } = source;
  const isMarked = isInvocation(by) ? isMarkedFinal(by) : by['final?'] === true;
  return {
    by,
    ids: select('id'),
    ...(source.content !== undefined && { contents: select('content') }),
    ...(typeof scope === 'string' && { scopes: items.map((item) => (isFields(item) ? item[scope] : undefined)) }),
    scope: scope && access(scope, start.value, start, `${option}.scope`),
    isComplete:
      typeof complete === 'function' ? complete(entry) : complete === 'every' || (complete === 'final' && isMarked),
  };
}

function itemsOf(source: EffectSource, entry: Operation, option: string): readonly unknown[] {
  const items = access(source.items, entry.value, entry, `${option}.items`) ?? [];
  if (Array.isArray(items)) return items;
  throw valueError(entry, `${show(items)} in "${entry.f}" is not an array; select the array with ${option}.items`);
}
