import { type Declarations, withDeclarations } from '../../../history/declarations.ts';
import { History } from '../../../history/history.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import type { Vocabulary } from '../../../history/text/vocabulary.ts';
import type { Limitation } from '../../availability/majority-serves.ts';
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
   * quorum, and `total-availability` for any server. The claim must list a guarantee of consistency (CP) or convergence
   * (AP) itself. Omitted for a system that makes no such choice, such as an application in front of a database.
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
  /** Exceptions to `majority-serves`. */
  readonly limitations?: readonly Limitation[];
  readonly statement: string;
  /** Notes that appear with every result, such as a way in which a model is stronger than the real system. */
  readonly caveats?: readonly string[];
  /** The system's guarantees. Each run is checked against all of them. */
  readonly guarantees: readonly Guarantee[];
  /** Properties that the system gives up on purpose. Trade-offs are measured, and never fail a run. */
  readonly tradeoffs: readonly Tradeoff[];
}

/** The guarantees that every claim includes. They appear in results only when they are violated. */
export const IMPLICIT_GUARANTEES: readonly Guarantee[] = [INVARIANTS, NO_LIVELOCK];

/**
 * Converts a claim's operation declarations to the plain data stored in a history's header. Fills in defaults and drops
 * functions.
 */
export function declarationsFor({ cap, operations }: Pick<HistoryClaim, 'cap' | 'operations'>): Declarations {
  const requires = cap === undefined ? 'dependency' : cap === 'CP' ? 'quorum' : 'any-server';
  return Object.fromEntries(
    Object.entries(operations).map(([f, declaration]) => {
      const data = Object.entries(declaration).filter(
        ([, field]) => field !== undefined && typeof field !== 'function',
      );
      return [f, { requires, access: declaration.access, ...Object.fromEntries(data) }];
    }),
  );
}

/**
 * Writes a claim's declarations into the entries of a history, so that verdicts depend on the history alone. The header
 * gets the plain data, and each invocation gets the result of its `needs`.
 */
export function declareOperations(
  entries: readonly Operation[],
  claim: Pick<HistoryClaim, 'cap' | 'operations'>,
): readonly Operation[] {
  const withHeader = withDeclarations(entries, declarationsFor(claim));
  if (Object.values(claim.operations).every((declaration) => declaration.needs === undefined)) return withHeader;
  const history = new History(withHeader, { approximateTime: true });
  const requests = new Map(history.invocations.map((request) => [request.invoke, request]));
  return withHeader.map((entry) => {
    const request = requests.get(entry);
    const needs = request && (entry['needs'] ?? claim.operations[entry.f]?.needs?.(entry.value, { history, request }));
    return needs === undefined ? entry : { ...entry, needs };
  });
}

/** Finds a claim's guarantee by name. It may be missing if the results come from another version of the system. */
export function findGuarantee(
  name: string,
  claim: Pick<HistoryClaim, 'guarantees'> | undefined,
): Guarantee | undefined {
  return [...(claim?.guarantees ?? []), ...IMPLICIT_GUARANTEES].find((guarantee) => guarantee.name === name);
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
