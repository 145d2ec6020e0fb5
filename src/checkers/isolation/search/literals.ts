import type { StepBudget } from '../../core/graph/path.ts';
import { INITIAL } from '../dependencies.ts';
import type { Pruning } from './pruning.ts';
import { FALSE, type Solver, TRUE } from './solver.ts';

/** A possible source of a read (a write or INITIAL), and the literal that is true if the read saw it. */
export interface SourceChoice {
  readonly write: number;
  readonly literal: number;
}

/**
 * Maps statements about the history, such as "A precedes B", to solver literals. Variables are created on first use.
 */
export class Literals {
  /** The edge that each literal adds to the order, or -1. */
  readonly from: number[] = [-1, -1];
  readonly to: number[] = [-1, -1];
  /** For each literal, the optional transaction that takes effect if the literal is true, or -1. */
  readonly activated: number[] = [-1, -1];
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
      this.from[literal ^ 1] = second;
      this.to[literal ^ 1] = first;
    }
    return literal;
  }

  /** The literal for "this member took effect". */
  tookEffect(member: number): number {
    if (this.#pruning.isOptional[member] !== 1) return TRUE;
    let literal = this.#effects.get(member);
    if (literal === undefined) {
      this.#effects.set(member, (literal = this.#add(-1, -1)));
      this.activated[literal] = member;
    }
    return literal;
  }

  /**
   * Lists the possible sources of a read whose source is undecided. Choosing a source orders its writer before the
   * reader.
   */
  sourcesOf(read: number): readonly SourceChoice[] {
    const { graph, writers } = this.#pruning;
    const { reader, writer } = graph.accesses;
    let choices = this.#sources.get(read);
    if (choices === undefined) {
      choices = writers.possibleSources(read, Infinity, this.#budget).map((write) => ({
        write,
        literal: this.#add(write === INITIAL ? -1 : graph.commit(writer[write]!), graph.begin(reader[read]!)),
      }));
      this.#sources.set(read, choices);
    }
    this.#budget.stepsLeft -= choices.length;
    return choices;
  }

  #add(from: number, to: number): number {
    this.from.push(from, -1);
    this.to.push(to, -1);
    this.activated.push(-1, -1);
    return this.#solver.addVariable();
  }
}
