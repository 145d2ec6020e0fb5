import { type History, type Measure, type Sentence, sentence, type Tradeoff } from 'capcheck/unstable/checkers';
import { readCartItems, readCartViews } from './updates.ts';

/** The cost of merging carts by union, as Dynamo does (DeCandia et al., SOSP 2007, section 4.4). */
export const RESURRECTED_ITEMS: Tradeoff = {
  name: 'resurrected-items',
  meaning: 'removed items that reappear in a later read of the cart, out of all acknowledged removals',
  measure: measureResurrectedItems,
};

function measureResurrectedItems(history: History): Measure {
  const views = Map.groupBy(readCartViews(history.of('cart')), ({ cart }) => cart);
  let observed = 0;
  let of = 0;
  let example: Sentence | undefined;
  for (const { cart, item, removes } of readCartItems(history).values()) {
    for (const remove of removes) {
      if (remove.outcome !== 'ok' || remove.completion === undefined) continue;
      of++;
      const removedAt = remove.completion.index;
      const again = views.get(cart)?.find(({ read, items }) => read.invoke.index > removedAt && items.includes(item));
      if (again === undefined) continue;
      observed++;
      example ??= sentence`${again.read} returned the item again after ${remove} was acknowledged`;
    }
  }
  return { observed, of, example };
}
