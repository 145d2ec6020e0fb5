import { canonicalText, identityOf } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { countOf, listText } from '../../text/plain-text.ts';
import { isInvocation } from '../evidence.ts';
import { Findings } from '../findings.ts';
import { ifViolated, type IncrementalCheck } from '../online/incremental-check.ts';
import { resultOf } from '../values.ts';
import { type Verdict, verdictOf, type Violated } from '../verdict.ts';
import { compareEffects, type EffectCounts } from './compare-effects.ts';
import { type Attempt, type Effects, type Sighting, startOf } from './effects.ts';
import type { EffectSource, ExactlyOnceOptions, SightingSource } from './options.ts';
import { attemptsOf, sightingOf } from './read-effects.ts';

/** A comparison is linear in the retained state, so an automatic one waits for this share of new entries. */
const NEWS_PER_COMPARISON = 1 / 8;

/** The counts that sum over sightings. */
const SUMS = ['effects', 'duplicates', 'expected'] as const;

/** Collects requests and sightings for `compareEffects`, and reduces checked reads to the effects that were new in them. */
export class ExactlyOnceCheck implements IncrementalCheck {
  readonly #options: ExactlyOnceOptions;
  readonly #kinds: Effects['kinds'];
  readonly #maxInDoubt: number;
  readonly #attempts: Attempt[] = [];
  readonly #deliveries: Sighting[] = [];
  /** In the order of their completions: the reduced reads, and the others. */
  readonly #reduced: Sighting[] = [];
  #reads: Sighting[] = [];
  /** The texts of the effects in the reduced reads, with scope and content. */
  readonly #listed = new Set<string>();
  /** The counts that the reduction has removed. */
  readonly #removed = { effects: 0, duplicates: 0, expected: 0 };
  /** The deliveries without a known outcome. */
  #inDoubt = 0;
  readonly #names = new Set<string>();
  readonly #present = new Set<EffectSource>();
  /** The number of completions and effects since the last comparison. */
  #news = 0;
  /** The first scope of each request, if reads can be complete before the end. */
  readonly #scopes = new Map<unknown, unknown>();
  /** Whether a request was retried in another scope. The reads that must list it then depend on later outcomes. */
  #hasMovedRequest = false;

  constructor(options: ExactlyOnceOptions, kinds: Effects['kinds'], maxInDoubt: number) {
    this.#options = options;
    this.#kinds = kinds;
    this.#maxInDoubt = maxInDoubt;
  }

  invoke(call: Invocation): () => void {
    const { requests, reads, deliveries } = this.#options;
    const { f } = call.invoke;
    this.#names.add(f);
    if (this.#selects(requests, f, false)) for (const one of attemptsOf(call, requests)) this.#addAttempt(one);
    const isRead = this.#selects(reads, f, false);
    const isDelivery = this.#selects(deliveries, f, false);
    if (isDelivery) this.#inDoubt++;
    return () => {
      this.#news++;
      if (isDelivery && call.outcome !== 'info') this.#inDoubt--;
      if (call.outcome === 'ok') this.#see(call, isRead, isDelivery);
    };
  }

  observe(entry: Operation): void {
    if (entry.process === 'nemesis') return;
    const { reads, deliveries } = this.#options;
    this.#names.add(entry.f);
    this.#see(entry, this.#selects(reads, entry.f, true), this.#selects(deliveries, entry.f, true));
  }

  violation(isThorough: boolean): Violated | undefined {
    const kept = this.#attempts.length + this.#deliveries.length;
    if (this.#news === 0 || (!isThorough && this.#news < NEWS_PER_COMPARISON * kept)) return undefined;
    this.#news = 0;
    const findings = new Findings();
    const counts = this.#compare(true, findings);
    const violation = ifViolated(verdictOf(findings.all(), counts));
    // Whether two effects are out of order can depend on attempts that fail later, so then all reads stay.
    if (violation === undefined && this.#options.order === undefined && !this.#hasMovedRequest && this.#reduceReads()) {
      const after = this.#compare(true, new Findings());
      for (const name of SUMS) this.#removed[name] += counts[name] - after[name];
    }
    return violation;
  }

  end(): Verdict {
    const findings = new Findings();
    const counts = this.#compare(false, findings);
    const absent = this.#describeAbsent();
    const untested =
      counts.expected > 0
        ? undefined
        : counts.acknowledged === 0
          ? 'no request was acknowledged'
          : 'no acknowledged request was due; end the test by reading or draining everything';
    const verdict = verdictOf(findings.all(), counts, absent ?? untested);
    if (verdict.verdict === 'violated' && absent !== undefined) return { ...verdict, hints: [absent] };
    if (verdict.verdict !== 'holds' || counts.unchecked === 0) return verdict;
    const unchecked = countOf(counts.unchecked, 'acknowledged request');
    return { ...verdict, assumed: [`no loss among ${unchecked} that no later read or delivery could confirm`] };
  }

  #addAttempt(attempt: Attempt): void {
    this.#attempts.push(attempt);
    if (attempt.scope === undefined || (this.#options.reads?.complete ?? 'last') === 'last') return;
    const [id, scope] = [identityOf(attempt.id), identityOf(attempt.scope)];
    if (!this.#scopes.has(id)) this.#scopes.set(id, scope);
    this.#hasMovedRequest ||= this.#scopes.get(id) !== scope;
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
    if (isRead) add(this.#reads, sightingOf(by, reads!, 'reads', reads!.complete));
    if (isDelivery) add(this.#deliveries, sightingOf(by, deliveries!, 'deliveries', deliveries!.due));
  }

  #compare(isPrefix: boolean, findings: Findings): EffectCounts {
    const { reads, deliveries, order, atLeastOnce = false } = this.#options;
    const { due = 'end' } = deliveries ?? {};
    const last = isPrefix || (reads?.complete ?? 'last') !== 'last' ? new Set() : this.#lastReads();
    const marked = this.#reads.map((read) => ({
      ...read,
      isComplete: last.has(read) || (read.isComplete === true && !(isPrefix && this.#hasMovedRequest)),
    }));
    // A failure can change the position of a request, and an open delivery can turn out to be the first of an item.
    const isOrderFinal = !isPrefix || (order === 'real-time' && !(atLeastOnce && deliveries !== undefined));
    const counts = compareEffects(
      {
        attempts: this.#attempts,
        ...(reads && { reads: [...this.#reduced, ...marked] }),
        ...(deliveries && { deliveries: this.#deliveries }),
        ...(order && isOrderFinal && { order }),
        due: typeof due === 'string' ? due : 'drained',
        inDoubt: this.#inDoubt === 0 ? 0 : this.#inDoubt * this.#maxInDoubt,
        kinds: this.#kinds,
        isPrefix,
      },
      findings,
    );
    for (const name of SUMS) counts[name] += this.#removed[name];
    return counts;
  }

  /** The read of each scope that began last. */
  #lastReads(): ReadonlySet<Sighting> {
    const byStart = this.#reads.toSorted((a, b) => startOf(a.by) - startOf(b.by));
    return new Set(new Map(byStart.map((read) => [identityOf(read.scope), read])).values());
  }

  /**
   * Reduces all reads but the last of each scope. A later event can only show that an effect should not have been
   * listed, and its first listing is enough for that. Returns whether any read was reduced.
   */
  #reduceReads(): boolean {
    const last = this.#lastReads();
    const superseded = this.#reads.filter((read) => !last.has(read));
    this.#reads = this.#reads.filter((read) => last.has(read));
    for (const { by, scope, ids, contents } of superseded) {
      const isNew = ids.map((id, i) => {
        const text = canonicalText([scope, id, contents?.[i]]);
        return this.#listed.size < this.#listed.add(text).size;
      });
      if (!isNew.includes(true)) continue;
      this.#reduced.push({
        by: isInvocation(by) ? { ...by, completion: { ...resultOf(by), value: null } } : { ...by, value: null },
        scope,
        ids: ids.filter((_, i) => isNew[i]),
        ...(contents && { contents: contents.filter((_, i) => isNew[i]) }),
      });
    }
    return superseded.length > 0;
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
