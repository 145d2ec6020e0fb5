import type { VNode } from 'preact';
import { rateText, type SampledShare, type TradeoffMeasure } from '../../../checkers/core/claims/claim-result.ts';
import { countText, shareText } from '../../../history/text/plain-text.ts';

/** With fewer observations than this, no percentage is shown, since it would suggest false precision. */
export const MIN_SAMPLE = 30;

/** A share or a rate with its sample size, such as `17.3 %` over `214 of 1,236`. A small sample has only the counts. */
export function ShareText({ share }: { readonly share: SampledShare | TradeoffMeasure }): VNode {
  const { observed, of } = share;
  if (of === 0) return <span class="quiet">no data</span>;
  const rate = 'name' in share ? rateText(share) : undefined;
  const counts = `${countText(observed)} of ${countText(of)}`;
  if (rate === undefined && of < MIN_SAMPLE) return <span class="measure">{counts}</span>;
  return (
    <span class="measure">
      {rate ?? shareText(observed, of)}{' '}
      <span class="quiet">{rate === undefined ? counts : `n = ${countText(of)}`}</span>
    </span>
  );
}

/** Like `ShareText`, with a bar. */
export function ShareBar({ share }: { readonly share: SampledShare }): VNode {
  if (share.of === 0) return <ShareText share={share} />;
  return (
    <span class="share">
      <svg viewBox="0 0 100 10" preserveAspectRatio="none" aria-hidden="true">
        <rect class="all" width={100} height={10} />
        <rect
          class={share.of < MIN_SAMPLE ? 'part few' : 'part'}
          width={Math.round((1000 * share.observed) / share.of) / 10}
          height={10}
        />
      </svg>
      <ShareText share={share} />
    </span>
  );
}
