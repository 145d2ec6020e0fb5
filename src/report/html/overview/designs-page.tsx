import type { VNode } from 'preact';
import { describeHeld } from '../../../checkers/core/claims/summary.ts';
import { countOf, words } from '../../../history/text/plain-text.ts';
import type { ComparedDesign, DesignComparison } from '../../compare-designs.ts';
import { ScrollTable, Section, TableHead, VerdictMark } from '../document.tsx';
import { documentText } from '../page-html.ts';
import { casePageName } from '../page-names.ts';
import { BarChart } from './bar-chart.tsx';
import { MeasureText } from './share.tsx';

/** The page that compares designs, as HTML. It belongs in the folder that has the pages of their failures. */
export function designsPage({ system, method, designs, measures, notes }: DesignComparison): string {
  const title = `${countOf(designs.length, 'design')} of ${system}`;
  const broken = designs.filter(({ score }) => score.verdict === 'violated').length;
  return documentText(
    title,
    <main id="content" class="index">
      <header>
        <p class="overline">capcheck comparison</p>
        <h1 class="sentence">
          Of {title}, {broken || 'none'} violated a guarantee.
        </h1>
        <p class="lead">{method}</p>
      </header>
      <ScrollTable caption="What each design costs, and what it breaks" class="cost stacked">
        <TableHead titles={['design', ...measures.map((one) => one.title), 'verdict']} />
        <tbody>
          {designs.map((design, row) => (
            <tr key={design.label}>
              <th scope="row">{design.label}</th>
              {measures.map(({ title: label, readings }) => (
                <td key={label} data-label={label}>
                  <MeasureText reading={readings[row]} />
                </td>
              ))}
              <td data-label="verdict">
                <DesignVerdict {...design} />
              </td>
            </tr>
          ))}
        </tbody>
      </ScrollTable>
      <p class="quiet">{notes.join(' ')}</p>
      <Section id="charts" title="Measure by measure">
        <div class="bar-charts">
          {measures.map(({ readings, ...measure }) => (
            <BarChart
              key={measure.title}
              {...measure}
              bars={designs.map(({ label }, i) => ({ label, reading: readings[i] }))}
            />
          ))}
        </div>
      </Section>
    </main>,
  );
}

function DesignVerdict({ score, outsideClaim, violated, failures }: ComparedDesign): VNode {
  return (
    <span class="measure">
      <VerdictMark verdict={score.standing} /> <span class="quiet">{describeHeld(score)}</span>{' '}
      {outsideClaim !== undefined && <span class="quiet">outside the claim</span>}
      {violated.map((one) => {
        const shown = failures.find(({ signature, hasPage }) => signature.guarantee === one.name && hasPage !== false);
        return (
          <span key={one.name} class="quiet">
            {shown ? <a href={casePageName(shown.fastest)}>{words(one.name)}</a> : words(one.name)} in{' '}
            {countOf(one.runs.violated, 'run')}
          </span>
        );
      })}
    </span>
  );
}
