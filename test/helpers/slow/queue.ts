import type { History, Invocation } from '../../../src/history/history.ts';
import { hasExecution, hasMarks, isMarked } from './executions.ts';

/** A copy of an item. Operations are named by the indices of their invocations. */
interface Copy {
  readonly value: number;
  readonly enqueue: number;
  /** Its latest delivery, and the nack that undid it. */
  readonly delivery?: number;
  readonly nack?: number;
}

/**
 * Whether a bag of copies can produce the history. A removal may overlook copies, but when everything is over, none may
 * be left that the last removal to find the queue empty should have found.
 */
export function isValidQueue(history: History, atLeastOnce: boolean): boolean {
  const removals = history.of('dequeue', 'drain');
  const usesAcks = history.of('ack', 'nack').length > 0;
  const isBatched = history.of('dequeue').some(({ completion }) => Array.isArray(completion?.value));
  const callAt = (index: number): Invocation => history.invocations.find(({ invoke }) => invoke.index === index)!;
  const received = ({ completion }: Invocation): readonly number[] => [(completion?.value ?? []) as number[]].flat();
  const moves = [...history.of('enqueue'), ...removals.filter((removal) => received(removal).length > 0)];
  const ends = removals.filter((removal) => {
    const isDrain = removal.invoke.f === 'drain';
    const hasAnswer = removal.outcome === 'ok' || removal.completion?.error === 'empty';
    if (!hasAnswer || (!isDrain && received(removal).length > 0)) return false;
    if (hasMarks(removals)) return isMarked(removal);
    return isDrain || moves.every(({ invoke }) => invoke.index < removal.completion!.index);
  });

  /** The bag after a removal has taken the copy at a position. */
  const take = (bag: readonly Copy[], i: number, { invoke }: Invocation): readonly Copy[] =>
    atLeastOnce
      ? bag.with(i, { value: bag[i]!.value, enqueue: bag[i]!.enqueue, delivery: invoke.index })
      : bag.toSpliced(i, 1);

  /** A queue collects or acknowledges the items of a batch one at a time. */
  const partsOf = (call: Invocation): readonly unknown[] =>
    removals.includes(call) ? received(call) : [call.invoke.value].flat();

  function apply(bag: readonly Copy[], call: Invocation, item: unknown): readonly (readonly Copy[])[] {
    const { f, index, process } = call.invoke;
    if (f === 'enqueue')
      return [[...bag, { value: item as number, enqueue: index }].sort((a, b) => a.enqueue - b.enqueue)];
    if (f === 'ack') return [bag.filter(({ value }) => value !== item)];
    const isHeld = ({ value, delivery }: Copy): boolean =>
      value === item && delivery !== undefined && callAt(delivery).invoke.process === process;
    if (f === 'nack') return [bag.map((copy) => (isHeld(copy) ? { nack: index, ...copy } : copy))];
    return bag.flatMap(({ value }, i) => (value === item ? [take(bag, i, call)] : []));
  }

  function isOverlooked({ enqueue, delivery, nack }: Copy, end: Invocation): boolean {
    const isBefore = (index: number): boolean =>
      callAt(index).outcome === 'ok' && callAt(index).completion!.index < end.invoke.index;
    if (delivery === undefined) return isBefore(enqueue);
    if (!usesAcks || callAt(delivery).invoke.f === 'drain') return false;
    return (
      (nack !== undefined && isBefore(nack)) || (isMarked(end) && !isMarked(callAt(delivery)) && isBefore(delivery))
    );
  }

  /** The removals whose replies were lost come last, and each takes what it can. */
  function accepts(bag: readonly Copy[]): boolean {
    const overlooked = bag.filter((copy) => ends.some((end) => isOverlooked(copy, end)));
    const keepsItems = !atLeastOnce || (usesAcks && !hasMarks(removals));
    for (const { invoke, outcome } of keepsItems ? removals : [])
      if (outcome === 'info') overlooked.splice(0, invoke.f === 'drain' || isBatched ? Infinity : 1);
    return overlooked.length === 0;
  }

  const isPartialDrain = (call: Invocation): boolean => call.invoke.f === 'drain' && received(call).length > 0;
  return hasExecution(history, { initial: [], partsOf, apply, accepts }, isPartialDrain);
}
