// The CAP choice belongs to an operation, and follows from what it requires. The operations that make the same choice
// are a half of their claim.
import { type OperationClass, requiresQuorum } from '../../../history/declarations.ts';
import type { Guarantee } from '../guarantee.ts';
import { type CapChoice, declarationsFor, type HistoryClaim } from './history-claim.ts';

/** The part of a claim that gives its halves. Reports before 1.6 didn't store the operations. */
export type ChoosingClaim = Pick<HistoryClaim, 'cap'> & Partial<Pick<HistoryClaim, 'operations'>>;

/** A kind of request, with its choice. */
export interface OperationChoice {
  readonly name: string;
  readonly access: 'read' | 'write';
  /** Undefined if it makes neither choice, or if its claim has no `cap`. */
  readonly cap: CapChoice | undefined;
}

/** The choice that follows from what an operation requires. */
export function capOf(declared: OperationClass): CapChoice | undefined {
  if (declared.access === 'local') return undefined;
  if (requiresQuorum(declared)) return 'CP';
  return declared.requires === 'any-server' ? 'AP' : undefined;
}

/** A claim's operations in their declared order, without the `local` ones. */
export function choicesOf(claim: ChoosingClaim): readonly OperationChoice[] {
  return Object.entries(declarationsFor({ operations: {}, ...claim })).flatMap(([name, declared]) =>
    declared.access === 'local' ? [] : { name, access: declared.access, cap: claim.cap && capOf(declared) },
  );
}

/** The names of the operations that make a choice or, for undefined, neither. */
export function operationsChoosing(claim: ChoosingClaim, cap: CapChoice | undefined): readonly string[] {
  return choicesOf(claim).flatMap((one) => (one.cap === cap ? one.name : []));
}

/** The choices that a claim makes, beginning with its `cap`. */
export function halvesOf(claim: ChoosingClaim): readonly CapChoice[] {
  return [...new Set([claim.cap, ...choicesOf(claim).map(({ cap }) => cap)])].filter((cap) => cap !== undefined);
}

/** Such as `CP + AP`. Undefined without a choice. */
export function describeHalves(claim: ChoosingClaim): string | undefined {
  return claim.cap && halvesOf(claim).join(' + ');
}

export function isConvergence({ property }: Pick<Guarantee, 'property'>): boolean {
  return property?.name === 'convergence' || property?.name === 'converged-values';
}

/** The operations that a guarantee is about. See `Guarantee.covers`. */
export function operationsCoveredBy(guarantee: Guarantee, claim: ChoosingClaim): readonly string[] {
  const { covers, property } = guarantee;
  const declarations = Object.entries(declarationsFor({ operations: {}, ...claim }));
  const select = (isCovered: (f: string, declared: OperationClass) => boolean): readonly string[] =>
    declarations.filter(([f, declared]) => isCovered(f, declared)).map(([f]) => f);
  if (covers !== undefined) return select(typeof covers === 'function' ? covers : (f) => covers.includes(f));
  if (property === undefined) return [];
  const hasBothHalves = halvesOf(claim).length > 1;
  const otherHalf = isConvergence(guarantee) ? 'CP' : 'AP';
  return select((_, declared) => !hasBothHalves || capOf(declared) !== otherHalf);
}

/** Whether a guarantee counts towards the verdict on a half. One that is about neither half counts towards both. */
export function countsFor(
  claim: ChoosingClaim & Pick<HistoryClaim, 'guarantees'>,
  half: CapChoice,
  name: string | undefined,
): boolean {
  const guarantee = claim.guarantees.find((one) => one.name === name);
  if (guarantee === undefined) return true;
  if (guarantee.choice !== undefined) return (guarantee.choice.cap ?? half) === half;
  const covered = operationsCoveredBy(guarantee, claim);
  const caps = choicesOf(claim).flatMap(({ name, cap }) => (covered.includes(name) && cap) || []);
  return caps.length === 0 || caps.includes(half);
}
