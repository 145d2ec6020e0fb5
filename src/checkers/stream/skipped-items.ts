import { identityOf } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import { cite, sentence } from '../../text/sentence.ts';
import { endOf, startOf } from '../exactly-once/effects.ts';
import type { Findings } from '../findings.ts';
import { START, type Subscription } from './subscriptions.ts';

/** The interval in which an item entered the stream, as indices of the history. */
interface Item {
  readonly value: unknown;
  /** The invocation of its first publish that did not fail. */
  readonly from: number;
  /** Its first acknowledgement or delivery; Infinity if there is none. */
  until: number;
  acknowledged: Invocation | undefined;
}

/**
 * Reports the acknowledged items that a subscription skipped, for subscriptions that begin in the middle of the stream.
 * Real time places an item after the subscription's start if it was published later, and before a received item or the
 * end if it was acknowledged earlier. Returns the number of items that these subscriptions had to receive.
 */
export function findSkippedItems(
  publishes: readonly Invocation[],
  subscriptions: readonly Subscription[],
  findings: Findings,
): number {
  const items = itemsOf(publishes, subscriptions);
  const inOrder = [...items.values()];
  let expected = 0;
  for (const { after, isFromEnd, fetches, end } of subscriptions.filter((one) => one.after !== START)) {
    const received = new Set<Item>();
    let start = isFromEnd ? endOf(fetches[0]!.by) : (items.get(identityOf(after))?.until ?? Infinity);
    let newest: { readonly item: Item; readonly by: Invocation } | undefined;
    for (const { by, items: values } of fetches)
      for (const item of values.flatMap((value) => items.get(identityOf(value)) ?? [])) {
        received.add(item);
        start = Math.min(start, item.until);
        if (item.from > (newest?.item.from ?? -1)) newest = { item, by };
      }
    const horizon = Math.max(newest?.item.from ?? -1, end === undefined ? -1 : startOf(end));
    for (const item of inOrder) {
      if (item.from > horizon) break;
      const { acknowledged, from } = item;
      if (from < start || acknowledged === undefined || endOf(acknowledged) > horizon) continue;
      expected++;
      if (received.has(item)) continue;
      findings.add('lost', () => {
        const reach =
          newest !== undefined && newest.item.from > endOf(acknowledged)
            ? sentence`${newest.by} returned the later item ${cite.value(newest.item.value)}`
            : sentence`${end!} reached the end`;
        return sentence`${acknowledged} was acknowledged, but ${cite.client(fetches[0]!.by.invoke.process)} skipped ${cite.value(item.value)}: it was reading from an earlier position, and ${reach}.`;
      });
    }
  }
  return expected;
}

/** The items that may be in the stream, by identity, in the order of `from`. */
function itemsOf(publishes: readonly Invocation[], subscriptions: readonly Subscription[]): ReadonlyMap<unknown, Item> {
  const items = new Map<unknown, Item>();
  for (const publish of publishes.filter(({ outcome }) => outcome !== 'fail')) {
    const { value, index } = publish.invoke;
    const item = items.get(identityOf(value)) ?? { value, from: index, until: Infinity, acknowledged: undefined };
    items.set(identityOf(value), item);
    if (publish.outcome !== 'ok' || endOf(publish) > item.until) continue;
    item.until = endOf(publish);
    item.acknowledged = publish;
  }
  for (const { by, items: values } of subscriptions.flatMap(({ fetches }) => fetches))
    for (const item of values.flatMap((value) => items.get(identityOf(value)) ?? []))
      item.until = Math.min(item.until, endOf(by));
  return items;
}
