// Places a history in the lattice of levels with as few checks as possible. A level that holds proves all weaker ones,
// and a violated level refutes all stronger ones. The order of the checks is our own. For example, write skew:
//
//   T1: read(x) = [], append(y, 1)
//   T2: read(y) = [], append(x, 1)
//
// Its cycle refutes repeatable read, and with it every form of serializability. If T1 and T2 overlap, strong snapshot
// isolation holds, which proves causal consistency, read atomic and the other levels below it without a check.

import type { Findings } from '../core/findings.ts';
import type { StepBudget } from '../core/graph/path.ts';
import type { Anomaly } from '../core/verdict.ts';
import { type Cycle, type CycleKind, type CyclesOfKind, reported } from './cycle-search.ts';
import {
  baseOf,
  forbiddenCycles,
  forbids,
  impliedLevels,
  type IsolationLevel,
  isolationLevels,
  respectedOrderOf,
} from './level.ts';
import type { LostAppends } from './lost-writes.ts';

/**
 * The verdict on one isolation level. If the level holds, `serialOrder` returns a transaction order that proves it. If
 * it is violated, `explain` builds the anomalies, preferring kinds that are not ruled out by a level that holds.
 */
export type LevelDecision =
  | { readonly verdict: 'holds'; readonly serialOrder?: () => Int32Array }
  | { readonly verdict: 'violated'; readonly explain: Explain }
  /** `exhausted` says which budget ran out. Default: `steps`. */
  | { readonly verdict: 'unknown'; readonly exhausted?: 'steps' | 'memory' };

export type Explain = (isRuledOut: IsRuledOut, budget: LevelBudget) => readonly [Anomaly, ...Anomaly[]];

/** Whether the history can't have an anomaly of this kind, because it satisfies a level that forbids it. */
export type IsRuledOut = (kind: string) => boolean;

/** Limits of the searches for one level. A step takes about 40 ns. */
export interface LevelBudget {
  readonly steps: StepBudget;
  readonly memoryBytes: number;
}

/** Runs work with at most `limit` steps from a budget, and deducts the steps used. */
export function withinSteps<T>(budget: LevelBudget, limit: number, work: (part: LevelBudget) => T): T {
  const granted = Math.min(Math.ceil(limit), budget.steps.stepsLeft);
  const steps = { stepsLeft: granted };
  const result = work({ ...budget, steps });
  if (granted !== Infinity) budget.steps.stepsLeft -= granted - steps.stepsLeft;
  return result;
}

/** The analysis of a history for one workload: anomalies, dependencies, and a decision procedure for each level. */
export interface IsolationAnalysis {
  /** Anomalies that are not cycles. */
  readonly findings: Findings;
  /** Finds lost appends. Set only for list-append histories. */
  readonly lost?: LostAppends;
  /** Cycles by kind; empty until `searchCycles` is called. */
  readonly cycles: ReadonlyMap<CycleKind, CyclesOfKind>;
  /** Finds, classifies and counts cycles, to explain a violation. The verdict does not depend on it. */
  searchCycles(budget: StepBudget): void;
  /** Stronger levels that are usually easier to decide than this one, strongest first. */
  easierLevels?(level: IsolationLevel): readonly IsolationLevel[];
  /** Decides whether the dependencies allow a level. Does not consider `findings`. */
  decide(level: IsolationLevel, budget: LevelBudget): LevelDecision;
  explain(cycle: Cycle, alike: CyclesOfKind): Anomaly;
  /**
   * The analysis for read uncommitted, if it differs. That level allows dirty reads, so a read does not prove that a
   * transaction of unknown outcome committed.
   */
  withDirtyReads?(): IsolationAnalysis;
}

const MIN_STEPS = 500_000;

/**
 * Works out which isolation levels a history satisfies. Verdicts are inferred from stronger or weaker levels where
 * possible, so that few levels need a check of their own.
 */
export class LevelPlacement {
  readonly #analysis: IsolationAnalysis;
  readonly #levels: readonly IsolationLevel[];
  readonly #verdicts = new Map<IsolationLevel, LevelDecision['verdict']>();
  /**
   * The decision for each level that was actually checked. A level has no entry if its verdict was inferred from
   * another level or from a known anomaly.
   */
  readonly #decisions = new Map<IsolationLevel, LevelDecision>();

  /** @param hasRealTime false excludes the levels that respect real time, for histories that do not record it */
  constructor(analysis: IsolationAnalysis, hasRealTime = true) {
    this.#analysis = analysis;
    this.#levels = hasRealTime
      ? isolationLevels
      : isolationLevels.filter((level) => respectedOrderOf(level) !== 'realtime');
  }

  /**
   * Decides a level. Uses known results first: a stronger level that holds, a weaker one that is refuted, or a
   * forbidden anomaly. Then tries easier levels that imply it, each with half of the remaining steps.
   */
  decide(level: IsolationLevel, budget: LevelBudget): LevelDecision['verdict'] {
    if (this.#isOpen(level) && this.#hasForbiddenAnomaly(level)) this.#verdicts.set(level, 'violated');
    for (const easier of this.#analysis.easierLevels?.(level) ?? [])
      if (this.#isOpen(level) && this.#isOpen(easier) && this.#levels.includes(easier))
        withinSteps(budget, budget.steps.stepsLeft / 2, (half) => this.#decide(easier, half));
    if (this.#isOpen(level)) this.#decide(level, budget);
    return this.verdictOf(level);
  }

  /**
   * A fallback for when the search for `level` gave up. Checks stronger and weaker levels until one of their verdicts
   * implies the verdict on `level`.
   * @param maxSteps the step limit for each level
   */
  settle(level: IsolationLevel, budget: LevelBudget, maxSteps: number): LevelDecision['verdict'] {
    for (const other of this.#levels) {
      if (this.verdictOf(level) !== 'unknown') break;
      if (impliedLevels(other).has(level) || impliedLevels(level).has(other))
        this.#decideInPassing(other, budget, maxSteps);
    }
    return this.verdictOf(level);
  }

  /**
   * Decides the levels that are still open, as far as the budget allows. Without this call, `strongest` and `refuted`
   * contain only known results.
   *
   * @param maxSteps the limit for each level
   */
  decideAll(budget: LevelBudget, maxSteps: number): void {
    // Start with the strongest levels, because one that holds settles most of the others. In case they are too hard,
    // keep part of the budget for the weak levels, which are cheap to check.
    withinSteps(budget, budget.steps.stepsLeft * 0.6, (part) => {
      for (const level of this.#levels) this.#decideInPassing(level, part, maxSteps);
    });
    for (const level of this.#levels.toReversed()) this.#decideInPassing(level, budget, maxSteps);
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

  /** Whether the search for a level ended for lack of memory. */
  isOutOfMemory(level: IsolationLevel): boolean {
    const decision = this.#decisions.get(level);
    return decision?.verdict === 'unknown' && decision.exhausted === 'memory';
  }

  /** The decision that refutes a level, which may be a weaker level's decision. */
  decisionAgainst(level: IsolationLevel): Extract<LevelDecision, { verdict: 'violated' }> | undefined {
    for (const weaker of [level, ...impliedLevels(level)]) {
      const decision = this.#decisions.get(weaker);
      if (decision?.verdict === 'violated') return decision;
    }
    return undefined;
  }

  /** A serial order that proves a level, taken from its own decision or a stronger level's. */
  serialOrder(level: IsolationLevel): Int32Array | undefined {
    const own = this.#decisions.get(level);
    if (own?.verdict === 'holds') return own.serialOrder?.();
    for (const [other, decision] of this.#decisions)
      if (decision.verdict === 'holds' && decision.serialOrder !== undefined && impliedLevels(other).has(level))
        return decision.serialOrder();
    return undefined;
  }

  analysisOf(level: IsolationLevel): IsolationAnalysis {
    return (baseOf(level) === 'read-uncommitted' ? this.#analysis.withDirtyReads?.() : undefined) ?? this.#analysis;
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

  /** Whether a level has no verdict, and has not been tried. */
  #isOpen(level: IsolationLevel): boolean {
    return !this.#verdicts.has(level) && this.verdictOf(level) === 'unknown';
  }

  #hasForbiddenAnomaly(level: IsolationLevel): boolean {
    const { findings, cycles } = this.analysisOf(level);
    return [...findings.counts.keys(), ...cycles.keys()].some((kind) => forbids(level, kind));
  }

  /**
   * Decides a level using only part of the budget, so that other levels get a turn. If too few steps remain, the level
   * is skipped without being marked as tried.
   */
  #decideInPassing(level: IsolationLevel, budget: LevelBudget, maxSteps: number): void {
    const { stepsLeft } = budget.steps;
    if (!this.#isOpen(level) || (stepsLeft < MIN_STEPS && !this.#hasForbiddenAnomaly(level))) return;
    withinSteps(budget, Math.min(maxSteps, stepsLeft * 0.75), (part) => this.#decide(level, part));
  }

  #decide(level: IsolationLevel, budget: LevelBudget): void {
    const decision = this.#hasForbiddenAnomaly(level) ? undefined : this.analysisOf(level).decide(level, budget);
    if (decision !== undefined) this.#decisions.set(level, decision);
    this.#verdicts.set(level, decision?.verdict ?? 'violated');
  }
}

/**
 * The anomalies that refute a level: non-cycles first, then cycles with the fewest anti-dependencies. If the level
 * doesn't forbid any of these kinds outright, falls back to the decision's own explanation.
 */
export function collectAnomalies(
  placement: LevelPlacement,
  level: IsolationLevel,
  budget: LevelBudget,
  isRuledOut = (kind: string): boolean => placement.isRuledOut(kind),
): [Anomaly, ...Anomaly[]] {
  const analysis = placement.analysisOf(level);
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
  return [...placement.decisionAgainst(level)!.explain(isRuledOut, budget)];
}
