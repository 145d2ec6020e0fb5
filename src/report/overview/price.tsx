import type { VNode } from 'preact';
import { findTradeoff, rateText } from '../../claims/guarantees.ts';
import type { Price, TradeoffMeasure } from '../../claims/judgement.ts';
import { scoreRuns } from '../../claims/scorecard.ts';
import type { CapChoice } from '../../claims/vocabulary.ts';
import { ScrollTable } from '../document.tsx';
import type { ReportView } from '../report-view.ts';
import { countText, durationText, partOf, shareText, words } from '../../text/plain-text.ts';

/** The cost of a system's CAP choice: unanswered requests during partitions, and repairs after them. */
export interface SystemPrice {
  readonly name: string;
  readonly cap: CapChoice | undefined;
  readonly price: Price;
  readonly tradeoffs: readonly TradeoffMeasure[];
  /** The same without faults; undefined if the report has no such run. */
  readonly calm: Pick<SystemPrice, 'price' | 'tradeoffs'> | undefined;
}

/** The costs of the correct systems within their contracts, CP systems first. */
export function pricesOf({ names, groups, factsOf }: ReportView): readonly SystemPrice[] {
  const prices = names.flatMap((name): readonly SystemPrice[] => {
    const results = groups.correct.filter(({ system }) => system === name);
    const calm = results.filter(({ preset }) => preset === 'none');
    const faulty = results.filter(({ preset }) => preset !== 'none');
    if (faulty.length === 0) return [];
    const { price, tradeoffs } = scoreRuns(faulty);
    const cap = factsOf(name)?.claim.cap;
    return [{ name, cap, price, calm: calm.length === 0 ? undefined : scoreRuns(calm), tradeoffs }];
  });
  return prices.toSorted((a, b) => Number(a.cap === 'AP') - Number(b.cap === 'AP'));
}

/**
 * Such as `Cut off from the majority, CP systems answered 0 of 80 requests, AP systems 40 of 40.` Undefined if no
 * client was cut off.
 */
export function priceSentence(prices: readonly SystemPrice[]): string | undefined {
  const sides = (['CP', 'AP'] as const).flatMap((cap) => {
    const own = prices.filter((one) => one.cap === cap && one.price.minorityOperations > 0);
    if (own.length === 0) return [];
    const sum = (field: 'minorityAnswered' | 'minorityOperations'): number =>
      own.reduce((total, { price }) => total + price[field], 0);
    const who = own.length === 1 ? `${own[0]?.name ?? ''} (${cap})` : `${cap} systems`;
    return [{ who, answered: sum('minorityAnswered'), requests: sum('minorityOperations') }];
  });
  const [first, second] = sides;
  if (first === undefined) return undefined;
  const other =
    second === undefined ? '' : `, ${second.who} ${countText(second.answered)} of ${countText(second.requests)}`;
  return `Cut off from the majority, ${first.who} answered ${partOf(first.answered, first.requests, 'request')}${other}.`;
}

/** A bar for each system: the share of requests answered on a minority side, and the repairs after the partition. */
export function PriceSection({ view }: { readonly view: ReportView }): VNode | null {
  const prices = pricesOf(view);
  if (prices.length === 0) return null;
  return (
    <section aria-labelledby="price">
      <h2 id="price">The price of the CAP choice</h2>
      <table class="price stacked">
        <caption>Requests of clients to the correct systems, inside their contracts</caption>
        <thead>
          <tr>
            <th scope="col">system</th>
            <th scope="col">answered while cut off from the majority</th>
            <th scope="col">answered in all</th>
            <th scope="col">afterwards</th>
          </tr>
        </thead>
        <tbody>
          {prices.map((one) => (
            <PriceRow key={one.name} {...one} />
          ))}
        </tbody>
      </table>
      <p class="quiet">
        A decision against a request, such as “sold out” or “card declined”, is an answer. A client is cut off when its
        side of a partition has no majority of the voting servers from the beginning to the end of the request. What a
        CP system answers there needs no majority by its design, such as a read of what is final.
      </p>
    </section>
  );
}

function PriceRow({ name, cap, price, calm, tradeoffs }: SystemPrice): VNode {
  const { operations, answered, minorityOperations, minorityAnswered } = price;
  return (
    <tr>
      <th scope="row">
        {name} <span class="cap">{cap ?? '?'}</span>
      </th>
      <td data-label="cut off">
        {minorityOperations === 0 ? (
          <span class="quiet">never cut off</span>
        ) : (
          <>
            <Bar share={minorityAnswered / minorityOperations} isAvailable={cap === 'AP'} />{' '}
            {countText(minorityAnswered)} of {countText(minorityOperations)}
          </>
        )}
      </td>
      <td data-label="in all">
        {shareText(answered, operations)}
        {calm !== undefined && (
          <span class="quiet"> (without faults {shareText(calm.price.answered, calm.price.operations)})</span>
        )}
      </td>
      <td data-label="afterwards">{afterwardsText(price, tradeoffs, calm?.tradeoffs)}</td>
    </tr>
  );
}

function Bar({ share, isAvailable }: { readonly share: number; readonly isAvailable: boolean }): VNode {
  return (
    <svg class={isAvailable ? 'share available' : 'share'} viewBox="0 0 100 10" aria-hidden="true">
      <rect class="all" width={100} height={10} />
      <rect class="part" width={Math.round(share * 1000) / 10} height={10} />
    </svg>
  );
}

function afterwardsText(
  { serveAgainMicros }: Price,
  tradeoffs: readonly TradeoffMeasure[],
  calm: readonly TradeoffMeasure[] | undefined,
): string {
  const parts = [
    ...(serveAgainMicros === undefined ? [] : [`served again within ${durationText(serveAgainMicros)}`]),
    ...tradeoffs
      .filter(({ observed }) => observed > 0)
      .map(({ name, observed, of }) => {
        const without = calm?.find((measure) => measure.name === name);
        const beside = without === undefined || without.of === 0 ? '' : ` (without faults ${measureText(without)})`;
        return `${words(name)} ${measureText({ name, observed, of })}${beside}`;
      }),
  ];
  return parts.length === 0 ? 'nothing to make up for' : parts.join('; ');
}

function measureText(measure: Omit<TradeoffMeasure, 'example'>): string {
  return rateText(measure) ?? shareText(measure.observed, measure.of);
}

interface TradeoffTableProps {
  readonly view: ReportView;
  readonly rows: readonly { readonly system: string; readonly measure: TradeoffMeasure }[];
}

/**
 * Documented trade-offs, with the share of occasions on which they were observed. They are neither a pass nor a
 * failure.
 */
export function TradeoffTable({ view, rows }: TradeoffTableProps): VNode | null {
  if (rows.length === 0) return null;
  return (
    <section aria-labelledby="tradeoffs">
      <h2 id="tradeoffs">Documented trade-offs</h2>
      <p class="quiet">What a system gives up knowingly: measured and shown, neither a pass nor a failure.</p>
      <ScrollTable caption="Trade-offs observed inside the contract" class="numbers stacked">
        <thead>
          <tr>
            <th scope="col">system</th>
            <th scope="col" class="name">
              trade-off
            </th>
            <th scope="col">observed</th>
            <th scope="col">of</th>
            <th scope="col">share or rate</th>
            <th scope="col" class="prose">
              what is counted
            </th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ system, measure }) => (
            <tr key={`${system} ${measure.name}`}>
              <th scope="row">{system}</th>
              <th scope="row">{words(measure.name)}</th>
              <td data-label="observed">{countText(measure.observed)}</td>
              <td data-label="of">{countText(measure.of)}</td>
              <td data-label="share or rate">{measure.of === 0 ? 'never exercised' : measureText(measure)}</td>
              <td class="prose">{findTradeoff(measure.name, view.factsOf(system)?.claim)?.meaning}</td>
            </tr>
          ))}
        </tbody>
      </ScrollTable>
    </section>
  );
}
