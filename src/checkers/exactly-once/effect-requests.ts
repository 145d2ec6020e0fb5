import { groupBy } from '../../support/group-by.ts';
import { identityOf, isPlainObject, sameValue } from '../../history/canonical.ts';
import type { Operation } from '../../history/operation.generated.ts';
import type { Attempt, Effects, Sighting } from './effects.ts';

/** A logical request, made up of all the attempts that share an id. */
export interface Request {
  readonly id: unknown;
  readonly attempts: readonly Attempt[];
  /** The first attempt that did not fail; the first one, if all failed. */
  readonly first: Attempt;
  /**
   * The attempts that may have caused the effect: the successful attempts if there are any, otherwise the attempts that
   * did not fail, and otherwise all attempts.
   */
  readonly candidates: readonly Attempt[];
  /** The earliest acknowledgement. */
  readonly acknowledged: { readonly attempt: Attempt; readonly entry: Operation } | undefined;
  /**
   * Identifies the group within which requests are ordered, such as one sender's requests. Within a lane, `a` must take
   * effect before `b` if `a.until < b.from`.
   */
  readonly lane: unknown;
  readonly from: number;
  readonly until: number;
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
  isLost: boolean;
}

/** The requests by the identity of their ids. O(attempts). */
export function groupRequests({ attempts, order }: Effects): ReadonlyMap<unknown, Request> {
  const positions = new Map(order === 'per-sender' ? attempts.map((attempt, i) => [attempt, i]) : []);
  const requests = new Map<unknown, Request>();
  for (const [identity, retries] of groupBy(attempts, ({ id }) => identityOf(id))) {
    const first = retries.find(isPossible) ?? retries[0]!;
    const acknowledged = firstAcknowledgement(retries);
    const position = positions.get(first);
    requests.set(identity, {
      id: first.id,
      attempts: retries,
      first,
      candidates: candidatesOf(retries),
      acknowledged,
      lane: position === undefined ? undefined : identityOf(first.sender ?? first.operation.invoke.process),
      from: position ?? first.operation.invoke.index,
      until: position ?? acknowledged?.entry.index ?? Infinity,
      foundIn: undefined,
      foundBy: undefined,
      listedBy: undefined,
      listedContent: undefined,
      isLost: false,
    });
  }
  return requests;
}

function isPossible({ operation }: Attempt): boolean {
  return operation.outcome !== 'fail';
}

function candidatesOf(retries: readonly Attempt[]): readonly Attempt[] {
  if (retries.length === 1) return retries;
  const succeeded = retries.filter(({ operation }) => operation.outcome === 'ok');
  return [succeeded, retries.filter(isPossible)].find(({ length }) => length > 0) ?? retries;
}

function firstAcknowledgement(attempts: readonly Attempt[]): Request['acknowledged'] {
  let earliest: Request['acknowledged'];
  for (const attempt of attempts) {
    const { operation, acknowledged: entry = operation.outcome === 'ok' ? operation.completion : null } = attempt;
    if (entry && entry.index < (earliest?.entry.index ?? Infinity)) earliest = { attempt, entry };
  }
  return earliest;
}

/** Whether the effect of an attempt belongs in a scope. */
export function belongsIn(attempt: Attempt, scope: unknown): boolean {
  return scope === undefined || attempt.scope === undefined || sameValue(attempt.scope, scope);
}

/** Whether an attempt requested this content. Flat objects, the common case, are compared without serializing. */
export function hasContent({ content }: Attempt, found: unknown): boolean {
  const isFlatCopy =
    isPlainObject(content) &&
    isPlainObject(found) &&
    Object.keys(content).every((name) => content[name] === found[name]) &&
    Object.keys(found).every((name) => name in content);
  return isFlatCopy || sameValue(content, found);
}
