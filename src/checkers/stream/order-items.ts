import { endOf, startOf } from '../exactly-once/effects.ts';
import {
  type Conflict,
  type Delivery,
  describeAlternatives,
  describeBackwards,
  describeDetour,
  describeEarlyEnd,
  describeOmission,
  describeSkip,
  type Placement,
  previousOf,
} from './conflicts.ts';
import { type Item, precedes, type Reader } from './readers.ts';
import { START } from './subscriptions.ts';

/** The readers whose position is the end of the log so far, each with the index of its next step. */
type Cursors = Map<Reader, number>;

/**
 * Builds an order of the items that agrees with real time and with all readers, or finds why there is none.
 *
 * The log grows from its start. While a reader is at its end and has received further items, the next item is
 * determined; a _run_ lasts until no such reader is left. Only the first item of a run is a choice, and no choice that
 * leads to a complete run is wrong: moving that run to the front of any valid order of the remaining items leaves the
 * order valid. So there is no backtracking beyond one run, and the time is about linear in the fetched items.
 *
 * With `atLeastOnce`, an item that is in the log before a reader starts is a redelivery for that reader.
 */
export class ItemOrder {
  /** The number of acknowledged items that a reader had to receive at their position. */
  expected = 0;
  readonly #atLeastOnce: boolean;
  readonly #readers: readonly Reader[];
  readonly #byPublish: readonly Item[];
  readonly #byProof: readonly Item[];
  /** The readers with an unknown position, by the completion of their first fetch. */
  readonly #floating: readonly Reader[];
  /** Everything before these indices of `#byProof` and `#floating` is placed, or has started. */
  #proven = 0;
  #started = 0;
  readonly #placed = new Set<Item>();
  /** The readers that were reported. They no longer count, so that one bug is not reported at every later item. */
  readonly #dropped = new Set<Reader>();
  #run: Placement[] = [];

  constructor(items: readonly Item[], readers: readonly Reader[], atLeastOnce: boolean) {
    this.#atLeastOnce = atLeastOnce;
    this.#readers = readers;
    this.#byPublish = items.toSorted((a, b) => startOf(a.publish) - startOf(b.publish));
    this.#byProof = items.toSorted((a, b) => endOf(a.proof) - endOf(b.proof));
    this.#floating = readers.filter(({ after }) => after === undefined).sort((a, b) => endOf(a.first) - endOf(b.first));
  }

  /** Yields nothing if and only if a valid order exists. Describe each conflict before requesting the next. */
  *conflicts(): Generator<Conflict, void> {
    yield* this.#extend(undefined);
    let open: Item[] = [];
    let published = 0;
    for (let oldest = this.#oldest(); oldest !== undefined; oldest = this.#oldest()) {
      const { links, isBackwards } = this.#linksTo(oldest);
      if (isBackwards) {
        yield describeBackwards(links);
        for (const { reader } of links) this.#dropped.add(reader);
        continue;
      }
      // The run with the oldest item usually fits, which saves listing all items that may come next.
      if (this.#tryRun(links.length === 0 ? oldest : (previousOf(links[0]!) as Item)) === undefined) continue;
      while (published < this.#byPublish.length && !precedes(oldest, this.#byPublish[published]!))
        open.push(this.#byPublish[published++]!);
      open = open.filter((item) => !this.#placed.has(item));
      const firsts = open.filter((item) => this.#linkTo(item) === undefined);
      const failures = firsts.flatMap((first) => (this.#placed.has(first) ? [] : (this.#tryRun(first) ?? [])));
      if (failures.length < firsts.length) continue;
      // Stop here, since any later conflict would depend on a guess.
      if (firsts.length > 1) return yield describeAlternatives(firsts, failures);
      yield* this.#extend(firsts[0]);
    }
  }

  /** Appends the run that begins with an item, unless it has a conflict. */
  #tryRun(first: Item): Conflict | undefined {
    const before = [this.#proven, this.#started, this.expected] as const;
    const { value: conflict } = this.#extend(first).next();
    if (conflict === undefined) return undefined;
    for (const { item } of this.#run) this.#placed.delete(item);
    [this.#proven, this.#started, this.expected] = before;
    return conflict;
  }

  /** Appends the run that begins with an item, or else at the start of the stream. */
  *#extend(first: Item | undefined): Generator<Conflict, undefined> {
    const cursors: Cursors = new Map();
    this.#run = [];
    if (first !== undefined) yield* this.#append(first, undefined, cursors);
    else for (const reader of this.#readers) if (reader.after === START) cursors.set(reader, 0);
    for (let next = yield* this.#advance(cursors); next.length > 0; next = yield* this.#advance(cursors)) {
      const source = next.reduce(moreCredible);
      yield* this.#append(source.item, source, cursors);
    }
  }

  /** Moves each reader past the items in the log. Returns the next delivery of each reader that has one. */
  *#advance(cursors: Cursors): Generator<Conflict, readonly Delivery[]> {
    const next: Delivery[] = [];
    for (const [reader, cursor] of cursors) {
      cursors.delete(reader);
      for (let i = cursor; i < reader.steps.length && !this.#dropped.has(reader); i++) {
        const { by, item } = reader.steps[i]!;
        if (item !== undefined && this.#placed.has(item)) continue;
        if (item !== undefined) {
          next.push({ reader, by, item, step: i });
          break;
        }
        const missed = this.#oldest();
        if (missed === undefined || endOf(missed.proof) > startOf(by)) continue;
        yield describeEarlyEnd(by, missed);
        this.#dropped.add(reader);
      }
    }
    for (const { reader, step } of next) cursors.set(reader, step);
    return next;
  }

  *#append(item: Item, source: Delivery | undefined, cursors: Cursors): Generator<Conflict, void> {
    for (let missed = this.#oldest()!; precedes(missed, item); missed = this.#oldest()!) {
      yield describeOmission(missed, source!, this.#run);
      // Its place is unknown, so the readers that have yet to start cannot be checked against it.
      this.#placed.add(missed);
      for (const reader of [...missed.resumers, ...missed.readers]) if (!cursors.has(reader)) this.#dropped.add(reader);
    }
    this.#startFloating(item, cursors);
    for (const other of yield* this.#advance(cursors)) {
      if (other.item === item) continue;
      yield describeSkip(other, item, source);
      this.#dropped.add(other.reader);
    }
    for (const reader of this.#atLeastOnce ? [] : item.readers) {
      if (cursors.has(reader) || this.#dropped.has(reader)) continue;
      yield describeDetour(deliveryOf(item, reader), source!);
      this.#dropped.add(reader);
    }
    if (item.isAcknowledged && (source !== undefined || [...cursors.keys()].some(startedBefore(item)))) this.expected++;
    this.#placed.add(item);
    this.#run.push({ item, source });
    for (const reader of item.resumers) cursors.set(reader, 0);
  }

  /** Starts readers with an unknown position as late as possible, since that constrains them least. */
  #startFloating(item: Item, cursors: Cursors): void {
    const starting = this.#atLeastOnce
      ? []
      : item.readers.filter((reader) => !cursors.has(reader) && startsWith(reader, item));
    while (this.#started < this.#floating.length && startedBefore(item)(this.#floating[this.#started]!))
      starting.push(this.#floating[this.#started++]!);
    for (const reader of starting) if (!cursors.has(reader)) cursors.set(reader, 0);
  }

  /** The item that is not in the log yet and was first known to exist. */
  #oldest(): Item | undefined {
    while (this.#placed.has(this.#byProof[this.#proven]!)) this.#proven++;
    return this.#byProof[this.#proven];
  }

  /** A delivery that places an item after another one that is not in the log yet. */
  #linkTo(item: Item): Delivery | undefined {
    if (this.#atLeastOnce) return undefined;
    const reader = item.readers.find((one) => !this.#dropped.has(one) && !startsWith(one, item));
    return reader && deliveryOf(item, reader);
  }

  /**
   * The consecutive deliveries that lead to an item. They go backwards if they form a cycle, or begin after an item
   * that was published later.
   */
  #linksTo(item: Item): { readonly links: readonly Delivery[]; readonly isBackwards: boolean } {
    const links: Delivery[] = [];
    const positions = new Map<Item, number>();
    for (let link = this.#linkTo(item); link !== undefined;) {
      const previous = previousOf(link) as Item;
      positions.set(link.item, links.push(link) - 1);
      if (positions.has(previous) || precedes(item, previous))
        return { links: links.slice(positions.get(previous)).reverse(), isBackwards: true };
      link = this.#linkTo(previous);
    }
    return { links: links.reverse(), isBackwards: false };
  }
}

/** Whether an item is the first that a reader with an unknown position received. */
function startsWith(reader: Reader, item: Item): boolean {
  return reader.after === undefined && previousOf(deliveryOf(item, reader)) === undefined;
}

function startedBefore({ publish }: Item): (reader: Reader) => boolean {
  return ({ first }) => endOf(first) < startOf(publish);
}

function deliveryOf(item: Item, reader: Reader): Delivery {
  const step = reader.ranks.get(item)!;
  return { reader, item, step, by: reader.steps[step]!.by };
}

/** When two readers disagree, prefers the one that skipped nothing. This affects only the explanation. */
function moreCredible(a: Delivery, b: Delivery): Delivery {
  if (a.item === b.item) return a;
  if (precedes(a.item, b.item) || precedes(b.item, a.item)) return precedes(a.item, b.item) ? a : b;
  return b.reader.ranks.has(a.item) && !a.reader.ranks.has(b.item) ? b : a;
}
