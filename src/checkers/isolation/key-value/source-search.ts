// Decides a level when values repeat, by backtracking over the write that each read saw. Once every read has a source,
// the history is an ordinary register history. More sources only add dependencies, so a partial choice that violates
// the level needs no further look. The search is our own.
//
//   T1: write(x, 1), write(y, 1)
//   T2: write(x, 1), write(z, 1)
//   T3: read(x) = 1, read(y) = null, read(z) = null
//
// The reads of y and z can only have seen the initial state. The read of x has two cases. If it saw T1, then T3 missed
// T1's write to y, and if it saw T2, then T3 missed T2's write to z. Both violate read atomic, so the history does too.

import type { StepBudget } from '../../core/graph/path.ts';
import { noteSearchSteps } from '../../core/long-search.ts';
import { INITIAL, UNUSABLE } from '../dependencies.ts';
import type { LevelBudget, LevelDecision } from '../level-placement.ts';
import type { RegisterReads } from '../register-versions.ts';
import type { Versions, VersionScope } from './versions.ts';

/** A partial assignment of sources to reads. A read's source is the version that it saw. */
export interface Sources extends RegisterReads {
  /** For each read, the version that it saw, or UNUSABLE if undetermined. */
  readonly readsFrom: Int32Array;
  readonly present: Uint8Array;
  /** The reads that still have several possible sources, in transactions that took effect. */
  readonly open: readonly number[];
}

/** The reason why no choice of versions works. */
export type SourceRefutation =
  | {
      readonly why: 'level';
      readonly decision: Extract<LevelDecision, { verdict: 'violated' }>;
    }
  /** The read has no possible source, given the sources chosen for the other reads. */
  | { readonly why: 'value'; readonly read: number }
  | { readonly why: 'cases'; readonly read: number; readonly cases: readonly Case[] };

/** The consequence of assuming that a read saw a version. */
interface Case {
  readonly version: number;
  readonly refutation: SourceRefutation;
}

export type SourceSearchResult =
  | { readonly verdict: 'holds'; readonly decision: Extract<LevelDecision, { verdict: 'holds' }> }
  | { readonly verdict: 'violated'; readonly refutation: SourceRefutation }
  | Extract<LevelDecision, { verdict: 'unknown' }>;

export interface SourceQuestion {
  readonly versions: Versions;
  readonly scope: VersionScope;
  /** Decides whether a level allows the history, given the sources that are determined. */
  readonly decide: (sources: Sources, budget: LevelBudget) => LevelDecision;
  /** Reads that impose no constraint. */
  readonly ignored?: ReadonlySet<number>;
}

/**
 * Budget costs. Deciding a level has a fixed cost plus a cost per micro-operation, not counting any search. Looking up
 * a read's possible versions costs `STEPS_PER_READ`.
 */
const STEPS_PER_DECISION = 5_000;
const STEPS_PER_OPERATION = 50;
const STEPS_PER_READ = 20;

/**
 * Searches for a source for every read such that an isolation level holds. The search is exhaustive unless the budget
 * runs out. It first assigns the reads that have only one possible source, then branches on the read with the fewest,
 * and abandons a branch as soon as it violates the level.
 */
export class SourceSearch {
  readonly #versions: Versions;
  readonly #scope: VersionScope;
  readonly #decide: (sources: Sources) => LevelDecision;
  readonly #budget: StepBudget;
  readonly #ignored: ReadonlySet<number>;
  /**
   * Groups the reads that must have seen the same version, because they read the same key in the same transaction. See
   * {@link groupReads} for the format.
   */
  readonly #together: ReadonlyMap<number, readonly number[]>;

  constructor({ versions, scope, decide, ignored = new Set() }: SourceQuestion, budget: LevelBudget) {
    this.#versions = versions;
    this.#scope = scope;
    this.#decide = (sources) => decide(sources, budget);
    this.#budget = budget.steps;
    this.#ignored = ignored;
    this.#together = scope === 'strict' ? groupReads(versions, ignored) : new Map();
    this.#spend(STEPS_PER_READ * versions.transactions.opCount);
  }

  run(): SourceSearchResult {
    const likely = this.#guess();
    const decision = likely && this.#decide(likely);
    return decision?.verdict === 'holds' ? { verdict: 'holds', decision } : this.#search(this.#begin());
  }

  /** Assigns each read its most likely source. For most valid histories this guess works, and no search is needed. */
  #guess(): Sources | undefined {
    const { transactions } = this.#versions;
    const completionOf = (read: number): number => transactions.completedAt(transactions.transactionOf(read));
    const draft = this.#begin();
    draft.open.sort((a, b) => completionOf(a) - completionOf(b));
    // Choosing a source with an unknown outcome appends that transaction's reads to this list.
    for (const read of draft.open) {
      const versions = this.#candidates(read, draft);
      this.#spend(STEPS_PER_READ * versions.length);
      if (versions.length === 0 || this.#budget.stepsLeft <= 0) return undefined;
      this.#assign(draft, read, this.#versions.newestFirst(read, versions)[0]!);
    }
    draft.open = [];
    return this.#contradicted(draft) === undefined ? draft : undefined;
  }

  /** Assigns sources only to the reads that have exactly one possible source. */
  certain(): Sources {
    const draft = this.#begin();
    this.#settle(draft);
    return draft;
  }

  #begin(): Draft {
    const { transactions } = this.#versions;
    const { opCount, count } = transactions;
    const draft: Draft = {
      readsFrom: new Int32Array(opCount).fill(UNUSABLE),
      present: new Uint8Array(count),
      open: [],
    };
    for (let t = 0; t < count; t++) if (transactions.outcomeOf(t) === 'ok') this.#include(draft, t);
    return draft;
  }

  /** Records that transaction `t` took effect, and adds its reads to those that need a source. */
  #include({ present, open }: Draft, t: number): void {
    const { transactions } = this.#versions;
    present[t] = 1;
    for (let op = transactions.firstOp(t); op < transactions.endOp(t); op++)
      if (transactions.isRead(op) && !this.#ignored.has(op) && this.#together.get(op)?.length !== 0) open.push(op);
  }

  #search(draft: Draft): SourceSearchResult {
    const { opCount } = this.#versions.transactions;
    const impossible = this.#settle(draft);
    if (impossible !== undefined) return { verdict: 'violated', refutation: { why: 'value', read: impossible } };
    if (this.#budget.stepsLeft <= 0) return { verdict: 'unknown' };
    this.#spend(STEPS_PER_DECISION + STEPS_PER_OPERATION * opCount);
    const decision = this.#decide(draft);
    if (decision.verdict === 'unknown') return decision;
    if (decision.verdict === 'violated') return { verdict: 'violated', refutation: { why: 'level', decision } };
    if (draft.open.length === 0) return { verdict: 'holds', decision };
    const { read, versions } = this.#fewestVersions(draft);
    const cases: Case[] = [];
    let unknown: SourceSearchResult | undefined;
    for (const version of this.#versions.newestFirst(read, versions)) {
      if (this.#budget.stepsLeft <= 0) return { verdict: 'unknown' };
      const next = without(read, draft);
      this.#assign(next, read, version);
      const result = this.#search(next);
      if (result.verdict === 'holds') return result;
      if (result.verdict === 'unknown') unknown = result;
      else cases.push({ version, refutation: result.refutation });
    }
    return unknown ?? { verdict: 'violated', refutation: { why: 'cases', read, cases } };
  }

  #fewestVersions(draft: Draft): { readonly read: number; readonly versions: readonly number[] } {
    const first = draft.open[0]!;
    let best = { read: first, versions: this.#candidates(first, draft) };
    for (const read of draft.open) {
      if (best.versions.length <= 2 || this.#budget.stepsLeft <= 0) break;
      const versions = this.#candidates(read, draft, best.versions.length);
      if (versions.length < best.versions.length) best = { read, versions };
    }
    return best;
  }

  /**
   * Settles reads with a single possible version until there are none left.
   *
   * @returns a read without a possible version, if there is one
   */
  #settle(draft: Draft): number | undefined {
    for (let progress = true; progress && this.#budget.stepsLeft > 0;) {
      progress = false;
      const open = draft.open.splice(0);
      for (const [i, read] of open.entries()) {
        const [only, other] = this.#candidates(read, draft, 2);
        if (only === undefined) {
          draft.open = draft.open.concat(open.slice(i));
          return read;
        }
        if (other !== undefined) draft.open.push(read);
        else {
          this.#assign(draft, read, only);
          progress = true;
        }
      }
    }
    return this.#contradicted(draft);
  }

  #candidates(read: number, { readsFrom }: Draft, limit = Infinity): readonly number[] {
    const before = this.#versions.steps;
    const versions = this.#versions.candidates(read, this.#scope, readsFrom, limit, this.#together.get(read));
    this.#spend(STEPS_PER_READ + this.#versions.steps - before);
    return versions;
  }

  #spend(steps: number): void {
    this.#budget.stepsLeft -= steps;
    noteSearchSteps(steps);
  }

  #assign(draft: Draft, read: number, version: number): void {
    for (const one of [read, ...(this.#together.get(read) ?? [])]) draft.readsFrom[one] = version;
    if (version === INITIAL) return;
    const writer = this.#versions.transactions.transactionOf(version);
    if (draft.present[writer] === 0) this.#include(draft, writer);
  }

  /** Finds a read whose assigned version turned out not to have the value that the read returned. */
  #contradicted({ readsFrom }: Draft): number | undefined {
    const before = this.#versions.steps;
    const read = readsFrom.findIndex(
      (version, op) => version !== UNUSABLE && !this.#versions.canShow(op, version, readsFrom),
    );
    this.#spend(readsFrom.length + this.#versions.steps - before);
    return read === -1 ? undefined : read;
  }
}

/** Sources during the search. */
interface Draft {
  readonly readsFrom: Int32Array;
  readonly present: Uint8Array;
  open: number[];
}

/** A copy in which a read is no longer open. */
function without(read: number, { readsFrom, present, open }: Draft): Draft {
  return { readsFrom: readsFrom.slice(), present: present.slice(), open: open.filter((other) => other !== read) };
}

/**
 * Groups each transaction's repeated external reads of a key. In the result, a group's first read maps to the rest of
 * the group, and each remaining read maps to an empty list.
 */
export function groupReads(versions: Versions, ignored: ReadonlySet<number>): ReadonlyMap<number, readonly number[]> {
  const { transactions } = versions;
  const groups = new Map<number, number[]>();
  for (let t = 0; t < transactions.count; t++) {
    const first = new Map<number, number>();
    for (let op = transactions.firstOp(t); op < transactions.endOp(t); op++) {
      if (transactions.isWrite(op) || !versions.isExternal(op) || ignored.has(op)) continue;
      const head = first.get(transactions.keyOf(op));
      if (head === undefined) first.set(transactions.keyOf(op), op);
      else {
        groups.set(head, [...(groups.get(head) ?? []), op]);
        groups.set(op, []);
      }
    }
  }
  return groups;
}
