import { identityOf } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import type { Process } from '../../history/operation.generated.ts';
import { cite, sentence, type Sentence } from '../../history/text/sentence.ts';
import { isFields } from '../../history/text/values.ts';
import type { Findings } from '../core/findings.ts';
import { endOf, startOf } from '../core/operations/precedence.ts';
import { invalidValue, resultOf, returnedList } from '../core/operations/values.ts';

/** An item that is in the stream. It was appended between the start of `publish` and the end of `proof`. */
export interface Item {
  readonly value: unknown;
  /** The item's first publish that did not fail. */
  readonly publish: Invocation;
  readonly isAcknowledged: boolean;
  /** The earliest completed proof of the item: a successful publish, or a fetch that returned or resumed after it. */
  proof: Invocation;
  /** `readers` received the item, and `resumers` resumed reading after it. */
  readonly readers: StreamReader[];
  readonly resumers: StreamReader[];
}

/**
 * The first delivery of an item to a reader. A step without an item is a final fetch that reached the end of the
 * stream.
 */
export interface FirstDelivery {
  readonly by: Invocation;
  readonly item: Item | undefined;
}

/** A subscription, with duplicate and never-published items filtered out. */
export interface StreamReader {
  /**
   * The position that the reader started from. Undefined if all that is known is that the position existed when `first`
   * completed.
   */
  readonly after: Item | typeof START | undefined;
  readonly first: Invocation;
  readonly steps: readonly FirstDelivery[];
  /** The position of each received item in `steps`. */
  readonly ranks: ReadonlyMap<Item, number>;
}

/** The position before the first item of a stream. */
export const START: unique symbol = Symbol('start');

/** A successful fetch. */
interface Fetch {
  readonly by: Invocation;
  readonly items: readonly unknown[];
  /** Whether the fetch is a final read that returned nothing, which means that the consumer had reached the end. */
  readonly isAtEnd: boolean;
}

/** Consecutive fetches of one consumer, which must return a contiguous part of the stream. */
interface Subscription {
  /**
   * `START`, or the item after which the consumer resumed. Undefined if the position is unknown. Subscribing at the end
   * of the stream also counts as unknown, since a replica may lag.
   */
  readonly after: unknown;
  /** The subscription's successful fetches. Never empty. */
  readonly fetches: readonly Fetch[];
}

/** Whether real time places one item before another. */
export function precedes(a: Item, b: Item): boolean {
  return endOf(a.proof) < startOf(b.publish);
}

/** The items and readers of a stream. Reports the anomalies that do not depend on the order of items. */
export class Readers {
  readonly all: readonly StreamReader[];
  /** The number of fetched items, and how many of them the subscription had already received. */
  readonly counts: { delivered: number; duplicates: number } = { delivered: 0, duplicates: 0 };
  /** Whether a consumer resumed after something that was never published. */
  hasUnknownPosition = false;
  readonly #publishes: ReadonlyMap<unknown, readonly Invocation[]>;
  readonly #items = new Map<unknown, Item>();
  readonly #findings: Findings;

  /** @throws HistoryError for a publish without an item, or a fetch with an invalid position or result */
  constructor(history: History, finals: ReadonlySet<Invocation>, atLeastOnce: boolean, findings: Findings) {
    this.#findings = findings;
    this.#publishes = Map.groupBy(history.of('publish'), ({ invoke }) => {
      if ((invoke.value ?? null) === null) throw invalidValue(invoke, 'an item other than null');
      return identityOf(invoke.value);
    });
    for (const publishes of this.#publishes.values())
      for (const publish of publishes) if (publish.outcome === 'ok') this.#prove(publish.invoke.value, publish);
    this.all = subscriptionsOf(history, finals).map((subscription) => this.#read(subscription, atLeastOnce));
  }

  get items(): readonly Item[] {
    return [...this.#items.values()];
  }

  #read({ after: position, fetches }: Subscription, atLeastOnce: boolean): StreamReader {
    const first = fetches[0]!.by;
    const resumed = position === START || position === undefined ? undefined : this.#prove(position, first);
    if (resumed === undefined && position !== START && position !== undefined) {
      this.hasUnknownPosition ||= !this.#publishes.has(identityOf(position));
      this.#reportAbsent(position, first, sentence`${first} resumed after ${cite.literal(position)}`);
    }
    const steps: FirstDelivery[] = [];
    const ranks = new Map<Item, number>();
    const reader: StreamReader = { after: position === START ? START : resumed, first, steps, ranks };
    resumed?.resumers.push(reader);
    for (const { by, items, isAtEnd } of fetches) {
      if (isAtEnd) steps.push({ by, item: undefined });
      this.counts.delivered += items.length;
      for (const value of items) {
        const item = this.#prove(value, by);
        if (item === undefined) this.#reportAbsent(value, by, sentence`${by} returned ${cite.literal(value)}`);
        else if (item === resumed || ranks.has(item)) {
          this.counts.duplicates++;
          const earlier = steps[ranks.get(item) ?? -1]?.by;
          if (!atLeastOnce) this.#findings.add('duplicate', () => describeDuplicate(value, by, earlier));
        } else {
          ranks.set(item, steps.push({ by, item }) - 1);
          item.readers.push(reader);
        }
      }
    }
    return reader;
  }

  /**
   * Records that the operation `proof` showed `value` to be in the stream. Returns the item, or undefined if no publish
   * can account for the value.
   */
  #prove(value: unknown, proof: Invocation): Item | undefined {
    const identity = identityOf(value);
    const known = this.#items.get(identity);
    const publish = known?.publish ?? this.#publishes.get(identity)?.find(({ outcome }) => outcome !== 'fail');
    if (publish === undefined || startOf(publish) > endOf(proof)) return undefined;
    const isAcknowledged = proof.invoke.f === 'publish';
    const item = known ?? { value, publish, isAcknowledged, proof, readers: [], resumers: [] };
    if (known === undefined) this.#items.set(identity, item);
    if (endOf(proof) < endOf(item.proof)) item.proof = proof;
    return item;
  }

  #reportAbsent(value: unknown, by: Invocation, seen: Sentence): void {
    const publishes = this.#publishes.get(identityOf(value)) ?? [];
    const failed = publishes.filter((publish) => startOf(publish) < endOf(by));
    this.#findings.add(failed.length > 0 ? 'failed' : 'phantom', () => {
      if (publishes.length === 0) return sentence`${seen}, which no client published.`;
      if (failed.length === 0) return sentence`${seen} before ${publishes[0]!} began.`;
      const retry = failed.length < publishes.length ? sentence`, and no other attempt had begun yet` : sentence``;
      return sentence`${seen}, although ${cite.list(failed.map((one) => sentence`${one} ${cite.outcome(one)}`))}${retry}.`;
    });
  }
}

function describeDuplicate(value: unknown, by: Invocation, earlier: Invocation | undefined): Sentence {
  const returned = sentence`${by} returned ${cite.literal(value)}`;
  if (earlier === undefined) return sentence`${returned}, although the consumer had resumed after that item.`;
  return earlier === by ? sentence`${returned} more than once.` : sentence`${returned} again, after ${earlier}.`;
}

/**
 * Splits a history's fetches into subscriptions. Each process is a consumer, and normally begins at the start of the
 * stream. However, once a consumer's operation has had an unknown outcome, any new process may be that same consumer,
 * so its position is unknown.
 * @throws HistoryError for a fetch with an invalid position or result
 */
function subscriptionsOf(history: History, finals: ReadonlySet<Invocation>): readonly Subscription[] {
  const subscriptions: Subscription[] = [];
  const current = new Map<Process, Fetch[]>();
  const consumers = new Set<Process>();
  let firstUnknown = Infinity;
  const subscribe = (process: Process, after: unknown): void => {
    const subscription = { after, fetches: [] };
    subscriptions.push(subscription);
    current.set(process, subscription.fetches);
  };
  for (const by of history.invocations) {
    const { invoke, completion, outcome } = by;
    if (!current.has(invoke.process)) subscribe(invoke.process, invoke.index < firstUnknown ? START : undefined);
    if (invoke.f === 'fetch') consumers.add(invoke.process);
    if (outcome === 'info' && consumers.has(invoke.process))
      firstUnknown = Math.min(firstUnknown, completion?.index ?? Infinity);
    if (invoke.f !== 'fetch') continue;
    if ((invoke.value ?? null) !== null) {
      const position = positionOf(by);
      // A client may or may not keep the requested position when the fetch fails.
      subscribe(invoke.process, outcome === 'ok' ? position : undefined);
    }
    if (outcome !== 'ok') continue;
    const items = returnedList(resultOf(by));
    current.get(invoke.process)!.push({ by, items, isAtEnd: items.length === 0 && finals.has(by) });
  }
  return subscriptions.filter(({ fetches }) => fetches.length > 0);
}

function positionOf({ invoke }: Invocation): unknown {
  const { value } = invoke;
  if (isFields(value) && Object.keys(value).length === 1) {
    if ('after' in value) return value['after'] ?? START;
    if (value['from'] === 'start') return START;
    if (value['from'] === 'end') return undefined;
  }
  throw invalidValue(invoke, 'null, {"from": "start"}, {"from": "end"} or {"after": item}, without other fields');
}
