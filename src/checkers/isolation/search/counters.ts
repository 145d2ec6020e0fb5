// Repairs a read of a counter. Such a read has no single source: it returns the last plain write plus all increments
// since. So instead of choosing a source, the clause lists every move that would change the sum in the right direction.
// The method is our own.
//
//   T1: inc(c, 1)
//   T2: inc(c, 2)
//   T3: read(c) = 1
//
// In the order T1, T2, T3, the replay finds 3, which is too much. The clause is "T3 precedes T1, or T3 precedes T2". If
// the solver picks the wrong one, the sum is still wrong, and the next replay reports another clause.

import { compareIntegers, isInteger } from '../../core/operations/integer.ts';
import { INITIAL } from '../dependencies.ts';
import { ANY_INTEGER } from '../key-value/values.ts';
import type { CandidateOrder } from './candidate.ts';
import type { EventGraph } from './event-graph.ts';
import { FALSE } from './solver.ts';

const STEPS_PER_WRITE = 6;

/**
 * Lists the changes that could give a counter the value that `read` returned. The result is a list of literals, least
 * disruptive first, and at least one of them must become true.
 * @param event the node just before which the counter has the wrong value
 * @param version the counter's version at that point
 * @param value the wrong value, if `event` itself increments `version`
 */
export function changeCounter(
  candidate: CandidateOrder,
  read: number,
  event: number,
  version: number,
  value?: unknown,
): number[] {
  const { graph, store, literals, rankOf, solver, budget } = candidate;
  const { reads, writes, values } = graph.accesses;
  const key = reads.keyOf(read);
  const found = new Set<number>();
  if (graph.base === 'prefix')
    // Prefix consistency allows lost increments, so follow the chain of versions that the increments actually read.
    for (let [at, seen] = [event, version]; ; [at, seen] = [graph.begin(writes.ownerOf(seen)), store.foundBy(seen)]) {
      addChanges(candidate, { key, event: at, origin: seen, direction: 0 }, found);
      if (store.incrementOf(seen) === undefined) break;
    }
  else {
    const expected = values!.results[read];
    const actual = value ?? store.valueOf(version, key);
    const direction = isInteger(expected) && isInteger(actual) ? compareIntegers(expected, actual) : 0;
    addChanges(candidate, { key, event, origin: store.originOf(version), direction }, found);
  }
  found.delete(FALSE);
  budget.stepsLeft -= 8 * found.size;
  const costOf = (literal: number): number => {
    if (solver.wasTrue(literal)) return -1;
    const earlier = literals.earlierNode(literal);
    return earlier === -1 ? 0 : rankOf(earlier) - rankOf(literals.laterNode(literal));
  };
  return [...found].sort((a, b) => costOf(a) - costOf(b));
}

/** A version's value plus all increments between that version and an event, in any order. */
interface Sum {
  readonly key: number;
  readonly origin: number;
  readonly event: number;
  /** 1 if the sum must grow, -1 if it must shrink, 0 if any change may help. */
  readonly direction: number;
}

/**
 * Collects the literals that would add a write to the sum or remove one from it. Skips increments that would change the
 * sum in the wrong direction.
 */
function addChanges(candidate: CandidateOrder, { key, origin, event, direction }: Sum, found: Set<number>): void {
  const { graph, pruning, store, literals, rankOf, isActive, budget } = candidate;
  const { writes } = graph.accesses;
  const start = origin === INITIAL ? undefined : graph.writeEvent(origin);
  const concurrent = [event, start ?? []].flat().flatMap((node) => pruning.writers.concurrentWith(key, node, budget));
  // Among interchangeable increments, only the last one in the sum may leave it, and only the next one may enter.
  const leaving = new Map<unknown, number>();
  const entering = new Set<unknown>();
  if (start !== undefined) leaving.set(origin, writes.ownerOf(origin));
  budget.stepsLeft -= STEPS_PER_WRITE * concurrent.length;
  for (const write of new Set(concurrent)) {
    const member = writes.ownerOf(write);
    if (write === origin || member === graph.memberOf(event)) continue;
    const commit = graph.commit(member);
    const isEarlier = start !== undefined && rankOf(commit) < rankOf(start);
    const isLater = rankOf(commit) > rankOf(event);
    const isIncluded = !isEarlier && !isLater && isActive[member] === 1;
    const amount = store.incrementOf(write)?.amount;
    const wanted = isIncluded ? -direction : direction;
    if (direction !== 0 && amount !== undefined && compareIntegers(amount, 0) !== wanted) continue;
    const kind = amount !== undefined && isInterchangeable(graph, member) ? `by ${amount}` : write;
    if (isIncluded) {
      leaving.set(kind, member);
      if (start !== undefined) found.add(literals.precedes(commit, start));
    } else if (isEarlier) found.add(literals.precedes(start, commit));
    else if (!entering.has(kind)) {
      entering.add(kind);
      found.add(isLater ? literals.precedes(commit, event) : literals.tookEffect(member));
    }
  }
  for (const member of leaving.values())
    found.add(literals.precedes(event, graph.commit(member))).add(literals.tookEffect(member) ^ 1);
}

/**
 * Whether a transaction consists of a single increment with an unknown outcome. These transactions are interchangeable
 * if they have the same key and amount, so the search tries them only in invocation order, instead of in exponentially
 * many orders. The shortcut is invalid with session order, which tells them apart, and under prefix consistency, where
 * they may overlap.
 */
function isInterchangeable({ accesses, base, order }: EventGraph, member: number): boolean {
  const { isOptional, reads, writes, values } = accesses;
  if (isOptional[member] === 0 || order === 'session' || base === 'prefix') return false;
  return (
    writes.countOf(member) === 1 &&
    reads.countOf(member) === 1 &&
    values!.results[reads.startOf(member)] === ANY_INTEGER
  );
}
