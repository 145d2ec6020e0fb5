import { identityOf } from '../../history/canonical.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { type Few, membersIn, withMember } from '../core/few.ts';
import type { Attempt, Sighting } from './effects.ts';

/** All the attempts that share an id. There may be millions of requests, so it stores little and derives the rest. */
export class LogicalRequest {
  #attempts: Few<Attempt>;
  /** Where `first` is among the attempts of its sender, if requests are ordered by sender. */
  #place: { readonly lane: unknown; readonly position: number } | undefined;
  /** The first attempt that did not fail; the first one, if all failed. */
  first: Attempt;
  /** The index at which `first` began. Undefined if all attempts failed. */
  possibleSince: number | undefined;
  /** The index of the earliest acknowledgement. */
  acknowledgedAt: number | undefined;
  // The remaining fields are scratch state for a comparison. The same effects appear in many reads, so storing the
  // state here is much cheaper than building a map for each read.
  /**
   * `foundIn` is the most recently scanned sequence of sightings that contained the effect, and `foundBy` is the
   * effect's first sighting in that sequence.
   */
  foundIn: readonly Sighting[] | undefined;
  foundBy: Sighting | undefined;
  /** The read that completed first among those that listed the effect, and the content that it showed. */
  listedBy: Sighting | undefined;
  listedContent: unknown;

  /** @param position among all attempts, if requests are ordered by sender */
  constructor(attempt: Attempt, position: number | undefined) {
    this.#attempts = this.first = attempt;
    this.#place = placeOf(attempt, position);
    this.#note(attempt);
  }

  addRetry(attempt: Attempt, position: number | undefined): void {
    this.#attempts = withMember(this.#attempts, attempt);
    if (this.possibleSince === undefined && isPossible(attempt)) {
      this.first = attempt;
      this.#place = placeOf(attempt, position);
    }
    this.#note(attempt);
  }

  #note(attempt: Attempt): void {
    if (isPossible(attempt)) this.possibleSince ??= attempt.operation.invoke.index;
    const index = acknowledgementOf(attempt)?.index;
    if (index !== undefined && index < (this.acknowledgedAt ?? Infinity)) this.acknowledgedAt = index;
  }

  get id(): unknown {
    return this.first.id;
  }

  get attempts(): readonly Attempt[] {
    return membersIn(this.#attempts);
  }

  get isRetried(): boolean {
    return this.#attempts !== this.first;
  }

  /** The attempt with the earliest acknowledgement. */
  get acknowledged(): Attempt | undefined {
    if (this.acknowledgedAt === undefined) return undefined;
    if (!this.isRetried) return this.first;
    return this.attempts.find((attempt) => acknowledgementOf(attempt)?.index === this.acknowledgedAt);
  }

  /**
   * Identifies the group within which requests are ordered, such as one sender's requests. Within a lane, `a` must take
   * effect before `b` if `a.until < b.from`.
   */
  get lane(): unknown {
    return this.#place?.lane;
  }

  get from(): number {
    return this.#place?.position ?? this.first.operation.invoke.index;
  }

  get until(): number {
    return this.#place?.position ?? this.acknowledgedAt ?? Infinity;
  }
}

/**
 * The attempts of a request that may have caused its effect: the successful attempts if there are any, otherwise the
 * attempts that did not fail, and otherwise all attempts.
 */
export function candidatesAmong(attempts: readonly Attempt[]): readonly Attempt[] {
  const succeeded = attempts.filter(({ operation }) => operation.outcome === 'ok');
  if (succeeded.length > 0) return succeeded;
  return attempts.some(isPossible) ? attempts.filter(isPossible) : attempts;
}

/** The entry after which the effect of an attempt is guaranteed. */
export function acknowledgementOf({ operation, acknowledged }: Attempt): Operation | undefined {
  if (acknowledged !== undefined) return acknowledged ?? undefined;
  return operation.outcome === 'ok' ? operation.completion : undefined;
}

function placeOf({ sender, operation }: Attempt, position: number | undefined) {
  return position === undefined ? undefined : { lane: identityOf(sender ?? operation.invoke.process), position };
}

function isPossible({ operation }: Attempt): boolean {
  return operation.outcome !== 'fail';
}
