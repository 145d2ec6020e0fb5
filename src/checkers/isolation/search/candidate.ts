import type { Graph } from '../../core/graph/graph.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import { INITIAL } from '../dependencies.ts';
import { Increment } from '../key-value/values.ts';
import type { Accesses } from './accesses.ts';
import type { EventGraph } from './event-graph.ts';
import type { Pruning } from './pruning.ts';
import { FALSE, type Solver, TRUE } from './solver.ts';

/** An event order being replayed, with the data needed to explain why it fails. */
export interface CandidateOrder {
  readonly graph: EventGraph;
  readonly pruning: Pruning;
  /** The pruned graph with reversed edges. */
  readonly backward: Graph;
  /** A node's position in the current order, and in the order that the search started with. */
  readonly rankOf: (node: number) => number;
  readonly firstRankOf: (node: number) => number;
  /**
   * 1 for each transaction that takes effect. An optional transaction takes effect only if the solver chooses to
   * include it.
   */
  readonly isActive: Uint8Array;
  /** The state of the store just before the event that is being replayed. */
  readonly store: ReplayStore;
  readonly literals: Literals;
  readonly solver: Solver;
  readonly budget: StepBudget;
}

/** A possible source of a read (a write or INITIAL), and the literal that is true if the read saw it. */
export interface SourceChoice {
  readonly write: number;
  readonly literal: number;
}

/**
 * Maps statements about the history, such as "A precedes B", to solver literals. Variables are created on first use.
 */
export class Literals {
  readonly #from: number[] = [-1, -1];
  readonly #to: number[] = [-1, -1];
  readonly #activated: number[] = [-1, -1];
  readonly #pruning: Pruning;
  readonly #solver: Solver;
  readonly #budget: StepBudget;
  readonly #orders = new Map<number, number>();
  readonly #effects = new Map<number, number>();
  readonly #sources = new Map<number, readonly SourceChoice[]>();

  constructor(pruning: Pruning, solver: Solver, budget: StepBudget) {
    this.#pruning = pruning;
    this.#solver = solver;
    this.#budget = budget;
  }

  /** The ends of the edge that a literal adds to the order, or -1. */
  earlierNode(literal: number): number {
    return this.#from[literal]!;
  }

  laterNode(literal: number): number {
    return this.#to[literal]!;
  }

  /** The optional transaction that takes effect if the literal is true, or -1. */
  activatedBy(literal: number): number {
    return this.#activated[literal]!;
  }

  /** The literal for "`first` precedes `second`". The order is total, so its negation is the opposite edge. */
  precedes(first: number, second: number): number {
    const { clocks, graph } = this.#pruning;
    if (clocks.reaches(first, second)) return TRUE;
    if (clocks.reaches(second, first)) return FALSE;
    if (first > second) return this.precedes(second, first) ^ 1;
    const name = first * graph.nodeCount + second;
    let literal = this.#orders.get(name);
    this.#budget.stepsLeft -= 4;
    if (literal === undefined) {
      this.#orders.set(name, (literal = this.#add(first, second)));
      this.#from[literal ^ 1] = second;
      this.#to[literal ^ 1] = first;
    }
    return literal;
  }

  /** The literal for "this member took effect". */
  tookEffect(member: number): number {
    if (this.#pruning.isOptional[member] !== 1) return TRUE;
    let literal = this.#effects.get(member);
    if (literal === undefined) {
      this.#effects.set(member, (literal = this.#add(-1, -1)));
      this.#activated[literal] = member;
    }
    return literal;
  }

  /**
   * Lists the possible sources of a read whose source is undecided. Choosing a source orders its writer before the
   * reader.
   */
  sourcesOf(read: number): readonly SourceChoice[] {
    const { graph, writers } = this.#pruning;
    let choices = this.#sources.get(read);
    if (choices === undefined) {
      choices = writers.possibleSources(read, Infinity, this.#budget).map((write) => ({
        write,
        literal: this.#add(write === INITIAL ? -1 : graph.writeEvent(write), graph.readEvent(read)),
      }));
      this.#sources.set(read, choices);
    }
    this.#budget.stepsLeft -= choices.length;
    return choices;
  }

  #add(from: number, to: number): number {
    this.#from.push(from, -1);
    this.#to.push(to, -1);
    this.#activated.push(-1, -1);
    return this.#solver.addVariable();
  }
}

/** The single copy of the data on which the search replays transactions. A version is a write or INITIAL. */
export class ReplayStore {
  readonly #current: Int32Array;
  readonly #previous: Int32Array;
  readonly #found: Int32Array;
  /** For each increment that has begun, the most recent version that was not an increment. */
  readonly #origin: Int32Array;
  readonly #values: unknown[];
  readonly #accesses: Accesses;

  constructor(accesses: Accesses) {
    const { writes, values, dependencies } = accesses;
    this.#accesses = accesses;
    this.#current = new Int32Array(dependencies.transactions.keys.length).fill(INITIAL);
    this.#previous = new Int32Array(writes.size);
    this.#values = values?.written.slice() ?? [];
    this.#found = new Int32Array(this.#values.length);
    this.#origin = new Int32Array(this.#values.length);
  }

  currentVersion(key: number): number {
    return this.#current[key]!;
  }

  /** The version that a committed write replaced. */
  replacedBy(write: number): number {
    return this.#previous[write]!;
  }

  /** The version that an increment read when it began. */
  foundBy(increment: number): number {
    return this.#found[increment]!;
  }

  /** The value of a version. Undefined after an increment of anything but an integer. */
  valueOf(version: number, key: number): unknown {
    return version === INITIAL ? this.#accesses.dependencies.transactions.initial[key] : this.#values[version];
  }

  incrementOf(version: number): Increment | undefined {
    const written = version === INITIAL ? undefined : this.#accesses.values?.written[version];
    return written instanceof Increment ? written : undefined;
  }

  /** The version that a series of increments started from. */
  originOf(version: number): number {
    return this.incrementOf(version) === undefined ? version : this.#origin[version]!;
  }

  /** Computes the results of a member's increments. */
  begin(member: number): void {
    const { writes, values } = this.#accesses;
    if (values === undefined) return;
    for (let write = writes.startOf(member); write < writes.endOf(member); write++) {
      const increment = this.incrementOf(write);
      if (increment === undefined) continue;
      const key = writes.keyOf(write);
      const found = (this.#found[write] = this.currentVersion(key));
      this.#origin[write] = this.originOf(found);
      this.#values[write] = increment.appliedTo(this.valueOf(found, key));
    }
  }

  commit(member: number): void {
    const { writes } = this.#accesses;
    for (let write = writes.startOf(member); write < writes.endOf(member); write++) {
      this.#previous[write] = this.currentVersion(writes.keyOf(write));
      this.#current[writes.keyOf(write)] = write;
    }
  }

  /** Undoes the last commit. */
  rollBack(member: number): void {
    const { writes } = this.#accesses;
    for (let write = writes.startOf(member); write < writes.endOf(member); write++)
      this.#current[writes.keyOf(write)] = this.replacedBy(write);
  }
}
