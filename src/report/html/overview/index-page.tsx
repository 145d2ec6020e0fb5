import type { VNode } from 'preact';
import { countOf, listText, partOf } from '../../../history/text/plain-text.ts';
import { documentText } from '../page-html.ts';
import { isViolated, type ReportView, type RunGroups } from '../report-view.ts';
import { CostSection } from './availability-cost.tsx';
import { ChoiceSection, choiceSentence } from './choices.tsx';
import { Compared } from './compared.tsx';
import { NeverHit } from './coverage.tsx';
import { type Expected, expectedOutsideFault, ExpectedTable, expectedVariants } from './expected-table.tsx';
import { FailureList, HeatMap, Signatures } from './failures.tsx';
import { Incidents } from './incidents.tsx';
import { BoundaryTable, RecallTable } from './measured-tables.tsx';
import { Scorecard } from './scorecard.tsx';
import { TradeoffTable } from './tradeoffs.tsx';

/** The index page as HTML. */
export function indexPage(view: ReportView): string {
  const { groups, names, measured } = view;
  const { incomplete } = measured;
  const kept = choiceSentence(view);
  const verdict = `${incomplete === undefined ? '' : `Incomplete: ${incomplete}. `}${verdictSentence(groups)}`;
  return documentText(
    'capcheck report',
    <main id="content">
      <header>
        <p class="overline">capcheck report</p>
        <h1 class="sentence">{kept ?? verdict}</h1>
        {kept !== undefined && <p class="sentence verdict-line">{verdict}</p>}
        <p class="lead">{runsSentence(groups, names)}</p>
      </header>
      <ChoiceSection view={view} />
      <CostSection view={view} />
      <div id="row-filter-place" class="filters" />
      {measured.other !== undefined && <Compared results={view.results} other={measured.other} />}
      <FailureList view={view} />
      <Incidents view={view} />
      <MeantToBreak view={view} />
      {groups.correct.length > 0 && <Scorecard view={view} />}
      <HeatMap view={view} />
      <Signatures view={view} />
      <TradeoffTable view={view} names={names} />
      {measured.recall !== undefined && <RecallTable recall={measured.recall} />}
      {measured.boundary !== undefined && <BoundaryTable rows={measured.boundary} />}
      <NeverHit view={view} />
    </main>,
  );
}

function MeantToBreak({ view }: { readonly view: ReportView }): VNode | null {
  const variants = expectedVariants(view, true);
  const steps = expectedOutsideFault(view, true);
  if (variants.length + steps.length === 0) return null;
  return (
    <section aria-labelledby="expected">
      <h2 id="expected">Expected violations</h2>
      <p class="quiet">
        These runs have an injected bug or a fault outside the fault model. They show that the checkers detect
        violations.
      </p>
      <Rows caption="Injected bugs" kind="bug" rows={variants} />
      <Rows caption="Outside the fault model" kind="fault" rows={steps} />
    </section>
  );
}

function Rows(props: {
  readonly caption: string;
  readonly kind: string;
  readonly rows: readonly Expected[];
}): VNode | null {
  return props.rows.length === 0 ? null : <ExpectedTable {...props} />;
}

const MAX_NAMED = 4;

/**
 * The runs by their purpose: `30 runs of correct systems within their fault models and 6 runs with an injected bug
 * (kafka).`
 */
function runsSentence({ correct, variants, outsideFaultModel }: RunGroups, systems: readonly string[]): string {
  const kinds = [
    [correct, 'of correct systems within their fault models'],
    [variants, 'with an injected bug'],
    [outsideFaultModel, 'outside a fault model'],
  ] as const;
  const parts = kinds
    .filter(([runs]) => runs.length > 0)
    .map(([runs, what]) => `${countOf(runs.length, 'run')} ${what}`);
  const names = systems.length > MAX_NAMED ? countOf(systems.length, 'system') : listText(systems);
  return parts.length === 0 ? 'No runs.' : `${listText(parts)} (${names}).`;
}

/**
 * The overall verdict. Variants and runs outside the fault model must fail, so they count only if there are no other
 * runs.
 */
function verdictSentence({ correct, variants, outsideFaultModel }: RunGroups): string {
  const broken = correct.filter(isViolated).length;
  const unknown = correct.filter(({ claimResult }) => claimResult.verdict === 'unknown').length;
  if (broken > 0) return `${partOf(broken, correct.length, 'run')} within the fault model violated a guarantee.`;
  if (correct.length > 0) {
    if (correct.every(({ claimResult }) => claimResult.verdict === 'vacuous'))
      return `Nothing was tested in ${countOf(correct.length, 'run')} within the fault model.`;
    const undecided = unknown > 0 ? `, but ${countOf(unknown, 'run')} could not be decided` : '';
    return `No guarantee was violated in ${countOf(correct.length, 'run')} within the fault model${undecided}.`;
  }
  const expected = [...variants, ...outsideFaultModel];
  if (expected.length === 0) return 'Nothing was run.';
  return `${partOf(expected.filter(isViolated).length, expected.length, 'run')} expected to violate a guarantee did so.`;
}
