import { readdirSync } from 'node:fs';

/** Every Markdown page under `docs`, as a path from the root of the repository. */
export const DOCS_PAGES = readdirSync(new URL('../../docs', import.meta.url), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.md'))
  .map((name) => `docs/${name}`);

/** Matches output that has these lines in this order. `…` stands for any text. */
export function excerptPattern(lines: readonly string[]): RegExp {
  const patterns = lines
    .filter((line) => line !== '…')
    .map((line) => `^${line.replace(/[.*+?^${}()|[\]\\]/g, '\\$&').replaceAll('…', '.*')}$`);
  return new RegExp(patterns.join('[^]*'), 'm');
}

/** A source file after the edit that the page's `diff` block shows. */
export function withDiffOf(page: string, source: string): string {
  const diff = /^```diff\n(.*?)^```$/ms.exec(page)![1]!;
  const before = diff.replaceAll(/^\+.*\n|^[ -]/gm, '');
  const after = diff.replaceAll(/^-.*\n|^[ +]/gm, '');
  if (!source.includes(before)) throw new Error(`the source lacks these lines of the diff:\n${before}`);
  return source.replace(before, () => after);
}
