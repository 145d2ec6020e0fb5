// The rules of replicated sets, as in Shapiro et al., "A comprehensive study of Convergent and Commutative Replicated
// Data Types" (2011). An element's fate is decided by the updates of it that no other update has seen. If those include
// both an addition and a removal, they race. A history shows only part of what an update has seen:
//
//   at most   the updates that began before it was acknowledged
//   at least  the updates that its replica had acknowledged or shown to a read before it began
import { canonicalText, identityOf } from '../../history/canonical.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { partitionPoint } from '../../support/binary-search.ts';
import type { Access } from '../core/operations/accesses.ts';
import { replicaUsedBy } from '../core/operations/final-reads.ts';
import { acknowledgedAt } from '../core/operations/precedence.ts';
import { itemsIn, type Objection, type Rule, unwritten, type Update } from './conflict-rules.ts';

export interface SetRule {
  /** Which update wins a race. Undefined if either may. */
  readonly winner: 'add' | 'remove' | undefined;
  readonly isRemoval: (update: Update) => boolean;
  /** All successful reads of the set, in the order of their invocations. */
  readonly reads: readonly Access[];
  /** Whether a removed element may come back. */
  readonly allowResurrection: boolean;
}

/** Judges each element by itself, with the reads from the time in which it was in use. */
export function setRule(rule: SetRule): Rule {
  const { winner, reads, allowResurrection } = rule;
  const views = reads.map((read) => ({ ...spanOf(read), texts: textsOf(read.value) }));
  const sightingsOf = new Map<string, View[]>();
  for (const view of views) for (const text of view.texts) sightingsOf.getOrInsertComputed(text, () => []).push(view);

  function viewsOf(text: string, isPresent: boolean, updates: readonly SetUpdate[]): readonly View[] {
    let [first, last] = [Infinity, -Infinity];
    for (const { start } of [...updates, ...(sightingsOf.get(text) ?? [])]) {
      first = Math.min(first, start);
      last = Math.max(last, start);
    }
    const countUpTo = (index: number): number => partitionPoint(0, views.length, (i) => views[i]!.start <= index);
    return views.slice(countUpTo(first - 1), isPresent ? undefined : countUpTo(last));
  }

  function judge(text: string, isPresent: boolean, updates: readonly SetUpdate[]): readonly Objection[] {
    const own = updates.filter((update) => update.isRemoval !== isPresent);
    const opposed = updates.filter((update) => update.isRemoval === isPresent && update.isDue);
    const last = opposed.at(-1);
    if (last === undefined || (isPresent && allowResurrection)) return [];
    const steps = [...updates, ...(own.length === 0 ? [] : viewsOf(text, isPresent, updates))];
    const byReplica = Map.groupBy(steps, ({ replica }) => replica);
    const replicas = new Map([...byReplica].map(([replica, local]) => [replica, replay(text, local, updates, winner)]));
    const overruled = new Set([...replicas.values()].flatMap((replica) => [...replica.overruled.keys()]));
    const candidates = own.filter((update) => !overruled.has(update));
    /** Whether a candidate can have seen an update. One that its replica had acknowledged by `shownAt` has not. */
    const isAnswered = (update: SetUpdate, shownAt: (replica: unknown) => number | undefined): boolean =>
      candidates.findLast((one) => Math.max(update.start, shownAt(one.replica) ?? -1) < one.end) !== undefined;
    // If the other kind wins races, then each update of that kind must have been seen by a candidate. So must the one
    // that a read showed, even if it is not known which one that was. The earliest is the easiest to have seen.
    const findUnanswered = (): SetUpdate | undefined =>
      opposed.findLast(
        (update) =>
          !isAnswered(update, (replica) => replicas.get(replica)?.lastShown.get(update)) ||
          [...replicas].some(
            ([at, { lastShownOrLater }]) =>
              !isAnswered(update, (replica) => (replica === at ? lastShownOrLater.get(update) : undefined)),
          ),
      );
    const losesRaces = winner === (isPresent ? 'remove' : 'add');
    const unanswered = candidates.length === 0 ? last : losesRaces ? findUnanswered() : undefined;
    if (unanswered === undefined) return [];
    const element = cite.value(unanswered.value);
    const because = isPresent
      ? sentence`${unanswered.operation} removed ${element}, and no addition can have brought it back`
      : sentence`${unanswered.operation} added ${element}, and no removal can have taken it out`;
    return [{ kind: isPresent ? 'replaced-value' : 'lost-write', because }];
  }

  function setUpdateOf(update: Update): SetUpdate {
    const { operation, value, isDue } = update;
    const { start, end, replica } = spanOf(update);
    return { start, end, replica, operation, value, isDue, isRemoval: rule.isRemoval(update) };
  }

  return (final, updates) => {
    const present = textsOf(final);
    const byElement = Map.groupBy(updates.map(setUpdateOf), ({ value }) => canonicalText(value));
    const wasAdded = (value: unknown): boolean =>
      byElement.get(canonicalText(value))?.some((one) => !one.isRemoval) ?? false;
    const strangers = itemsIn(final).filter((value) => !wasAdded(value));
    if (strangers.length > 0) return strangers.map(unwritten);
    return [...byElement].flatMap(([text, own]) => judge(text, present.has(text), own));
  };
}

function textsOf(set: unknown): ReadonlySet<string> {
  return new Set(itemsIn(set).map((element) => canonicalText(element)));
}

/** When and where an operation ran. It is looked up once, because each element goes through the same reads. */
interface Span {
  readonly start: number;
  /** The index of the acknowledgement, or Infinity. */
  readonly end: number;
  readonly replica: unknown;
}

interface SetUpdate extends Update, Span {
  readonly isRemoval: boolean;
}

/** A read, with the texts of the elements that it found. */
interface View extends Span {
  readonly texts: ReadonlySet<string>;
}

function spanOf({ operation }: Pick<Access, 'operation'>): Span {
  const replica = identityOf(replicaUsedBy(operation));
  return { start: operation.invoke.index, end: acknowledgedAt(operation), replica };
}

/**
 * Replays one replica's updates and reads of an element. A read proves that the replica knows an update if no other
 * update can explain its result. If several can, it proves what follows from each of them.
 *
 * @param updates the updates of the element at all replicas
 */
function replay(
  text: string,
  steps: readonly (SetUpdate | View)[],
  updates: readonly SetUpdate[],
  winner: SetRule['winner'],
) {
  /** The updates that the replica knows and has not overruled, each with the index since which it does. */
  const known = new Map<SetUpdate, number>();
  /** The updates that a due update of the other kind has seen, each with the index by which it had. */
  const overruled = new Map<SetUpdate, number>();
  /** The start of the last read that showed an update's effect. The replica's earlier updates had not seen it. */
  const lastShown = new Map<SetUpdate, number>();
  /** The same for reads that showed either this update or a later one of its kind. */
  const lastShownOrLater = new Map<SetUpdate, number>();
  const additions = updates.filter((update) => !update.isRemoval).reverse();
  const removals = updates.filter((update) => update.isRemoval).reverse();
  const firstUncertain = (kind: readonly SetUpdate[]): SetUpdate | undefined => kind.findLast(({ isDue }) => !isDue);
  const uncertain = { addition: firstUncertain(additions), removal: firstUncertain(removals) };
  let firstAddition = Infinity;
  for (const step of steps.toSorted((a, b) => a.start - b.start)) {
    const { start, end } = step;
    const isUpdate = 'isDue' in step;
    const isPresent = !isUpdate && step.texts.has(text);
    // An element that the replica may never have heard of is absent without a cause.
    if (isUpdate ? !step.isDue : !isPresent && firstAddition > start) continue;
    const isGone = (update: SetUpdate): boolean => (overruled.get(update) ?? Infinity) < start;
    const [cause, other] = isUpdate ? [step] : firstCauses(isPresent ? additions : removals, end, isGone);
    if (cause === undefined) continue;
    // A store may lose an update that is not due, so a read that such an update may explain proves nothing.
    const doubtful = uncertain[cause.isRemoval ? 'removal' : 'addition'];
    if (other !== undefined && doubtful !== undefined && doubtful.start < end) continue;
    // An update that would lose a race shows in a read only if it has seen its rivals.
    const hasSeenRivals = isUpdate || (cause.isDue && winner === (cause.isRemoval ? 'add' : 'remove'));
    for (const [update, since] of hasSeenRivals ? known : []) {
      if (since > start || update.isRemoval === cause.isRemoval) continue;
      // A replica that has merely lost an update for a while has seen nothing that overrules it.
      const mayHaveSeen = (one: SetUpdate): boolean =>
        one.isRemoval === cause.isRemoval && one.start < end && one.end > update.start;
      if (!isUpdate && !updates.some(mayHaveSeen)) continue;
      known.delete(update);
      if (!overruled.has(update)) overruled.set(update, end);
    }
    if (!isUpdate) (other === undefined ? lastShown : lastShownOrLater).set(cause, start);
    if (!cause.isRemoval) firstAddition = Math.min(firstAddition, end);
    if (other === undefined) known.set(cause, Math.min(end, known.get(cause) ?? Infinity));
  }
  return { overruled, lastShown, lastShownOrLater };
}

/**
 * The first two updates that began before `end` and are not gone.
 *
 * @param stack updates with the earliest on top; those that are gone are dropped from it
 */
function firstCauses(stack: SetUpdate[], end: number, isGone: (update: SetUpdate) => boolean): readonly SetUpdate[] {
  const earliest: SetUpdate[] = [];
  while (earliest.length < 2) {
    const update = stack.pop();
    if (update === undefined) break;
    if (!isGone(update)) earliest.push(update);
  }
  stack.push(...earliest.toReversed());
  return earliest.filter((update) => update.start < end);
}
