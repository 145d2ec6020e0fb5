// A SAT solver whose clauses come from a theory, one at a time, as in DPLL(T) (Nieuwenhuis, Oliveras and Tinelli, JACM
// 2006). It asks the theory for a clause that the current candidate violates, and makes one of its literals true. After
// a conflict, it learns a clause that rules out the cause, and undoes decisions.
//
//   the theory reports   the solver
//   a or b               decides a
//   not a or c           derives c
//   not a or not c       has a conflict, learns "not a", and undoes a and c
//   a or b               derives b
//   nothing              is done: the candidate is valid
//
// A conflict that depends on no decision proves that there is no solution.

import { noteSearchSteps } from '../../core/long-search.ts';
import type { LevelBudget } from '../level-placement.ts';

/** Variable v has the literals 2v and 2v + 1, which negate each other. Variable 0 is the constant. */
export const TRUE = 0;
export const FALSE = 1;

/** At least one of the literals is true in every solution. */
export interface Clause {
  readonly literals: number[];
  /** The read that the clause is about, if any. */
  readonly read?: number;
  /** For a learned clause, the clauses that it was derived from. */
  readonly premises?: readonly Clause[];
}

/** The meaning of the literals. The solver knows no constraints except those that the theory reports. */
export interface Theory {
  /** Makes a literal true. Returns a clause of false literals instead if that is impossible. */
  assert(literal: number): Clause | undefined;
  /** Undoes the last successful `assert`. */
  retract(literal: number): void;
  /**
   * Extends the asserted literals to a complete candidate solution and checks it. Returns undefined if the candidate is
   * valid, or else a clause that it violates. The clause contains no true literals, and lists the most promising
   * literals first.
   */
  findViolation(): Clause | undefined;
}

export type SolverResult =
  | { readonly verdict: 'holds' }
  /** `core` has the clauses of the theory that contradict each other. */
  | { readonly verdict: 'violated'; readonly core: readonly Clause[] }
  | { readonly verdict: 'unknown'; readonly exhausted: 'steps' | 'memory' };

/**
 * If a backjump would skip more levels than this, the solver undoes only one decision instead (Nadel and Ryvchin,
 * Chronological Backtracking, SAT 2018). The skipped decisions concern other parts of the history, and would all have
 * to be made again.
 */
const MAX_JUMP = 20;

/** Visiting a clause is usually a cache miss. */
const STEPS_PER_CLAUSE = 2;
const STEPS_PER_ASSIGNMENT = 8;
const STEPS_PER_VARIABLE = 50;

/** Resident memory, including the theory's tables and spare capacity. */
const BYTES_PER_VARIABLE = 400;
const BYTES_PER_CLAUSE = 300;
const BYTES_PER_LITERAL = 16;

/** The solver may use this share of the memory; the rest is for pruning. */
const MEMORY_SHARE = 1 / 2;

/**
 * Conflict-driven clause learning (Marques-Silva and Sakallah 1999; Eén and Sörensson, SAT 2003) on a formula that is
 * never written down. Variables and clauses exist only for constraints that a candidate solution has violated.
 */
export class Solver {
  /** For each literal: 1 if it is true, -1 if it is false, otherwise 0. */
  readonly #value = [1, -1];
  readonly #watchers: (Clause[] | undefined)[] = [undefined, undefined];
  /** For each variable: its decision level, the clause that implied it, its last true literal, and its last conflict. */
  readonly #level = [0];
  readonly #reason: (Clause | undefined)[] = [undefined];
  readonly #phase = [TRUE];
  readonly #conflictOf = [0];
  readonly #trail: number[] = [];
  readonly #levelStarts: number[] = [];
  readonly #budget: LevelBudget;
  /** The number of literals of the trail that the theory has accepted. */
  #asserted = 0;
  #conflicts = 0;
  #bytes = 0;

  constructor(budget: LevelBudget) {
    this.#budget = budget;
  }

  /** @returns the positive literal of a new variable */
  addVariable(): number {
    this.#watchers.push(undefined, undefined);
    this.#level.push(0);
    this.#reason.push(undefined);
    this.#phase.push(-1);
    this.#conflictOf.push(0);
    this.#bytes += BYTES_PER_VARIABLE;
    this.#budget.steps.stepsLeft -= STEPS_PER_VARIABLE;
    return this.#value.push(0, 0) - 2;
  }

  isTrue(literal: number): boolean {
    return this.#value[literal] === 1;
  }

  /** Whether the literal was true when its variable was last assigned. */
  wasTrue(literal: number): boolean {
    return this.#phase[literal >> 1] === literal;
  }

  solve(theory: Theory): SolverResult {
    const { steps, memoryBytes } = this.#budget;
    for (let noted = steps.stepsLeft; ; noted = steps.stepsLeft) {
      if (steps.stepsLeft <= 0) return { verdict: 'unknown', exhausted: 'steps' };
      if (this.#bytes > MEMORY_SHARE * memoryBytes) return { verdict: 'unknown', exhausted: 'memory' };
      let conflict = this.#propagate(theory);
      if (conflict === undefined) {
        const violated = theory.findViolation();
        if (violated === undefined) return { verdict: 'holds' };
        if (!this.#satisfy(violated)) conflict = violated;
      }
      if (conflict !== undefined && !this.#learn(conflict, theory))
        return { verdict: 'violated', core: this.#coreOf(conflict) };
      noteSearchSteps(noted - steps.stepsLeft);
    }
  }

  /** Makes the first open literal of a clause true. Returns false if there is none. */
  #satisfy(clause: Clause): boolean {
    const [first, second] = clause.literals.filter((literal) => this.#value[literal] === 0);
    this.#budget.steps.stepsLeft -= STEPS_PER_ASSIGNMENT + clause.literals.length;
    if (first === undefined) return false;
    if (second !== undefined) this.#levelStarts.push(this.#trail.length);
    this.#assign(first, second === undefined ? clause : undefined);
    return true;
  }

  #assign(literal: number, reason: Clause | undefined): void {
    const variable = literal >> 1;
    this.#value[literal] = 1;
    this.#value[literal ^ 1] = -1;
    this.#level[variable] = reason === undefined ? this.#levelStarts.length : this.#deepestLevel(reason, literal);
    this.#reason[variable] = reason;
    this.#phase[variable] = literal;
    this.#trail.push(literal);
    this.#budget.steps.stepsLeft -= STEPS_PER_ASSIGNMENT;
  }

  /** The decision level at which a literal's variable was assigned. */
  #levelOf(literal: number): number {
    return this.#level[literal >> 1]!;
  }

  #deepestLevel({ literals }: Clause, except: number): number {
    let deepest = 0;
    for (const literal of literals) if (literal !== except) deepest = Math.max(deepest, this.#levelOf(literal));
    this.#budget.steps.stepsLeft -= literals.length >> 1;
    return deepest;
  }

  /** @returns a clause whose literals are all false, or undefined */
  #propagate(theory: Theory): Clause | undefined {
    while (this.#asserted < this.#trail.length) {
      const literal = this.#trail[this.#asserted]!;
      const rejection = theory.assert(literal);
      if (rejection !== undefined) return rejection;
      this.#asserted++;
      const conflict = this.#visitWatchers(literal ^ 1);
      if (conflict !== undefined) return conflict;
    }
    return undefined;
  }

  /** Each learned clause watches its first two literals. */
  #visitWatchers(falsified: number): Clause | undefined {
    const value = this.#value;
    const watchers = this.#watchers[falsified];
    if (watchers === undefined) return undefined;
    const { steps } = this.#budget;
    for (let i = watchers.length - 1; i >= 0; i--) {
      const clause = watchers[i]!;
      const { literals } = clause;
      const other = literals[0] === falsified ? literals[1]! : literals[0]!;
      steps.stepsLeft -= STEPS_PER_CLAUSE;
      if (value[other] === 1) continue;
      let open = 2;
      while (open < literals.length && value[literals[open]!] === -1) open++;
      steps.stepsLeft -= open >> 2;
      if (open === literals.length) {
        if (value[other] === -1) return clause;
        this.#assign(other, clause);
        continue;
      }
      literals[0] = other;
      literals[1] = literals[open]!;
      literals[open] = falsified;
      (this.#watchers[literals[1]] ??= []).push(clause);
      watchers[i] = watchers.at(-1)!;
      watchers.pop();
    }
    return undefined;
  }

  /** Learns the clause of the first unique implication point, and backjumps. Returns false if no decision is involved. */
  #learn(conflict: Clause, theory: Theory): boolean {
    const deepest = this.#deepestLevel(conflict, FALSE);
    if (deepest === 0) return false;
    this.#backTo(deepest, theory);
    const mark = ++this.#conflicts;
    const premises = [conflict];
    const earlier: number[] = [];
    let at = this.#trail.length;
    // Walk back along the trail, and replace each literal of the deepest level by its reason, until only one is open.
    let pivot: number;
    for (let open = 0, clause = conflict; ;) {
      this.#budget.steps.stepsLeft -= STEPS_PER_CLAUSE + clause.literals.length;
      for (const literal of clause.literals) {
        if (this.#conflictOf[literal >> 1] === mark) continue;
        this.#conflictOf[literal >> 1] = mark;
        if (this.#levelOf(literal) === deepest) open++;
        else if (this.#levelOf(literal) > 0) earlier.push(literal);
      }
      do pivot = this.#trail[--at]!;
      while (this.#conflictOf[pivot >> 1] !== mark || this.#levelOf(pivot) !== deepest);
      if (--open === 0) break;
      clause = this.#reason[pivot >> 1]!;
      premises.push(clause);
    }
    const [latest] = earlier.sort((a, b) => this.#levelOf(b) - this.#levelOf(a));
    const learned = { literals: [pivot ^ 1, ...earlier], premises };
    const target = latest === undefined ? 0 : this.#levelOf(latest);
    this.#backTo(deepest - target > MAX_JUMP ? deepest - 1 : target, theory);
    if (earlier.length > 0)
      for (const literal of learned.literals.slice(0, 2)) (this.#watchers[literal] ??= []).push(learned);
    this.#assign(pivot ^ 1, learned);
    this.#budget.steps.stepsLeft -= 4 * (STEPS_PER_ASSIGNMENT + earlier.length);
    this.#bytes += bytesOf(learned);
    for (const premise of premises)
      this.#bytes += premise.premises === undefined ? bytesOf(premise) : BYTES_PER_LITERAL;
    return true;
  }

  #backTo(level: number, theory: Theory): void {
    const start = this.#levelStarts[level];
    if (start === undefined) return;
    const kept: number[] = [];
    this.#budget.steps.stepsLeft -= STEPS_PER_CLAUSE * (this.#trail.length - start);
    while (this.#trail.length > start) {
      const literal = this.#trail.pop()!;
      if (this.#trail.length < this.#asserted) theory.retract(literal);
      // A literal from a lower decision level can appear late on the trail. Keep it true, so that it is asserted again.
      if (this.#levelOf(literal) <= level) kept.push(literal);
      else {
        this.#value[literal] = this.#value[literal ^ 1] = 0;
        this.#reason[literal >> 1] = undefined;
      }
    }
    for (const literal of kept.reverse()) this.#trail.push(literal);
    this.#levelStarts.length = level;
    this.#asserted = Math.min(this.#asserted, start);
  }

  /** The theory clauses responsible for a conflict that involves no decisions. */
  #coreOf(conflict: Clause): Clause[] {
    const used = new Set([conflict]);
    for (const { literals, premises = [] } of used) {
      for (const premise of premises) used.add(premise);
      for (const literal of literals) {
        const reason = this.#reason[literal >> 1];
        if (reason !== undefined && this.#levelOf(literal) === 0 && !this.isTrue(literal)) used.add(reason);
      }
    }
    return [...used].filter(({ premises }) => premises === undefined);
  }
}

function bytesOf({ literals }: Clause): number {
  return BYTES_PER_CLAUSE + BYTES_PER_LITERAL * literals.length;
}
