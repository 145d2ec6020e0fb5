import type { VNode } from 'preact';
import { finalPhaseStart } from '../../../checkers/core/cluster/phases.ts';
import { canonicalText } from '../../../history/canonical.ts';
import { listText, words } from '../../../history/text/plain-text.ts';
import { groupBy } from '../../../support/group-by.ts';
import { type CaseView, caseViewOf } from '../case/case-view.ts';
import { VerdictMark } from '../document.tsx';
import { TimeScale } from '../plots/frame.tsx';
import { GoodputPlot, isScripted } from '../plots/goodput-plot.tsx';
import type { CaseLink, ReportView } from '../report-view.ts';

/** Cases in which a variant and the correct system ran the same plan of a scenario, side by side; null without any. */
export function Incidents({ view }: { readonly view: ReportView }): VNode | null {
  const byPlan = groupBy(
    view.cases.filter(({ failure }) => isScripted(failure.run.plan)),
    ({ failure }) => canonicalText({ ...failure.run.plan, variant: null }),
  );
  const pairs = [...byPlan.values()].flatMap((links) => {
    const fixed = links.find(({ failure }) => failure.result.variant === null);
    const variants = links.filter(({ failure }) => failure.result.variant !== null);
    return fixed === undefined ? [] : variants.map((buggy) => ({ buggy, fixed }));
  });
  if (pairs.length === 0) return null;
  return (
    <section aria-labelledby="incidents">
      <h2 id="incidents">Incidents, before and after the fix</h2>
      <p class="quiet">Both runs of an incident use the same requests and faults. Shaded bands mark faults.</p>
      {pairs.map((pair) => (
        <Incident key={pair.buggy.page} view={view} {...pair} />
      ))}
    </section>
  );
}

interface IncidentProps {
  readonly view: ReportView;
  readonly buggy: CaseLink;
  readonly fixed: CaseLink;
}

function Incident({ view, buggy, fixed }: IncidentProps): VNode {
  const { system, scenario, preset } = buggy.failure.run.plan;
  const sides = [buggy, fixed].map(({ failure, page }) => ({
    page,
    result: failure.result,
    shown: caseViewOf(failure, view.factsOf(system)),
  }));
  const both = sides.map(({ shown }) => shown);
  const x = new TimeScale([{ fromNanos: 0, toNanos: Math.max(1, ...both.map(endOfLoad)) }]);
  return (
    <>
      <h3>
        {system}: {scenario?.name ?? preset}
      </h3>
      <div class="charts">
        {sides.map(({ page, result: { variant, claimResult }, shown }) => (
          <div key={page}>
            <p>
              <a href={page}>{variant === null ? 'Fixed' : `With the bug (${variant})`}</a>{' '}
              <VerdictMark verdict={claimResult.verdict} />{' '}
              {listText(
                claimResult.guarantees.flatMap(({ name, verdict }) =>
                  verdict.verdict === 'violated' ? words(name) : [],
                ),
              )}
            </p>
            <GoodputPlot view={shown} x={x} beside={both} />
          </div>
        ))}
      </div>
    </>
  );
}

/**
 * Returns when the faults and the regular load end. Plots stop there, since the quiet phase would look like an outage
 * and the final reads like a recovery.
 */
function endOfLoad({ history, faults }: CaseView): number {
  const final = finalPhaseStart(history) ?? Infinity;
  const last = history.invocations.findLast(({ invoke }) => invoke.index < final);
  return Math.max(last?.invoke.time ?? 0, ...faults.map(({ toNanos }) => toNanos));
}
