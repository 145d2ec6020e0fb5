import { buildGraph, findComponents } from '../../graph/graph.ts';
import type { StepBudget } from '../../graph/path.ts';
import { noteSearchSteps } from '../../long-search.ts';
import { orderMasks } from '../cycle-search.ts';
import {
  addRealtimeEdges,
  addSessionEdges,
  type Dependencies,
  FAN,
  RW,
  WR,
  type WriterGroup,
  WW,
} from '../dependencies.ts';
import { type LevelBudget, maxPairs } from '../level-placement.ts';
import type { RespectedOrder } from '../level.ts';
import { Choices, ConstraintGraph, type ReasonedEdge, type SearchedBase } from './constraint-graph.ts';
import { Solver } from './solver.ts';

interface VersionSearch {
  readonly dependencies: Dependencies;
  readonly groups: readonly WriterGroup[];
  readonly base: SearchedBase;
  readonly order: RespectedOrder;
  readonly budget: LevelBudget;
}

export type SearchResult =
  /**
   * `serialOrder` is an order of the transactions that respects all dependencies. For serializable levels, it explains
   * every read.
   */
  | { readonly verdict: 'holds'; readonly serialOrder: Int32Array }
  /** The proof is undefined if the contradiction needs nested case distinctions. */
  | { readonly verdict: 'violated'; readonly choices: Choices; readonly proof: Proof | undefined }
  /** `reason` is set if something other than the step budget ended the search. */
  | { readonly verdict: 'unknown'; readonly reason?: string };

/** Resident memory for each pair of writers, with learnt clauses and garbage (docs/isolation.md). */
const BYTES_PER_PAIR = 4_096;

const UNKNOWN: SearchResult = { verdict: 'unknown' };

/**
 * Decides whether the writers of each key can be ordered so that the level's condition holds. Complete within the
 * budget. Session or real-time order answers some questions in advance; the rest is searched.
 */
export function searchVersions(search: VersionSearch): SearchResult {
  const { dependencies, groups, base, order } = search;
  const budget = search.budget.steps;
  const limit = maxPairs(search.budget);
  const pairs = groups.reduce((sum, { writers }) => sum + (writers.length * (writers.length - 1)) / 2, 0);
  if (pairs > limit) return { verdict: 'unknown', reason: tooManyPairs(pairs, 'budget', limit) };
  const fitting = Math.floor(search.budget.memoryBytes / BYTES_PER_PAIR);
  if (pairs > fitting) return { verdict: 'unknown', reason: tooManyPairs(pairs, 'memory', fitting) };
  const choices = new Choices(groups);
  budget.stepsLeft -= choices.count;
  if (budget.stepsLeft <= 0) return UNKNOWN;
  const { edges } = dependencies;
  const dataEdges = edges.size;
  addSessionEdges(dependencies, edges);
  const nodeCount = addRealtimeEdges(dependencies, edges, dependencies.nodeCount);
  const rank = timelyRank(nodeCount, dependencies);
  const mask = WW | WR | RW | FAN | orderMasks[order];
  const certain = new ConstraintGraph(base, nodeCount, rank.slice(), choices, budget);
  const contradiction = certain.addCertain(edges, mask);
  try {
    if (contradiction !== undefined)
      return { verdict: 'violated', choices, proof: { forced: [], cycles: [contradiction] } };
    const solver = new Solver(choices, certain, budget);
    const known = answerCertain(search, choices);
    for (const literal of known) {
      const clash = certain.answer(literal);
      if (clash !== undefined) return { verdict: 'violated', choices, proof: prove() };
      solver.assume(literal);
    }
    const solved = solver.solve();
    if (solved === undefined) return UNKNOWN;
    if (!solved) return { verdict: 'violated', choices, proof: prove() };
    return { verdict: 'holds', serialOrder: transactionsByRank(certain.order.rank, dependencies) };
  } finally {
    edges.size = dataEdges;
  }

  function prove(): Proof | undefined {
    const graph = new ConstraintGraph(base, nodeCount, rank.slice(), choices, budget);
    graph.addCertain(edges, mask);
    return proveByProbing(choices, graph, budget);
  }
}

function tooManyPairs(pairs: number, what: 'budget' | 'memory', limit: number): string {
  return `the order of ${pairs} pairs of writes is not certain, and the ${what} allows a search over ${limit}`;
}

/** Literals that need no search, because session or real-time order decides them. */
function answerCertain({ dependencies, order }: VersionSearch, choices: Choices): number[] {
  const { transactions } = dependencies;
  const { invokedAt, completedAt, outcome, process } = transactions;
  const precedes = (a: number, b: number): boolean => {
    if (order === 'none' || outcome[a] !== 'ok' || completedAt[a]! > invokedAt[b]!) return false;
    return order === 'realtime' || process[a] === process[b];
  };
  const literals: number[] = [];
  for (let literal = 0; literal < 2 * choices.count; literal++) {
    if (precedes(choices.before(literal), choices.after(literal))) literals.push(literal);
  }
  return literals;
}

/** The initial order for the search: real time, as far as the certain edges allow. */
function timelyRank(nodeCount: number, { edges }: Dependencies): Int32Array {
  const { of, count } = findComponents(buildGraph(nodeCount, edges));
  const sizes = new Int32Array(count + 1);
  for (let v = 0; v < nodeCount; v++) sizes[count - of[v]!]!++;
  for (let c = 1; c <= count; c++) sizes[c]! += sizes[c - 1]!;
  const rank = new Int32Array(nodeCount);
  for (let v = 0; v < nodeCount; v++) rank[v] = sizes[count - 1 - of[v]!]!++;
  return rank;
}

function transactionsByRank(rank: Int32Array, { transactions, present }: Dependencies): Int32Array {
  const order = Int32Array.from({ length: transactions.count }, (_, t) => t).filter((t) => present[t] === 1);
  return order.sort((a, b) => rank[a]! - rank[b]!);
}

/** An answer that is forced, because the opposite one would close a cycle. */
export interface ForcedAnswer {
  readonly literal: number;
  /** The cycle that the opposite literal would close. */
  readonly otherwise: readonly ReasonedEdge[];
}

/**
 * Forced answers, each of which follows from certain edges and earlier answers, and at least one cycle that rests on
 * them.
 */
export interface Proof {
  readonly forced: readonly ForcedAnswer[];
  readonly cycles: readonly (readonly ReasonedEdge[])[];
}

/**
 * Looks for a proof without nested case distinctions, by probing until a fixed point. Each open question is tried both
 * ways; an answer that closes a cycle forces the opposite one. A question without a valid answer is a contradiction:
 * the cycle of the simpler refutation forces an answer, and the other cycle becomes the witness.
 */
function proveByProbing(choices: Choices, graph: ConstraintGraph, budget: StepBudget): Proof | undefined {
  const forced = new Map<number, ForcedAnswer>();
  const cycles: (readonly ReasonedEdge[])[] = [];
  const atMost = budget.stepsLeft / 2;
  for (let progress = true; progress && budget.stepsLeft > atMost;) {
    progress = false;
    for (let question = 0; question < choices.count && budget.stepsLeft > atMost; question++) {
      if (forced.has(question)) continue;
      const before = budget.stepsLeft--;
      const [yes, no] = [probe(graph, 2 * question), probe(graph, 2 * question + 1)];
      noteSearchSteps(before - budget.stepsLeft);
      if (yes === undefined && no === undefined) continue;
      progress = true;
      if (yes !== undefined && no !== undefined) {
        const [otherwise, cycle] = simplicity(yes) <= simplicity(no) ? [yes, no] : [no, yes];
        forced.set(question, { literal: otherwise === yes ? 2 * question + 1 : 2 * question, otherwise });
        cycles.push(cycle);
        continue;
      }
      const literal = yes === undefined ? 2 * question : 2 * question + 1;
      forced.set(question, { literal, otherwise: (yes ?? no)! });
      graph.answer(literal);
    }
  }
  return cycles.length === 0 ? undefined : { forced: [...forced.values()], cycles };
}

/** The forced answers that some literals depend on, in order of dependency. */
export function restingOn(forced: readonly ForcedAnswer[], literals: readonly number[]): readonly ForcedAnswer[] {
  const byLiteral = new Map(forced.map((answer) => [answer.literal, answer]));
  const needed = new Set<number>();
  const open = [...literals];
  for (let literal = open.pop(); literal !== undefined; literal = open.pop()) {
    const answer = byLiteral.get(literal);
    if (answer === undefined || needed.has(literal)) continue;
    needed.add(literal);
    for (const edge of answer.otherwise) open.push(edge.literal);
  }
  return forced.filter(({ literal }) => needed.has(literal));
}

/**
 * Rank of a cycle: fewer anti-dependencies first, then fewer edges. The simpler of two cycles decides a question, the
 * other is the witness.
 */
function simplicity(cycle: readonly ReasonedEdge[]): number {
  return cycle.filter(({ label }) => label === RW).length * 1000 + cycle.length;
}

function probe(graph: ConstraintGraph, literal: number): ReasonedEdge[] | undefined {
  const mark = graph.mark;
  const contradiction = graph.answer(literal) ?? graph.contradiction();
  graph.backTo(mark);
  return contradiction;
}
