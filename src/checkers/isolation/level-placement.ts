import type { Findings } from '../findings.ts';
import type { StepBudget } from '../graph/path.ts';
import type { Anomaly } from '../verdict.ts';
import { type Cycle, type CycleKind, type CyclesOfKind, reported } from './cycle-search.ts';
import { forbiddenCycles, forbids, impliedLevels, type IsolationLevel, isolationLevels, orderOf } from './level.ts';

/**
 * The verdict on one level. `explain` builds the anomalies that refute it, if possible without kinds that a satisfied
 * level rules out. `serialOrder` is an order of the transactions that proves it.
 */
export type LevelDecision =
  | { readonly verdict: 'holds'; readonly serialOrder?: () => Int32Array }
  | { readonly verdict: 'violated'; readonly explain: (isRuledOut: IsRuledOut) => readonly [Anomaly, ...Anomaly[]] }
  /** `reason` is set if something other than the step budget ended the search. */
  | { readonly verdict: 'unknown'; readonly reason?: string };

/** Whether the history can't have an anomaly of this kind, because it satisfies a level that forbids it. */
export type IsRuledOut = (kind: string) => boolean;

/** Limits of the searches for one level. */
export interface LevelBudget {
  readonly steps: StepBudget;
  /**
   * Expected cost of each pair of writers, in steps. A search whose pairs exceed the remaining steps is not started.
   */
  readonly stepsPerPair: number;
  /** A search whose pairs would take more is not started. */
  readonly memoryBytes: number;
}

/** Maximum number of writer pairs for a search. */
export function maxPairs({ steps, stepsPerPair }: LevelBudget): number {
  return Math.floor(steps.stepsLeft / stepsPerPair);
}

/** The analysis of a history for one workload: anomalies, dependencies, and a decision procedure for each level. */
export interface Analysis {
  /** Anomalies that are not cycles. */
  readonly findings: Findings;
  /** Cycles by kind; empty until `searchCycles` is called. */
  readonly cycles: ReadonlyMap<CycleKind, CyclesOfKind>;
  /**
   * Finds, classifies and counts cycles, to explain a violation. No verdict depends on it, and it has a separate
   * budget.
   */
  searchCycles(): void;
  /** Decides whether the dependencies allow a level. Does not consider `findings`. */
  decide(level: IsolationLevel, budget: LevelBudget): LevelDecision;
  explain(cycle: Cycle, alike: CyclesOfKind): Anomaly;
}

/** Places a history in the lattice of levels, with as few decisions as possible. */
export class LevelPlacement {
  readonly #analysis: Analysis;
  readonly #levels: readonly IsolationLevel[];
  readonly #verdicts = new Map<IsolationLevel, LevelDecision['verdict']>();
  /** Decisions of the analysis. Verdicts that follow from other levels or from findings have none. */
  readonly #decisions = new Map<IsolationLevel, LevelDecision>();

  /** @param hasRealTime false excludes the levels that respect real time, for histories that do not record it */
  constructor(analysis: Analysis, hasRealTime = true) {
    this.#analysis = analysis;
    this.#levels = hasRealTime ? isolationLevels : isolationLevels.filter((level) => orderOf(level) !== 'realtime');
  }

  /**
   * Decides a level. Uses known results first: a stronger level that holds, a weaker one that is refuted, or a
   * forbidden anomaly.
   */
  decide(level: IsolationLevel, budget: LevelBudget): LevelDecision['verdict'] {
    const verdict = this.verdictOf(level);
    if (verdict !== 'unknown' || this.#verdicts.has(level)) return verdict;
    const decided = this.#decide(level, budget);
    this.#verdicts.set(level, decided);
    return decided;
  }

  /** Decides stronger and weaker levels until one of them implies the verdict on a level whose own search gave up. */
  settle(level: IsolationLevel, budget: LevelBudget): LevelDecision['verdict'] {
    for (const other of this.#levels) {
      if (this.verdictOf(level) !== 'unknown') break;
      if (impliedLevels(other).has(level) || impliedLevels(level).has(other)) this.decide(other, budget);
    }
    return this.verdictOf(level);
  }

  /**
   * Decides all levels that are still open. Without this call, `strongest` and `refuted` contain only known results.
   */
  decideAll(budget: LevelBudget): void {
    for (const level of this.#levels) this.decide(level, budget);
  }

  strongest(): readonly IsolationLevel[] {
    const holding = this.#levels.filter((level) => this.verdictOf(level) === 'holds');
    return holding.filter((level) => !holding.some((other) => other !== level && impliedLevels(other).has(level)));
  }

  refuted(): readonly IsolationLevel[] {
    const refuted = this.#levels.filter((level) => this.verdictOf(level) === 'violated');
    return refuted.filter((level) => !refuted.some((other) => other !== level && impliedLevels(level).has(other)));
  }

  /** Levels without a verdict: a budget ran out, or they were never decided. */
  undecided(): readonly IsolationLevel[] {
    return this.#levels.filter((level) => this.verdictOf(level) === 'unknown');
  }

  /** The reason why a level is unknown, if it was not the step budget. */
  whyUnknown(level: IsolationLevel): string | undefined {
    const decision = this.#decisions.get(level);
    return decision?.verdict === 'unknown' ? decision.reason : undefined;
  }

  /** The decision that refutes a level: its own, or that of a weaker level. */
  decisionAgainst(level: IsolationLevel): Extract<LevelDecision, { verdict: 'violated' }> | undefined {
    for (const weaker of [level, ...impliedLevels(level)]) {
      const decision = this.#decisions.get(weaker);
      if (decision?.verdict === 'violated') return decision;
    }
    return undefined;
  }

  /** A serial order that proves a level, from its own decision or from that of a stronger level. */
  serialOrder(level: IsolationLevel): Int32Array | undefined {
    const own = this.#decisions.get(level);
    if (own?.verdict === 'holds') return own.serialOrder?.();
    for (const [other, decision] of this.#decisions)
      if (decision.verdict === 'holds' && decision.serialOrder !== undefined && impliedLevels(other).has(level))
        return decision.serialOrder();
    return undefined;
  }

  isRuledOut(kind: string): boolean {
    return this.#levels.some((level) => forbids(level, kind) && this.verdictOf(level) === 'holds');
  }

  /** The verdict on a level from any decision that implies it, even if the level's own search gave up. */
  verdictOf(level: IsolationLevel): LevelDecision['verdict'] {
    for (const [other, verdict] of this.#verdicts) {
      if (verdict === 'holds' && impliedLevels(other).has(level)) return 'holds';
      if (verdict === 'violated' && impliedLevels(level).has(other)) return 'violated';
    }
    return 'unknown';
  }

  #decide(level: IsolationLevel, budget: LevelBudget): LevelDecision['verdict'] {
    const kinds = [...this.#analysis.findings.counts.keys(), ...this.#analysis.cycles.keys()];
    if (kinds.some((kind) => forbids(level, kind))) return 'violated';
    const decision = this.#analysis.decide(level, budget);
    this.#decisions.set(level, decision);
    return decision.verdict;
  }
}

/**
 * The anomalies that refute a level: first those that are not cycles, then cycles with the fewest anti-dependencies. If
 * the level forbids none of these kinds in general, the explanation of its decision.
 */
export function collectAnomalies(
  analysis: Analysis,
  placement: LevelPlacement,
  level: IsolationLevel,
): [Anomaly, ...Anomaly[]] {
  const anomalies: Anomaly[] = [];
  for (const [kind, count] of analysis.findings.counts) {
    if (!forbids(level, kind)) continue;
    anomalies.push(...analysis.findings.of(kind).map((anomaly) => ({ ...anomaly, count })));
  }
  for (const kind of forbiddenCycles(level)) {
    const found = analysis.cycles.get(kind as CycleKind);
    if (found !== undefined) anomalies.push(...reported(found).map((cycle) => analysis.explain(cycle, found)));
  }
  const [first, ...rest] = anomalies;
  if (first !== undefined) return [first, ...rest];
  return [...placement.decisionAgainst(level)!.explain((kind) => placement.isRuledOut(kind))];
}
