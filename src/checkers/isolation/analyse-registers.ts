import { Findings } from '../core/findings.ts';
import { assumedVersions, type VersionAssumption } from './assumptions.ts';
import { type Cycle, CycleSearch, type CyclesOfKind, type RespectedOrder } from './cycle-search.ts';
import { findCyclicPart } from './cyclic-part.ts';
import type { Dependencies } from './dependencies.ts';
import { Edges } from './edges.ts';
import { explainCycle } from './explain-cycle.ts';
import { type GraphLevel, KnownOrderLevels } from './known-order-levels.ts';
import { type BaseLevel, baseOf, type IsolationLevel, respectedOrderOf, strongerLevels } from './level.ts';
import type { IsolationAnalysis, LevelBudget, LevelDecision } from './level-placement.ts';
import { decidePerKey, groupByKey } from './per-key.ts';
import {
  explainRegisterDependency,
  matchRegisterReads,
  registerDependencies,
  type RegisterReads,
  type VersionEdge,
} from './register-versions.ts';
import { type Accesses, accessesOf } from './search/accesses.ts';
import { decideBySearch } from './search/decide-by-search.ts';
import { isSearched } from './search/event-graph.ts';
import type { Transactions } from './transactions.ts';
import { decideByView, isWeak } from './weak/decide-weak.ts';

/** Analyses a register history. Values are unique, so each read identifies the write that it saw. */
export function analyseRwRegister(
  transactions: Transactions,
  assumptions: readonly VersionAssumption[],
): IsolationAnalysis {
  const findings = new Findings();
  const reads = matchRegisterReads(transactions, findings);
  const assumed = assumedVersions(transactions, reads, assumptions);
  return analyseReads({ transactions, reads, assumed, findings }, (budget) =>
    decidePerKey(transactions, groupByKey(transactions), undefined, budget, (ofKey) => analyseRwRegister(ofKey, [])),
  );
}

/** A history whose reads have been matched to their writes. The version order is unknown, apart from `assumed`. */
interface MatchedReads {
  readonly transactions: Transactions;
  readonly reads: RegisterReads;
  readonly assumed: readonly VersionEdge[];
  readonly findings: Findings;
}

export interface RegisterAnalysis extends IsolationAnalysis {
  /** Looks for a cycle of known dependencies that violates the level. */
  refute(base: GraphLevel, order: RespectedOrder, budget: LevelBudget): LevelDecision | undefined;
}

/**
 * For each level that can be slow to check, the base levels whose stronger forms are faster to check. Session and
 * real-time order help the search prune, and snapshot isolation prunes more than the weaker levels that it implies.
 */
const EASIER_BASES: Partial<Record<BaseLevel, readonly BaseLevel[]>> = {
  serializable: ['serializable'],
  'snapshot-isolation': ['snapshot-isolation'],
  'parallel-snapshot-isolation': ['snapshot-isolation', 'parallel-snapshot-isolation'],
  prefix: ['snapshot-isolation', 'prefix'],
  causal: ['causal'],
};

/**
 * Analyses a history whose reads reveal only part of the version order. Starts from the certain dependencies; a search
 * then looks for an order of the other writes under which the level holds.
 *
 * @param decideKeys decides whether each key by itself is linearizable
 */
export function analyseReads(
  { transactions, reads, assumed, findings }: MatchedReads,
  decideKeys: (budget: LevelBudget) => LevelDecision,
): RegisterAnalysis {
  let certain: Dependencies | undefined;
  const dependencies = (): Dependencies => (certain ??= registerDependencies(transactions, reads, assumed, findings));
  // Build the dependency graph now only if there are assumed version orders. Weak levels and explanations need just the
  // reads and the ww edges, and without assumptions there are no ww edges.
  const observed =
    assumed.length > 0
      ? dependencies()
      : { transactions, ...reads, edges: new Edges(0), nodeCount: transactions.count };
  const explainDependency = explainRegisterDependency(observed);
  const explain = (cycle: Cycle, alike?: CyclesOfKind) => explainCycle(transactions, cycle, explainDependency, alike);
  let cyclic: { readonly search: CycleSearch | undefined } | undefined;
  let accesses: Accesses | undefined;
  /** Cached, because serializable and repeatable read use the same search. */
  let plainSerializable: LevelDecision | undefined;
  return {
    findings,
    get cycles() {
      return cyclic?.search?.found ?? new Map();
    },
    searchCycles: (budget) => cycleSearch()?.searchAll(budget),
    easierLevels: (level) => strongerLevels(level, EASIER_BASES[baseOf(level)] ?? []),
    decide,
    refute,
    explain,
  };

  /** Built on demand, because a history that satisfies a strong level never needs it. */
  function cycleSearch(): CycleSearch | undefined {
    if (cyclic === undefined) {
      const { part } = findCyclicPart(dependencies());
      cyclic = { search: part && new CycleSearch(part, transactions.count) };
    }
    return cyclic.search;
  }

  function refute(base: GraphLevel, order: RespectedOrder, budget: LevelBudget): LevelDecision | undefined {
    const search = cycleSearch();
    const cycle = search && new KnownOrderLevels(search).decide(base, order, budget.steps).cycle;
    return cycle && { verdict: 'violated', explain: () => [explain(cycle)] };
  }

  function decide(level: IsolationLevel, budget: LevelBudget): LevelDecision {
    const base = baseOf(level);
    const order = respectedOrderOf(level);
    if (base === 'per-key-linearizable') return decideKeys(budget);
    if (isWeak(base)) return decideByView(observed, base, order, budget, explainDependency);
    if (!isSearched(base)) return refute(base, order, budget) ?? { verdict: 'holds' };
    const search = (): LevelDecision =>
      decideBySearch({ accesses: (accesses ??= accessesOf(dependencies())), base, order }, budget, explainDependency);
    // Look for a cycle first. Unlike the other searches, this level's search doesn't use the known anti-dependencies.
    if (base === 'parallel-snapshot-isolation') return refute(base, order, budget) ?? search();
    const decision = base === 'serializable' && order === 'none' ? (plainSerializable ??= search()) : search();
    return decision.verdict === 'holds' ? decision : (refute(base, order, budget) ?? decision);
  }
}
