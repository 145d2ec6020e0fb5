// An anomaly that follows from a choice is no bug: it is the price of a CAP choice, or of a setting that the user made.
import { halvesOf } from '../../../checkers/core/claims/halves.ts';
import { IN_PARTITION, isUnknownOutcome, payerOf, REFUSAL_PRICE } from '../../../checkers/core/claims/prices.ts';
import { countsIn } from '../../../checkers/core/claims/profile.ts';
import type { ClaimSummary } from '../../../checkers/core/claims/summary.ts';
import { parseDesign, withoutPrice } from '../../../definition/systems/designs.ts';
import { listText, partOf, words } from '../../../history/text/plain-text.ts';
import type { RunResult } from '../../../search/plans/run-result.ts';
import type { CaseView } from './case-view.ts';

/** What a page says about the price that its run shows. */
interface PriceWording {
  /** Such as `the price of AP`. */
  readonly title: string;
  /** What the system chose, and what it pays. */
  readonly headline: string;
  /** Why that is no bug. */
  readonly explanation: string;
  /** What this run paid, such as `failed write`. */
  readonly paid: string;
}

/** Undefined unless the run was checked for a price, and paid it. */
export function priceWordingOf({ failure, system, witness }: CaseView): PriceWording | undefined {
  const { price } = parseDesign(failure?.result.system ?? '');
  if (failure === undefined || price === undefined || witness === undefined) return undefined;
  const design = withoutPrice(failure.result.system);
  const halves = system === undefined ? [] : halvesOf(system.claim);
  const { kind } = witness.anomaly;
  const paid = words(kind.replace(IN_PARTITION, ''));
  const { givesUp, meaning } = system?.claim.tradeoffs.find(({ name }) => name === price) ?? {};
  const isRefusal = price === REFUSAL_PRICE.name;
  const cap = payerOf(price);
  if (!halves.includes(cap) || (!isRefusal && givesUp === undefined))
    return {
      title: 'a price of its design',
      headline: `The design of ${design} has a price: ${words(price)}.`,
      explanation: `The claim of ${design} allows this${meaning === undefined ? '' : `, and counts ${meaning}`}.`,
      paid,
    };
  // One run, checked for its price alone, shows what a system chose, but not that it gets anything in return.
  const chooser = halves.length > 1 ? `For its ${cap} requests, ${design}` : design;
  const title = `the price of ${cap}`;
  if (!isRefusal)
    return {
      title,
      headline: `${chooser} chooses availability, and pays with ${words(price)}.`,
      explanation: `${design} answers without making sure that its data is up to date, and so gives up ${givesUp} here.${staleWhenHealthy(failure.summary)}`,
      paid,
    };
  const unknown = isUnknownOutcome(kind) ? ' The client is not told whether its request took effect.' : '';
  return {
    title,
    headline: `${chooser} chooses consistency, and pays by not serving a client that is cut off.`,
    explanation: `Without a quorum, ${design} can’t be sure of its data, so its claim lets it leave a request unserved.${unknown}`,
    paid,
  };
}

/** The example is usually a partition, which must not pass for the only cause. */
function staleWhenHealthy(summary: ClaimSummary | undefined): string {
  if (summary === undefined) return '';
  const operations = summary.operations.flatMap(({ name, cap }) => (cap === 'AP' ? name : []));
  const { stale, examined } = countsIn(summary.profile, operations, 'healthy');
  if (stale === 0) return '';
  return ` It also pays without any fault: other runs had stale data in ${partOf(stale, examined, 'answer')} examined while healthy.`;
}

/** How a failure's page classifies a violation under settings that the user has changed. Undefined without any. */
export function standingOfSettings(result: RunResult): { readonly title: string; readonly text: string } | undefined {
  const { system: base, settings } = parseDesign(result.system);
  const changes = Object.entries(settings).map(([name, value]) => `${name} = ${value}`);
  if (changes.length === 0) return undefined;
  return {
    title: 'Changed settings',
    text: `This is ${base} with ${listText(changes)}, checked against its usual claim.`,
  };
}
