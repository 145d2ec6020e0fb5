import { sameValue } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { resultOf, listOf } from '../core/operations/values.ts';
import { endOf, startOf } from '../exactly-once/effects.ts';
import { type Item, precedes, type Reader, START } from './readers.ts';

/** The first delivery of an item to a reader. */
export interface Delivery {
  readonly reader: Reader;
  readonly by: Invocation;
  readonly item: Item;
  /** The index in the reader's steps. */
  readonly step: number;
}

/**
 * An item in the reconstructed log, with the delivery that determined its position. `source` is undefined for the first
 * item of a run (see `ItemOrder`).
 */
export interface Placement {
  readonly item: Item;
  readonly source: Delivery | undefined;
}

/** A reason why the items cannot be in some order. */
export interface Conflict {
  readonly kind: 'lost' | 'reordered' | 'gap' | 'divergent-order' | 'stalled';
  /** Describes the conflict in a sentence without a full stop. */
  readonly describe: () => Sentence;
  /** Whether the conflict depends on a final read. */
  readonly isAtEnd?: boolean;
}

/** The item that the reader received before this one, or else its initial position. */
export function previousOf({ reader: { steps, after }, step }: Delivery): Reader['after'] {
  for (let i = step - 1; i >= 0; i--) if (steps[i]!.item !== undefined) return steps[i]!.item;
  return after;
}

/** Describes a final fetch that returned nothing, although the reader had not yet reached `missed`. */
export function describeEarlyEnd(end: Invocation, missed: Item): Conflict {
  return {
    kind: missed.readers.length > 0 ? 'stalled' : 'lost',
    isAtEnd: true,
    describe: () =>
      sentence`${end} is a final read and returned nothing, but the consumer had not reached ${name(missed)}, although ${known(missed)} before that fetch began`,
  };
}

/**
 * Describes two readers that disagree on the next item: `source` delivered `item`, but `other` delivered something
 * else.
 */
export function describeSkip(other: Delivery, item: Item, source: Delivery | undefined): Conflict {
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
export function describeDetour(other: Delivery, source: Delivery): Conflict {
  return precedes(other.item, previousOf(other) as Item)
    ? describeBackwards([other])
    : conflict('divergent-order', () => sentence`${received(source)}, but ${received(other)}`);
}

/**
 * Describes a chain of consecutive deliveries that forms a cycle, or that ends at an older item than it started from.
 */
export function describeBackwards(links: readonly Delivery[]): Conflict {
  const first = previousOf(links[0]!) as Item;
  const last = links.at(-1)!.item;
  const path = (): Sentence => cite.list(links.map(received));
  return first === last
    ? conflict('divergent-order', () => sentence`the items form a cycle: ${path()}`)
    : conflict('reordered', () => sentence`${path()}, although ${known(last)} before ${first.publish} began`);
}

/** Describes an item, `missed`, that must precede `source.item` but is absent from the run that leads up to it. */
export function describeOmission(missed: Item, source: Delivery, run: readonly Placement[]): Conflict {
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
export function describeAlternatives(firsts: readonly Item[], conflicts: readonly Conflict[]): Conflict {
  const describe = (): Sentence => {
    const cases = conflicts.map((one, i) => sentence`If ${name(firsts[i]!)} is first: ${one.describe()}`);
    return sentence`no order of the concurrent items ${cite.list(firsts.map(name))} explains all fetches. ${cite.join(cases, '. ')}`;
  };
  return { kind: conflicts[0]!.kind, describe, isAtEnd: conflicts.some(({ isAtEnd }) => isAtEnd) };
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
  return listOf(resultOf(proof)).some((one) => sameValue(one, value))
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
