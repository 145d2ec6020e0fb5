import type { VNode } from 'preact';
import { findGuarantee } from '../../../checkers/core/claims/guarantees.ts';
import { partialScore, type Score, scoreRuns } from '../../../checkers/core/claims/scorecard.ts';
import type { Claim } from '../../../definition/systems/claim.ts';
import { countOf, durationText, listText, words } from '../../../history/text/plain-text.ts';
import { ExercisedList, RunCounts, ScrollTable, Terms, VerdictMark } from '../document.tsx';
import { documentText } from '../page-html.ts';
import { groupRuns, type ReportView, type SystemFacts } from '../report-view.ts';
import { CostSection } from './availability-cost.tsx';
import { ChoiceSection } from './choices.tsx';
import { CoverageTable } from './coverage.tsx';
import { expectedOutsideFault, ExpectedTable, expectedVariants } from './expected-table.tsx';
import { FailureList, HeatMap } from './failures.tsx';
import { ScoreNotes } from './scorecard.tsx';
import { TradeoffTable } from './tradeoffs.tsx';

/** The page of one system as HTML. */
export function systemPage(report: ReportView, name: string): string {
  const view = onlyOf(report, name);
  const system = view.factsOf(name);
  const { incomplete } = view.measured;
  const variants = expectedVariants(view, false);
  const steps = expectedOutsideFault(view, false);
  return documentText(
    `${name} · capcheck`,
    <main id="content">
      <header>
        <nav aria-label="Breadcrumb">
          <a href="index.html">Report</a> / {name}
        </nav>
        <p class="overline">{system === undefined ? 'unknown to this version of capcheck' : system.title}</p>
        <h1>
          {name} {system?.claim.cap !== undefined && <span class="cap">{system.claim.cap}</span>}
        </h1>
        {system !== undefined && <p class="lead">{system.claim.statement}</p>}
      </header>
      <GuaranteeTable score={partialScore(scoreRuns(view.groups.correct), incomplete)} system={system} />
      <ScoreNotes score={partialScore(scoreRuns(view.results), incomplete)} />
      <FailureList view={view} />
      {system !== undefined && <FaultModelFacts claim={system.claim} />}
      <ChoiceSection view={view} />
      <CostSection view={view} />
      <TradeoffTable view={view} names={[name]} />
      <HeatMap view={view} />
      {variants.length > 0 && (
        <section aria-labelledby="variants">
          <h2 id="variants">Variants</h2>
          <ExpectedTable caption="Variants of the system, each with one injected bug" kind="bug" rows={variants} />
        </section>
      )}
      {steps.length > 0 && (
        <section aria-labelledby="outside-fault-model">
          <h2 id="outside-fault-model">Outside the fault model</h2>
          <ExpectedTable caption="Faults that the system does not claim to tolerate" kind="fault" rows={steps} />
        </section>
      )}
      <CoverageTable results={view.groups.correct} />
    </main>,
  );
}

function onlyOf(view: ReportView, name: string): ReportView {
  const results = view.results.filter(({ system }) => system === name);
  const cases = view.cases.filter(({ failure }) => failure.result.system === name);
  return { ...view, results, cases, names: [name], groups: groupRuns(results) };
}

interface GuaranteeTableProps {
  /** Of the correct system within its fault model. */
  readonly score: Score;
  readonly system: SystemFacts | undefined;
}

/** Each guarantee of a system with its meaning, its overall verdict, and how often it was exercised. */
function GuaranteeTable({ score: { guarantees }, system }: GuaranteeTableProps): VNode {
  const promised = system === undefined ? [] : system.claim.guarantees;
  const names = [...new Set([...promised, ...guarantees].map(({ name }) => name))];
  return (
    <section aria-labelledby="guarantees">
      <h2 id="guarantees">Guarantees</h2>
      <ScrollTable caption="Verdicts over all runs of the correct system within its fault model" class="stacked">
        <thead>
          <tr>
            <th scope="col">guarantee</th>
            <th scope="col">verdict</th>
            <th scope="col">exercised</th>
          </tr>
        </thead>
        <tbody>
          {names.map((name) => {
            const score = guarantees.find((known) => known.name === name);
            return (
              <tr key={name}>
                <th scope="row" class="wide">
                  {words(name)} <span class="quiet">{findGuarantee(name, system?.claim)?.promise}</span>
                  <Terms of={findGuarantee(name, system?.claim)} />
                </th>
                <td>
                  {score === undefined ? (
                    <span class="quiet">not run</span>
                  ) : (
                    <>
                      <VerdictMark verdict={score.verdict} />
                      <div class="strength">
                        <RunCounts score={score} />
                      </div>
                    </>
                  )}
                </td>
                <td>{score !== undefined && <ExercisedList exercised={score.exercised} />}</td>
              </tr>
            );
          })}
        </tbody>
      </ScrollTable>
    </section>
  );
}

/** The faults that the system must survive, with their bounds. */
function FaultModelFacts({ claim }: { readonly claim: Claim }): VNode {
  const { faultModel, recoveryMicros } = claim;
  return (
    <section aria-labelledby="faultModel">
      <h2 id="faultModel">Fault model</h2>
      <p>
        The system must tolerate {listText(faultModel.faults.map(words)) || 'no faults'}. After all faults end, it has{' '}
        {durationText(recoveryMicros)} to recover.
      </p>
      <ul>
        {faultModel.clockOffsetMicros > 0 && (
          <li>Clock offset is at most {durationText(faultModel.clockOffsetMicros)}.</li>
        )}
        {faultModel.clockDriftPpm > 0 && <li>Clock drift is at most {faultModel.clockDriftPpm} ppm.</li>}
        {faultModel.disksLost > 0 && (
          <li>
            At most {countOf(faultModel.disksLost, 'disk')} {faultModel.disksLost === 1 ? 'is' : 'are'} lost in a run
            {faultModel.settleMicros > 0 &&
              `, and never within ${durationText(faultModel.settleMicros)} of another fault`}
            .
          </li>
        )}
      </ul>
    </section>
  );
}
