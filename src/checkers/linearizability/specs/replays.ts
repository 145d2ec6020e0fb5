// The `step` of a collection copies its state, so replaying a long linearization through it would take quadratic time.
// These functions apply the same rules to one mutable state. They share no logic with the polynomial checkers whose
// orders they verify, and a property test compares each of them with its `step`. Like those checkers, they start empty.
import { identityOf, sameValue } from '../../../history/canonical.ts';
import { IntHeap } from '../../core/int-heap.ts';
import { compareIntegers, type Integer } from '../../core/operations/integer.ts';
import { priorityOf } from '../fast/priority-queue.ts';
import type { Call } from '../spec.ts';

type Replay = (call: Call) => boolean;

/**
 * Whether a dequeue or pop could have removed `item`.
 * @param item the next item to be removed, or undefined if the collection is empty
 */
function mayTake({ result, known }: Call, item: unknown): boolean {
  return known ? sameValue(result, item ?? null) : item !== undefined;
}

export function replayQueue(): Replay {
  const items: unknown[] = [];
  let head = 0;
  return (call) => {
    if (call.f === 'size') return call.result === items.length - head;
    if (call.f === 'dequeue') return mayTake(call, head < items.length ? items[head++] : undefined);
    items.push(call.argument);
    return true;
  };
}

export function replayStack(): Replay {
  const items: unknown[] = [];
  return (call) => {
    if (call.f === 'pop') return mayTake(call, items.pop());
    items.push(call.argument);
    return true;
  };
}

/** Counts its items, so that a replay is sound even if a checker wrongly takes them to be unique. */
class Multiset {
  size = 0;
  readonly #counts = new Map<unknown, number>();

  add(item: unknown): void {
    this.#counts.set(identityOf(item), (this.#counts.get(identityOf(item)) ?? 0) + 1);
    this.size++;
  }

  /** Removes one copy, and returns whether there was one. */
  delete(item: unknown): boolean {
    const count = this.#counts.get(identityOf(item)) ?? 0;
    if (count === 0) return false;
    this.#counts.set(identityOf(item), count - 1);
    this.size--;
    return true;
  }
}

/** A `take` with an unknown outcome removes an item that no other `take` in `order` returns. */
export function replayBag(order: Iterable<Call>): Replay {
  const returned = new Multiset();
  for (const { f, result, known } of order) if (f === 'take' && known) returned.add(result);
  const awaited = new Multiset();
  let spare = 0;
  return ({ f, argument, result, known }) => {
    if (f === 'size') return result === awaited.size + spare;
    if (f === 'take') {
      if (!known) return spare-- > 0;
      return result === null ? awaited.size + spare === 0 : awaited.delete(result);
    }
    if (returned.delete(argument)) awaited.add(argument);
    else spare++;
    return true;
  };
}

/** A `delete-min` with an unknown outcome removes an item that no other `delete-min` in `order` returns. */
export function replayPriorityQueue(order: Iterable<Call>): Replay {
  const priorities: Integer[] = [];
  const returned = new Multiset();
  for (const { f, argument, result, known } of order) {
    if (f === 'insert') priorities.push(priorityOf(argument));
    else if (known && f !== 'size') returned.add(result);
  }
  const ranks = new Map(priorities.sort(compareIntegers).map((priority, rank) => [priority, rank]));
  const awaited = new Multiset();
  const spareRanks = new Multiset();
  const presentRanks = new IntHeap();
  return ({ f, argument, result, known }) => {
    if (f === 'size') return result === presentRanks.size;
    if (f === 'delete-min') {
      if (!known) return spareRanks.delete(presentRanks.pop());
      if (result === null) return presentRanks.size === 0;
      return awaited.delete(result) && presentRanks.pop() === ranks.get(priorityOf(result));
    }
    const rank = ranks.get(priorityOf(argument))!;
    presentRanks.push(rank, rank);
    if (returned.delete(argument)) awaited.add(argument);
    else spareRanks.add(rank);
    return true;
  };
}

export function replaySet(): Replay {
  /** Each item remembers the last read that returned it, so that duplicates within one read can be detected. */
  const items = new Map<unknown, { lastRead: number }>();
  let reads = 0;
  const isListedOnce = (item: unknown): boolean => {
    const entry = items.get(identityOf(item));
    if (entry === undefined || entry.lastRead === reads) return false;
    entry.lastRead = reads;
    return true;
  };
  return ({ f, argument, result, known }) => {
    if (f === 'read') {
      reads++;
      return !known || (Array.isArray(result) && result.length === items.size && result.every(isListedOnce));
    }
    const item = identityOf(argument);
    const wasIn = items.has(item);
    if (f === 'contains') return !known || result === wasIn;
    if (f === 'add') items.set(item, { lastRead: 0 });
    else items.delete(item);
    return typeof result !== 'boolean' || result === (wasIn !== items.has(item));
  };
}

export function replayLog(): Replay {
  const entries: unknown[] = [];
  return ({ f, argument, result }) => {
    if (f === 'read') return sameValue(entries, result);
    entries.push(argument);
    return true;
  };
}

export function replayIds(): Replay {
  const issued = new Set<unknown>();
  return ({ result, known }) => {
    if (!known) return true;
    const isNew = !issued.has(identityOf(result));
    issued.add(identityOf(result));
    return isNew;
  };
}

export function replayFencedLease(): Replay {
  const granted = new Set<Integer>();
  let lastGranted: Integer = 0;
  let lastUsed: Integer = 0;
  return ({ f, argument, result, known }) => {
    if (f === 'acquire' && !known) return true;
    const token = (f === 'acquire' ? result : argument) as Integer;
    if (f === 'release') return granted.has(token);
    const isPossible = f === 'acquire' ? token > lastGranted : granted.has(token) && token >= lastUsed;
    if (f === 'use') lastUsed = token;
    else lastGranted = token;
    granted.add(token);
    return isPossible;
  };
}
