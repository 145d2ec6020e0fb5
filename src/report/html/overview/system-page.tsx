import type { VNode } from 'preact';
import { scoreRuns } from '../../../checkers/core/claims/scorecard.ts';
import type { Claim } from '../../../definition/systems/claim.ts';
import { crc32 } from '../../../history/bytes.ts';
import { countOf, countText, durationText, listText, words } from '../../../history/text/plain-text.ts';
import { countMarks } from '../../../search/campaign/mark-counts.ts';
import type { RunResult } from '../../../search/plans/run-result.ts';
import { experimentCommand } from '../../command-line.ts';
import { MIN_SAMPLE } from '../../measures.ts';
import { CapMark, OtherCodeMark, ScrollTable, Section, TableHead } from '../document.tsx';
import { Exaggerations, exaggerationsOf } from '../exaggerations.tsx';
import { documentText } from '../page-html.ts';
import { correctRow, outsideClaimOf, type ReportView, restrictView, type SystemFacts } from '../report-view.ts';
import { ChoiceSection, PriceLinks } from './choices.tsx';
import { expectedOutsideFault, ExpectedTable, expectedVariants } from './expected-table.tsx';
import { FailureList } from './failures.tsx';
import { Guarantees } from './guarantees.tsx';
import { ComparisonList, comparisonsOf } from './other-pages.tsx';
import { ProfileSection } from './profile.tsx';
import { ShareText } from './share.tsx';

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
        <PriceLinks view={view} name={name} />
        {outsideClaim !== undefined && <p class="lead">This design is outside the claim: {outsideClaim}.</p>}
        {row !== undefined && (
          <p class="quiet">
            <OtherCodeMark row={row} />
            The verdicts are those of code version {row.codeVersion}.
          </p>
        )}
        {!isLoaded && system !== undefined && (
          <p class="quiet">Run the system again to see its fault model and its limits.</p>
        )}
      </header>
      <ProfileSection summary={view.summaryOf(name)} />
      <Guarantees view={view} />
      <FailureList view={view} />
      {isLoaded && <FaultModelFacts claim={system!.claim} />}
      <ChoiceSection view={view} isLoaded={isLoaded} />
      <ComparisonList pages={comparisonsOf(view, name)} />
      {system !== undefined && <Experiments system={system} />}
      <TradeoffTable view={view} />
      <Exaggerations rows={exaggerations} />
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

/** The documented prices of a system, with and without faults. They are neither a pass nor a failure. */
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
    <Section id="tradeoffs" title="Documented prices">
      <p class="quiet">
        Properties that a system gives up by design. They are measured, and never fail a run. Samples of fewer than{' '}
        {MIN_SAMPLE} have no percentage. To see one in a run, replay its seed with the price after the system's name, as
        in <code>{`${view.names[0]}+${tradeoffs[0]!.name}`}</code>.
      </p>
      <ScrollTable caption="Prices observed within the fault model" class="numbers stacked">
        <TableHead
          titles={['price', 'with faults', 'without faults', 'what is counted']}
          classes={{ price: 'name', 'what is counted': 'prose' }}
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

/** The statements that the system can test, with the command for each. */
function Experiments({ system }: { readonly system: SystemFacts }): VNode | null {
  const { experiments = [] } = system;
  if (experiments.length === 0) return null;
  return (
    <Section id="experiments" title="Experiments">
      <ScrollTable caption="Statements about this design, and the commands that test them" class="stacked">
        <TableHead titles={['statement', 'expected', 'command']} />
        <tbody>
          {experiments.map(({ name, statement, expected = 'confirmed' }) => (
            <tr key={name}>
              <td>“{statement}”</td>
              <td data-label="expected">{expected}</td>
              <td>
                <code>{experimentCommand(system, name)}</code>
              </td>
            </tr>
          ))}
        </tbody>
      </ScrollTable>
    </Section>
  );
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
