import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const ORIGIN = 'https://site.invalid';
const REFERENCE = /<(?:a|img|link|script)\s(?:[^>]*\s)?(?:href|src)="([^"]*)"/g;
const ID = /<\w+\s(?:[^>]*\s)?id="([^"]*)"/g;

/**
 * The links of a built site that lead to a missing file or anchor, as `PAGE: LINK`. VitePress checks neither anchors nor
 * the links of its theme.
 *
 * @param base the path under which the folder is served, such as `/`
 */
export function deadLinksIn(folder: string, base: string): readonly string[] {
  const files = new Set(
    readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => base + join(parentPath, name).slice(folder.length + 1)),
  );
  const pages = [...files]
    .filter((path) => path.endsWith('.html'))
    .map((path) => ({ path, html: readFileSync(join(folder, path.slice(base.length)), 'utf8') }));
  const anchors = new Map(pages.map(({ path, html }) => [path, valuesOf(ID, html)]));

  const isDead = ({ origin, pathname, hash }: URL): boolean => {
    if (origin !== ORIGIN) return false;
    const target = decodeURIComponent(pathname).replace(/\/$/, '/index.html');
    return hash === '' ? !files.has(target) : anchors.get(target)?.has(decodeURIComponent(hash.slice(1))) !== true;
  };
  return pages.flatMap(({ path, html }) =>
    [...valuesOf(REFERENCE, html)]
      .filter((link) => isDead(new URL(link, ORIGIN + path)))
      .map((link) => `${path}: ${link}`),
  );
}

function valuesOf(attribute: RegExp, html: string): ReadonlySet<string> {
  return new Set(html.matchAll(attribute).map(([, value]) => value!));
}
