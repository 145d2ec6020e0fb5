import { sameValue } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { endOf, startOf } from '../core/operations/precedence.ts';
import { resultOf, returnedList } from '../core/operations/values.ts';
import { type Item, precedes, START, type StreamReader } from './readers.ts';

/** The first delivery of an item to a reader. */
interface Delivery {
  readonly reader: StreamReader;
  readonly by: Invocation;
  readonly item: Item;
  /** The index in the reader's steps. */
  readonly step: number;
}

/**
 * An item in the reconstructed log, with the delivery that determined its position. `source` is undefined for the first
 * item of a run (see `ItemOrder`).
 */
interface Placement {
  readonly item: Item;
  readonly source: Delivery | undefined;
}

/** A reason why the items cannot be in some order. */
interface Conflict {
  readonly kind: 'lost' | 'reordered' | 'gap' | 'divergent-order' | 'stalled';
  /** Describes the conflict in a sentence without a full stop. */
  readonly describe: () => Sentence;
}

/** The readers whose position is the end of the log so far, each with the index of its next step. */
type Cursors = Map<StreamReader, number>;

/**
 * Reconstructs the log by finding an item order that agrees with real time and with every reader, or explains why no
 * such order exists.
 *
 * The log is built from the start. If a reader is at the current end of the log and went on to receive more items, its
 * next item must come next. A _run_ is a stretch of items that are forced in this way, so only a run's first item
 * involves a choice. Any choice that completes its run is safe, because moving that run to the front of a valid order
 * of the remaining items keeps the order valid. The search therefore never backtracks more than one run, and takes
 * roughly linear time in the number of fetched items.
 *
 * With `atLeastOnce`, items that are already in the log when a reader starts count as redeliveries for that reader.
 */
export class ItemOrder {
  /** The number of acknowledged items that a reader had to receive at their position. */
  expected = 0;
  readonly #atLeastOnce: boolean;
  readonly #readers: readonly StreamReader[];
  readonly #byPublish: readonly Item[];
  readonly #byProof: readonly Item[];
  /** The readers whose starting position is unknown, sorted by when their first fetch completed. */
  readonly #floating: readonly StreamReader[];
  /**
   * The first `#proven` items of `#byProof` are already in the log, and the first `#started` readers of `#floating`
   * have started.
   */
  #proven = 0;
  #started = 0;
  readonly #placed = new Set<Item>();
  /**
   * Readers that have already been reported in a conflict. They are ignored from then on, so that one bug is not
   * reported again for every later item.
   */
  readonly #dropped = new Set<StreamReader>();
  #run: Placement[] = [];

  constructor(items: readonly Item[], readers: readonly StreamReader[], atLeastOnce: boolean) {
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
      // Try the run that contains the oldest item first. It usually works, which avoids listing every item that could
      // come next.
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

  /** Appends the run that begins with `first`, or the run at the start of the stream if `first` is undefined. */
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
      // The missed item's true position is unknown, so stop checking the readers that involve it and have not started
      // yet.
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

  /** Among the items that are not in the log yet, returns the one that was proven to exist earliest. */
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
   * Follows the chain of consecutive deliveries that leads to `item`. `isBackwards` is true if the chain forms a cycle,
   * or starts from an item that was published after `item`.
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
function startsWith(reader: StreamReader, item: Item): boolean {
  return reader.after === undefined && previousOf(deliveryOf(item, reader)) === undefined;
}

function startedBefore({ publish }: Item): (reader: StreamReader) => boolean {
  return ({ first }) => endOf(first) < startOf(publish);
}

function deliveryOf(item: Item, reader: StreamReader): Delivery {
  const step = reader.ranks.get(item)!;
  return { reader, item, step, by: reader.steps[step]!.by };
}

/** When two readers disagree, prefers the one that skipped nothing. This affects only the explanation. */
function moreCredible(a: Delivery, b: Delivery): Delivery {
  if (a.item === b.item) return a;
  if (precedes(a.item, b.item) || precedes(b.item, a.item)) return precedes(a.item, b.item) ? a : b;
  return b.reader.ranks.has(a.item) && !a.reader.ranks.has(b.item) ? b : a;
}

/** The item that the reader received before this one, or else its initial position. */
function previousOf({ reader: { steps, after }, step }: Delivery): StreamReader['after'] {
  for (let i = step - 1; i >= 0; i--) if (steps[i]!.item !== undefined) return steps[i]!.item;
  return after;
}

/** Describes a final fetch that returned nothing, although the reader had not yet reached `missed`. */
function describeEarlyEnd(end: Invocation, missed: Item): Conflict {
  return {
    kind: missed.readers.length > 0 ? 'stalled' : 'lost',
    describe: () =>
      sentence`${end} is a final read and returned nothing, but the consumer had not reached ${name(missed)}, although ${known(missed)} before that fetch began`,
  };
}

/**
 * Describes two readers that disagree on the next item: `source` delivered `item`, but `other` delivered something
 * else.
 */
function describeSkip(other: Delivery, item: Item, source: Delivery | undefined): Conflict {
  const isLate = other.reader.ranks.has(item);
  if (source?.reader.ranks.has(other.item) === true) {
    const both = (): Sentence => sentence`${returned(source)} before ${name(other.item)}`;
    return isLate
      ? conflict('divergent-order', () => sentence`${both()}, but ${returned(other)} before ${name(item)}`)
      : conflict('gap', () => sentence`${returned(other)} and skipped ${name(item)}, although ${both()}`);
  }
  if (precedes(item, other.item)) return isLate ? reordered(other, item) : skipped(item, other);
  if (source !== undefined && previousOf(other) === previousOf(source))
    return conflict('divergent-order', () => sentence`${received(source)}, but ${returned(other)} there`);
  return conflict(isLate ? 'divergent-order' : 'gap', () => {
    const shown = source === undefined ? sentence`` : sentence`, and ${received(source)}`;
    return sentence`${received(other)}, but ${name(item)} must come between that consumer's position and ${name(other.item)}${shown}`;
  });
}

/** Describes a reader (`other`) that received `source.item` only after an item that belongs later in the log. */
function describeDetour(other: Delivery, source: Delivery): Conflict {
  return precedes(other.item, previousOf(other) as Item)
    ? describeBackwards([other])
    : conflict('divergent-order', () => sentence`${received(source)}, but ${received(other)}`);
}

/**
 * Describes a chain of consecutive deliveries that forms a cycle, or that ends at an older item than it started from.
 */
function describeBackwards(links: readonly Delivery[]): Conflict {
  const first = previousOf(links[0]!) as Item;
  const last = links.at(-1)!.item;
  const path = (): Sentence => cite.list(links.map(received));
  return first === last
    ? conflict('divergent-order', () => sentence`the items form a cycle: ${path()}`)
    : conflict('reordered', () => sentence`${path()}, although ${known(last)} before ${first.publish} began`);
}

/** Describes an item, `missed`, that must precede `source.item` but is absent from the run that leads up to it. */
function describeOmission(missed: Item, source: Delivery, run: readonly Placement[]): Conflict {
  const { after, first, ranks } = source.reader;
  if (ranks.has(missed)) return reordered(source, missed);
  const position = after === START ? -1 : endOf(after?.proof ?? first);
  if (position < startOf(missed.publish)) return skipped(missed, source);
  return conflict('lost', () => {
    const lastEarlier = run.findLastIndex(({ item }) => precedes(item, missed));
    const links = [...run.slice(lastEarlier + 1).flatMap((placed) => placed.source ?? []), source];
    // Each fetch is cited once, with the first item that it contributes.
    const fetches = links.filter(({ by }, i) => by !== links[i - 1]?.by || i === links.length - 1);
    return sentence`${known(missed)} before ${source.item.publish} began, but ${name(missed)} is missing before ${name(source.item)}: ${cite.list(fetches.map(received))}`;
  });
}

/** Several items could come next, and each leads to a conflict. */
function describeAlternatives(firsts: readonly Item[], conflicts: readonly Conflict[]): Conflict {
  const describe = (): Sentence => {
    const cases = conflicts.map((one, i) => sentence`If ${name(firsts[i]!)} is first: ${one.describe()}`);
    return sentence`no order of the concurrent items ${cite.list(firsts.map(name))} explains all fetches. ${cite.join(cases, '. ')}`;
  };
  return { kind: conflicts[0]!.kind, describe };
}

function conflict(kind: Conflict['kind'], describe: () => Sentence): Conflict {
  return { kind, describe };
}

function reordered(early: Delivery, item: Item): Conflict {
  return conflict('reordered', () => {
    return sentence`${returned(early)} before the consumer received ${name(item)}, although ${known(item)} before ${early.item.publish} began`;
  });
}

function skipped(item: Item, { by, item: later }: Delivery): Conflict {
  return conflict('lost', () => {
    return sentence`${known(item)}, but ${cite.client(by.invoke.process)} skipped ${name(item)}: it was reading from an earlier position, and ${by} returned the later item ${name(later)}`;
  });
}

/** The evidence that an item is in the stream. */
function known(item: Item): Sentence {
  const { proof, value } = item;
  if (proof.invoke.f === 'publish') return sentence`${proof} was acknowledged`;
  return returnedList(resultOf(proof)).some((one) => sameValue(one, value))
    ? sentence`${proof} returned ${name(item)}`
    : sentence`${proof} resumed after ${name(item)}`;
}

function received(delivery: Delivery): Sentence {
  const previous = previousOf(delivery);
  if (previous === undefined) return sentence`${returned(delivery)} first`;
  const where = previous === START ? sentence`at the start of the stream` : sentence`directly after ${name(previous)}`;
  return sentence`${returned(delivery)} ${where}`;
}

function returned({ by, item }: Delivery): Sentence {
  return sentence`${by} returned ${name(item)}`;
}

function name({ value }: Item): Sentence {
  return cite.literal(value);
}
