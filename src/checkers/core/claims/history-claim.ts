import { type Declarations, withDeclarations } from '../../../history/declarations.ts';
import { History } from '../../../history/history.ts';
import { show } from '../../../history/history-error.ts';
import { whyInvalidNeeds } from '../../../history/needs.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import type { Vocabulary } from '../../../history/text/vocabulary.ts';
import { InvalidTestError } from '../../../support/errors.ts';
import type { OutcomeBounds } from '../../availability/degradation.ts';
import type { Limitation } from '../../availability/majority-serves.ts';
import { IMPLICIT_LIVENESS } from '../../recovery/liveness.ts';
import type { Guarantee, Tradeoff } from '../guarantee.ts';
import { INVARIANTS, NO_LIVELOCK } from '../implicit-guarantees.ts';

/**
 * The choice under a partition: CP refuses requests that it cannot serve consistently, AP answers and converges later.
 */
export type CapChoice = 'CP' | 'AP';

/** The part of a claim that is checked against a history. */
export interface HistoryClaim extends Vocabulary {
  /**
   * Adds the guarantees that follow from what each operation `requires`: `minority-refuses` and `majority-serves` for a
   * quorum, `total-availability` for any server, and `dependencies-suffice` for a dependency. The claim must list the
   * guarantees of consistency (CP), or of convergence on a right value (AP), itself. Omitted for a system that makes no such choice, such as an application in front of a database.
   */
  readonly cap?: CapChoice;
  /** Where `cap` applies, in a sentence for reports: to which operations, and within or across regions. */
  readonly scope?: string;
  /**
   * If `cap` applies only to some requests, describes which ones, such as `eventually consistent reads`. Reports show
   * this next to the verdict.
   */
  readonly capOnlyFor?: string;
  /**
   * How long a connected majority may take to serve again after a fault begins or ends, in microseconds. Default: the
   * recovery time.
   */
  readonly failoverMicros?: number;
  /**
   * Set if each client talks only to its local server, so that it is owed nothing while that server is unusable. By
   * default, a client must fail over to another one.
   */
  readonly hasPinnedClients?: boolean;
  /**
   * Exceptions to `majority-serves` and `dependencies-suffice`. `slow-leader` declares that a slow or lossy leader may
   * keep its role, and serve nobody.
   */
  readonly limitations?: readonly (Limitation | 'slow-leader')[];
  /**
   * Bounds the rejections, fallbacks and stray failures that faults make more frequent, as in
   * `{ write: { 'over quota': 30 }, read: { fallback: 50 } }`. If one rises without a bound, the result is `unknown`.
   */
  readonly maxPercentInFaults?: OutcomeBounds;
  /** Why some properties in the overview don't apply, in a few words, as in `{ convergence: 'one copy' }`. */
  readonly doesNotApply?: Readonly<Partial<Record<NonNullable<Guarantee['property']>['name'], string>>>;
  readonly statement: string;
  /** Notes that appear with every result, such as a way in which a model is stronger than the real system. */
  readonly caveats?: readonly string[];
  /** The system's guarantees. Each run is checked against all of them. */
  readonly guarantees: readonly Guarantee[];
  /** Its prices: what the system gives up on purpose. They are measured, and never fail a run. */
  readonly tradeoffs: readonly Tradeoff[];
}

/** The guarantees that every claim includes. They appear in results only when they are violated. */
export const IMPLICIT_GUARANTEES: readonly Guarantee[] = [INVARIANTS, NO_LIVELOCK, IMPLICIT_LIVENESS];

/** The listed guarantees, followed by the implicit ones that they don't replace. */
export function withImplicit(listed: readonly Guarantee[]): readonly Guarantee[] {
  return [...listed, ...IMPLICIT_GUARANTEES.filter((implicit) => listed.every(({ name }) => name !== implicit.name))];
}

/** The part of a claim that is written into its histories. */
export type DeclaringClaim = Pick<HistoryClaim, 'cap' | 'operations' | 'hasPinnedClients'>;

/**
 * Converts a claim's operation declarations to the plain data stored in a history's header. Fills in defaults and drops
 * functions.
 */
export function declarationsFor({ cap, operations, hasPinnedClients }: DeclaringClaim): Declarations {
  const requires = cap === undefined ? 'dependency' : cap === 'CP' ? 'quorum' : 'any-server';
  return Object.fromEntries(
    Object.entries(operations).map(([f, declaration]) => {
      // The invocations record what a function returns for `needs`. The header shows that there is one.
      const plain = typeof declaration.needs === 'function' ? { ...declaration, needs: [] } : declaration;
      const data = Object.entries(plain).filter(([, field]) => field !== undefined && typeof field !== 'function');
      const pinned = hasPinnedClients === true && { isPinned: true };
      return [f, { requires, access: declaration.access, ...Object.fromEntries(data), ...pinned }];
    }),
  );
}

/**
 * Writes a claim's declarations into the entries of a history, so that verdicts depend on the history alone. The header
 * gets the plain data, and each invocation gets the result of its `needs`.
 *
 * @throws InvalidTestError if that result is invalid
 */
export function declareOperations(entries: readonly Operation[], claim: DeclaringClaim): readonly Operation[] {
  const withHeader = withDeclarations(entries, declarationsFor(claim));
  if (Object.values(claim.operations).every((declaration) => typeof declaration.needs !== 'function'))
    return withHeader;
  const history = new History(withHeader, { approximateTime: true });
  const requests = new Map(history.invocations.map((request) => [request.invoke, request]));
  return withHeader.map((entry) => {
    const request = requests.get(entry);
    const needsOf = claim.operations[entry.f]?.needs;
    if (request === undefined || typeof needsOf !== 'function' || entry['needs'] !== undefined) return entry;
    const needs = needsOf(entry.value, { history, request });
    const problem = whyInvalidNeeds(needs);
    if (problem === undefined) return { ...entry, needs };
    throw new InvalidTestError(
      `"needs" of ${entry.f} returned something invalid for ${show(entry.value)}: ${problem}.`,
    );
  });
}

/** Finds a claim's guarantee by name. It may be missing if the results come from another version of the system. */
export function findGuarantee(
  name: string,
  claim: Pick<HistoryClaim, 'guarantees'> | undefined,
): Guarantee | undefined {
  return withImplicit(claim?.guarantees ?? []).find((guarantee) => guarantee.name === name);
}

/** The explanation that a guarantee gives for a kind of anomaly; undefined for a kind that it does not list. */
export function anomalySentence(
  guarantee: string,
  kind: string,
  claim: Pick<HistoryClaim, 'guarantees'> | undefined,
): string | undefined {
  const anomalies = findGuarantee(guarantee, claim)?.anomalies ?? {};
  return Object.hasOwn(anomalies, kind) ? anomalies[kind] : undefined;
}
