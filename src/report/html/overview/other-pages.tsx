import type { VNode } from 'preact';
import { parseDesign } from '../../../definition/systems/designs.ts';
import { countOf } from '../../../history/text/plain-text.ts';
import { Section } from '../document.tsx';
import type { ComparisonLink, ReportView } from '../report-view.ts';

export const COMPARISONS_TITLE = 'Experiments and comparisons';

/** The pages about a system, or about other designs of it. */
export function comparisonsOf({ measured: { comparisons = [] } }: ReportView, name: string): readonly ComparisonLink[] {
  return comparisons.filter(({ title }) => title.split(/[:@ ]/)[0] === parseDesign(name).system);
}

export function ComparisonList({ pages }: { readonly pages: readonly ComparisonLink[] }): VNode | null {
  if (pages.length === 0) return null;
  return (
    <Section id="comparisons" title={COMPARISONS_TITLE}>
      <p class="quiet">Each page shows the runs of one command, possibly of earlier code.</p>
      <ul class="cases">
        {pages.map(({ page, title }) => (
          <li key={page}>
            <a href={page}>{title}</a>
          </li>
        ))}
      </ul>
    </Section>
  );
}

/** Links to the pages in the report's folder that belong to none of its rows. */
export function OtherPages({ paths }: { readonly paths: readonly string[] }): VNode {
  return (
    <Section id="other-pages" title="Other pages">
      <details>
        <summary>
          {countOf(paths.length, 'page')} of checked histories, replays, explanations and earlier runs, possibly of
          other code
        </summary>
        <ul class="cases">
          {paths.map((path) => (
            <li key={path}>
              <a href={path.split('/').map(encodeURIComponent).join('/')}>{path}</a>
            </li>
          ))}
        </ul>
      </details>
    </Section>
  );
}
