import { cite, type Sentence, sentence } from '../../../history/text/sentence.ts';
import type { Anomaly } from '../../core/verdict.ts';
import { type BaseKind, baseKinds, cycleKindOf, REPORTED } from '../cycle-search.ts';
import { PROCESS, REALTIME, WW } from '../dependencies.ts';
import { citedIndex, citeKey, describeWrite, nameOf } from '../describe.ts';
import { describeCycle } from '../explain-cycle.ts';
import { forbiddenCycles } from '../level.ts';
import type { LevelBudget, LevelDecision } from '../level-placement.ts';
import { type DependencyLink, edgeOf, type ExplainDependency, linkOf } from '../links.ts';
import { lastWriteOf, type Transactions } from '../transactions.ts';
import { transactionOfMember } from './accesses.ts';
import { EventGraph } from './event-graph.ts';
import { findProofs, type Proof, type ProofEdge, type WriterOrder } from './proof.ts';
import { Pruning } from './pruning.ts';
import { MAX_CHAINS, type OrderSearch, searchOrder, type ViolationCore } from './search-order.ts';

/** Maximum number of transactions that are cited for a refutation without a proof. */
const MAX_CITED = 20;

/** Decides a level for a history in which the source of each read is known. */
export function decideBySearch(search: OrderSearch, budget: LevelBudget, explain: ExplainDependency): LevelDecision {
  const result = searchOrder(search, budget);
  if (result.verdict === 'unknown') return result;
  if (result.verdict === 'violated')
    return { verdict: 'violated', explain: (_, limits) => explainRefutation(search, result.core, explain, limits) };
  return search.base === 'serializable'
    ? { verdict: 'holds', serialOrder: () => result.commitOrder }
    : { verdict: 'holds' };
}

/**
 * Explains why the search found no valid order. Where possible, the explanation is a cycle, along with the inferred
 * write orders that it relies on. If a proof would need nested case analysis, it only cites the transactions involved.
 */
function explainRefutation(
  search: OrderSearch,
  core: ViolationCore,
  explain: ExplainDependency,
  budget: LevelBudget,
): readonly [Anomaly, ...Anomaly[]] {
  const { transactions } = search.accesses.dependencies;
  const proofs = prove(search, core, budget).sort((a, b) => a.forced.length - b.forced.length);
  const [first, ...rest] = [...Map.groupBy(proofs, kindOfProof)].flatMap(([kind, alike]) =>
    alike.slice(0, REPORTED).map((proof) => describeProof(transactions, proof, kind, alike.length, explain)),
  );
  if (first !== undefined) return [first, ...rest];
  const involved = [...core.members].sort((a, b) => a - b).slice(0, MAX_CITED);
  return [
    {
      kind: 'no-version-order',
      ...sentence`no order of the writes explains all reads: a complete search found a cycle in each order`,
      operations: involved.map((t) => citedIndex(transactions, transactionOfMember(search.accesses, t))),
    },
  ];
}

/**
 * Looks for proofs of a violation by pruning until no new edge is derived. Reachability is tracked exactly for the
 * transactions in `core`.
 */
function prove({ accesses, base, order }: OrderSearch, core: ViolationCore, budget: LevelBudget): Proof[] {
  // Parallel snapshot isolation has no pruning rules of its own. Use the snapshot isolation rules, and keep only the
  // proofs with at most one anti-dependency.
  const isParallel = base === 'parallel-snapshot-isolation';
  const graph = new EventGraph(accesses, isParallel ? 'snapshot-isolation' : base, order);
  const pruning = new Pruning(graph, budget, { maxChains: MAX_CHAINS, focus: core.members });
  const proofs = pruning.run(1, 0) ? [] : findProofs(pruning, budget.steps);
  const forbidden = forbiddenCycles('strong-session-parallel-snapshot-isolation');
  return isParallel ? proofs.filter((proof) => forbidden.includes(kindOfProof(proof))) : proofs;
}

/**
 * Classifies a proof by its mildest cycle, because the proof only applies to levels that forbid all of its cycles. For
 * example, a proof of write skew may end in a cycle of inferred ww edges, but must not be reported as G0.
 */
function kindOfProof({ forced, cycle }: Proof): string {
  const cycles = [cycle, ...forced.map(({ otherwise }) => otherwise)].map((edges) => edges.map(({ label }) => label));
  const rankOf = (labels: readonly number[]): number =>
    baseKinds.indexOf(cycleKindOf(labels).replace(/-(process|realtime)$/, '') as BaseKind);
  const uses = (label: number): boolean => cycles.some((labels) => labels.includes(label));
  const suffix = uses(REALTIME) ? '-realtime' : uses(PROCESS) ? '-process' : '';
  return `${baseKinds[Math.max(...cycles.map(rankOf))]!}${suffix}`;
}

/**
 * Converts a proof to an anomaly. The inferred write orders are stored in `forced`, and are also explained in `steps`,
 * ahead of the cycle itself.
 */
function describeProof(
  transactions: Transactions,
  proof: Proof,
  kind: string,
  count: number,
  explain: ExplainDependency,
): Anomaly {
  const link = (edge: ProofEdge): DependencyLink => linkOfProof(transactions, edge, explain);
  const anomaly = describeCycle(transactions, kind, proof.cycle.map(link), count);
  const orders = proof.forced.map((order) => ({ order, links: order.otherwise.map(link) }));
  return {
    ...anomaly,
    steps: [...orders.map(({ order, links }) => describeForced(transactions, order, links)), ...anomaly.steps!],
    forced: orders.map(({ order, links }) => ({
      from: citedIndex(transactions, order.before),
      to: citedIndex(transactions, order.after),
      key: transactions.keys[order.key],
      otherwise: links.map((one) => edgeOf(transactions, one)),
    })),
  };
}

function describeForced(
  transactions: Transactions,
  { before, after, key }: WriterOrder,
  links: readonly DependencyLink[],
): Sentence {
  const name = (t: number): Sentence => nameOf(transactions, t);
  const cycle = cite.join(
    links.map(({ from, to, because }) => sentence`${name(from)} < ${name(to)} (${because})`),
    ', ',
  );
  return sentence`${name(before)} wrote ${citeKey(transactions, key)} before ${name(after)}, because the opposite order would close a cycle: ${cycle}`;
}

function linkOfProof(transactions: Transactions, edge: ProofEdge, explain: ExplainDependency): DependencyLink {
  const { from, to, label, key } = edge;
  if (edge.isAssumed === true)
    return { from, to, label: 0, first: -1, second: -1, because: sentence`by that assumption` };
  if (label !== WW || key === -1) return linkOf(transactions, edge, explain, key);
  const first = lastWriteOf(transactions, from, key);
  const second = lastWriteOf(transactions, to, key);
  const because = sentence`${describeWrite(transactions, first)} precedes ${describeWrite(transactions, second)} (the opposite order would close a cycle)`;
  return { from, to, label, first, second, because, isForced: true };
}
