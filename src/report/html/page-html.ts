// Turns the content of pages into HTML files. This needs Node; the content itself can also be rendered in a browser.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { deflateRawSync } from 'node:zlib';
import type { ComponentChildren } from 'preact';
import { stringifyJson } from '../../history/json/exact-json.ts';
import { packageFile } from '../../support/package-files.ts';
import { caseContent, historyContent, type PageContent } from './case/case-page.tsx';
import { type PageAssets, renderDocument } from './document.tsx';
import type { CheckedHistory, FailureCase, SystemFacts } from './report-view.ts';
import { STYLESHEET } from './stylesheet.ts';

/** A complete page without data of a run, as HTML. */
export function documentText(title: string, children: ComponentChildren): string {
  return renderDocument(pageAssets(), title, children);
}

/** Renders a failure report as HTML. If `isAlone`, it has no links to the campaign's other pages. */
export function casePage(
  failure: FailureCase,
  system: SystemFacts | undefined,
  options: { readonly isAlone?: boolean } = {},
): string {
  return pageText(caseContent(failure, system, options));
}

/** Renders the report for any checked history as HTML. */
export function historyPage(checked: CheckedHistory): string {
  return pageText(historyContent(checked));
}

/** Renders the content of any page as HTML. */
export function pageText({ title, body, data }: PageContent): string {
  // Use a moderate compression level. On a long history, level 9 takes over 30 times as long and saves only 7%.
  const packed = data && deflateRawSync(stringifyJson(data), { level: 4 }).toString('base64');
  return renderDocument(pageAssets(), title, body, packed);
}

let assets: PageAssets | undefined;

/** The script as bundled by `npm run build`, and its policy. */
export function pageAssets(): PageAssets {
  if (assets !== undefined) return assets;
  const script = readFileSync(packageFile('dist/report/client.js'), 'utf8').trim();
  return (assets = { script, policy: contentSecurityPolicy(STYLESHEET, script) });
}

/**
 * A content security policy that allows only the page's inline stylesheet and script, by their hashes, and no other
 * resources, connections or forms.
 */
export function contentSecurityPolicy(stylesheet: string, script: string): string {
  return `default-src 'none'; style-src '${hashOf(stylesheet)}'; script-src '${hashOf(script)}'; base-uri 'none'; form-action 'none'`;
}

function hashOf(text: string): string {
  return `sha256-${createHash('sha256').update(text, 'utf8').digest('base64')}`;
}
