import type { History, Invocation } from '../../history/history.ts';
import type { Process } from '../../history/operation.generated.ts';
import { isFields } from '../../history/text/values.ts';
import { finalReads } from '../core/operations/final-reads.ts';
import { invalidValue, listOf, resultOf } from '../core/operations/values.ts';

/** The position before the first item of a stream. */
export const START: unique symbol = Symbol('start');

/** A successful fetch. */
export interface Fetch {
  readonly by: Invocation;
  readonly items: readonly unknown[];
  /** Whether the fetch is a final read that returned nothing, which means that the consumer had reached the end. */
  readonly isAtEnd: boolean;
}

/** Consecutive fetches of one consumer, which must return a contiguous part of the stream. */
export interface Subscription {
  /**
   * `START`, or the item after which the consumer resumed. Undefined if the position is unknown. Subscribing at the end
   * of the stream also counts as unknown, since a replica may lag.
   */
  readonly after: unknown;
  /** The subscription's successful fetches. Never empty. */
  readonly fetches: readonly Fetch[];
}

/**
 * Splits a history's fetches into subscriptions. Each process is a consumer, and normally begins at the start of the
 * stream. However, once a consumer's operation has had an unknown outcome, any new process may be that same consumer,
 * so its position is unknown.
 * @throws HistoryError for a fetch with an invalid position or result
 */
export function subscriptionsOf(history: History): readonly Subscription[] {
  const finals = new Set(finalReads(history.of('fetch'), history.of('publish')));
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
    const items = listOf(resultOf(by));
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
