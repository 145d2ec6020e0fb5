import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { everyMatch, markupOf } from './html.ts';

/** The links of a report's pages that lead to no file, or to no id in it, as `page → target`. */
export function deadLinksIn(folder: string): readonly string[] {
  const markup = (path: string): string => markupOf(readFileSync(path, 'utf8'));
  const pages = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.html'));
  if (pages.length === 0) throw new Error(`${folder} has no pages`);
  return pages.flatMap((page) => {
    const isDead = (link: string): boolean => {
      const [file = '', id] = link.split('#').map(decodeURIComponent);
      const path = join(folder, file === '' ? page : join(dirname(page), file));
      return !existsSync(path) || (id !== undefined && !markup(path).includes(` id="${id}"`));
    };
    // The page's script opens the links to operations.
    const links = new Set(everyMatch(markup(join(folder, page)), /<a [^>]*?href="(?!https?:|#op-)([^"]+)"/g));
    return [...links].filter(isDead).map((link) => `${page} → ${link}`);
  });
}
