// Each rule decides whether the updates of one key explain one final value. The rules for sets are in set-rules.ts.
import { canonicalText } from '../../history/canonical.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import { type Sentence, sentence } from '../../history/text/sentence.ts';
import type { Access } from '../core/operations/accesses.ts';
import { acknowledgedAt, mayPrecede } from '../core/operations/precedence.ts';
import { citeWhole } from './copies.ts';
import type { Outranks, WriteOrder } from './write-order.ts';

/** An update that may have taken effect before a final value was read. */
export interface Update extends Pick<Access, 'operation' | 'value'> {
  /** Whether it must have: it was acknowledged in time, by a server that recovered. */
  readonly isDue: boolean;
}

/** Why a final value is wrong. `because` completes a sentence that names the value. */
export interface Objection {
  readonly kind: 'unwritten-value' | 'lost-write' | 'replaced-value';
  readonly because: Sentence;
  /** Set if the value may be right after all, depending on something that nobody has stated. */
  readonly isOpen?: boolean;
}

/** @param updates in the order of their invocations */
export type Rule = (final: unknown, updates: readonly Update[]) => readonly Objection[];

export interface RegisterRule {
  /** Whether the key can have had a value before its first write. */
  readonly isInitial: (value: unknown) => boolean;
  /** Maps a value to the number by which it is compared. */
  readonly idOf: (value: unknown) => number;
  readonly order: WriteOrder;
  /** All successful reads of the key. */
  readonly reads: readonly Access[];
}

/** The final value is that of a write which no due write outranks. O(writes × writes of that value). */
export function registerRule({ isInitial, idOf, order, reads }: RegisterRule): Rule {
  return (final, updates) => {
    const id = idOf(final);
    const due = updates.filter(({ isDue }) => isDue);
    const last = due.at(-1);
    if (isInitial(final) && last === undefined) return [];
    const writes = updates.filter(({ value }) => idOf(value) === id);
    const [first, second] = writes;
    // A read proves that its replica had a write only if nothing else can explain its result.
    const sightings = (isInitial(final) ? [] : reads)
      .filter(({ value, operation }) => idOf(value) === id && !(second && mayPrecede(second.operation, operation)))
      .map(({ operation }) => operation);
    const successorOf = (write: Update, outranks: Outranks): Update | undefined =>
      due.findLast(({ operation }) => outranks(operation, write.operation, write === first ? sightings : []));
    const mayWin = (outranks: Outranks): Update | undefined =>
      writes.findLast((write) => successorOf(write, outranks) === undefined);
    if (mayWin(order.expected) !== undefined) return [];
    const doubtful = mayWin(order.certain);
    if (doubtful !== undefined) {
      const because = sentence`${successorOf(doubtful, order.expected)!.operation} came after ${doubtful.operation}`;
      return [{ kind: 'replaced-value', because, isOpen: true }];
    }
    const write = writes.at(-1);
    if (write !== undefined) return [replaced(write, successorOf(write, order.certain)!)];
    if (last !== undefined && (isInitial(final) || final === null))
      return [{ kind: 'lost-write', because: sentence`${last.operation} was acknowledged` }];
    return [unwritten(final)];
  };
}

export function unwritten(value: unknown): Objection {
  return {
    kind: 'unwritten-value',
    because: sentence`no update that can have taken effect wrote ${citeWhole(value)}`,
  };
}

function replaced(write: Update, successor: Update): Objection {
  return { kind: 'replaced-value', because: sentence`${successor.operation} had replaced ${write.operation}` };
}

/**
 * The final siblings are the writes that no other write has seen. A write has seen the values that it lists in
 * `replaces`. Without that field, it may have seen any write that began before it was acknowledged.
 *
 * @param allowResurrection whether a replaced value may be among the siblings
 */
export function siblingRule(allowResurrection: boolean): Rule {
  return (final, updates) => {
    const writesOf = Map.groupBy(updates, ({ value }) => canonicalText(value));
    const objections: Objection[] = [];
    const deletions = updates.filter(({ value }) => value === null);
    const successorsOf = knownSuccessors(updates, writesOf);
    const siblings = itemsIn(final).map((value) => ({ value, writes: writesOf.get(canonicalText(value)) ?? [] }));
    const survivors = new Set(siblings.flatMap(({ writes }) => (writes.length === 1 ? writes : [])));
    // These updates would have replaced a sibling, so they can't have happened, or explain the loss of another write.
    const impossible = new Set<Update>();
    for (const { value, writes } of siblings) {
      const [write, ...repeats] = writes;
      if (write === undefined) objections.push(unwritten(value));
      if (write === undefined || repeats.length > 0 || allowResurrection) continue;
      const successors = [...successorsOf(write)];
      for (const successor of successors) impossible.add(successor);
      const certain = successors.find((successor) => successor.isDue || survivors.has(successor));
      if (certain !== undefined) objections.push(replaced(write, certain));
    }
    if (objections.length > 0) return objections;
    const last = new Set([...deletions, ...siblings.flatMap(({ writes }) => writes)]);
    const possible = updates.filter((update) => !impossible.has(update));
    const explained = possibleAncestors(last, possible);
    return updates
      .filter((update) => update.isDue && !explained.has(update))
      .map(({ operation }) => ({
        kind: 'lost-write',
        because: sentence`${operation} was acknowledged, and no update that had seen it can have replaced it`,
      }));
  };
}

/** Returns a function that finds the updates that name a write in `replaces`, directly or through other writes. */
function knownSuccessors(updates: readonly Update[], writesOf: ReadonlyMap<string, readonly Update[]>) {
  const edges = updates.flatMap((update) =>
    (replacedBy(update) ?? []).flatMap((text) => {
      const writes = writesOf.get(text) ?? [];
      return writes.length === 1 ? [{ write: writes[0], update }] : [];
    }),
  );
  const edgesFrom = Map.groupBy(edges, ({ write }) => write);
  return (write: Update): ReadonlySet<Update> => {
    const found = new Set([write]);
    for (const one of found) for (const { update } of edgesFrom.get(one) ?? []) found.add(update);
    found.delete(write);
    return found;
  };
}

/**
 * The updates that are among `last`, or from which a chain of replacements may lead to one of them. Every update in a
 * chain must have begun before all later ones were acknowledged. O(n log n), plus the lengths of `replaces`.
 */
function possibleAncestors(last: ReadonlySet<Update>, updates: readonly Update[]): ReadonlySet<Update> {
  const writesOf = Map.groupBy(updates, ({ value }) => canonicalText(value));
  const endOf = ({ operation }: Update): number => acknowledgedAt(operation);
  const found = new Set<Update>();
  const done = new Set<Update>();
  let hasSeenAll = false;
  // Go back in time, so that each update is expanded at the latest moment at which it can have happened.
  for (const next of updates.toSorted((a, b) => Number(endOf(a) < endOf(b)) - Number(endOf(a) > endOf(b)))) {
    if (last.has(next)) found.add(next);
    const now = endOf(next);
    const pending = found.has(next) ? [next] : [];
    for (const update of pending) {
      if (done.has(update)) continue;
      done.add(update);
      const listed = replacedBy(update)?.flatMap((text) => writesOf.get(text) ?? []);
      const seen = listed ?? (hasSeenAll ? [] : updates);
      hasSeenAll ||= listed === undefined;
      for (const write of seen.filter(({ operation }) => operation.invoke.index < now)) {
        found.add(write);
        if (endOf(write) >= now) pending.push(write);
      }
    }
  }
  return found;
}

/** The values that an update lists in `replaces`, as canonical texts. Undefined if it lacks the field. */
export function replacedBy({
  operation: { invoke, completion },
}: Pick<Access, 'operation'>): readonly string[] | undefined {
  const { index, replaces } = completion?.['replaces'] === undefined ? invoke : completion;
  if (replaces === undefined) return undefined;
  if (Array.isArray(replaces)) return replaces.map((value) => canonicalText(value));
  throw new HistoryError(`invalid replaces ${show(replaces)}; expected a list of the values that the write had seen`, {
    operation: index,
    field: 'replaces',
  });
}

/** The siblings or elements in a value. An absent key has none, and a value that is not a list is the only one. */
export function itemsIn(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  return value === null || value === undefined ? [] : [value];
}
