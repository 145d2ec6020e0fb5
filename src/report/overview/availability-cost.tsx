import type { VNode } from 'preact';
import type { AvailabilityCost, TradeoffMeasure } from '../../claims/claim-result.ts';
import { scoreRuns } from '../../claims/scorecard.ts';
import type { CapChoice } from '../../claims/vocabulary.ts';
import { ScrollTable } from '../document.tsx';
import type { ReportView } from '../report-view.ts';
import { countText, durationText, partOf, shareText, words } from '../../text/plain-text.ts';
import { rateText } from '../../claims/claim-result.ts';

/** The cost of a system's CAP choice: unanswered requests during partitions, and repairs after them. */
export interface SystemCost {
  readonly name: string;
  readonly cap: CapChoice | undefined;
  readonly availabilityCost: AvailabilityCost;
  readonly tradeoffs: readonly TradeoffMeasure[];
  /** The same without faults; undefined if the report has no such run. */
  readonly baseline: Pick<SystemCost, 'availabilityCost' | 'tradeoffs'> | undefined;
}

/** The costs of the correct systems within their fault models, CP systems first. */
export function costsOf({ names, groups, factsOf }: ReportView): readonly SystemCost[] {
  const costs = names.flatMap((name): readonly SystemCost[] => {
    const results = groups.correct.filter(({ system }) => system === name);
    const faultFree = results.filter(({ preset }) => preset === 'none');
    const faulty = results.filter(({ preset }) => preset !== 'none');
    if (faulty.length === 0) return [];
    const { availabilityCost, tradeoffs } = scoreRuns(faulty);
    const cap = factsOf(name)?.claim.cap;
    return [
      { name, cap, availabilityCost, baseline: faultFree.length === 0 ? undefined : scoreRuns(faultFree), tradeoffs },
    ];
  });
  return costs.toSorted((a, b) => Number(a.cap === 'AP') - Number(b.cap === 'AP'));
}

/**
 * Such as `Cut off from the majority, CP systems answered 0 of 80 requests, AP systems 40 of 40.` Undefined if no
 * client was cut off.
 */
export function costSentence(costs: readonly SystemCost[]): string | undefined {
  const sides = (['CP', 'AP'] as const).flatMap((cap) => {
    const own = costs.filter((one) => one.cap === cap && one.availabilityCost.minorityOperations > 0);
    if (own.length === 0) return [];
    const sum = (field: 'minorityAnswered' | 'minorityOperations'): number =>
      own.reduce((total, { availabilityCost }) => total + availabilityCost[field], 0);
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
export function CostSection({ view }: { readonly view: ReportView }): VNode | null {
  const costs = costsOf(view);
  if (costs.length === 0) return null;
  return (
    <section aria-labelledby="availabilityCost">
      <h2 id="availabilityCost">Availability cost of the CAP choice</h2>
      <table class="cost stacked">
        <caption>Client requests to the correct systems, within their fault models</caption>
        <thead>
          <tr>
            <th scope="col">system</th>
            <th scope="col">answered while cut off from the majority</th>
            <th scope="col">answered overall</th>
            <th scope="col">recovery and trade-offs</th>
          </tr>
        </thead>
        <tbody>
          {costs.map((one) => (
            <CostRow key={one.name} {...one} />
          ))}
        </tbody>
      </table>
      <p class="quiet">
        A rejection that the system declares, such as a failed precondition, counts as an answer. A client is cut off if
        its side of a partition lacks a majority of the voters for the whole request. A CP system answers there only
        requests that need no majority by design, such as reads of immutable data.
      </p>
    </section>
  );
}

function CostRow({ name, cap, availabilityCost, baseline, tradeoffs }: SystemCost): VNode {
  const { operations, answered, minorityOperations, minorityAnswered } = availabilityCost;
  return (
    <tr>
      <th scope="row">
        {name} {cap !== undefined && <span class="cap">{cap}</span>}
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
      <td data-label="overall">
        {shareText(answered, operations)}
        {baseline !== undefined && (
          <span class="quiet">
            {' '}
            (without faults {shareText(baseline.availabilityCost.answered, baseline.availabilityCost.operations)})
          </span>
        )}
      </td>
      <td data-label="recovery and trade-offs">{afterwardsText(availabilityCost, tradeoffs, baseline?.tradeoffs)}</td>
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
  { serveAgainMicros }: AvailabilityCost,
  tradeoffs: readonly TradeoffMeasure[],
  faultFree: readonly TradeoffMeasure[] | undefined,
): string {
  const parts = [
    ...(serveAgainMicros === undefined ? [] : [`recovered within ${durationText(serveAgainMicros)}`]),
    ...tradeoffs
      .filter(({ observed }) => observed > 0)
      .map((measure) => {
        const without = faultFree?.find(({ name }) => name === measure.name);
        const beside = without === undefined || without.of === 0 ? '' : ` (without faults ${measureText(without)})`;
        return `${words(measure.name)} ${measureText(measure)}${beside}`;
      }),
  ];
  return parts.length === 0 ? 'none' : parts.join('; ');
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
      <p class="quiet">Properties that a system gives up by design. They are measured, and never fail a run.</p>
      <ScrollTable caption="Trade-offs observed within the fault model" class="numbers stacked">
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
              <td class="prose">
                {view.factsOf(system)?.claim.tradeoffs.find(({ name }) => name === measure.name)?.meaning}
              </td>
            </tr>
          ))}
        </tbody>
      </ScrollTable>
    </section>
  );
}
