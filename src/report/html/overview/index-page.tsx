import type { VNode } from 'preact';
import { countOf, listText, partOf } from '../../../history/text/plain-text.ts';
import { documentText } from '../page-html.ts';
import { isViolated, type ReportView, type RunGroups } from '../report-view.ts';
import { CostSection, costTitle } from './availability-cost.tsx';
import { choiceSentence } from './choices.tsx';
import { ComparedSection } from './compared.tsx';
import { type Expected, expectedOutsideFault, ExpectedTable, expectedVariants } from './expected-table.tsx';
import { FailureList, hasFailureList } from './failures.tsx';
import { Guarantees } from './guarantees.tsx';
import { BoundaryTable, RecallTable } from './measured-tables.tsx';
import { costsOf } from './system-cost.ts';
import { SystemsTable } from './systems-table.tsx';

/** The index page as HTML. */
export function indexPage(view: ReportView): string {
  const { groups, names, measured } = view;
  const { incomplete } = measured;
  const kept = choiceSentence(view);
  const verdict = `${incomplete === undefined ? '' : `Incomplete: ${incomplete}. `}${verdictSentence(groups)}`;
  const sections = sectionsOf(view);
  return documentText(
    'capcheck report',
    <main id="content" class="index">
      <header>
        <p class="overline">capcheck report</p>
        <h1 class="sentence">{kept ?? verdict}</h1>
        <p class="lead">{kept === undefined ? runsSentence(groups, names) : verdict}</p>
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

interface Section {
  /** The id of an element in the section's content. */
  readonly id: string;
  readonly title: string;
  readonly content: VNode;
}

/** The verdict, the anomalies and the system comparisons. All other details are on the per-system pages. */
function sectionsOf(view: ReportView): readonly Section[] {
  const {
    names,
    groups,
    results,
    measured: { other, recall, boundary },
  } = view;
  const costs = costsOf(view);
  const variants = expectedVariants(view, true);
  const steps = expectedOutsideFault(view, true);
  return [
    names.length > 0 && { id: 'systems', title: 'Verdicts', content: <SystemsTable view={view} /> },
    other !== undefined && {
      id: 'compared',
      title: 'Comparison',
      content: <ComparedSection results={results} other={other} />,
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
  ].filter((section) => section !== false);
}

function MeantToBreak({ variants, steps }: Readonly<Record<'variants' | 'steps', readonly Expected[]>>): VNode {
  return (
    <section aria-labelledby="expected">
      <h2 id="expected">Anomalies that the checks caught</h2>
      <p class="quiet">
        These runs have an injected bug or a fault outside the fault model, so they are expected to fail.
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
