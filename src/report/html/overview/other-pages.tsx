import type { VNode } from 'preact';
import { countOf } from '../../../history/text/plain-text.ts';
import { Section } from '../document.tsx';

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
