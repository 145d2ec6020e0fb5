import type { VNode } from 'preact';
import { describeRuns } from '../../../checkers/core/claims/scorecard.ts';
import { describeHeld } from '../../../checkers/core/claims/summary.ts';
import { countOf, listText, words } from '../../../history/text/plain-text.ts';
import {
  type ComparedDesign,
  type ComparedMeasure,
  describeOthers,
  type DesignComparison,
  markedReadings,
  standingOf,
} from '../../comparison/compare-designs.ts';
import type { PageContent } from '../case/case-page.tsx';
import { ScrollTable, TableHead, VerdictMark } from '../document.tsx';
import { casePageName, systemPageName } from '../page-names.ts';
import { PROFILE_TERMS } from './profile.tsx';
import { MeasureText } from './share.tsx';

/** The page that compares designs. It belongs in the folder that has the pages of their failures. */
export function comparisonPage(comparison: DesignComparison, hasIndex: boolean): PageContent {
  const { system, designs } = comparison;
  const body = (
    <main id="content" class="index">
      <header>
        {hasIndex && <ReportLinks {...comparison} />}
        <p class="overline">capcheck comparison · {system}</p>
        <h1 class="sentence">{comparisonHeadline(comparison)}</h1>
        <p class="lead">{comparison.method}</p>
      </header>
      <ComparisonTables {...comparison} />
    </main>
  );
  return { title: `${system}: comparison of ${listText(designs.map(({ label }) => label))}`, body };
}

/** Links to the overview, and to the page of each design. */
export function ReportLinks({ designs }: DesignComparison): VNode {
  const names = new Set(designs.flatMap(({ runs }) => runs[0]?.system ?? []));
  return (
    <nav aria-label="Breadcrumb">
      <a href="index.html">Report</a>
      {[...names].map((name, i) => (
        <span key={name}>
          {i === 0 ? ' / ' : ', '}
          <a href={systemPageName(name)}>{name}</a>
        </span>
      ))}
    </nav>
  );
}

export function comparisonHeadline({ designs, differing }: DesignComparison): string {
  const broken = designs.filter(({ score }) => score.verdict === 'violated').map(({ label }) => label);
  const verdicts = broken.length === 0 ? 'No run violated a guarantee.' : `${listText(broken)} violated a guarantee.`;
  const measures =
    differing.length === 0 ? 'No measure differs' : countOf(differing.length, 'measure differs', 'measures differ');
  return `${verdicts} ${measures} beyond noise.`;
}

/** The verdicts and the measures that differ, and the other measures in a fold. */
export function ComparisonTables(comparison: DesignComparison): VNode {
  const { designs, guarantees, differing, others, notes } = comparison;
  const head = <TableHead titles={['measure', ...designs.map(({ label }) => label)]} />;
  const rowOf = (title: string, cell: (design: ComparedDesign) => VNode): VNode => (
    <tr key={title}>
      <th scope="row">{title}</th>
      {designs.map((design) => (
        <td key={design.label} data-label={design.label}>
          {cell(design)}
        </td>
      ))}
    </tr>
  );
  return (
    <>
      <ScrollTable caption="Where the designs differ" class="cost differences stacked">
        {head}
        <tbody>
          {rowOf('verdict', DesignVerdict)}
          {guarantees.map((name) => rowOf(words(name), (design) => <GuaranteeVerdict name={name} {...design} />))}
          <MeasureRows designs={designs} measures={differing} />
        </tbody>
      </ScrollTable>
      <p class="quiet">
        {notes.join(' ')} {PROFILE_TERMS}
      </p>
      {others.length > 0 && (
        <details>
          <summary>{describeOthers(comparison)}</summary>
          <ScrollTable caption="The other measures" class="cost differences stacked">
            {head}
            <tbody>
              <MeasureRows designs={designs} measures={others} />
            </tbody>
          </ScrollTable>
        </details>
      )}
    </>
  );
}

interface RowsProps extends Pick<DesignComparison, 'designs'> {
  readonly measures: readonly ComparedMeasure[];
}

/** The bars of a row start at zero, and have one scale. */
function MeasureRows({ designs, measures }: RowsProps): VNode {
  const rowOf = (measure: ComparedMeasure): VNode => {
    const longest = Math.max(Number.MIN_VALUE, ...measure.readings.map((reading) => reading?.value ?? 0));
    return (
      <tr key={measure.title}>
        <th scope="row">
          {measure.title} {measure.meaning !== '' && <span class="quiet">{measure.meaning}</span>}
        </th>
        {markedReadings(measure).map((reading, i) => (
          <td key={designs[i]!.label} data-label={designs[i]!.label}>
            <span class="share">
              <svg viewBox="0 0 100 10" preserveAspectRatio="none" aria-hidden="true">
                <rect class="part" width={(100 * ((reading?.value ?? 0) / longest)).toFixed(1)} height={10} />
              </svg>
              <MeasureText reading={reading} />
            </span>
          </td>
        ))}
      </tr>
    );
  };
  return <>{measures.map(rowOf)}</>;
}

function DesignVerdict(design: ComparedDesign): VNode {
  const standing = standingOf(design);
  return (
    <span class="measure">
      {standing === 'not tested' ? (
        <span class="verdict vacuous">○ {standing}</span>
      ) : (
        <VerdictMark verdict={standing} />
      )}{' '}
      <span class="quiet">{design.outsideClaim === undefined ? describeHeld(design.score) : 'outside the claim'}</span>
    </span>
  );
}

function GuaranteeVerdict({ name, score, failures }: ComparedDesign & { readonly name: string }): VNode {
  const guarantee = score.guarantees.find((one) => one.name === name);
  if (guarantee === undefined) return <span class="quiet">not reported</span>;
  const shown = failures.find(({ signature, hasPage }) => signature.guarantee === name && hasPage !== false);
  const runs = describeRuns(guarantee);
  return (
    <span class="measure">
      <VerdictMark verdict={guarantee.verdict} />{' '}
      <span class="quiet">{shown ? <a href={casePageName(shown.fastest)}>{runs}</a> : runs}</span>
    </span>
  );
}
