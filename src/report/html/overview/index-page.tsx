import type { VNode } from 'preact';
import type { Standing } from '../../../checkers/core/claims/summary.ts';
import { parseDesign } from '../../../definition/systems/designs.ts';
import { countOf, countText, listText, partOf } from '../../../history/text/plain-text.ts';
import type { RunResult } from '../../../search/plans/run-result.ts';
import { Section } from '../document.tsx';
import { documentText } from '../page-html.ts';
import {
  correctRow,
  isViolated,
  openFailures,
  outsideClaimOf,
  type ReportView,
  restrictView,
  type RunGroups,
} from '../report-view.ts';
import { CostSection, costTitle } from './availability-cost.tsx';
import { choiceSentence } from './choices.tsx';
import { ComparedSection } from './compared.tsx';
import { type Expected, expectedOutsideFault, ExpectedTable, expectedVariants } from './expected-table.tsx';
import { FailureList, hasFailureList, LatestFailures } from './failures.tsx';
import { Guarantees } from './guarantees.tsx';
import { BoundaryTable, RecallTable } from './measured-tables.tsx';
import { ComparisonList, COMPARISONS_TITLE, OtherPages } from './other-pages.tsx';
import { costsOf } from './system-cost.ts';
import { DesignsTable, SystemsTable } from './systems-table.tsx';

/** The index page as HTML. */
export function indexPage(report: ReportView): string {
  const outside = report.names.filter((name) => outsideClaimOf(report, name) !== undefined);
  const designs = restrictView(report, outside);
  const view =
    outside.length === 0
      ? report
      : restrictView(
          report,
          report.names.filter((name) => !outside.includes(name)),
        );
  const { groups, names, measured } = view;
  const { rows = [] } = measured;
  // Where only some rows are incomplete, each says so itself.
  const partial = rows.every(({ incomplete }) => incomplete !== undefined) ? rows : [];
  const reasons = new Set([measured, ...partial].flatMap(({ incomplete }) => incomplete ?? []));
  const open = openSentence(view);
  const doubts = doubtsAbout(view);
  const kept = open.length + doubts.length + reasons.size === 0 ? choiceSentence(view) : undefined;
  const verdict = [
    ...(reasons.size === 0 ? [] : [`Incomplete: ${[...reasons].join('; ')}.`]),
    ...open,
    ...(open.length === 0 || groups.correct.some(isViolated) ? [verdictSentence(groups, outside.length > 0)] : []),
    ...doubts,
  ].join(' ');
  const sections = sectionsOf(view, designs);
  return documentText(
    'capcheck report',
    <main id="content" class="index">
      <header>
        <p class="overline">capcheck report</p>
        <h1 class="sentence">{kept ?? verdict}</h1>
        <p class="lead">
          {kept === undefined ? runsSentence(groups, names, designs.results) : verdict + fewestRuns(view)}
        </p>
        <NotTested view={view} />
        <LatestFailures view={view} />
        <div class="toolbar">
          <nav aria-label="Sections">
            <ul>
              {sections.map(({ id, title }) => (
                <li key={id}>
                  <a href={`#${id}`}>{title}</a>
                </li>
              ))}
            </ul>
          </nav>
          <div id="row-filter-place" class="filters" />
        </div>
      </header>
      {sections.map(({ content }) => content)}
    </main>,
  );
}

/** The total of several systems says little about each. */
function fewestRuns(view: ReportView): string {
  if (view.names.length < 2) return '';
  const fewest = Math.min(...view.names.map((name) => view.summaryOf(name).runs));
  return ` A system had as few as ${countText(fewest)} of them, so rare bugs may remain.`;
}

/** What a narrowed search has ruled out. */
function NotTested({ view }: { readonly view: ReportView }): VNode | null {
  const lists = view.names.flatMap((name) => {
    const { verdict, notTested } = view.summaryOf(name);
    return verdict === 'violated' || notTested.length === 0 ? [] : `${notTested.join(', ')} (${name})`;
  });
  return lists.length === 0 ? null : <p class="quiet">Not tested: {lists.join('; ')}.</p>;
}

interface ListedSection {
  /** The id of an element in the section's content. */
  readonly id: string;
  readonly title: string;
  readonly content: VNode;
}

/** The verdict, the anomalies and the system comparisons. All other details are on the per-system pages. */
function sectionsOf(view: ReportView, designs: ReportView): readonly ListedSection[] {
  const {
    names,
    groups,
    measured: { other, recall, boundary, otherPages = [], comparisons = [] },
  } = view;
  const costs = costsOf(view);
  const variants = expectedVariants(view).filter((one) => one.results.length + one.cases.length > 0);
  const steps = expectedOutsideFault(view).filter((one) => one.results.length + one.cases.length > 0);
  return [
    names.length > 0 && { id: 'systems', title: 'Verdicts', content: <SystemsTable view={view} /> },
    designs.names.length > 0 && { id: 'designs', title: 'Designs', content: <DesignsTable view={designs} /> },
    other !== undefined && {
      id: 'compared',
      title: 'Comparison',
      content: <ComparedSection {...other} />,
    },
    comparisons.length > 0 && {
      id: 'comparisons',
      title: COMPARISONS_TITLE,
      content: <ComparisonList pages={comparisons} />,
    },
    hasFailureList(view) && { id: 'failures', title: 'Failures', content: <FailureList view={view} /> },
    variants.length + steps.length > 0 && {
      id: 'expected',
      title: 'Anomalies that the checks caught',
      content: <MeantToBreak variants={variants} steps={steps} />,
    },
    names.length === 1 &&
      groups.correct.length > 0 && { id: 'guarantees', title: 'Guarantees', content: <Guarantees view={view} /> },
    costs.length > 0 && { id: 'availability', title: costTitle(costs), content: <CostSection costs={costs} /> },
    recall !== undefined && { id: 'recall', title: 'Recall', content: <RecallTable recall={recall} /> },
    boundary !== undefined && { id: 'boundary', title: 'Limits', content: <BoundaryTable rows={boundary} /> },
    otherPages.length > 0 && { id: 'other-pages', title: 'Other pages', content: <OtherPages paths={otherPages} /> },
  ].filter((section) => section !== false);
}

function MeantToBreak({ variants, steps }: Readonly<Record<'variants' | 'steps', readonly Expected[]>>): VNode {
  return (
    <Section id="expected" title="Anomalies that the checks caught">
      <p class="quiet">
        These runs have an injected bug or a fault outside the fault model, so they are expected to fail.
      </p>
      {variants.length > 0 && <ExpectedTable caption="Injected bugs" kind="bug" rows={variants} />}
      {steps.length > 0 && <ExpectedTable caption="Outside the fault model" kind="fault" rows={steps} />}
    </Section>
  );
}

const MAX_NAMED = 4;

function namesText(systems: readonly string[]): string {
  if (systems.length <= MAX_NAMED) return listText(systems);
  return countOf(new Set(systems.map((name) => parseDesign(name).system)).size, 'system');
}

/** The open failures that the counts of runs don't show, since the runs on the current code have missed them. */
function openSentence(view: ReportView): readonly string[] {
  const failing = new Set(view.groups.correct.filter(isViolated).map(({ system }) => system));
  const open = openFailures(view).filter(({ result }) => !failing.has(result.system));
  if (open.length === 0) return [];
  const systems = namesText([...new Set(open.map(({ result }) => result.system))]);
  const isFailing = open.every(({ status }) => status !== 'not seen again');
  const what = isFailing ? ['still fails', 'still fail'] : ['is not known to be fixed', 'are not known to be fixed'];
  return [`${countOf(open.length, 'saved case')} of ${systems} ${what[Number(open.length > 1)]}.`];
}

/** Sentences about what the counts of runs leave out. */
function doubtsAbout(view: ReportView): readonly string[] {
  const searched = view.names.filter((name) => view.summaryOf(name).runs > 0 || correctRow(view, name) !== undefined);
  const having = (standing: Standing): readonly string[] =>
    searched.filter((name) => view.summaryOf(name).standing === standing);
  const [partly, untested, undecided] = [having('partly tested'), having('vacuous'), having('unknown')];
  const outdated = searched.filter((name) => correctRow(view, name)?.isOtherCode === true);
  return [
    ...(partly.length === 0 ? [] : [`The claim of ${namesText(partly)} was only partly tested.`]),
    ...(untested.length === 0 ? [] : [`The runs left a claim untested for ${namesText(untested)}.`]),
    ...(undecided.length === 0 ? [] : [`The verdict is unknown for ${namesText(undecided)}.`]),
    ...(outdated.length === 0 ? [] : [`The results of ${namesText(outdated)} are from other code.`]),
  ];
}

/**
 * The runs by their purpose: `30 runs within the fault model and 6 runs with an injected bug
 * (kafka).`
 */
function runsSentence(
  { correct, variants, outsideFaultModel }: RunGroups,
  systems: readonly string[],
  outsideClaim: readonly RunResult[],
): string {
  const kinds = [
    [correct, 'within the fault model'],
    [variants, 'with an injected bug'],
    [outsideFaultModel, 'outside a fault model'],
  ] as const;
  const parts = kinds
    .filter(([runs]) => runs.length > 0)
    .map(([runs, what]) => `${countOf(runs.length, 'run')} ${what}`);
  const sentences = parts.length === 0 ? [] : [`${listText(parts)} (${namesText(systems)}).`];
  if (outsideClaim.length > 0) sentences.push(`${countOf(outsideClaim.length, 'run')} of designs outside the claim.`);
  return sentences.join(' ') || 'No runs.';
}

/**
 * The overall verdict. Variants and runs outside the fault model must fail, so they count only if there are no other
 * runs.
 */
function verdictSentence({ correct, variants, outsideFaultModel }: RunGroups, hasDesigns: boolean): string {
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
  if (expected.length === 0) return hasDesigns ? 'Only designs outside the claim were run.' : 'Nothing was run.';
  return `${partOf(expected.filter(isViolated).length, expected.length, 'run')} expected to violate a guarantee did so.`;
}
