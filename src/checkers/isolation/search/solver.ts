import type { StepBudget } from '../../graph/path.ts';
import { noteSearchSteps } from '../../long-search.ts';
import type { ConstraintGraph, Questions, ReasonedEdge } from './constraint-graph.ts';

const UNASSIGNED = -1;
const NO_REASON = -1;
const STEPS_PER_CLAUSE = 4;

type Mark = ConstraintGraph['mark'];

/**
 * Conflict-driven clause learning (Marques-Silva and Sakallah 1999; Eén and Sörensson, SAT 2003). Searches for answers
 * to all questions under which the graph is acyclic; every cycle is learnt as a clause. Tries the answers of the
 * current topological order first, so histories without a violation rarely cause a conflict.
 */
export class Solver {
  readonly #questions: Questions;
  readonly #graph: ConstraintGraph;
  readonly #budget: StepBudget;
  /** The literal that answers each question, or UNASSIGNED. */
  readonly #answer: Int32Array;
  readonly #level: Int32Array;
  readonly #reason: Int32Array;
  readonly #trail: number[] = [];
  readonly #marks: Mark[] = [];
  readonly #levelStarts: number[] = [];
  readonly #clauses: number[][] = [];
  readonly #watchers: number[][];
  readonly #heap: QuestionHeap;
  #head = 0;
  /** Whether a clause has only literals that are false for certain. */
  #isRefuted = false;

  /** @param clauses lists of literals, of each of which one must be true */
  constructor(
    questions: Questions,
    graph: ConstraintGraph,
    budget: StepBudget,
    clauses: readonly (readonly number[])[] = [],
  ) {
    this.#questions = questions;
    this.#graph = graph;
    this.#budget = budget;
    this.#answer = new Int32Array(questions.count).fill(UNASSIGNED);
    this.#level = new Int32Array(questions.count);
    this.#reason = new Int32Array(questions.count).fill(NO_REASON);
    this.#watchers = Array.from({ length: 2 * questions.count }, () => []);
    this.#heap = new QuestionHeap(questions.count);
    for (const clause of clauses) this.require(clause);
  }

  /** Makes a literal permanently true. It must be in the graph already. */
  assume(literal: number): void {
    this.#answer[literal >> 1] = literal;
    this.#trail.push(literal);
    this.#marks.push(this.#graph.mark);
    this.#head = this.#trail.length;
  }

  /** Whether a literal is part of the solution. */
  isTrue(literal: number): boolean {
    return this.#answer[literal >> 1] === literal;
  }

  /** Adds a clause, and takes back all decisions. */
  require(clause: readonly number[]): void {
    this.#backTo(0);
    const open = clause.filter((literal) => this.#answer[literal >> 1] !== (literal ^ 1));
    const [first, second] = open;
    if (first === undefined) this.#isRefuted = true;
    else if (second === undefined) {
      if (!this.isTrue(first)) this.#assign(first, NO_REASON);
    } else {
      const number = this.#clauses.push(open) - 1;
      this.#watchers[first]!.push(number);
      this.#watchers[second]!.push(number);
    }
  }

  /** Whether a solution exists; undefined if the budget ran out. The graph then contains the answers. */
  solve(): boolean | undefined {
    for (let noted = this.#budget.stepsLeft; ;) {
      noteSearchSteps(noted - this.#budget.stepsLeft);
      noted = this.#budget.stepsLeft;
      if (this.#isRefuted) return false;
      if (this.#budget.stepsLeft <= 0) return undefined;
      const conflict = this.#propagate();
      if (conflict !== undefined) {
        if (!this.#resolve(conflict)) return false;
        continue;
      }
      const question = this.#nextQuestion();
      if (question !== undefined) {
        this.#levelStarts.push(this.#trail.length);
        this.#assign(this.#questions.preferred(question, this.#graph.order.rank), NO_REASON);
        continue;
      }
      const contradiction = this.#graph.contradiction();
      if (contradiction === undefined) return true;
      if (!this.#resolve(literalsOf(contradiction))) return false;
    }
  }

  #nextQuestion(): number | undefined {
    for (;;) {
      const question = this.#heap.pop();
      if (question === undefined || this.#answer[question] === UNASSIGNED) return question;
    }
  }

  #assign(literal: number, reason: number): void {
    const question = literal >> 1;
    this.#answer[question] = literal;
    this.#level[question] = this.#levelStarts.length;
    this.#reason[question] = reason;
    this.#trail.push(literal);
  }

  /** @returns true literals that contradict each other, or undefined */
  #propagate(): number[] | undefined {
    while (this.#head < this.#trail.length) {
      const literal = this.#trail[this.#head]!;
      this.#marks[this.#head] = this.#graph.mark;
      this.#head++;
      this.#budget.stepsLeft--;
      const contradiction = this.#graph.answer(literal);
      if (contradiction !== undefined) return literalsOf(contradiction);
      const conflict = this.#propagateClauses(literal ^ 1);
      if (conflict !== undefined) return conflict;
    }
    return undefined;
  }

  /** Propagates a false literal through the clauses. Each clause watches its first two literals. */
  #propagateClauses(falsified: number): number[] | undefined {
    const watchers = this.#watchers[falsified]!;
    // A clause is read from another place in memory than the last one, which takes as long as some edges of a graph.
    this.#budget.stepsLeft -= STEPS_PER_CLAUSE * watchers.length;
    let kept = 0;
    for (let i = 0; i < watchers.length; i++) {
      const number = watchers[i]!;
      const clause = this.#clauses[number]!;
      if (clause[0] === falsified) [clause[0], clause[1]] = [clause[1]!, falsified];
      const other = clause[0]!;
      if (this.#answer[other >> 1] !== other && this.#moveWatch(clause, number)) continue;
      watchers[kept++] = number;
      if (this.#answer[other >> 1] === other) continue;
      if (this.#answer[other >> 1] === UNASSIGNED) {
        this.#assign(other, number);
        continue;
      }
      for (i++; i < watchers.length; i++) watchers[kept++] = watchers[i]!;
      watchers.length = kept;
      return clause.map((literal) => literal ^ 1);
    }
    watchers.length = kept;
    return undefined;
  }

  #moveWatch(clause: number[], number: number): boolean {
    for (let k = 2; k < clause.length; k++) {
      const literal = clause[k]!;
      if (this.#answer[literal >> 1] === (literal ^ 1)) continue;
      [clause[1], clause[k]] = [literal, clause[1]!];
      this.#watchers[literal]!.push(number);
      return true;
    }
    return false;
  }

  /**
   * Learns a clause from a conflict (first unique implication point) and backtracks. Returns false if there is no
   * decision left to undo.
   */
  #resolve(conflict: readonly number[]): boolean {
    const deepest = conflict.reduce((level, literal) => Math.max(level, this.#level[literal >> 1]!), 0);
    if (deepest === 0) return false;
    this.#backTo(deepest);
    const seen = new Set<number>();
    const learnt: number[] = [];
    let open = 0;
    const take = (literals: readonly number[]): void => {
      for (const literal of literals) {
        const question = literal >> 1;
        if (seen.has(question) || this.#level[question] === 0) continue;
        seen.add(question);
        this.#heap.bump(question);
        if (this.#level[question] === deepest) open++;
        else learnt.push(literal ^ 1);
      }
    };
    take(conflict);
    let at = this.#trail.length - 1;
    for (;;) {
      while (!seen.has(this.#trail[at]! >> 1)) at--;
      const literal = this.#trail[at--]!;
      if (--open === 0) {
        learnt.unshift(literal ^ 1);
        break;
      }
      const clause = this.#clauses[this.#reason[literal >> 1]!]!;
      take(clause.filter((other) => other !== literal).map((other) => other ^ 1));
    }
    this.#heap.decay();
    this.#learn(learnt);
    return true;
  }

  #learn(clause: number[]): void {
    const levels = clause.slice(1).map((literal) => this.#level[literal >> 1]!);
    const target = Math.max(0, ...levels);
    const second = levels.indexOf(target) + 1;
    this.#backTo(target);
    if (clause.length === 1) return this.#assign(clause[0]!, NO_REASON);
    [clause[1], clause[second]] = [clause[second]!, clause[1]!];
    const number = this.#clauses.push(clause) - 1;
    this.#watchers[clause[0]!]!.push(number);
    this.#watchers[clause[1]]!.push(number);
    this.#assign(clause[0]!, number);
  }

  #backTo(level: number): void {
    if (this.#levelStarts.length <= level) return;
    const start = this.#levelStarts[level]!;
    if (this.#head > start) this.#graph.backTo(this.#marks[start]!);
    for (let i = this.#trail.length - 1; i >= start; i--) {
      const question = this.#trail[i]! >> 1;
      this.#answer[question] = UNASSIGNED;
      this.#heap.push(question);
    }
    this.#trail.length = start;
    this.#levelStarts.length = level;
    this.#head = Math.min(this.#head, start);
  }
}

function literalsOf(contradiction: readonly ReasonedEdge[]): number[] {
  return [...new Set(contradiction.map(({ literal }) => literal).filter((literal) => literal !== -1))];
}

const DECAY = 0.95;
const RESCALE_AT = 1e100;

/** A binary heap of questions, ordered by how often they took part in recent conflicts. */
class QuestionHeap {
  readonly #activity: Float64Array;
  readonly #heap: number[] = [];
  readonly #place: Int32Array;
  #increment = 1;

  constructor(count: number) {
    this.#activity = new Float64Array(count);
    this.#place = new Int32Array(count).fill(-1);
    for (let question = 0; question < count; question++) this.push(question);
  }

  push(question: number): void {
    if (this.#place[question] !== -1) return;
    this.#place[question] = this.#heap.push(question) - 1;
    this.#up(this.#place[question]);
  }

  pop(): number | undefined {
    const top = this.#heap[0];
    const last = this.#heap.pop();
    if (top === undefined || last === undefined) return undefined;
    this.#place[top] = -1;
    if (top === last) return top;
    this.#heap[0] = last;
    this.#place[last] = 0;
    this.#down(0);
    return top;
  }

  bump(question: number): void {
    this.#activity[question]! += this.#increment;
    if (this.#activity[question]! > RESCALE_AT) {
      for (let i = 0; i < this.#activity.length; i++) this.#activity[i]! /= RESCALE_AT;
      this.#increment /= RESCALE_AT;
    }
    if (this.#place[question] !== -1) this.#up(this.#place[question]!);
  }

  /** Increases the weight of later conflicts. */
  decay(): void {
    this.#increment /= DECAY;
  }

  /** More active first; ties by the smaller number. */
  #before(a: number, b: number): boolean {
    return this.#activity[a]! > this.#activity[b]! || (this.#activity[a] === this.#activity[b] && a < b);
  }

  #up(at: number): void {
    const question = this.#heap[at]!;
    while (at > 0 && this.#before(question, this.#heap[(at - 1) >> 1]!)) {
      this.#put(this.#heap[(at - 1) >> 1]!, at);
      at = (at - 1) >> 1;
    }
    this.#put(question, at);
  }

  #down(at: number): void {
    const question = this.#heap[at]!;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= this.#heap.length) break;
      if (child + 1 < this.#heap.length && this.#before(this.#heap[child + 1]!, this.#heap[child]!)) child++;
      if (!this.#before(this.#heap[child]!, question)) break;
      this.#put(this.#heap[child]!, at);
      at = child;
    }
    this.#put(question, at);
  }

  #put(question: number, at: number): void {
    this.#heap[at] = question;
    this.#place[question] = at;
  }
}
