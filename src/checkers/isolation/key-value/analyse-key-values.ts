import { Findings } from '../../core/findings.ts';
import type { Anomaly } from '../../core/verdict.ts';
import { analyseReads, type RegisterAnalysis } from '../analyse-registers.ts';
import { UNUSABLE } from '../dependencies.ts';
import { type BaseLevel, baseOf, type IsolationLevel, orderOf, strongerLevels } from '../level.ts';
import type { Analysis, Explain, IsRuledOut, LevelBudget, LevelDecision } from '../level-placement.ts';
import { decidePerKey, groupByKey } from '../per-key.ts';
import { isSearched } from '../search/event-graph.ts';
import { searchOrder } from '../search/search-order.ts';
import type { Transactions } from '../transactions.ts';
import { explainOrder } from './explain-order.ts';
import { explainSources } from './explain-sources.ts';
import { findImpossibleReads } from './impossible-reads.ts';
import { type SourceQuestion, type Sources, SourceSearch } from './source-search.ts';
import { type ValueAccesses, valueAccesses } from './value-accesses.ts';
import { isOfAbsentRow } from './values.ts';
import { type Scope, Versions } from './versions.ts';

/** The step budget, per micro-operation, for resolving reads that can have seen only one write. */
const CERTAIN_STEPS_PER_OPERATION = 300;

const SCOPES: Partial<Record<BaseLevel, Scope>> = {
  'read-uncommitted': 'dirty',
  'read-committed': 'loose',
  'monotonic-atomic-view': 'loose',
};

/**
 * Analyses transactions in which a read's value may not identify its source (the write that it saw), because values
 * repeat, keys are deleted, or counters are incremented.
 *
 * For parallel snapshot isolation and stronger levels, a single search finds the transaction order and the sources
 * together. For weaker levels, each possible choice of sources is checked as a register history.
 */
export function analyseKeyValues(transactions: Transactions): Analysis {
  const versions = new Versions(transactions);
  const findings = new Findings();
  findImpossibleReads(versions, findings);
  const absentRows = findAbsentRows(versions);
  let certain: RegisterAnalysis | undefined;
  let allAccesses: ValueAccesses | undefined;
  return {
    findings,
    get cycles() {
      return certain?.cycles ?? new Map();
    },
    searchCycles: (steps) => analyseCertain().searchCycles(steps),
    easierLevels: (level) =>
      strongerLevels(
        level,
        baseOf(level) === 'snapshot-isolation' ? ['snapshot-isolation'] : ['serializable', 'snapshot-isolation'],
      ),
    decide,
    explain: (cycle, alike) => analyseCertain().explain(cycle, alike),
  };

  function decideKeys(budget: LevelBudget): LevelDecision {
    return decidePerKey(transactions, groupByKey(transactions), undefined, budget, analyseKeyValues);
  }

  function analyse(sources: Sources): RegisterAnalysis {
    const reads = { present: sources.present, readsFrom: withoutOwnWrites(versions, sources) };
    return analyseReads({ transactions, reads, assumed: [], findings }, decideKeys);
  }

  /**
   * Analyses only the reads whose source is certain. Reads of absent rows are left out, because repeatable read allows
   * cycles that depend on a phantom, and those cycles would otherwise appear to violate it.
   */
  function analyseCertain(): RegisterAnalysis {
    if (certain !== undefined) return certain;
    const question: SourceQuestion = {
      versions,
      scope: 'loose',
      decide: () => ({ verdict: 'holds' }),
      ignored: absentRows,
    };
    const steps = { stepsLeft: CERTAIN_STEPS_PER_OPERATION * transactions.opKind.length };
    return (certain = analyse(new SourceSearch(question, { steps, memoryBytes: Infinity }).certain()));
  }

  function decide(level: IsolationLevel, budget: LevelBudget): LevelDecision {
    const base = baseOf(level);
    if (base === 'per-key-linearizable') return decideKeys(budget);
    const allowsPhantoms = level === 'repeatable-read' && absentRows.size > 0;
    const view: LevelDecision = allowsPhantoms ? decide('monotonic-atomic-view', budget) : { verdict: 'holds' };
    if (view.verdict === 'violated') return view;
    const question: SourceQuestion = {
      versions,
      scope: SCOPES[base] ?? 'strict',
      decide: (sources, limits) =>
        base === 'read-uncommitted' ? { verdict: 'holds' } : analyse(sources).decide(level, limits),
      ignored: allowsPhantoms ? absentRows : new Set(),
    };
    if (!isSearched(base)) return decideByCases(question, budget);
    const order = orderOf(level);
    // Without session order, the search's pruning may miss a cycle among the dependencies that are already known, so
    // check for one first.
    const cycle = order === 'none' ? analyseCertain().refute(base, order, budget) : undefined;
    if (cycle !== undefined) return cycle;
    const accesses = allowsPhantoms
      ? valueAccesses(transactions, (read) => absentRows.has(read))
      : (allAccesses ??= valueAccesses(transactions, () => false));
    const result = searchOrder({ accesses, base, order }, budget);
    if (result.verdict === 'unknown') return result;
    if (result.verdict === 'holds')
      return base === 'serializable' && !allowsPhantoms
        ? { verdict: 'holds', serialOrder: () => result.commitOrder }
        : view;
    const suspects = result.core.reads.map((read) => accesses.readOp[read]!);
    return refutedBy((isRuledOut, limits) => explainOrder({ question, base, order, suspects }, isRuledOut, limits));
  }
}

function decideByCases(question: SourceQuestion, budget: LevelBudget): LevelDecision {
  const result = new SourceSearch(question, budget).run();
  if (result.verdict === 'holds') return result.decision;
  if (result.verdict === 'unknown') return result;
  return refutedBy((isRuledOut, limits) => explainSources(question, result.refutation, isRuledOut, limits));
}

/** A refutation whose anomalies are labelled as phantoms where that applies. */
function refutedBy(explain: Explain): LevelDecision {
  return {
    verdict: 'violated',
    explain: (isRuledOut, budget) => {
      const [first, ...rest] = explain(isRuledOut, budget);
      return [withPhantoms(first, isRuledOut), ...rest.map((anomaly) => withPhantoms(anomaly, isRuledOut))];
    },
  };
}

/**
 * Finds the implicit reads of keys that a range or predicate query did not return. Reads that follow the transaction's
 * own write to the key are excluded.
 */
function findAbsentRows(versions: Versions): ReadonlySet<number> {
  const reads = new Set<number>();
  versions.transactions.opValue.forEach((result, op) => {
    if (isOfAbsentRow(result) && versions.isExternal(op)) reads.add(op);
  });
  return reads;
}

/**
 * Relabels G2-item as G2 if G2-item is ruled out. Write skew that repeatable read allows must involve a predicate, and
 * Adya's name for that is G2.
 */
function withPhantoms(anomaly: Anomaly, isRuledOut: IsRuledOut): Anomaly {
  return isRuledOut(anomaly.kind) ? { ...anomaly, kind: anomaly.kind.replace('G2-item', 'G2') } : anomaly;
}

/** Drops reads of a transaction's own writes, because they do not order transactions. */
function withoutOwnWrites({ transactions: { opTransaction } }: Versions, { readsFrom }: Sources): Int32Array {
  return readsFrom.map((version, read) => (opTransaction[version] === opTransaction[read] ? UNUSABLE : version));
}
