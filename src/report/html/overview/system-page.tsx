import type { VNode } from 'preact';
import { scoreRuns } from '../../../checkers/core/claims/scorecard.ts';
import { summarizeRuns } from '../../../checkers/core/claims/summary.ts';
import { finalPhaseStart } from '../../../checkers/core/cluster/phases.ts';
import type { Claim } from '../../../definition/systems/claim.ts';
import { crc32 } from '../../../history/bytes.ts';
import { canonicalText } from '../../../history/canonical.ts';
import { countOf, countText, durationText, listText, words } from '../../../history/text/plain-text.ts';
import { countMarks } from '../../../search/campaign/mark-counts.ts';
import type { RunResult } from '../../../search/plans/run-result.ts';
import { MIN_SAMPLE } from '../../measures.ts';
import { type CaseView, caseViewOf } from '../case/case-view.ts';
import { CapMark, OtherCodeMark, ScrollTable, Section, TableHead, VerdictMark } from '../document.tsx';
import { Exaggerations, exaggerationsOf } from '../exaggerations.tsx';
import { documentText } from '../page-html.ts';
import { TimeScale } from '../plots/frame.tsx';
import { GoodputPlot, isScripted } from '../plots/goodput-plot.tsx';
import {
  type CaseLink,
  correctRow,
  type FailureCase,
  outsideClaimOf,
  type ReportView,
  restrictView,
} from '../report-view.ts';
import { CostSection } from './availability-cost.tsx';
import { ChoiceSection } from './choices.tsx';
import { expectedOutsideFault, ExpectedTable, expectedVariants } from './expected-table.tsx';
import { FailureList } from './failures.tsx';
import { Guarantees } from './guarantees.tsx';
import { ShareText } from './share.tsx';
import { costsOf } from './system-cost.ts';

/** Changes whenever the verdicts on a system's page do. The page contains it, to show whether it is current. */
export function systemPageStamp(report: ReportView, name: string): string {
  const rows = (report.measured.rows ?? []).filter(({ system }) => system === name);
  const { cases, results } = restrictView(report, [name]);
  const state = [
    results.length,
    rows.map(({ codeVersion, isOtherCode, verdict, incomplete }) => [codeVersion, isOtherCode, verdict, incomplete]),
    cases.map(({ page, status }) => [page, status]),
  ];
  return `verdicts-${crc32(new TextEncoder().encode(JSON.stringify(state))).toString(16)}`;
}

/**
 * Renders one system's page as HTML.
 *
 * @param isLoaded if not, the report has only an outline of the system, and the page omits what needs its code
 */
export function systemPage(report: ReportView, name: string, isLoaded: boolean): string {
  const view = restrictView(report, [name]);
  const system = view.factsOf(name);
  const exaggerations = exaggerationsOf(system);
  const row = correctRow(view, name);
  const outsideClaim = outsideClaimOf(view, name);
  const variants = expectedVariants(view);
  const steps = expectedOutsideFault(view);
  return documentText(
    `${name} · capcheck`,
    <main
      id="content"
      class={row?.isOtherCode === true ? 'other-code' : undefined}
      data-stamp={systemPageStamp(report, name)}
    >
      <header>
        <nav aria-label="Breadcrumb">
          <a href="index.html">Report</a> / {name}
        </nav>
        <p class="overline">{system === undefined ? 'unknown to this version of capcheck' : system.title}</p>
        <h1>
          {name} <CapMark system={system} />
        </h1>
        {system?.claim.statement !== undefined && <p class="lead">{system.claim.statement}</p>}
        {system?.original !== undefined && (
          <p class="lead">
            A model of a design by {system.original.company}
            {exaggerations.length > 0 && (
              <>
                , with <a href="#exaggerations">{countOf(exaggerations.length, 'exaggerated setting')}</a>
              </>
            )}
            .
          </p>
        )}
        {outsideClaim !== undefined && <p class="lead">This design is outside the claim: {outsideClaim}.</p>}
        {row !== undefined && (
          <p class="quiet">
            <OtherCodeMark row={row} />
            The verdicts are those of code version {row.codeVersion}.
          </p>
        )}
        {!isLoaded && system !== undefined && (
          <p class="quiet">Run the system again to see its fault model and its CAP choice.</p>
        )}
      </header>
      <Guarantees view={view} />
      <FailureList view={view} />
      {isLoaded && <FaultModelFacts claim={system!.claim} />}
      {isLoaded && <ChoiceSection view={view} />}
      <CostSection costs={costsOf(view)} />
      <TradeoffTable view={view} />
      <Exaggerations rows={exaggerations} />
      <Incidents view={view} />
      {variants.length > 0 && (
        <Section id="variants" title="Variants">
          <ExpectedTable caption="Variants of the system, each with one injected bug" kind="bug" rows={variants} />
        </Section>
      )}
      {steps.length > 0 && (
        <Section id="outside-fault-model" title="Outside the fault model">
          <ExpectedTable caption="Faults that the system does not claim to tolerate" kind="fault" rows={steps} />
        </Section>
      )}
      <CoverageTable results={view.groups.correct} />
    </main>,
  );
}

/** The faults that the system must survive, with their bounds. */
function FaultModelFacts({ claim }: { readonly claim: Claim }): VNode {
  const { faultModel, recoveryMicros } = claim;
  return (
    <Section id="faultModel" title="Fault model">
      <p>
        The system must tolerate {listText(faultModel.faults.map(words)) || 'no faults'}. After all faults end, it has{' '}
        {durationText(recoveryMicros)} to recover.
      </p>
      <ul>
        {faultModel.clockOffsetMicros > 0 && (
          <li>Clock offset is at most {durationText(faultModel.clockOffsetMicros)}.</li>
        )}
        {faultModel.clockDriftPpm > 0 && <li>Clock drift is at most {faultModel.clockDriftPpm} ppm.</li>}
        {faultModel.accumulatedDriftMicros !== undefined && (
          <li>Drift adds at most {durationText(faultModel.accumulatedDriftMicros)} to the error of a clock.</li>
        )}
        {faultModel.disksLost > 0 && (
          <li>
            At most {countOf(faultModel.disksLost, 'disk')} {faultModel.disksLost === 1 ? 'is' : 'are'} lost in a run
            {faultModel.settleMicros > 0 &&
              `, and never within ${durationText(faultModel.settleMicros)} of another fault`}
            .
          </li>
        )}
      </ul>
    </Section>
  );
}

/** The documented trade-offs of a system, with and without faults. They are neither a pass nor a failure. */
function TradeoffTable({ view }: { readonly view: ReportView }): VNode | null {
  const { correct } = view.groups;
  const { tradeoffs } = scoreRuns(correct);
  if (tradeoffs.length === 0) return null;
  const claim = view.factsOf(view.names[0]!)?.claim;
  const columns = {
    'with faults': scoreRuns(correct.filter(({ faults }) => faults.length > 0)),
    'without faults': scoreRuns(correct.filter(({ faults }) => faults.length === 0)),
  };
  return (
    <Section id="tradeoffs" title="Documented trade-offs">
      <p class="quiet">
        Properties that a system gives up by design. They are measured, and never fail a run. Samples of fewer than{' '}
        {MIN_SAMPLE} have no percentage. To see one in a run, replay its seed with the trade-off after the system's
        name, as in <code>{`${view.names[0]}+${tradeoffs[0]!.name}`}</code>.
      </p>
      <ScrollTable caption="Trade-offs observed within the fault model" class="numbers stacked">
        <TableHead
          titles={['trade-off', 'with faults', 'without faults', 'what is counted']}
          classes={{ 'trade-off': 'name', 'what is counted': 'prose' }}
        />
        <tbody>
          {tradeoffs.map(({ name }) => (
            <tr key={name}>
              <th scope="row">{words(name)}</th>
              {Object.entries(columns).map(([label, score]) => {
                const measure = score.tradeoffs.find((one) => one.name === name);
                return (
                  <td key={label} data-label={label}>
                    {measure === undefined ? <span class="quiet">not run</span> : <ShareText share={measure} />}
                  </td>
                );
              })}
              <td class="prose">{claim?.tradeoffs.find((one) => one.name === name)?.meaning}</td>
            </tr>
          ))}
        </tbody>
      </ScrollTable>
    </Section>
  );
}

/** Cases in which a variant and the correct system ran the same plan of a scenario, side by side; null without any. */
function Incidents({ view }: { readonly view: ReportView }): VNode | null {
  const byPlan = Map.groupBy(
    view.cases.filter((link): link is LoadedCase => link.failure !== undefined && isScripted(link.failure.run.plan)),
    ({ failure }) => canonicalText({ ...failure.run.plan, variant: null }),
  );
  const pairs = [...byPlan.values()].flatMap((links) => {
    const fixed = links.find(({ failure }) => failure.result.variant === null);
    const variants = links.filter(({ failure }) => failure.result.variant !== null);
    return fixed === undefined ? [] : variants.map((buggy) => ({ buggy, fixed }));
  });
  if (pairs.length === 0) return null;
  return (
    <Section id="incidents" title="Incidents, before and after the fix">
      <p class="quiet">Both runs of an incident use the same requests and faults. Shaded bands mark faults.</p>
      {pairs.map((pair) => (
        <Incident key={pair.buggy.page} view={view} {...pair} />
      ))}
    </Section>
  );
}

type LoadedCase = CaseLink & { readonly failure: FailureCase };

interface IncidentProps {
  readonly view: ReportView;
  readonly buggy: LoadedCase;
  readonly fixed: LoadedCase;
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
        {sides.map(({ page, result, result: { variant, claimResult }, shown }) => (
          <div key={page}>
            <p>
              <a href={page}>{variant === null ? 'Fixed' : `With the bug (${variant})`}</a>{' '}
              <VerdictMark verdict={summarizeRuns(view.factsOf(system)!.claim, [result]).standing} />{' '}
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

/** Coverage marks of a system, with the number of hits. */
function CoverageTable({ results }: { readonly results: readonly RunResult[] }): VNode | null {
  const marks = countMarks(results);
  if (marks.length === 0) return null;
  return (
    <Section id="coverage" title="Coverage marks">
      <p class="quiet">The verdicts say nothing about a code path that no run reached.</p>
      <ScrollTable caption="Rare code paths and how often the runs reached them" class="numbers">
        <TableHead titles={['mark', 'hits', `runs (of ${countText(results.length)})`]} />
        <tbody>
          {marks.map(({ name, times, runs }) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td>{times === 0 ? <strong class="bad">never</strong> : countText(times)}</td>
              <td>{countText(runs)}</td>
            </tr>
          ))}
        </tbody>
      </ScrollTable>
    </Section>
  );
}
