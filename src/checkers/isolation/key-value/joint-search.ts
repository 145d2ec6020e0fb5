import type { StepBudget } from '../../graph/path.ts';
import { EdgeList } from '../../graph/graph.ts';
import { orderMasks } from '../cycle-search.ts';
import { addRealtimeEdges, addSessionEdges, INITIAL, RW, UNUSABLE, WR, writersByKey, WW } from '../dependencies.ts';
import type { RespectedOrder } from '../level.ts';
import { ConstraintGraph, type Questions, type SearchedBase } from '../search/constraint-graph.ts';
import { Solver } from '../search/solver.ts';
import { READ, type Transactions } from '../transactions.ts';
import { groupReads } from './source-search.ts';
import type { Versions } from './versions.ts';

export interface JointQuestion {
  readonly versions: Versions;
  /** Reads that impose no constraint. */
  readonly ignored: ReadonlySet<number>;
  readonly base: SearchedBase;
  readonly order: RespectedOrder;
  readonly budget: StepBudget;
}

export type JointResult =
  | { readonly verdict: 'holds'; readonly serialOrder: Int32Array }
  | { readonly verdict: 'violated' }
  | { readonly verdict: 'unknown' };

/** Expected cost of each clause, which a search visits many times. */
const STEPS_PER_CLAUSE = 800;

/**
 * Searches for the sources of all reads and the order of all writes together: a boolean satisfiability problem whose
 * answers add dependencies to a graph that must stay acyclic (Biswas and Enea, OOPSLA 2019; Huang et al., PolySI, VLDB
 * 2023). Complete within the budget.
 */
export function searchJointly({ versions, ignored, base, order, budget }: JointQuestion): JointResult {
  const { transactions } = versions;
  const reads = openReads(versions, ignored);
  if (countClauses(transactions, reads) * STEPS_PER_CLAUSE > budget.stepsLeft) return { verdict: 'unknown' };
  const problem = new Problem(versions, reads);
  // Otherwise, only writes that somebody saw need an order.
  if (base !== 'serializable') problem.orderAllWrites();
  const present = Uint8Array.from(transactions.outcome, (outcome) => (outcome === 'fail' ? 0 : 1));
  const edges = new EdgeList(4 * transactions.count);
  const dependencies = { transactions, present, readsFrom: new Int32Array(0), edges, nodeCount: transactions.count };
  addSessionEdges(dependencies, edges);
  const nodeCount = addRealtimeEdges(dependencies, edges, transactions.count);
  const rank = Int32Array.from({ length: nodeCount }, (_, node) => node);
  const graph = new ConstraintGraph(base, nodeCount, rank, problem, budget);
  if (graph.addCertain(edges, orderMasks[order]) !== undefined) return { verdict: 'violated' };
  const solver = new Solver(problem, graph, budget, problem.clauses);
  for (;;) {
    const solved = solver.solve();
    if (solved === undefined) return { verdict: 'unknown' };
    if (!solved) return { verdict: 'violated' };
    const mistake = problem.findMistake((literal) => solver.isTrue(literal));
    if (mistake === undefined) break;
    solver.require(mistake.map((literal) => literal ^ 1));
  }
  const tookPlace = (t: number): boolean => {
    const question = problem.tookEffect.get(t);
    return transactions.outcome[t] === 'ok' || (question !== undefined && solver.isTrue(2 * question));
  };
  const placed = Int32Array.from({ length: transactions.count }, (_, t) => t).filter(tookPlace);
  const place = graph.order.rank;
  return { verdict: 'holds', serialOrder: placed.sort((a, b) => place[a]! - place[b]!) };
}

/** Reads of one transaction and key that saw the same version, and the versions that this may have been. */
interface OpenRead {
  readonly reads: readonly number[];
  readonly candidates: readonly number[];
}

function openReads(versions: Versions, ignored: ReadonlySet<number>): readonly OpenRead[] {
  const { opKind, opTransaction, outcome } = versions.transactions;
  const together = groupReads(versions, ignored);
  const unknown = new Int32Array(opKind.length).fill(UNUSABLE);
  const open: OpenRead[] = [];
  for (let read = 0; read < opKind.length; read++) {
    if (opKind[read] !== READ || outcome[opTransaction[read]!] === 'fail' || ignored.has(read)) continue;
    const others = together.get(read) ?? [];
    // A read that follows others of its group is among theirs.
    if (together.has(read) && others.length === 0) continue;
    const candidates = versions
      .candidates(read, 'strict', unknown)
      .filter((version) => others.every((other) => versions.canShow(other, version, unknown)));
    open.push({ reads: [read, ...others], candidates });
  }
  return open;
}

/** About one for each read, version that it may have seen, and other writer of the key. */
function countClauses({ opKind, opKey, keys }: Transactions, reads: readonly OpenRead[]): number {
  const writes = new Int32Array(keys.length);
  for (let op = 0; op < opKind.length; op++) if (opKind[op] !== READ) writes[opKey[op]!]!++;
  return reads.reduce((sum, open) => sum + open.candidates.length * writes[opKey[open.reads[0]!]!]!, 0);
}

/** An answer of yes adds the edge from `from` to `to`; for writers of a key, no adds the opposite one. */
interface EdgeChoice {
  readonly from: number;
  readonly to: number;
  readonly label: number;
  readonly key: number;
  /** Whether yes is tried first; undefined if the topological order decides. */
  readonly isLikely?: boolean;
}

class Problem implements Questions {
  /** For each transaction of unknown outcome with writes, the question whether it took effect. */
  readonly tookEffect: ReadonlyMap<number, number>;
  readonly clauses: number[][] = [];
  readonly #versions: Versions;
  readonly #transactions: Transactions;
  /** The transactions that write each key, unless they failed. */
  readonly #writers: readonly (readonly number[])[];
  readonly #questions: EdgeChoice[] = [];
  /** Whether a read saw a version: questions by version. */
  readonly #sources: readonly (readonly [open: OpenRead, questions: ReadonlyMap<number, number>])[];
  /** Which of two writers comes first, and whether a reader comes before a writer: questions by both transactions. */
  readonly #writes = new Map<number, number>();
  readonly #overtaken = new Map<number, number>();

  constructor(versions: Versions, reads: readonly OpenRead[]) {
    this.#versions = versions;
    this.#transactions = versions.transactions;
    const { outcome } = this.#transactions;
    const mayTakeEffect = Uint8Array.from(outcome, (fate) => (fate === 'fail' ? 0 : 1));
    this.#writers = writersByKey(this.#transactions, mayTakeEffect);
    const unknown = [...new Set(this.#writers.flat())].filter((t) => outcome[t] === 'info');
    // Sources come first, since they are tried in the order of the questions.
    this.#sources = reads.map((open) => {
      const likely = versions.newestFirst(open.reads[0]!, open.candidates)[0];
      const ask = (version: number): number => this.#ask(this.#sourceOf(open.reads[0]!, version, version === likely));
      return [open, new Map(open.candidates.map((version) => [version, ask(version)]))];
    });
    this.tookEffect = new Map(
      unknown.map((t) => [t, this.#ask({ from: t, to: t, label: 0, key: -1, isLikely: false })]),
    );
    for (const [open, questions] of this.#sources) this.#constrain(open.reads[0]!, questions);
  }

  /** Demands an order of all writers of each key, as levels do that forbid some of them to be concurrent. */
  orderAllWrites(): void {
    this.#writers.forEach((writers, key) =>
      writers.forEach((a, i) => {
        for (const b of writers.slice(i + 1)) this.#isBefore(a, b, key);
      }),
    );
  }

  get count(): number {
    return this.#questions.length;
  }

  eachEdge(literal: number, visit: (from: number, to: number, label: number, key: number) => void): void {
    const { from, to, label, key } = this.#questions[literal >> 1]!;
    if (from === to) return;
    if ((literal & 1) === 0) visit(from, to, label, key);
    else if (label === WW) visit(to, from, label, key);
  }

  preferred(question: number, rank: Int32Array): number {
    const { from, to, isLikely = rank[from]! < rank[to]! } = this.#questions[question]!;
    return isLikely ? 2 * question : 2 * question + 1;
  }

  /** The answers that led to a value which a read did not return. Values of increments are known only afterwards. */
  findMistake(isTrue: (literal: number) => boolean): readonly number[] | undefined {
    const readsFrom = new Int32Array(this.#transactions.opKind.length).fill(UNUSABLE);
    const chosen = new Map<number, number>();
    for (const [{ reads }, questions] of this.#sources)
      for (const [version, question] of questions)
        if (isTrue(2 * question))
          for (const read of reads) {
            readsFrom[read] = version;
            chosen.set(read, 2 * question);
          }
    for (const read of chosen.keys()) {
      if (this.#versions.canShow(read, readsFrom[read]!, readsFrom)) continue;
      return this.#versions.chainOf(read, readsFrom).map((link) => chosen.get(link)!);
    }
    return undefined;
  }

  #ask(question: EdgeChoice): number {
    return this.#questions.push(question) - 1;
  }

  #sourceOf(read: number, version: number, isLikely: boolean): EdgeChoice {
    const { opTransaction, opKey } = this.#transactions;
    const reader = opTransaction[read]!;
    const from = version === INITIAL ? reader : opTransaction[version]!;
    return { from, to: reader, label: WR, key: opKey[read]!, isLikely };
  }

  /** One version was seen, and every other writer of the key comes before its writer or after the reader. */
  #constrain(read: number, sources: ReadonlyMap<number, number>): void {
    const { opTransaction, opKey } = this.#transactions;
    const reader = opTransaction[read]!;
    const key = opKey[read]!;
    // Without writes, a transaction of unknown outcome has no effect.
    if (this.#transactions.outcome[reader] === 'info' && !this.tookEffect.has(reader)) return;
    this.clauses.push([...this.#unless(reader), ...[...sources.values()].map((question) => 2 * question)]);
    // After an own write, the only question is whether the value fits.
    if (!this.#versions.isExternal(read)) return;
    for (const [version, question] of sources) {
      const seen = 2 * question + 1;
      const source = version === INITIAL ? undefined : opTransaction[version]!;
      if (source !== undefined && this.tookEffect.has(source))
        this.clauses.push([seen, 2 * this.tookEffect.get(source)!]);
      for (const writer of this.#writers[key]!) {
        if (writer === reader || writer === source) continue;
        const later = 2 * this.#between(this.#overtaken, reader, writer, RW, key);
        const earlier = source === undefined ? [] : [this.#isBefore(writer, source, key)];
        this.clauses.push([seen, later, ...earlier, ...this.#unless(writer)]);
      }
    }
  }

  /** The literal that says that a transaction of unknown outcome did not take effect. */
  #unless(t: number): readonly number[] {
    const question = this.tookEffect.get(t);
    return question === undefined ? [] : [2 * question + 1];
  }

  #isBefore(a: number, b: number, key: number): number {
    const question = this.#between(this.#writes, Math.min(a, b), Math.max(a, b), WW, key);
    return a < b ? 2 * question : 2 * question + 1;
  }

  #between(known: Map<number, number>, from: number, to: number, label: number, key: number): number {
    const name = from * this.#transactions.count + to;
    const question = known.get(name) ?? this.#ask({ from, to, label, key });
    known.set(name, question);
    return question;
  }
}
