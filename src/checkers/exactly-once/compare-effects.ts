import { canonicalText, identityOf, sameValue, ValueTable } from '../../history/canonical.ts';
import { isErrorAmong } from '../../history/error-names.ts';
import type { Sentence } from '../../history/text/sentence.ts';
import type { Findings } from '../core/findings.ts';
import { endOf, startOf } from '../core/operations/precedence.ts';
import { EffectSentences, type Seen } from './effect-sentences.ts';
import { type Attempt, belongsIn, type EffectAnomaly, type Effects, type Sighting } from './effects.ts';
import { candidatesAmong, LogicalRequest } from './logical-request.ts';

/** How thoroughly {@link compareEffects} tested the rules. */
export type EffectCounts = {
  /** The number of distinct ids, and how many of them had several attempts. */
  requests: number;
  retried: number;
  acknowledged: number;
  /** Requests that took effect although no attempt was acknowledged. */
  recovered: number;
  /** Effects in all reads and deliveries, and the duplicates among them. */
  effects: number;
  duplicates: number;
  /** The number of times that a request was required to be present. */
  expected: number;
  /**
   * Acknowledged requests that were never seen but cannot be called lost, either because they were not yet due or
   * because a delivery with an unknown outcome may have consumed them.
   */
  unchecked: number;
  /**
   * The number of effects whose order could be checked, because an earlier effect was seen in the same lane (see
   * `LogicalRequest.lane`).
   */
  ordered: number;
};

/**
 * Compares requests with their effects, and adds the anomalies that `effects.kinds` selects to `findings`. This is
 * `exactlyOnce` for checks that read the history themselves. O(attempts + effects + expected), apart from sorting.
 */
export function compareEffects(effects: Effects, findings: Findings): EffectCounts {
  const ids = new ValueTable();
  const numbers = Int32Array.from(effects.attempts, ({ id }) => ids.idOf(id));
  return new EffectComparison(effects, { ids, numbers }, findings).run();
}

/** Numbers for the ids of requests, which several comparisons can share. */
export interface Numbering {
  readonly ids: ValueTable;
  /** For each attempt, the number of its id. */
  readonly numbers: Int32Array;
}

/** Maps each lane (a group of requests that must stay in order) to the effect of the newest request seen so far. */
type Latest = Map<unknown, Seen>;

/** Up to this many attempts of a request are compared with each effect one by one. */
const FEW_ATTEMPTS = 8;

/** {@link compareEffects} for a caller that has numbered the ids. */
export class EffectComparison {
  readonly #effects: Effects;
  readonly #findings: Findings;
  readonly #ids: ValueTable;
  /** In the order of their first attempts. */
  readonly #requests: LogicalRequest[] = [];
  /** The requests by the numbers of their ids. */
  readonly #byId: (LogicalRequest | undefined)[];
  readonly #distinct = new Map<LogicalRequest, readonly Attempt[]>();
  readonly #lost = new Set<LogicalRequest>();
  readonly #byScope: ReadonlyMap<unknown, readonly LogicalRequest[]>;
  readonly #matches: NonNullable<Effects['matches']>;
  readonly #counts = { effects: 0, duplicates: 0, expected: 0, ordered: 0 };

  constructor(effects: Effects, { ids, numbers }: Numbering, findings: Findings) {
    this.#effects = effects;
    this.#findings = findings;
    this.#matches = effects.matches ?? sameValue;
    this.#ids = ids;
    this.#byId = new Array<LogicalRequest | undefined>(ids.values.length);
    effects.attempts.forEach((attempt, i) => {
      const position = effects.order === 'per-sender' ? i : undefined;
      const known = this.#byId[numbers[i]!];
      if (known !== undefined) known.addRetry(attempt, position);
      else this.#requests.push((this.#byId[numbers[i]!] = new LogicalRequest(attempt, position)));
    });
    const listedIn = this.#listedScopes();
    this.#byScope = Map.groupBy(this.#requests, (request) => identityOf(listedIn.get(request) ?? scopeOf(request)));
  }

  run(): EffectCounts {
    const { reads, deliveries } = this.#effects;
    if (reads !== undefined) this.#checkReads(reads);
    if (deliveries !== undefined) this.#checkDeliveries(deliveries);
    const counts = { requests: this.#requests.length, retried: 0, acknowledged: 0, recovered: 0, unchecked: 0 };
    for (const request of this.#requests) {
      if (request.isRetried) counts.retried++;
      if (request.acknowledgedAt === undefined) counts.recovered += Number(request.foundBy !== undefined);
      else {
        counts.acknowledged++;
        if (request.foundBy === undefined && !this.#lost.has(request)) counts.unchecked++;
      }
    }
    return { ...counts, ...this.#counts };
  }

  /**
   * Determines the scope of each retried request that was never acknowledged. Any of its attempts may have taken
   * effect, so the first read that lists the effect decides.
   */
  #listedScopes(): ReadonlyMap<LogicalRequest, unknown> {
    const scopes = new Map<LogicalRequest, unknown>();
    const undecided = new Set(this.#requests.filter(isUndecided));
    if (undecided.size === 0) return scopes;
    for (const { scope, ids } of (this.#effects.reads ?? []).toSorted((a, b) => endOf(a.by) - endOf(b.by)))
      for (const id of ids) {
        const request = this.#byId[this.#ids.idOf(id)];
        if (request === undefined || !undecided.has(request) || scopes.has(request)) continue;
        const candidates = candidatesAmong(this.#distinctAttempts(request));
        if (candidates.some((attempt) => sameValue(attempt.scope, scope))) scopes.set(request, scope);
      }
    return scopes;
  }

  #checkReads(reads: readonly Sighting[]): void {
    const text = new EffectSentences('reads', this.#effects);
    // Sort by completion, so that each read is scanned after all the reads that finished before it began.
    for (const read of reads.toSorted((a, b) => endOf(a.by) - endOf(b.by))) {
      const sequence = [read];
      this.#scan(sequence, text, read);
      const start = startOf(read.by);
      for (const request of read.isComplete === true ? this.#requestsIn(read.scope) : []) {
        const isAcknowledged = (request.acknowledgedAt ?? Infinity) < start;
        const earlier = isAcknowledged || request.first.acknowledged === null ? undefined : request.listedBy;
        if (!isAcknowledged && (earlier === undefined || endOf(earlier.by) > start)) continue;
        this.#counts.expected++;
        if (request.foundIn !== sequence) this.#addLost(request, () => text.unlisted(request, read, earlier));
      }
    }
  }

  #checkDeliveries(deliveries: readonly Sighting[]): void {
    const { due = 'end', inDoubt = 0 } = this.#effects;
    const text = new EffectSentences('deliveries', this.#effects);
    const missing: (readonly [LogicalRequest, () => Sentence])[] = [];
    for (const [scope, stream] of this.#streamsOf(deliveries)) {
      const latest = this.#scan(stream, text);
      if (this.#effects.isPrefix === true) continue;
      const drain = stream.findLast(({ isComplete }) => isComplete);
      for (const request of this.#requestsIn(scope)) {
        const index = request.acknowledgedAt;
        if (index === undefined) continue;
        const sighting = request.foundIn === stream ? request.foundBy : undefined;
        const later = successorOf(request, latest);
        const drained = drain !== undefined && startOf(drain.by) > index ? drain : undefined;
        if (sighting === undefined && due === 'drained' && later === undefined && drained === undefined) continue;
        this.#counts.expected++;
        if (sighting === undefined) missing.push([request, () => text.undelivered(request, scope, later, drained)]);
        else if (due === 'immediately' && startOf(sighting.by) > index)
          this.#addLost(request, () => text.late({ request, sighting }));
      }
    }
    if (missing.length > inDoubt) for (const [request, describe] of missing) this.#addLost(request, describe);
    else this.#counts.expected -= missing.length;
  }

  /**
   * Groups the deliveries by scope, sorted by start. A scope that has requests but no deliveries gets an empty stream.
   */
  #streamsOf(deliveries: readonly Sighting[]): readonly (readonly [scope: unknown, stream: readonly Sighting[]])[] {
    const sorted = deliveries.toSorted((a, b) => startOf(a.by) - startOf(b.by));
    const streams = Map.groupBy(sorted, ({ scope }) => identityOf(scope));
    const empty = [...this.#byScope].filter(([scope]) =>
      scope === undefined ? streams.size === 0 : !streams.has(scope) && !streams.has(undefined),
    );
    return [
      ...[...streams.values()].map((stream) => [stream[0]!.scope, stream] as const),
      ...empty.map(([, requests]) => [scopeOf(requests[0]!), []] as const),
    ];
  }

  #requestsIn(scope: unknown): Iterable<LogicalRequest> {
    if (scope === undefined) return this.#requests;
    return [...(this.#byScope.get(identityOf(scope)) ?? []), ...(this.#byScope.get(undefined) ?? [])];
  }

  /**
   * Checks every effect in `sightings`, which must be sorted by start. Concurrent sightings are unordered, so an
   * effect's order is checked only against earlier effects in its own sighting, and against sightings that completed
   * before its own began.
   */
  #scan(sightings: readonly Sighting[], text: EffectSentences, read?: Sighting): Latest {
    const { order } = this.#effects;
    const completed: Latest = new Map();
    const unrequested = new Map<number, Sighting>();
    const copies = new Map<number, { readonly id: unknown; readonly sightings: Sighting[] }>();
    const altered: Alteration[] = [];
    let open: { readonly end: number; readonly latest: Latest }[] = [];
    const closeBefore = (index: number): void => {
      for (const { end, latest } of open) if (end < index) latest.forEach((seen) => keepLatest(completed, seen));
      open = open.filter(({ end }) => end >= index);
    };
    for (const sighting of sightings) {
      const latest = order === undefined ? undefined : new Map<unknown, Seen>();
      if (latest !== undefined) {
        closeBefore(startOf(sighting.by));
        open.push({ end: endOf(sighting.by), latest });
      }
      this.#counts.effects += sighting.ids.length;
      sighting.ids.forEach((id, i) => {
        const identity = this.#ids.idOf(id);
        const request = this.#byId[identity];
        const first =
          request === undefined
            ? unrequested.get(identity)
            : request.foundIn === sightings
              ? request.foundBy
              : undefined;
        if (first !== undefined) {
          if (!copies.has(identity)) copies.set(identity, { id, sightings: [first] });
          copies.get(identity)!.sightings.push(sighting);
          this.#counts.duplicates++;
        } else if (request === undefined) unrequested.set(identity, sighting);
        else {
          request.foundIn = sightings;
          request.foundBy = sighting;
          if (request.listedBy === undefined) request.listedContent = read?.contents?.[i];
          request.listedBy ??= read;
        }
        if (request === undefined) return this.#add('phantom', () => text.phantom(id, sighting, undefined));
        const seen = { request, sighting };
        if (!this.#checkEffect(seen, i, text, altered) || latest === undefined) return;
        if (first === undefined) this.#checkOrder(seen, [latest, completed], text);
        keepLatest(latest, seen);
      });
    }
    closeBefore(Infinity);
    for (const [identity, copy] of copies)
      this.#add('duplicate', () => text.duplicate(copy.id, copy.sightings, this.#byId[identity]));
    // A duplicate comes first, since it may explain the other content. Its copies need not agree with each other.
    for (const { describe, changed } of altered)
      if (changed === undefined || !copies.has(this.#ids.idOf(changed.id))) this.#add('altered', describe);
    return completed;
  }

  /**
   * Checks that one of the request's attempts could have caused the effect at `position` in the sighting. Returns
   * whether the effect appeared in the right scope.
   */
  #checkEffect(seen: Seen, position: number, text: EffectSentences, altered: Alteration[]): boolean {
    const { request, sighting } = seen;
    const { first, possibleSince, isRetried } = request;
    const end = endOf(sighting.by);
    if (possibleSince === undefined || possibleSince > end) {
      const hasBegun = ({ operation }: Attempt): boolean => startOf(operation) < end;
      if (!hasBegun(request.attempts[0]!)) this.#add('phantom', () => text.phantom(request.id, sighting, request));
      else this.#add('failed', () => text.failed(seen, request.attempts.filter(hasBegun)));
    }
    const isExplained = (matches: (attempt: Attempt) => boolean): boolean => {
      if (!isRetried) return matches(first);
      const attempts = this.#distinctAttempts(request);
      const candidates = candidatesAmong(attempts);
      // An attempt that began after the effect was seen cannot be its cause.
      const causes = attempts.filter(({ operation }) => operation.outcome !== 'fail' && startOf(operation) < end);
      if (causes.length === 0) return candidates.some(matches);
      return causes.some(matches) && (this.#effects.isPrefix === true || candidates.some(matches));
    };
    const { scope, scopes, contents } = sighting;
    const isInScope = isExplained((attempt) => belongsIn(attempt, scope));
    const named = scopes?.[position] ?? scope;
    if (!isInScope) this.#add('misplaced', () => text.misplaced(seen));
    else if (!sameValue(named, scope)) this.#add('misplaced', () => text.mislabeled(seen, named));
    const content = contents?.[position];
    const matches = (attempt: Attempt): boolean =>
      (!isInScope || belongsIn(attempt, scope)) && (contents === undefined || this.#matches(attempt.content, content));
    if (possibleSince === undefined) return isInScope;
    if (contents !== undefined && !isExplained(matches))
      altered.push({ describe: () => text.altered(seen, content, matches) });
    else if (isInScope && isRetried) {
      this.#checkRefusals(seen, matches, text);
      if (!text.isAboutDeliveries) this.#checkSameListing(seen, content, text, altered);
    }
    return isInScope;
  }

  /**
   * Reports an effect whose request was refused with one of the `finalErrors`. A final error means that no attempt with
   * the same value may take effect.
   */
  #checkRefusals(seen: Seen, matches: (attempt: Attempt) => boolean, text: EffectSentences): void {
    const attempts = this.#distinctAttempts(seen.request);
    const refused = attempts.filter((attempt) => this.#isRefused(attempt));
    if (refused.length === 0) return;
    const refusals = attempts
      .filter(
        (one) => one.operation.outcome !== 'fail' && startOf(one.operation) < endOf(seen.sighting.by) && matches(one),
      )
      .map(({ operation }) => refused.find((other) => sameValue(other.operation.invoke.value, operation.invoke.value)));
    if (refusals.length > 0 && !refusals.includes(undefined))
      this.#add('failed', () => text.refused(seen, refusals[0]!));
  }

  /**
   * Checks that all reads agree on which attempt of a retried request took effect. Skipped if duplicates are allowed.
   */
  #checkSameListing(seen: Seen, content: unknown, text: EffectSentences, altered: Alteration[]): void {
    const { listedBy, listedContent } = seen.request;
    const attempts = this.#distinctAttempts(seen.request);
    if (this.#effects.kinds.duplicate === undefined) return;
    if (!attempts.some((one) => belongsIn(one, seen.sighting.scope) && belongsIn(one, listedBy!.scope)))
      this.#add('duplicate', () => text.moved(seen, listedBy!));
    else if (!this.#matches(listedContent ?? content, content ?? listedContent))
      altered.push({ describe: () => text.changed(seen, content), changed: seen.request });
  }

  /**
   * A request's attempts without those that repeat an earlier one, which can explain no other effect. Comparing every
   * read with every retry would take quadratic time.
   */
  #distinctAttempts(request: LogicalRequest): readonly Attempt[] {
    const { attempts } = request;
    if (attempts.length <= FEW_ATTEMPTS) return attempts;
    return this.#distinct.getOrInsertComputed(request, () => {
      // Only refusals are matched by the whole value, which may differ in each attempt.
      const hasRefusals = attempts.some((attempt) => this.#isRefused(attempt));
      const alike = Map.groupBy(attempts, (attempt) => {
        const { operation, scope, content } = attempt;
        const value = hasRefusals ? operation.invoke.value : null;
        return canonicalText([operation.outcome, this.#isRefused(attempt), { scope, content, value }]);
      });
      return [...alike.values()].map(([first]) => first!);
    });
  }

  #isRefused({ operation }: Attempt): boolean {
    return operation.outcome === 'fail' && isErrorAmong(operation.completion?.error, this.#effects.finalErrors ?? []);
  }

  #checkOrder(seen: Seen, earlier: readonly ReadonlyMap<unknown, Seen>[], text: EffectSentences): void {
    if (earlier.some((latest) => latest.has(seen.request.lane))) this.#counts.ordered++;
    const overtaking = earlier.map((latest) => successorOf(seen.request, latest)).find(Boolean);
    if (overtaking !== undefined)
      this.#add('reordered', () => text.reordered(overtaking, seen, this.#effects.order === 'real-time'));
  }

  #addLost(request: LogicalRequest, describe: () => Sentence): void {
    this.#lost.add(request);
    this.#add('lost', describe);
  }

  #add(anomaly: EffectAnomaly, describe: () => Sentence): void {
    const kind = this.#effects.kinds[anomaly];
    if (kind !== undefined) this.#findings.add(kind, describe);
  }
}

interface Alteration {
  readonly describe: () => Sentence;
  /** Set if the content fits the request, but differs from an earlier listing. */
  readonly changed?: LogicalRequest;
}

/** Whether a request was retried in another scope but never acknowledged, so that the scope of its effect is unknown. */
function isUndecided(request: LogicalRequest): boolean {
  if (request.acknowledgedAt !== undefined || !request.isRetried) return false;
  return request.attempts.some(({ scope }) => scope !== request.first.scope);
}

/** The scope in which the effect of a request is expected. */
function scopeOf({ acknowledged, first }: LogicalRequest): unknown {
  return (acknowledged ?? first).scope;
}

function keepLatest(latest: Latest, seen: Seen): void {
  const { lane, from } = seen.request;
  if (from > (latest.get(lane)?.request.from ?? -1)) latest.set(lane, seen);
}

/** Returns an effect that was already seen although it must come after this request, if there is one. */
function successorOf({ lane, until }: LogicalRequest, latest: ReadonlyMap<unknown, Seen>): Seen | undefined {
  const seen = latest.get(lane);
  return seen !== undefined && seen.request.from > until ? seen : undefined;
}
